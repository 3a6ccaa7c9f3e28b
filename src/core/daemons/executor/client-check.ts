/**
 * Kills a `pacemakerd` that hangs, so that the init system starts a new one. A working `pacemakerd` sends a ping every few
 * seconds. The check begins with the first ping.
 */
import { addDuration, seconds } from '../../base/time.ts';
import type { Turn } from './state.ts';

/** The watchdog of the systemd unit has a shorter time, and acts first. */
const PING_TIMEOUT = seconds(60);

/** If the deadline was missed by more than this, the executor itself was stopped, and a ping may be waiting. */
const MAX_DELAY = seconds(5);

export function handlePing(turn: Turn): void {
  turn.state = { ...turn.state, pingDeadline: addDuration(turn.env.now, PING_TIMEOUT) };
  turn.effects.push({ kind: 'reply', reply: { kind: 'pong' } });
}

export function endClientCheck(turn: Turn): void {
  const { pingDeadline: _, ...state } = turn.state;
  turn.state = state;
}

/** Kills `pacemakerd` if its ping is overdue. */
export function checkClient(turn: Turn): void {
  const { pingDeadline } = turn.state;
  if (pingDeadline === undefined || pingDeadline > turn.env.now) return;

  turn.state = { ...turn.state, pingDeadline: addDuration(turn.env.now, PING_TIMEOUT) };
  if (turn.env.now - pingDeadline > MAX_DELAY) return;

  const text = `pacemakerd has not sent a ping for ${PING_TIMEOUT / 1000} s: killing it, so that a new one continues`;
  turn.effects.push({ kind: 'log', level: 'crit', text }, { kind: 'kill-client' });
}
