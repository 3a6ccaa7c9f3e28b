/** The end of the scripts for MariaDB: they succeed only when each copy follows the primary, and the record names a standby. */
import { nameCopyAttributes } from '../../../core/cib/copy-attributes.ts';
import { findRecord } from '../../../core/replication/record.ts';
import { readCopyState } from '../../../core/replication/states.ts';
import { type Decision, done, type Past, stop, waitAtMost } from '../decision.ts';
import type { DatabaseFacts, Request } from './facts.ts';
import { checkClone, readProgress, type StartGoal } from './watch-start.ts';

/** Each limit is for one set of states. A copy that shows progress has none. */
const PATIENCE_MS = 180_000;
/** A copy shows no progress while `mariadb-backup` prepares it. */
const REPAIR_PATIENCE_MS = 1_800_000;
/** A state can be from before the script has changed the host, and one error can be that of a primary that has just started. */
const TROUBLE_PATIENCE_MS = 20_000;

export type ReplicasGoal = Pick<StartGoal<unknown>, 'nodes' | 'furtherResources' | 'knownFailures'>;

interface Copy {
  readonly name: string;
  readonly hasData: boolean;
  readonly system?: string | undefined;
}

function readStates({ nodes }: ReplicasGoal, { status, server }: Request) {
  return nodes.map(name => {
    const text = status.nodeByName.get(name)?.attributes.get(nameCopyAttributes(server).state) ?? 'stopped';
    return { name, line: `${name}: ${text}`, ...readCopyState(text) };
  });
}

/** Only then is it worth asking the hosts. */
export function looksReady(goal: ReplicasGoal, request: Request): boolean {
  const { primary, isComplete } = readProgress({ ...goal, hasReplicas: true }, request);
  const record = findRecord(request.status, request.server);
  const others = readStates(goal, request).filter(({ name }) => name !== primary);

  const hasStandby = others.length === 0 || others.some(({ name }) => name === record?.standby);
  const hasPrimary = primary !== undefined && primary === record?.primary;
  return isComplete && hasPrimary && hasStandby && others.every(({ isStreaming }) => isStreaming);
}

export function decideReplicas(
  goal: ReplicasGoal,
  { request, servers, silences }: DatabaseFacts<Copy>,
  past: Past<unknown>,
): Decision<never> {
  const { id, status, server } = request;
  const end = checkClone(goal, request);
  if (end !== undefined) return end;
  if (silences.length > 0) return stop(...silences.map(({ message }) => message));

  // Until its next monitor, a copy that was given up still has the state of a standby.
  const record = findRecord(status, server);
  const hasCopies = servers.every(copy => copy.hasData && copy.system === record?.system);
  if (record !== undefined && looksReady(goal, request) && hasCopies) {
    const standby =
      record.standby === undefined ? 'has no standby' : `${record.standby} the synchronous standby`;
    return done(`${id} is ready: ${record.primary} is the primary, and ${standby}.`);
  }

  const states = readStates(goal, request);
  const troubled = states.filter(
    ({ condition, isStandby, isStreaming }) =>
      condition === 'hindered' || condition === 'conflict' || (isStandby && !isStreaming),
  );
  if (troubled.length > 0) {
    const activity = `the agent on ${troubled.map(({ name }) => name).join(', ')}`;
    return waitAtMost(past, activity, TROUBLE_PATIENCE_MS) ?? stop(...troubled.map(({ line }) => line));
  }

  const lines = states.map(({ line }) => line);
  const isRepairing = states.some(({ condition }) => condition === 'repairing');
  return (
    waitAtMost(past, `the copies (${lines.join('; ')})`, isRepairing ? REPAIR_PATIENCE_MS : PATIENCE_MS) ??
    stop(`${id} makes no progress`, ...lines)
  );
}
