/** Resource agents and alert agents. */
import { z } from 'zod';
import type { Agent, AgentParameter } from '../../core/api/inventory.ts';
import { readAlerts } from '../../core/cib/alerts.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import type { Change } from '../../planning/change.ts';
import { type Caller, readState, requireWriteAccess } from '../access.ts';
import { prepareChange } from '../commit.ts';
import { reportMissing } from '../errors.ts';
import { defineRoute } from './route.ts';
import { CHANGE, NAME, NAMES, PROBLEM, TRIAL } from './schemas.ts';

const DESCRIBED = z.strictObject({ name: z.string(), summary: z.string(), help: z.string() });
const PARAMETER = DESCRIBED.extend({ default: z.string(), isRequired: z.boolean(), values: NAMES });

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
    reply: DESCRIBED.extend({ parameters: z.array(PARAMETER), operations: NAMES }),
    handle: async ({ agents }, { name }) => {
      // Any other name could be the path of a program.
      const parsed = parseXml((agents.list().includes(name) && (await agents.readMetadata(name))) || '');
      return parsed.ok ? readAgent(name, parsed.root) : reportMissing(`metadata of ${name} on this host`);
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
        recipient,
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
      const alert = listAlerts(caller).find(
        other => other.id === id && (!recipient || other.recipient === recipient),
      );
      return caller.agents.sendAlert(
        alert ?? reportMissing(`alert ${id}`),
        (await caller.cluster.readLocalNode())?.name ?? '',
      );
    },
  }),
];

const listAlerts = (caller: Caller) => readAlerts(readState(caller).cib, caller.cluster.clock());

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

const listChildren = (parent: XmlElement, list: string, name: string) =>
  childrenNamed(child(parent, list) ?? parent, name);

const readTexts = (element: XmlElement) => ({
  summary: (child(element, 'shortdesc')?.text ?? attribute(element, 'shortdesc') ?? '').trim(),
  help: (child(element, 'longdesc')?.text ?? '').trim(),
});

function readAgent(name: string, metadata: XmlElement): Agent {
  const isOffered = (parameter: XmlElement): boolean =>
    attribute(parameter, 'deprecated') !== '1' &&
    child(parameter, 'deprecated') === undefined &&
    // The fencer sets the action.
    !(name.startsWith('stonith:') && attribute(parameter, 'name') === 'action');
  const operations = listChildren(metadata, 'actions', 'action').filter(
    action =>
      /^(?:start|stop|monitor|promote|demote)$/.test(attribute(action, 'name') ?? '') &&
      Number(attribute(action, 'depth') ?? 0) === 0,
  );
  return {
    name,
    ...readTexts(metadata),
    parameters: listChildren(metadata, 'parameters', 'parameter').filter(isOffered).map(readParameter),
    operations: operations.map(formatOperation),
  };
}

function readParameter(parameter: XmlElement): AgentParameter {
  const content = child(parameter, 'content') ?? parameter;
  const options = childrenNamed(content, 'option').flatMap(option => attribute(option, 'value') ?? []);
  return {
    name: attribute(parameter, 'name') ?? '',
    ...readTexts(parameter),
    default: attribute(content, 'default') ?? '',
    isRequired: attribute(parameter, 'required') === '1',
    values: attribute(content, 'type') === 'boolean' ? ['true', 'false'] : options,
  };
}

function formatOperation(action: XmlElement): string {
  const [name, timeout, role] = ['name', 'timeout', 'role'].map(key => attribute(action, key));
  const interval = name === 'monitor' ? (attribute(action, 'interval') ?? '60s') : '0';
  return [`op ${name} interval=${interval}`, timeout && `timeout=${timeout}`, role && `role=${role}`]
    .filter(Boolean)
    .join(' ');
}
