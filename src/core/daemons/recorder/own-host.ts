/** Events that explain a reset of this host, and that no peer can observe. */

import type { Duration } from '../../base/time.ts';
import type { FenceRun } from '../../messages/fencer.ts';
import { WATCHDOG_DEVICE } from '../../model/fence-parameters.ts';
import { isSameNodeName } from '../../model/names.ts';
import { listKnownEvents, reportFact, type Turn } from './state.ts';

/** A little less than the token timeout, which is 45 % of the detection time by default. A shorter pause costs no membership. */
const MIN_PAUSE_SHARE = 1 / 3;

export function reportPause(turn: Turn, duration: Duration): void {
  const { membership } = turn.state;
  if (membership === undefined || duration < MIN_PAUSE_SHARE * (membership.detectionTime ?? 0)) return;
  reportFact(turn, { kind: 'pause', node: turn.env.node.name, durationMs: Math.round(duration) });
}

export function observeFenceRun(turn: Turn, { peer, target, action, device }: FenceRun): void {
  const node = turn.env.node.name;
  // The run of the watchdog is a panic, which `observePanic` records.
  if (peer !== node || !isSameNodeName(target, node) || action === 'on' || device === WATCHDOG_DEVICE) return;
  // With a broken device, the attempts never end. So a further one is no event while none of these kinds has followed the last.
  const last = listKnownEvents(turn).findLast(({ kind }) =>
    /^(?:self-fencing|result|joined|request)$/.test(kind),
  );
  if (last?.kind === 'self-fencing' && last.node === node) return;
  reportFact(turn, { kind: 'self-fencing', node, reason: `it runs the ${action} of the device ${device}` });
}

export function observePanic(turn: Turn, reason: string): void {
  turn.isUrgent = true;
  // The peers of a node that counts as fenced have the record, and may start its services already: its reset must not wait for the disk.
  if (turn.observed.some(({ kind }) => kind === 'fencing')) return;
  reportFact(turn, { kind: 'self-fencing', node: turn.env.node.name, reason });
}
