/**
 * Ends a loop of crashes. Suppose a configuration fails an assertion on the DC: each new DC would crash in turn, for ever. So a
 * `pacemakerd` that ends on an internal error saves that for its successors. Invariants:
 *
 * 1. After three errors within five minutes, the node declines to be the DC. If all nodes decline, there is no DC, and so no
 *    fencing. The CIB managers continue, so that an administrator can undo the change.
 * 2. After three errors under another DC, the node does not join either. Each join would renew the limit at which it is fenced.
 * 3. Both end when the errors have become older, or when a client has changed the configuration since the last one.
 */

import { addDuration, type Instant, milliseconds, seconds } from '../../base/time.ts';
import { updateState } from '../../base/turn.ts';
import { mergeElement } from '../../cib/merge.ts';
import { formatConfigurationVersion } from '../../cib/version.ts';
import { INTERNAL_ERROR } from '../../model/internal-errors.ts';
import type { NodeId } from '../../model/names.ts';
import { attribute, element, type XmlElement } from '../../xml/element.ts';
import { hostNow } from '../host-clock.ts';
import { nodeStateOf, readTransientAttribute } from './node/history.ts';
import type { ControllerState } from './state.ts';
import { deleteMatchingAttributes, log, sendAlerts, type Turn, writeNodeAttribute } from './turn.ts';

/** The name of the saved part, and of its element. */
export const ERRORS_PART = 'internal-errors';

const MAX_ERRORS = 3;
const PERIOD = seconds(300);
const MAX_TEXT_LENGTH = 200;

export const listErrors = (parts: readonly XmlElement[]): readonly XmlElement[] =>
  parts.find(({ name }) => name === ERRORS_PART)?.children ?? [];

/** Returns the part to save. `state` is that before the failed step, and `time` that of the host's clock. */
export function addError(
  earlier: readonly XmlElement[],
  { cib, dc, dcState }: ControllerState,
  { time, text }: { readonly time: Instant; readonly text: string },
): XmlElement {
  const error = element('error', {
    time: Math.floor(time),
    text: text.slice(0, MAX_TEXT_LENGTH).replace(/[^ -~]+/g, ' '),
    epochs: cib && formatConfigurationVersion(cib),
    'under-other-dc': dc !== undefined && dcState === undefined,
  });
  return element(ERRORS_PART, {}, [...earlier, error].slice(-MAX_ERRORS));
}

/** Runs at the start of `pacemakerd`: the node declines if its predecessors have saved three recent errors (invariant 1). */
export function loadCrashLoop(turn: Turn, parts: readonly XmlElement[]): void {
  const errors = listErrors(parts);
  const first = errors.at(-MAX_ERRORS);
  const last = errors.at(-1);
  if (first === undefined || last === undefined) return;

  // The clock can have been set back. A time that is no number counts as old.
  const age = Math.abs(hostNow(turn.env) - Number(attribute(first, 'time')));
  const isRecent = age < PERIOD;
  if (!isRecent) return;

  // The node declines until the first error is old. A refusal to join lasts a whole period instead: it has to outlast the join
  // limit, at which the DC has this node fenced (invariant 2).
  const refusesJoin = errors.every(error => attribute(error, 'under-other-dc') === 'true');
  const until = addDuration(turn.env.now, refusesJoin ? PERIOD : milliseconds(PERIOD - age));
  const text = attribute(last, 'text') ?? '';
  updateState(turn, {
    crashLoop: { until, text, refusesJoin, epochs: attribute(last, 'epochs'), isReported: false },
  });

  const role = refusesJoin ? 'join' : 'be the DC';
  log(turn, 'crit', `after ${MAX_ERRORS} internal errors, this node declines to ${role}: ${text}`);
}

/** Ends a crash loop (invariant 3), or reports it once. Returns whether the node has just become a candidate again. */
export function continueCrashLoop(turn: Turn): boolean {
  const { crashLoop, cib, cibAgreed, local } = turn.state;
  // Before the agreement, the CIB of this node can have another version than that of the cluster, without any change by a client.
  if (crashLoop === undefined || cib === undefined || !cibAgreed) return false;
  const { name: node, id: nodeId } = turn.env.node;

  // `epochs` is the version of the configuration at the last error. Each DC can change that before it crashes, under the name
  // `crmd`, so only the change of a client counts.
  const isChanged =
    formatConfigurationVersion(cib) !== crashLoop.epochs && attribute(cib, 'update-client') !== 'crmd';
  if (isChanged || crashLoop.until <= turn.env.now) {
    updateState(turn, { crashLoop: undefined });
    const reason = isChanged ? 'the configuration has changed' : 'the internal errors are old';
    log(turn, 'notice', `${reason}: this node can be the DC again`);
    deleteMatchingAttributes(turn, node, { name: INTERNAL_ERROR });
    return true;
  }

  // The alert needs the executor, which runs its agent.
  if (crashLoop.isReported || local.executor !== 'ready') return false;
  updateState(turn, { crashLoop: { ...crashLoop, isReported: true } });
  writeNodeAttribute(turn, node, INTERNAL_ERROR, crashLoop.text);
  sendAlerts(turn, {
    kind: 'node',
    node,
    nodeId,
    state: `unable to be the DC after internal errors: ${crashLoop.text}`,
  });
  return false;
}

/** When the node joins: the attribute can be left over from the previous `pacemakerd`. */
export function deleteOldErrorAttribute(turn: Turn): void {
  const { cib, crashLoop } = turn.state;
  const { id, name } = turn.env.node;
  if (crashLoop === undefined && readTransientAttribute(nodeStateOf(cib, id), INTERNAL_ERROR) !== undefined)
    deleteMatchingAttributes(turn, name, { name: INTERNAL_ERROR });
}

/** The CIB for `sbd`, which resets a host that stays without a DC or does not join. It still does so without quorum. */
export function hideMissingDc({ crashLoop, dc }: ControllerState, cib: XmlElement, id: NodeId): XmlElement {
  if (crashLoop === undefined || dc !== undefined) return cib;
  const state = element('node_state', {
    id,
    in_ccm: 'true',
    crmd: 'online',
    join: 'member',
    expected: 'member',
  });
  return mergeElement(cib, element('cib', { 'dc-uuid': id }, [element('status', {}, [state])]));
}
