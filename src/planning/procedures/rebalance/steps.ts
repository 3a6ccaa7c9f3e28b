/**
 * The decisions in which a rebalancing differs from a switchover. It chooses each move from the facts at that moment, so a job that has
 * begun meanwhile stays, and a repetition finds the remaining moves.
 */

import { formatList } from '../../../core/base/text.ts';
import { describeNotServing, listCheckedCopies } from '../../../core/health/serving.ts';
import { REBALANCE_PREFIX } from '../../../core/model/command-ids.ts';
import { type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { getPatience, type Write, writeChange } from '../aftermath.ts';
import { type Decision, type Past, stop, waitAtMost, waitFor } from '../decision.ts';
import { describeActivity, findMaintenance } from '../outlook.ts';
import { readIfIntact } from '../progress-set.ts';
import { readProgress } from '../roll/progress.ts';
import { getHostName, isProven } from '../serving.ts';
import { applyStage, type Beginning, type RebalanceRequest, type Stage } from '../stage.ts';
import type { Ending } from '../switchover.ts';
import { countLoads, findObstacle, findServiceId } from './layout.ts';
import { createStage, deleteRebalanceHolds, findMoves } from './moves.ts';

export function findRebalanceObstacle(status: ClusterStatus): string | undefined {
  if (readIfIntact(() => readProgress(status.cib)) !== undefined)
    return 'a roll is unfinished; finish it, or give it up';
  return findMaintenance(status, '');
}

export function beginRebalance(status: ClusterStatus, request: RebalanceRequest): Beginning {
  const obstacle = findRebalanceObstacle(status);
  if (obstacle !== undefined) return { refusals: [obstacle] };

  const refusals = request.services.flatMap(name => {
    const id = findServiceId(status, name);
    return (id === '' ? `there is no service ${name}` : findObstacle(status, id)) ?? [];
  });
  if (refusals.length > 0) return { refusals };

  const services = request.services.map(name => findServiceId(status, name));
  return { request: { ...request, services }, prefix: REBALANCE_PREFIX, stages: [] };
}

/** For the plan: a text for each move, and stages that make many moves at once. */
export function previewRebalance(
  input: ScheduleInput,
  { services }: RebalanceRequest,
): { readonly steps: readonly string[]; readonly stages: readonly Stage[] } {
  const batches = findMoves(input, { named: services });
  return { steps: batches.flat().map(move => createStage([move]).text), stages: batches.map(createStage) };
}

export const findNextStage = (input: ScheduleInput, { services }: RebalanceRequest): Stage | undefined =>
  findMoves(input, { named: services, limit: 1 }).map(createStage)[0];

const listArrivedCopies = (status: ClusterStatus, stage: Stage | undefined) =>
  listCheckedCopies(status).filter(
    ({ service, node, note }) =>
      note !== undefined &&
      stage?.arrivals.some(arrival => arrival.id === service && arrival.node === getHostName(node)),
  );

/** The next move could take the other copy away. The wait ends by the check: after the timeout of the start, three bad outcomes decide. */
export function requireServingArrival(
  status: ClusterStatus,
  stage: Stage | undefined,
): Decision<never> | undefined {
  const copies = listArrivedCopies(status, stage);
  const failed = copies.filter(({ note }) => note?.state === 'not-serving');
  if (failed.length > 0) return stop(...failed.map(describeNotServing));

  const silent = copies.find(copy => copy.note?.state !== 'serves' || !isProven(copy));
  return silent && waitFor(`${silent.id} on ${silent.node.name} to serve`);
}

/** A failed check moves nothing by itself, and the service has served on its former host. */
export function returnArrival(
  input: ScheduleInput,
  {
    stage,
    past,
    timeoutMs,
  }: { readonly stage: Stage | undefined; readonly past: Past<unknown>; readonly timeoutMs: number },
): Decision<Write> | undefined {
  if (stage?.returnHolds === undefined) return undefined;
  const present = schedule(input);
  const text = `take the move back: ${stage.text}`;
  const change = writeChange(
    input,
    applyStage(input.cib, REBALANCE_PREFIX, { ...stage, holds: stage.returnHolds }),
    text,
  );

  // Between its stop and its start, only the constraints lead the service back.
  if (change === undefined)
    return describeActivity(present) === undefined
      ? undefined
      : waitAtMost(past, 'the return', getPatience(timeoutMs));

  const hasHolds = writeChange(input, deleteRebalanceHolds(input.cib)) !== undefined;
  const hasFailed = listArrivedCopies(present.status, stage).some(
    ({ note }) => note?.state === 'not-serving',
  );
  return hasHolds && hasFailed ? change : undefined;
}

export function endRebalance(input: ScheduleInput, { services }: RebalanceRequest): Ending {
  const loads = countLoads(readClusterStatus(input));
  const counts = [...loads].map(([host, load]) => `${host} has ${load}`);
  const isEven = Math.max(...loads.values()) - Math.min(...loads.values()) <= 1;
  const hint =
    services.length === 0
      ? '. A service without copies or its own self-heal=true moves only if you name it'
      : '';
  return {
    cib: deleteRebalanceHolds(input.cib),
    lines: [
      `the hosts are ${isEven ? 'balanced' : 'still uneven'}: of the services, ${formatList(counts)}`,
      ...(isEven
        ? []
        : [`no further move is allowed, improves the balance, and lasts without a constraint${hint}`]),
    ],
  };
}
