/** Passes a task to the daemon of a remote node, and reports the answers of tasks to `pacemakerd`. */

import type { ExecutorRequest } from '../../../messages/executor.ts';
import {
  isRemoteTask,
  refuseTask,
  refuseUnsupportedTask,
  type TaskAnswer,
} from '../../../messages/node-tasks.ts';
import type { Turn } from '../state.ts';
import { type Connection, isRegistered, sendCommand } from './connection.ts';

export type TaskRequest = Extract<ExecutorRequest, { readonly kind: 'run-task' }>;

export function requestRemoteTask(turn: Turn, connection: Connection, { id, task }: TaskRequest): void {
  const { node, daemon } = connection;
  if (!isRemoteTask(task)) {
    reportTask(
      turn,
      id,
      refuseTask('unsupported', `${node} is a remote node, which does not perform the task ${task.kind}`),
    );
  } else if (!isRegistered(connection)) {
    reportTask(turn, id, refuseTask('not-connected', `${node} is offline`));
  } else if (!daemon?.supportsOptions) {
    const cause = `pacemaker-remoted on ${node} is Pacemaker's, or too old`;
    reportTask(turn, id, refuseUnsupportedTask(task.kind, node, cause));
  } else {
    sendCommand(turn, connection, { kind: 'run-task', task }, { kind: 'run-task', id });
  }
}

/** The next `pacemakerd` ignores the answer to a request of its predecessor. */
export function reportTask(turn: Turn, id: string, answer: TaskAnswer): void {
  turn.effects.push({ kind: 'reply', reply: { kind: 'task-ended', id, answer } });
}
