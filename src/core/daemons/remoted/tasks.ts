/** Passes the holder's request for a task to the executor, and the answer back. */

import { updateState } from '../../base/turn.ts';
import type { NodeTask, TaskAnswer } from '../../messages/node-tasks.ts';
import { CODES, type RequestOrigin, send, type Turn, without } from './state.ts';

export function requestTask(turn: Turn, origin: RequestOrigin, task: NodeTask): void {
  const id = String(origin.call);
  updateState(turn, { taskRequests: new Map(turn.state.taskRequests).set(id, origin) });
  turn.effects.push({ kind: 'send-to-executor', request: { kind: 'run-task', id, task } });
}

/** Unlike a result, an answer goes only to the connection that has requested it. */
export function sendAnswer(turn: Turn, id: string, taskAnswer: TaskAnswer): void {
  const origin = turn.state.taskRequests.get(id);
  updateState(turn, { taskRequests: without(turn.state.taskRequests, id) });
  if (origin === undefined || !turn.state.links.includes(origin.link)) return;
  send(turn, origin.link, { kind: 'reply', id: origin.id, call: origin.call, code: CODES.ok, taskAnswer });
}
