/** The effect of the URL checks on a procedure. A service that no executor checks is judged by its monitor alone. */
import { type CheckedCopy, describeNotServing, listCheckedCopies } from '../../core/health/serving.ts';
import type { ClusterStatus, NodeStatus } from '../../core/status/cluster-status.ts';
import { formatNames } from '../base/names.ts';
import { type Decision, stop, waitFor } from './decision.ts';

/** The name of a node, or of the node that runs a guest. */
export const getHostName = (node: NodeStatus): string =>
  (node.connection?.launcher?.activeOn[0] ?? node).name;

/** Without the node: a service takes such a fault along, as when its database is down. */
export const identifyNotServing = ({ id }: CheckedCopy): string => `not-serving ${id}`;

/** One or two bad outcomes leave the note as it is. So only an answer after the last request for the monitor proves anything. */
export const isProven = ({ note, calls }: CheckedCopy): boolean => calls.includes(note?.call ?? 0);

/**
 * Nothing if all checked services serve. The wait ends by the check: after the timeout of the start, three bad outcomes decide.
 * A service that did not serve before the roll must do so only on the finished nodes, because the roll may bring its repair.
 */
export function requireServing(
  status: ClusterStatus,
  {
    finishedNodes,
    knownFailures,
  }: { readonly finishedNodes: readonly string[]; readonly knownFailures: readonly string[] },
): Decision<never> | undefined {
  const copies = listCheckedCopies(status).filter(
    copy =>
      copy.note !== undefined &&
      copy.resource.flags.managed &&
      (finishedNodes.includes(getHostName(copy.node)) || !knownFailures.includes(identifyNotServing(copy))),
  );
  const failed = copies.filter(({ note }) => note?.state === 'not-serving');
  if (failed.length > 0) return stop(...failed.map(describeNotServing));
  const awaited = copies.filter(copy => !isProven(copy)).map(({ id, node }) => `${id} on ${node.name}`);
  return awaited.length === 0 ? undefined : waitFor(`${formatNames(awaited)} to serve`);
}

/** A drain and a switchover do not wait for a check. They warn about the copies that they have started or promoted. */
export const warnAboutArrivals = (
  status: ClusterStatus,
  arrivals: readonly { readonly resource: string; readonly node: string }[],
): readonly string[] =>
  listCheckedCopies(status)
    .filter(({ id, node }) => arrivals.some(run => run.resource === id && run.node === getHostName(node)))
    .flatMap(copy => {
      if (copy.note?.state === 'not-serving') return `WARNING: ${describeNotServing(copy)}`;
      return copy.note?.state === 'starting'
        ? `WARNING: ${copy.id} runs on ${copy.node.name}, but has not served yet. "crm status" shows it if that lasts`
        : [];
    });
