/**
 * The decisions that the first runs of all set-ups share. The resources are created last, because their agent begins to copy data.
 * Until then a set-up has only stopped servers and set data aside. So it saves no progress: its repetition runs each step again.
 */
import { formatList } from '../../../core/base/text.ts';
import { act, type Decision, done, stop } from '../decision.ts';
import {
  type DatabaseDecision,
  type DatabaseFacts,
  type DatabasePast,
  hasTried,
  listStepNodes,
  type Request,
} from './facts.ts';

/** The plan that the command has printed. */
export interface Creation {
  readonly program: string;
  /** The statements of the new resources. */
  readonly text: string;
  /** The nodes of the cluster at the time of the plan. */
  readonly knownNodes: readonly string[];
  /** The first primary, if the agent needs a record of it. */
  readonly recordedNode: string | undefined;
  /** The lines that tell the user how to undo the changes of the hosts. */
  readonly wayBack?: readonly string[] | undefined;
}

/** After the commit, and in the give-back, the decisions read only the CIB. */
export const needsServers = (past: DatabasePast<unknown>): boolean =>
  past.trouble === undefined && !hasTried(past, 'create');

/** Ends the run when the resources exist, or when the cluster is no longer that of the plan. */
export function checkCluster(
  { knownNodes }: Creation,
  { id, status }: Request,
  past: DatabasePast<unknown>,
): Decision<never> | undefined {
  const exists = status.resourceById.has(id);
  if (hasTried(past, 'create')) return exists ? done() : stop(`another command has deleted ${id}`);

  // The next step would stop a server that the cluster manages, or move its data.
  if (exists) return stop(`another command has created ${id}`);
  if (!status.quorate) return stop('the cluster has no quorum');

  // The clone would also start there, on data that no step has checked.
  const joined = status.nodes.find(({ name }) => !knownNodes.includes(name));
  return joined && stop(`${joined.name} has joined the cluster, and is not in the plan`);
}

/** The last two actions, when all hosts are prepared. */
export function createResources(
  { text, recordedNode }: Creation,
  past: DatabasePast<unknown>,
): DatabaseDecision<never> {
  const needsRecord = recordedNode !== undefined && past.attempts.at(-1)?.action.kind !== 'record';
  return needsRecord ? act({ kind: 'record', node: recordedNode }) : act({ kind: 'create', text });
}

export const describeContinuation = (id: string): string =>
  `the cluster continues with ${id}: see "crm cluster health"`;

/** The last line if the cluster does not answer. */
export const describeUnknownEnd = ({ program }: Creation): string =>
  `servers of ${program} can be stopped: repeat the command`;

/**
 * The give-back. It starts no server: the clients of two servers would write to different data, and a commit without a reply can
 * still create the resources.
 */
export function describeRemains(
  { program, wayBack = [] }: Creation,
  { request: { id, status } }: DatabaseFacts<unknown>,
  { past, stoppingStep }: { readonly past: DatabasePast<unknown>; readonly stoppingStep: string },
): Decision<never> {
  if (status.resourceById.has(id)) return done(describeContinuation(id));

  const stopped = listStepNodes(past, stoppingStep).toSorted();
  const servers = stopped.length === 0 ? '' : `, and ${program} can be stopped on ${formatList(stopped)}`;
  return done(
    `${id} is not created${servers}. No data are deleted: correct that, and repeat the command`,
    ...wayBack,
  );
}
