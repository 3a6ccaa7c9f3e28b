/** The options of the executor have no effect on a remote node with Pacemaker's daemon. */
import { readRemoteStates, supportsOptions } from '../cib/remote-states.ts';
import { holdsData, isAnyOptionOn, readExecutorOptions } from '../model/executor-options.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';

export const findIgnoredOptions = ({ cib, nodes }: ClusterStatus) =>
  nodes.flatMap(({ name, kind, online, activeResources }) => {
    const remote = kind === 'cluster' || !online ? undefined : readRemoteStates(cib).get(name);
    if (remote === undefined || supportsOptions(remote)) return [];
    const ids = activeResources
      .filter(({ meta, agent }) =>
        isAnyOptionOn(readExecutorOptions(meta, agent && holdsData(agent) ? { agent } : {})),
      )
      .map(getDisplayId);
    if (ids.length === 0) return [];
    return {
      kind: 'node-ignores-options',
      severity: 'note',
      subject: name,
      text: `verify-stop, early-monitor, monitor-retries and stop-escalation have no effect on ${name}`,
      details: `Its pacemaker-remoted is Pacemaker's, or of an earlier release. They apply to ${ids.join(', ')}.`,
    } as const;
  });
