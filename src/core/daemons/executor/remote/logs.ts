/** Requests the log of a resource from the daemon of a remote node, and reports logs to `pacemakerd`. */

import type { ExecutorRequest } from '../../../messages/executor.ts';
import { type LogAnswer, refuseLog } from '../../../messages/resource-log.ts';
import type { Turn } from '../state.ts';
import { type Connection, isRegistered, sendCommand } from './connection.ts';

export type LogRequest = Extract<ExecutorRequest, { readonly kind: 'read-log' }>;

export function requestRemoteLog(turn: Turn, connection: Connection, { id, source }: LogRequest): void {
  const { node, daemon } = connection;
  if (!isRegistered(connection)) {
    reportLog(turn, id, refuseLog('not-connected', `${node} is offline, so its logs cannot be read`));
  } else if (!daemon?.readsLogs) {
    const reason = `pacemaker-remoted on ${node} is Pacemaker's, or that of a release before 0.8.0; read the log on ${node} itself`;
    reportLog(turn, id, refuseLog('unsupported', reason));
  } else {
    sendCommand(turn, connection, { kind: 'read-log', source }, { kind: 'read-log', id });
  }
}

/** Drops the answer if its `pacemakerd` has disconnected. */
export function reportLog(turn: Turn, id: string, answer: LogAnswer): void {
  if (turn.state.reportsLogs) turn.effects.push({ kind: 'reply', reply: { kind: 'log', id, answer } });
}
