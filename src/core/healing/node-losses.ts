/** The services that the loss of nodes would leave down, after the recovery and after the last resort of `self-heal`. */

import { memoize } from '../base/memoize.ts';
import { listInactive } from '../health/problems.ts';
import { listRows } from '../health/rows.ts';
import { findFencingObstacle } from '../rehearsal/impossible-fencing.ts';
import { groupNodes } from '../rehearsal/node-groups.ts';
import { applyAssumptions, type NodeLoss } from '../rehearsal/node-loss.ts';
import { type SettledCluster, settle } from '../rehearsal/settle.ts';
import { listOutages } from '../report/status/retries.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { hasFailures } from '../status/history/fail-counts.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { rehearseOutage } from './attempts.ts';
import { followOutages } from './pauses.ts';
import { toInput } from './rehearse.ts';

/** Simulates the failure of each online cluster node and remote node, or of each pair of them at the same time. */
export function simulateNodeLosses(
  input: ScheduleInput,
  lost: 'node' | 'pair' = 'node',
): readonly NodeLoss[] {
  const status = readClusterStatus(input);
  const nodes = status.nodes.filter(({ kind, online }) => kind !== 'guest' && online).map(({ name }) => name);
  return groupNodes(nodes, lost).map(group => simulateNodeLoss(input, status, group));
}

/** `present` is the status of the input. The simulation ends as soon as all resources run. */
export function simulateNodeLoss(
  input: ScheduleInput,
  present: ClusterStatus,
  nodes: readonly string[],
): NodeLoss {
  const findInactive = memoize((status: ClusterStatus) => listInactive(listRows(status), nodes));
  const cib = applyAssumptions(present, { lostNodes: nodes });
  const settled = settle(
    { ...input, cib, previousHistories: present.nodeHistories },
    { isSufficient: status => findInactive(status).length === 0 },
  );
  const obstacles = listObstacles(settled.transitions[0]);
  const { status, retried } = tryLastResorts(present, settled);
  return {
    nodes,
    inactive: findInactive(status),
    ...(obstacles.length > 0 && { obstacles }),
    ...(retried.length > 0 && { retried }),
  };
}

/** The attempts are taken to succeed, but only those for services that work now. */
function tryLastResorts(
  present: ClusterStatus,
  settled: SettledCluster,
): { readonly status: ClusterStatus; readonly retried: readonly string[] } {
  const retried: string[] = [];
  if (present.failures.length === 0 && !present.nodes.some(hasFailures))
    return { status: settled.status, retried };
  let plan = settled.scheduleEnd();
  const down = listOutages(present).map(({ id }) => id);
  // The return of one service can make that of another possible.
  for (let count = -1; count < retried.length; ) {
    count = retried.length;
    for (const { id, hold } of followOutages(plan, [])) {
      const end =
        hold === undefined && !down.includes(id) && !retried.includes(id)
          ? rehearseOutage(plan, id)
          : undefined;
      if (end === undefined) continue;
      retried.push(id);
      plan = schedule(toInput(end, end.cib));
    }
  }
  return { status: plan.status, retried };
}

function listObstacles({ status, cluster }: Schedule): readonly string[] {
  if (!status.nodes.some(({ kind, online }) => kind === 'cluster' && online)) return [];
  const { noQuorumPolicy } = status.options;
  if (!status.quorate && noQuorumPolicy !== 'ignore')
    return [`the other nodes have no quorum (no-quorum-policy=${noQuorumPolicy})`];
  return cluster.nodes.filter(({ unclean }) => unclean).flatMap(node => findFencingObstacle(node) || []);
}
