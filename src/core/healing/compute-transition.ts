/** The answer to the effect `compute-transition`, for the host and the simulator. */
import { earliest } from '../base/time.ts';
import type { ComputedTransition } from '../daemons/contract.ts';
import { extendUntypedStops } from '../health/untyped-stops.ts';
import { describeDecisions } from '../report/simulation/decisions.ts';
import { followServices } from './follow-services.ts';
import type { Healing } from './heal.ts';
import { orderOutdatedStorage } from './outdated-storage.ts';
import { deferRepeatedProbes } from './probes.ts';

export function describeTransition({ plan, notes, clearings, deadline }: Healing): ComputedTransition {
  const { problems } = plan;
  const ordered = orderOutdatedStorage(plan.cluster, deferRepeatedProbes(plan));
  const graph = extendUntypedStops(plan.status, ordered);
  const services = followServices(plan);
  const recheckAt = earliest(graph.recheckAt, deadline, services.deadline);
  return {
    graph: recheckAt === undefined ? graph : { ...graph, recheckAt },
    problems,
    decisions: describeDecisions(plan),
    services: services.notes,
    healing: { notes, clearings },
  };
}
