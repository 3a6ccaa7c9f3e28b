/** Explains why an instance of a clone restarts although nothing changes on its node. */
import { isTrue } from '../../model/boolean.ts';
import type { Action } from '../model/action.ts';
import { is } from '../model/action-state.ts';
import { ACTION } from '../model/flags.ts';
import { getTopResource } from '../model/tree.ts';
import type { Inquiry } from './inquiry.ts';
import { getPrimitives } from './plan-queries.ts';
import { setMeta } from './policy-reasons.ts';
import type { Reason } from './reason.ts';

/** `cause` requires the last action of the inquiry. No reason unless it is the start or the stop of another whole clone. */
export function interleavingReasons({ path }: Inquiry, cause: Action): readonly Reason[] {
  const { resource: instance, node } = path.findLast(step => 'task' in step) ?? {};
  if (instance === undefined || node === undefined) return [];
  const [clone, partner] = [getTopResource(instance), cause.resource];
  if (clone.kind !== 'clone' || partner?.kind !== 'clone' || clone === partner) return [];
  if (isTrue(clone.meta.get('interleave')) || !/^(?:running|stop)$/.test(cause.task)) return [];
  const neighbours = getPrimitives(partner).filter(({ activeOn }) => activeOn.includes(node));
  const isStop = (action: Action): boolean => action.task === 'stop' && !is(action, ACTION.optional);
  const isUndisturbed = neighbours.length > 0 && !neighbours.some(({ actions }) => actions.some(isStop));
  if (!isUndisturbed || !instance.activeOn.includes(node)) return [];
  const undo = [setMeta(clone, 'interleave', 'true')];
  return [{ kind: 'not-interleaved', resource: clone.id, partner: partner.id, undo }];
}
