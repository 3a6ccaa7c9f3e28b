import { findNodeState } from '../../cib/node-state.ts';
import type { NodeName } from '../../model/names.ts';
import { attribute } from '../../xml/element.ts';
import type { ControllerState } from './state.ts';

/** Whether a new `pacemakerd` can answer clients as the previous one has: it has the CIB of its peers, which shows the node as online. */
export function hasCurrentStatus(
  { cib, cibAgreed, join, crashLoop }: ControllerState,
  node: NodeName,
): boolean {
  // There may be no DC to join.
  if (crashLoop !== undefined) return cibAgreed;

  const state = findNodeState(cib, node);
  return (
    cibAgreed && join?.phase === 'joined' && state !== undefined && attribute(state, 'join') === 'member'
  );
}
