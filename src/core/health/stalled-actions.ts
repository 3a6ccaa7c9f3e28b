import { STALLED_ACTIONS } from '../cib/node-state.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { attribute } from '../xml/element.ts';

export function findStalledActions({ dc }: ClusterStatus) {
  const actions = dc?.nodeState && attribute(dc.nodeState, STALLED_ACTIONS);
  if (!actions) return [];
  return [
    {
      kind: 'stalled-transition',
      severity: 'attention',
      text: `The cluster cannot begin its next actions: ${actions}`,
      details:
        'They wait for each other, or for an action that cannot run. crm_resource --why names the constraints.',
    } as const,
  ];
}
