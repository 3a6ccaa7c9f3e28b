/**
 * A shielded resource (`cib/deletion-request.ts`) is unmanaged, but blocks no other action. Its stop and its start are pseudo-actions
 * in each graph, so that the resources before and behind it keep their order.
 */
import { hasShield } from '../../cib/deletion-request.ts';
import type { Action } from './action.ts';

export const isShieldedAction = ({ resource, task }: Action): boolean =>
  resource !== undefined &&
  !resource.flags.managed &&
  !resource.flags.blocked &&
  (task === 'stop' || task === 'start') &&
  resource.kind === 'primitive' &&
  hasShield(resource.status.xml);

const BOUNDS = ['stop', 'stopped', 'start', 'running'];

/** Order constraints of a group or clone refer to these actions. */
export const isAroundShield = ({ resource, task }: Action): boolean =>
  resource !== undefined &&
  resource.kind !== 'primitive' &&
  BOUNDS.includes(task) &&
  hasShield(resource.status.xml);
