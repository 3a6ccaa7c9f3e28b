/** The alerts for the incidents of a simulated cluster. */
import type { SteeredCluster } from '../../../src/sim/steered-cluster.ts';
import { Checker } from '../../../src/sim/world/checker.ts';

export const ALERT = 'alert pager /usr/bin/pager meta incidents=true to ops\n';

type Variables = Readonly<Record<string, string>>;

/** The result runs the cluster, and returns the variables of the alerts since its last call. */
export function collectAlerts(cluster: SteeredCluster): (durationMs: number) => readonly Variables[] {
  const alerts: Variables[] = [];
  const collector = new Checker();
  collector.executorRequested = (_node, request) => {
    if (request.kind === 'alert') alerts.push(request.alert.environment);
  };
  cluster.world.addChecker(collector);
  return durationMs => {
    cluster.run(durationMs);
    return alerts.splice(0);
  };
}
