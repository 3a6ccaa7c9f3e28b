/** Passes the holder's request for the log of a resource to the executor, and the answer back. */

import { updateState } from '../../base/turn.ts';
import type { LogAnswer, LogSource } from '../../messages/resource-log.ts';
import { CODES, type RequestOrigin, send, type Turn, without } from './state.ts';

export function requestLog(turn: Turn, origin: RequestOrigin, source: LogSource): void {
  const id = String(origin.call);
  updateState(turn, { logRequests: new Map(turn.state.logRequests).set(id, origin) });
  turn.effects.push({ kind: 'send-to-executor', request: { kind: 'read-log', id, source } });
}

/** Unlike a result, a log goes only to the connection that has requested it. */
export function sendLog(turn: Turn, id: string, log: LogAnswer): void {
  const origin = turn.state.logRequests.get(id);
  updateState(turn, { logRequests: without(turn.state.logRequests, id) });
  if (origin === undefined || !turn.state.links.includes(origin.link)) return;
  send(turn, origin.link, { kind: 'reply', id: origin.id, call: origin.call, code: CODES.ok, log });
}
