/** The holder's tasks for the daemon of a remote node, apart from resources: start state, watchdog, certificate, shutdown. */

import type { RemoteState } from '../../../cib/remote-states.ts';
import { sectionOf } from '../../../cib/sections.ts';
import type { CertificateExpiry } from '../../../messages/executor-remote.ts';
import { CERTIFICATE_EXPIRY } from '../../../model/certificate-expiry.ts';
import { isSameNodeName, type NodeName, nodeId, nodeName } from '../../../model/names.ts';
import { readWatchdogFencingTimeout, readWatchdogTargets } from '../../watchdog-fencing.ts';
import { runLocally } from '../node/local-probes.ts';
import { getServedNode, updateConnection } from '../node/served-node.ts';
import { writeStartState } from '../node/start-state.ts';
import type { Connection } from '../state.ts';
import {
  deleteMatchingAttributes,
  epochSeconds,
  log,
  sendToExecutor,
  type Turn,
  writeNodeAttribute,
} from '../turn.ts';

/** A younger daemon can have restarted while no node was connected to it. The same limit as in Pacemaker. */
const MIN_UPTIME_SECONDS = 60;

/** Runs for a new connection, before the first order. `remote` is the state that the previous holder has left. */
export function applyDaemonState(turn: Turn, name: NodeName, remote: RemoteState | undefined): void {
  const { connection } = getServedNode(turn.state, name);
  if (connection === undefined) return;
  checkWatchdog(turn, name, connection);

  // A daemon that has only changed its holder keeps its state.
  const { uptimeSeconds = MIN_UPTIME_SECONDS, startState } = connection.daemon ?? {};
  const hasContinued = remote?.isExpectedUp === true;
  if (hasContinued && uptimeSeconds >= MIN_UPTIME_SECONDS) return;

  // The agents set their promotion scores again when they are probed.
  if (hasContinued) deleteMatchingAttributes(turn, name, { pattern: '^master-' });
  if (startState === 'standby' || startState === 'online')
    writeStartState(turn, { id: nodeId(name), name, type: 'remote' }, startState);
}

/**
 * The health reads these attributes.
 * The executor repeats its report, and a value that is unchanged causes no write of the CIB.
 */
export function writeCertificateExpiries(turn: Turn, expiries: readonly CertificateExpiry[]): void {
  if (turn.state.join?.phase !== 'joined') return;
  for (const { node, expiry } of expiries) {
    const name = node === undefined ? turn.env.node.name : nodeName(node);
    if (node === undefined || getServedNode(turn.state, name).isHeld)
      writeNodeAttribute(turn, name, CERTIFICATE_EXPIRY, expiry);
  }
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

  // A guest is fenced by the stop of its container.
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
  if (!isInMaintenance) writeNodeAttribute(turn, name, 'shutdown', String(epochSeconds(turn)));
  sendToExecutor(turn, { kind: 'answer-shutdown', node: name, isAccepted: !isInMaintenance });
  if (isInMaintenance) runLocally(turn, 'stop', openedBy);
}
