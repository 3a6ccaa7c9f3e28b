/** The scheduler plans a fencing whether or not a device can carry it out. A forecast must not count on such a fencing. */

import { memoize } from '../base/memoize.ts';
import { formatReason } from '../report/explanation/reason-text.ts';
import { fencingObstacles } from '../scheduler/explain/fencing-obstacles.ts';
import { isFencing } from '../scheduler/explain/waits.ts';
import type { Action } from '../scheduler/model/action.ts';
import type { Node } from '../scheduler/model/node.ts';

/** Why the other nodes cannot fence a node, as a sentence without its full stop; empty if they can. */
export const findFencingObstacle = memoize((node: Node): string => {
  const [reason] = fencingObstacles(node);
  return reason === undefined ? '' : formatReason(reason);
});

export const isImpossibleFencing = (action: Action): boolean =>
  isFencing(action) && action.node !== undefined && findFencingObstacle(action.node) !== '';
