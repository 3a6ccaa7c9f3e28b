/**
 * A recurring operation with `start-delay` or `interval-origin` may have its first run hours after it was ordered. Its action
 * in the transition ends with its pending record: otherwise the stop of the resource and the shutdown of the node would wait.
 */

import { seconds } from '../../base/time.ts';
import { readRecords } from '../../operation-history/node-history.ts';
import { isPending } from '../../operation-history/operation-record.ts';
import { getActionAttribute } from '../../transition/actions.ts';
import type { GraphAction } from '../../transition/graph.ts';
import type { XmlElement } from '../../xml/element.ts';
import { nodeStateOf } from './node/history.ts';

/** The same limit as in Pacemaker. */
const MAX_AWAITED_DELAY = seconds(300);

export const hasLongDelay = ({
  interval,
  startDelay = 0,
}: {
  interval: number;
  startDelay?: number;
}): boolean => interval > 0 && startDelay > MAX_AWAITED_DELAY;

export const isDelayedAction = (action: GraphAction): boolean =>
  hasLongDelay({
    interval: Number(getActionAttribute(action, 'CRM_meta_interval') ?? 0),
    startDelay: Number(getActionAttribute(action, 'CRM_meta_start_delay') ?? 0),
  });

/** The scheduler repeats such an action in each transition. The executor would run it at once if it got it again. */
export function isWaitingForFirstRun(cib: XmlElement | undefined, action: GraphAction): boolean {
  const { node, resource, operationKey } = action;
  if (node === undefined || resource === undefined || !isDelayedAction(action)) return false;

  // The record of an anonymous clone's instance has no number in its key.
  const keyWithoutNumber = operationKey.replace(/:\d+(?=_[^:]*$)/, '');
  return readRecords(nodeStateOf(cib, node.uuid), resource.id).some(
    record => isPending(record) && [operationKey, keyWithoutNumber].includes(record.operationKey),
  );
}
