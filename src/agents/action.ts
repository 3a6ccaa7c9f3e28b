/** One action of an agent that is written in TypeScript: its variables, its connection to the cluster, and its result. */
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Connection } from '../client/connection.ts';
import { type Environment, type OpenResult, openConnection } from '../client/open.ts';
import { describeError } from '../core/base/failure.ts';
import { seconds } from '../core/base/time.ts';
import { parseBoolean } from '../core/model/boolean.ts';
import { OCF } from '../core/model/operation-status.ts';
import { formatRestLine } from '../core/model/rest-line.ts';
import { attribute } from '../core/xml/element.ts';
import type { LinkOptions } from './cluster-link.ts';
import { endResident, mayStay, type Outcome, serveMonitors, startResident } from './resident.ts';

export type Problem = readonly [status: number, reason: string];

export interface Agent {
  /** Its name in the CIB. */
  readonly type: string;
  /** Its name for `bin/launch`. */
  readonly program: string;
  /** A recurring monitor calls `onSettled` if the resident may perform the next one. `restingPids` are for `rest-line.ts`. */
  readonly runAction: (
    name: string,
    environment: Environment,
    request: Connection['request'],
    onSettled: (restingPids?: readonly number[]) => void,
  ) => Promise<number | Problem>;
}

/** Connects at the first request: a stop also works without a cluster. */
function connectLazily(name: string, environment: Environment): Pick<Connection, 'request' | 'close'> {
  let opened: OpenResult | undefined;
  const loadWriteContext = async () => ({ validate: () => [] });
  return {
    request: async request => {
      opened ??= await openConnection({ environment, name, timeout: seconds(15), loadWriteContext });
      return opened.ok
        ? opened.connection.request(request)
        : { ok: false, refusal: 'not-connected', message: opened.message };
    },
    close: () => {
      if (opened?.ok) opened.connection.close();
    },
  };
}

const readResource = (environment: Environment): string =>
  (environment.OCF_RESOURCE_INSTANCE ?? 'undefined').replace(/:\d+$/, '');

export const locateRunFolder = (type: string, environment: Environment): string =>
  join(environment.HA_RSCTMP ?? '/run/resource-agents', `${type}-${readResource(environment)}`);

async function findNodeName(request: Connection['request']): Promise<string> {
  const reply = await request({ kind: 'controller', operation: 'who-am-i' });
  return (reply.ok && reply.output && attribute(reply.output, 'node')) || hostname();
}

export const readLinkOptions = async (
  environment: Environment,
  request: Connection['request'],
): Promise<LinkOptions> => ({
  request,
  resource: readResource(environment),
  node: environment.OCF_RESKEY_CRM_meta_on_node || (await findNodeName(request)),
  isFile: Boolean(environment.CIB_file || environment.CIB_shadow),
});

/** A start needs a clone with one primary and with notifications. */
export function findCloneProblem(environment: Environment): Problem | undefined {
  const readMeta = (name: string): string => environment[`OCF_RESKEY_CRM_meta_${name}`] ?? '';
  // A start by hand has no meta attributes of the clone.
  if (readMeta('on_node') === '') return undefined;

  const isFit =
    parseBoolean(readMeta('notify')) &&
    readMeta('promoted_max') === '1' &&
    !parseBoolean(readMeta('globally_unique'));
  // After a start with `notConfigured`, the cluster would also stop the copies on the other nodes.
  return isFit
    ? undefined
    : [
        OCF.invalidParameter,
        'the resource must be in a clone with promotable=true, notify=true and one primary, and without globally-unique',
      ];
}

/** The result on a host that can run no server. */
export function answerWithoutServer(action: string, problem: Problem): number | Problem {
  if (action === 'monitor') return OCF.notRunning;
  return action === 'start' || action === 'promote' || action === 'validate-all' ? problem : OCF.ok;
}

/** For a notification: the nodes on which the present transition performs this operation. */
export const listPlannedNodes = (
  { readMeta }: { readonly readMeta: (name: string) => string },
  operation: string,
): readonly string[] => readMeta(`notify_${operation}_uname`).match(/\S+/g) ?? [];

/** Runs work whose failure is no failure of the action. */
export async function attempt(work: () => unknown): Promise<void> {
  try {
    await work();
  } catch (error) {
    process.stderr.write(`${describeError(error)}\n`);
  }
}

export function reportResult(result: number | Problem, prefix = 'ocf-exit-reason:'): number {
  if (typeof result === 'number') return result;
  process.stderr.write(`${prefix}${result[1]}\n`);
  return result[0];
}

export const toProblem = (error: unknown): Problem => [OCF.unknownError, describeError(error)];

/** The same in the resident and in a process of its own. */
async function performAction(agent: Agent, name: string, environment: Environment): Promise<Outcome> {
  const { request, close } = connectLazily(agent.type, environment);
  let isSettled = false;
  let output: string | undefined;
  const result = await agent
    .runAction(name, environment, request, restingPids => {
      isSettled = true;
      output = restingPids && formatRestLine(restingPids);
    })
    .catch(toProblem);
  close();
  return { status: reportResult(result), isSettled, output };
}

/** Returns the exit status. `name` is an action of OCF, or `resident`. */
export async function performCommand(agent: Agent, name: string, environment: Environment): Promise<number> {
  if (name === 'resident') {
    await serveMonitors((variables, action) => performAction(agent, action, variables));
    return OCF.ok;
  }

  const runFolder = locateRunFolder(agent.type, environment);
  // A validation changes nothing, and any account can run it.
  if (name !== 'validate-all') await endResident(runFolder);
  const outcome = await performAction(agent, name, environment);
  if (outcome.output !== undefined) process.stdout.write(`${outcome.output}\n`);
  if (mayStay(outcome, environment))
    await attempt(() => startResident(runFolder, { program: agent.program }));
  return outcome.status;
}
