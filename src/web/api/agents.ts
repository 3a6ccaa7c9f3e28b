/** Resource agents and fence agents. */

import { z } from 'zod';
import { AGENT_KINDS } from '../../core/api/inventory.ts';
import type { Change } from '../../planning/change.ts';
import { type Caller, readState, requireWriteAccess } from '../access.ts';
import { AgentCatalogue } from '../agent-catalogue.ts';
import { readInstalledAgent, readInstalledUnit } from '../agent-metadata.ts';
import { admitChange } from '../commit.ts';
import { reportMissing } from '../errors.ts';
import type { Services } from '../services.ts';
import { defineRoute, type Route } from './route.ts';
import { CHANGE, NAME, NAMES, PROBLEM } from './schemas.ts';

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

/** An agent can execute its parameters, so the user needs the permission to configure any resource. */
async function validateChange(caller: Caller, change: Change) {
  requireWriteAccess(caller, 'resources');
  const ids = new Set((await admitChange(caller, change)).plan.differences.map(({ id }) => id));
  const problems = [];
  for (const object of await caller.queryPlanner(readState(caller).cib, 'objects', change)) {
    if (object.agent === '' || !ids.has(object.id)) continue;
    const { ok, message } = await caller.agents.validate(object);
    if (!ok) problems.push({ object: object.id, message });
  }
  return problems;
}
