/** The decisions that add a remote or guest node to the running cluster, and that remove it. */

import { formatOutcome } from '../../../core/report/status/operation-text.ts';
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import { isShownOnline } from '../../../core/status/node-state.ts';
import { type Decision, done, type Past, stop, waitFor } from '../decision.ts';
import type { Action, Task } from './actions.ts';
import { listIds } from './facts.ts';
import { findRemoteNode, type RemoteNode } from './remote-configuration.ts';
import { hasTried, type Next, performOnce, REPEAT, refuseIf, waitOrStop } from './steps.ts';

const CONNECT_SECONDS = 90;

const DISCONNECT = { kind: 'change-remote', verb: 'disconnect' } as const;

export const decideRemoteAddition = (
  status: ClusterStatus,
  past: Past<Action>,
  task: Task<'add-remote'>,
): Decision<Action> => performOnce(past, task) ?? awaitConnection(status, past, task.node.name);

function awaitConnection(status: ClusterStatus, past: Past<Action>, name: string): Decision<Action> {
  if (status.nodes.some(node => node.name === name && isShownOnline(node))) return done();
  const failure = status.failures.find(({ resource }) => resource === name);
  const reason =
    failure === undefined
      ? `see "crm_resource --why -r ${name}"`
      : `its connection ${formatOutcome(failure.record)}`;
  const problem = `${name} is configured, but not online: ${reason}`;
  return failure !== undefined || status.options.maintenanceMode
    ? stop(problem)
    : waitOrStop(past, name, CONNECT_SECONDS, problem);
}

const change = (past: Past<Action>, verb: Task<'change-remote'>['verb'], node: RemoteNode): Next =>
  performOnce(past, { kind: 'change-remote', verb, node });

export const decideRemoteRemoval = (
  status: ClusterStatus,
  past: Past<Action>,
  node: RemoteNode,
): Decision<Action> => emptyNode(status, past, node) ?? deleteNode(status, past, node) ?? done();

export function giveRemoteBack(past: Past<Action>, node: RemoteNode): Decision<Action> {
  if (hasTried(past, DISCONNECT)) return done(formatRemoteAdvice(node));
  return change(past, 'online', node) ?? done(`${node.name} stays in use; ${REPEAT}`);
}

export function formatRemoteAdvice({ name, container }: RemoteNode): string {
  const rest =
    container === undefined
      ? REPEAT
      : `repeat the command, or if it finds no such node: crm_node --force --remove ${name}`;
  return `${name} may be left in standby, or without its connection; ${rest}`;
}

/** Without its connection, the cluster would count the services of the node as stopped. */
function emptyNode({ nodeByName }: ClusterStatus, past: Past<Action>, remote: RemoteNode): Next {
  const { name } = remote;
  const node = nodeByName.get(name);
  if (node === undefined) return undefined;
  if (node.unclean)
    return stop(
      `the state of ${name} is unknown. If it is off, confirm that first: crm node clearstate ${name}`,
    );
  const held = listIds(node.activeResources.filter(({ flags }) => !flags.managed || flags.blocked));
  if (held.length > 0)
    return stop(`${name} still runs ${held.join(', ')}, which the cluster may not stop; see "crm status"`);
  if (node.online && !node.standby && !hasTried(past, DISCONNECT))
    return change(past, 'standby', remote) ?? stop(`somebody has ended the standby of ${name}`);
  return node.activeResources.length > 0 ? waitFor(`the services to leave ${name}`) : undefined;
}

function deleteNode(status: ClusterStatus, past: Past<Action>, node: RemoteNode): Next {
  const { name } = node;
  const isOpen = (status.resourceById.get(name) ?? status.resourceByHistoryId.get(name))?.activeOn.length;
  const problem = `the connection to ${name} has not stopped; see "crm_resource --why -r ${name}"`;

  return (
    change(past, 'disconnect', node) ??
    (isOpen ? waitOrStop(past, 'the end of the connection', CONNECT_SECONDS, problem) : undefined) ??
    change(past, 'delete', node) ??
    performOnce(past, { kind: 'delete-status', name }) ??
    refuseIf(findRemoteNode(status.cib, name) && `somebody has added ${name} again`)
  );
}
