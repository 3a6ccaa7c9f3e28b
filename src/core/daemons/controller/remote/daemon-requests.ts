/** What the holder does for the daemon of a remote node, apart from resources: its start state, its watchdog, its shutdown. */
import type { RemoteState } from '../../../cib/remote-states.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { isSameNodeName, type NodeName, nodeId } from '../../../model/names.ts';
import { OCF } from '../../../model/operation-status.ts';
import { hostNow } from '../../host-clock.ts';
import { readWatchdogFencingTimeout, readWatchdogTargets } from '../../watchdog-fencing.ts';
import { createLocalOrder } from '../node/local-probes.ts';
import { writeStartState } from '../node/start-state.ts';
import { acceptOrder } from '../node/waiting-orders.ts';
import type { Connection } from '../state.ts';
import { log, sendToExecutor, type Turn, writeNodeAttribute } from '../turn.ts';
import { updateConnection } from './connections.ts';
import { getServedNode } from './served-node.ts';

/** A younger daemon can have restarted while no node was connected to it. The same limit as in Pacemaker. */
const MIN_UPTIME_SECONDS = 60;

export function deleteAttributes(turn: Turn, node: NodeName): void {
  turn.effects.push({ kind: 'send-to-attributes', body: { kind: 'clear-node', node, reason: 'departed' } });
}

/** For a new connection, before the first order. `remote` is the state that the previous holder has left. */
export function applyDaemonState(turn: Turn, name: NodeName, remote: RemoteState | undefined): void {
  const { connection } = getServedNode(turn.state, name);
  if (connection === undefined) return;
  checkWatchdog(turn, name, connection);
  const { uptimeSeconds = MIN_UPTIME_SECONDS, startState } = connection.daemon ?? {};
  const hasContinued = remote?.isExpectedUp === true;
  if (hasContinued && uptimeSeconds >= MIN_UPTIME_SECONDS) return;
  if (hasContinued) deleteScores(turn, name);
  if (startState === 'standby' || startState === 'online')
    writeStartState(turn, { id: nodeId(name), name, type: 'remote' }, startState);
}

/** The agents set their promotion scores again when they are probed. */
function deleteScores(turn: Turn, node: NodeName): void {
  const body = { kind: 'attribute', operation: 'delete', pattern: '^master-', node } as const;
  turn.effects.push({ kind: 'send-to-attributes', body: { kind: 'attribute-write', body } });
}

export function continueDaemonRequests(turn: Turn, remote: RemoteState): void {
  const { connection } = getServedNode(turn.state, remote.name);
  if (connection === undefined) return;
  checkWatchdog(turn, remote.name, connection);
  if (connection.isShutdownRequested) answerShutdown(turn, remote, connection);
}

/** If the cluster relies on the node's watchdog, a daemon without `sbd` exits before it has run a service. */
function checkWatchdog(turn: Turn, name: NodeName, { openedBy, checkedConfiguration }: Connection): void {
  const { cib } = turn.state;
  const configuration = cib && sectionOf(cib, 'configuration');
  if (cib === undefined || configuration === checkedConfiguration) return;
  updateConnection(turn, name, { checkedConfiguration: configuration });
  const timeout = readWatchdogFencingTimeout(cib, turn.env);
  if (timeout === 0 || openedBy.parameters.CRM_meta_container !== undefined) return;
  const targets = readWatchdogTargets(cib, turn.env);
  if (targets.length > 0 && !targets.some(target => isSameNodeName(target, name))) return;
  sendToExecutor(turn, { kind: 'check-watchdog', node: name, timeout: `${timeout}ms` });
}

/** In maintenance mode the services continue without the daemon, and the end of the connection is no failure. */
function answerShutdown(turn: Turn, { name, isInMaintenance }: RemoteState, { openedBy }: Connection): void {
  log(turn, 'notice', `${name} requests its shutdown${isInMaintenance ? ' in maintenance mode' : ''}`);
  updateConnection(turn, name, { isShutdownRequested: false });
  if (!isInMaintenance)
    writeNodeAttribute(turn, name, 'shutdown', String(Math.floor(hostNow(turn.env) / 1000)));
  sendToExecutor(turn, { kind: 'answer-shutdown', node: name, isAccepted: !isInMaintenance });
  if (isInMaintenance)
    acceptOrder(turn, createLocalOrder(turn, openedBy, { operation: 'stop', expectedExitStatus: OCF.ok }));
}
