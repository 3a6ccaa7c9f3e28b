/** Resource agents and alert agents. */

import { z } from 'zod';
import type { Trial } from '../../core/api/inventory.ts';
import { AGENT_KINDS } from '../../core/api/inventory.ts';
import { findFailedOutcome, identifyAlert, xpathOfAlertFailure } from '../../core/cib/alert-failures.ts';
import { type Alert, readAlerts } from '../../core/cib/alerts.ts';
import { hideInText, hideRecipient } from '../../core/model/secrets.ts';
import type { Change } from '../../planning/change.ts';
import { type Caller, readState, requireWriteAccess } from '../access.ts';
import { AgentCatalogue } from '../agent-catalogue.ts';
import { readInstalledAgent, readInstalledUnit } from '../agent-metadata.ts';
import { prepareChange } from '../commit.ts';
import { reportMissing } from '../errors.ts';
import type { Services } from '../services.ts';
import { defineRoute, type Route } from './route.ts';
import { CHANGE, NAME, NAMES, PROBLEM, TRIAL } from './schemas.ts';

const DESCRIBED = z.strictObject({ name: z.string(), summary: z.string(), help: z.string() });
const PARAMETER = DESCRIBED.extend({ default: z.string(), isRequired: z.boolean(), values: NAMES });

const ADVICE = z
  .strictObject({
    operations: z.array(
      z.strictObject({
        name: z.string(),
        interval: z.string(),
        timeout: z.string(),
        role: z.string().optional(),
      }),
    ),
    notes: z.array(z.strictObject({ operation: z.string(), text: z.string() })),
  })
  .describe('The operations for a new primitive; for a unit, by its limits on this host');

export const AGENT_ROUTES = [
  defineRoute({
    method: 'get',
    path: '/agents',
    summary: 'The OCF and fence agents of this host',
    reply: NAMES,
    handle: ({ agents }) => agents.list(),
  }),
  defineRoute({
    method: 'get',
    path: '/agents/:name',
    summary: 'The parameters and the advised operations of an agent',
    parameters: z.strictObject({ name: NAME }),
    reply: DESCRIBED.extend({ parameters: z.array(PARAMETER), operations: NAMES, advice: ADVICE }),
    handle: async ({ agents }, { name }) => {
      if (name.startsWith('systemd:'))
        return (await readInstalledUnit(agents, name)) ?? reportMissing(`metadata of ${name} on this host`);

      // Any other name could be the path of a program.
      const isInstalled = (await agents.list()).includes(name);
      const agent = isInstalled ? await readInstalledAgent(agents, name) : undefined;
      return agent ?? reportMissing(`metadata of ${name} on this host`);
    },
  }),
  defineRoute({
    method: 'post',
    path: '/validation',
    summary: 'Run validate-all on this host for the primitives that a change touches; returns the objections',
    body: CHANGE,
    reply: z.array(PROBLEM),
    handle: (caller, _, change) => validateChange(caller, change),
  }),
  defineRoute({
    method: 'get',
    path: '/alerts',
    summary: 'The enabled alerts, once for each recipient',
    reply: z.array(z.strictObject({ id: z.string(), path: z.string(), recipient: z.string(), kinds: NAMES })),
    handle: caller =>
      listAlerts(caller).map(({ id, path, recipient = '', kinds }) => ({
        id,
        path,
        recipient: showRecipient(recipient),
        kinds: [...kinds],
      })),
  }),
  defineRoute({
    method: 'post',
    path: '/alerts/:id/test',
    summary: 'Run an alert agent on this host with a harmless event',
    parameters: z.strictObject({ id: NAME, recipient: z.string().optional().describe('Default: the first') }),
    reply: TRIAL,
    handle: async (caller, { id, recipient }) => {
      requireWriteAccess(caller, 'alerts');
      const [first, ...others] = selectRecipients(listAlerts(caller), { id, recipient });
      let trial = await testAlert(caller, first ?? reportMissing(`alert ${id}`));
      for (const alert of others) if (trial.ok) trial = await testAlert(caller, alert);
      return trial;
    },
  }),
];

export function createCatalogueRoute({ agents }: Services): Route {
  const catalogue = new AgentCatalogue(agents);
  return defineRoute({
    method: 'get',
    path: '/catalogue',
    summary:
      'The resource agents and systemd units, or the fence agents, with their descriptions. Repeat the request until it is complete',
    parameters: z.strictObject({ of: z.enum(AGENT_KINDS).default('resource') }),
    reply: z.strictObject({ agents: z.array(DESCRIBED), isComplete: z.boolean() }),
    handle: (_, { of }) => catalogue.read(of),
  });
}

const listAlerts = (caller: Caller) => readAlerts(readState(caller).cib, caller.cluster.clock());

const showRecipient = (recipient = ''): string => hideRecipient(hideInText(recipient));

/** A hidden URL stands for all recipients on its host. */
function selectRecipients(
  alerts: readonly Alert[],
  { id, recipient }: { readonly id: string; readonly recipient?: string | undefined },
): readonly Alert[] {
  const own = alerts.filter(alert => alert.id === id);
  if (!recipient) return own.slice(0, 1);
  return own.filter(alert => [alert.recipient, showRecipient(alert.recipient)].includes(recipient));
}

/** A good test ends the warning about a failed run on this node. */
async function testAlert(caller: Caller, alert: Alert): Promise<Trial> {
  const node = (await caller.cluster.readLocalNode())?.name ?? '';
  const trial = await caller.agents.sendAlert(alert, node);

  const place = { node, key: identifyAlert(alert) };
  if (trial.ok && findFailedOutcome(readState(caller).cib, place) !== undefined)
    await caller.cluster.query({ kind: 'cib', operation: 'delete', xpath: xpathOfAlertFailure(place) });
  return trial;
}

/** An agent can execute its parameters, so the user needs the permission to configure any resource. */
async function validateChange(caller: Caller, change: Change) {
  requireWriteAccess(caller, 'resources');
  const ids = new Set((await prepareChange(caller, change)).plan.differences.map(({ id }) => id));
  const problems = [];
  for (const object of await caller.queryPlanner(readState(caller).cib, 'objects', change)) {
    if (object.agent === '' || !ids.has(object.id)) continue;
    const { ok, message } = await caller.agents.validate(object);
    if (!ok) problems.push({ object: object.id, message });
  }
  return problems;
}
