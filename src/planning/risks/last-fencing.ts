/** The change after which nothing can fence any node. */

import { indexResources } from '../../core/health/ties.ts';
import { WATCHDOG_AGENT } from '../../core/model/fence-parameters.ts';
import { readWatchdogOption } from '../../core/scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { formatNames } from '../base/names.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

/** The ids of the fence devices, and the option that lets a watchdog fence. */
function listMeansOfFencing(status: ClusterStatus): readonly string[] {
  // A device with this agent only lists the nodes that the option applies to.
  const devices = [...indexResources(status)].flatMap(([id, { flags, agent }]) =>
    flags.fenceDevice && agent?.type !== WATCHDOG_AGENT ? id : [],
  );
  const usesWatchdog = readWatchdogOption(status) !== 0;
  return usesWatchdog ? [...devices, 'fencing-watchdog-timeout'] : devices;
}

/** A file that was written for another cluster lacks the fence device, and often switches fencing off in the same change. */
export function listLastFencing({ before, after }: Comparison): readonly Finding[] {
  if (!before.options.fencingEnabled || listMeansOfFencing(after).length > 0) return [];
  const removed = listMeansOfFencing(before);
  const [object] = removed;
  if (object === undefined) return [];

  const danger = 'a service could then run twice, or stay down after the loss of its node';
  const remedy =
    'add another fence device first, or declare that the cluster needs none with "crm configure property fencing-enabled=false"';
  const message = `this removes the last fencing (${formatNames(removed)}), and ${danger}; ${remedy}`;
  return [createFinding('last-fencing', { object, message })];
}
