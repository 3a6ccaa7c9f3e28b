/**
 * A stop or demotion that an earlier DC has ordered can still be running. The scheduler counts that resource as active, and
 * may start a database whose file system is being unmounted. The result of the operation aborts the transition.
 */
import { findHistoryElement } from '../../../history/node-history.ts';
import { isPending, readOperationRecords } from '../../../history/operation-record.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { idOf } from '../../../xml/element.ts';
import { nodeStateOf } from '../node/history.ts';
import type { ControllerState } from '../state.ts';

/** Describes a running stop or demotion on a peer that is not among the actions. */
export function findUnplannedStop(
  { cib, view }: ControllerState,
  actions: readonly GraphAction[],
): string | undefined {
  if (cib === undefined || !actions.some(isActivation)) return undefined;
  for (const [name, id] of view.members) {
    if (!view.peers.has(name)) continue;
    for (const history of findHistoryElement(nodeStateOf(cib, id))?.children ?? []) {
      const record = readOperationRecords(history).find(
        record => isPending(record) && (record.operation === 'stop' || record.operation === 'demote'),
      );
      if (record === undefined) continue;
      const isPlanned = actions.some(
        ({ operation, node, resource }) =>
          operation === record.operation && node?.name === name && resource?.id === idOf(history),
      );
      if (!isPlanned) return `${record.operationKey} on ${name}`;
    }
  }
  return undefined;
}

export const isActivation = ({ operation }: GraphAction): boolean =>
  operation === 'start' || operation === 'promote';
