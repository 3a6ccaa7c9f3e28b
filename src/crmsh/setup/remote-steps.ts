/** The procedures that add a remote or guest node to the running cluster, and that remove it. */
import { ObservationError, runSteps, type Steps } from '../../client/procedure-runner.ts';
import type { ChangeResult } from '../../core/crm-language/objects.ts';
import { nodeName } from '../../core/model/names.ts';
import { formatOutcome } from '../../core/report/status/operation-text.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { isShownOnline } from '../../core/status/node-state.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import { type Decision, done, type Past, stop, waitFor } from '../../planning/procedures/decision.ts';
import { hostTime } from '../../system/clock.ts';
import { changeConfiguration } from '../commands/configure/commit.ts';
import { markProcedure, withRunContext } from '../procedures/client.ts';
import type { Session } from '../shell/session.ts';
import { listIds } from './observation.ts';
import {
  addRemoteNode,
  deleteRemoteNode,
  disconnect,
  findRemoteNode,
  type RemoteNode,
  setStandby,
} from './remote-configuration.ts';
import {
  type Action,
  hasRunTask,
  type Next,
  performAction,
  performOnce,
  REPEAT,
  refuseIf,
  reportEnd,
  showWaits,
  waitOrStop,
} from './steps.ts';

const CONNECT_SECONDS = 90;
const STANDBY = 'begin the standby';
const DISCONNECT = 'close the connection';

function run(
  session: Session,
  command: string,
  steps: Omit<Steps<ClusterStatus, Action>, 'observe' | 'perform'>,
): Promise<boolean> {
  const observe = async (): Promise<ClusterStatus> => {
    const reply = await session.request({ kind: 'cib', operation: 'query' });
    if (!reply.ok) throw new ObservationError(reply.message);
    return readClusterStatus({ cib: reply.output ?? element('cib'), ...hostTime() });
  };
  const perform = (action: Action) => performAction(session, action);
  return withRunContext(session, context =>
    markProcedure(session, showWaits(session, context), command, async marked =>
      reportEnd(session, await runSteps(marked, { ...steps, observe, perform })),
    ),
  );
}

export function connectRemoteNode(
  session: Session,
  node: RemoteNode,
  { isStandby }: { readonly isStandby: boolean },
): Promise<boolean> {
  const { name } = node;
  const add = (cib: XmlElement): ChangeResult => {
    const result = addRemoteNode(cib, node);
    return isStandby && 'cib' in result ? { cib: setStandby(result.cib, name) } : result;
  };
  return run(session, `crm node add-remote ${name}`, {
    decide: (status, past) =>
      performOnce(past, {
        kind: 'task',
        name: 'add the node',
        run: () => changeConfiguration(session, add),
      }) ?? awaitConnection(status, past, name),
    advice: `if "crm status" shows ${name}, "crm node remove-remote ${name}" removes it`,
  });
}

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

const change = (past: Past<Action>, name: string, edit: (cib: XmlElement) => XmlElement): Next =>
  performOnce(past, {
    kind: 'task',
    name,
    run: session => changeConfiguration(session, cib => ({ cib: edit(cib) }), { isConfirmed: true }),
  });

export function removeRemoteNode(session: Session, node: RemoteNode): Promise<boolean> {
  const { name } = node;
  const rest =
    node.container === undefined
      ? REPEAT
      : `repeat the command, or if it finds no such node: crm_node --force --remove ${name}`;
  const advice = `${name} may be left in standby, or without its connection; ${rest}`;
  return run(session, `crm node remove-remote ${name}`, {
    decide: (status, past) => emptyNode(status, past, name) ?? deleteNode(status, past, node) ?? done(),
    giveBack: (_, past) => {
      if (hasRunTask(past, DISCONNECT)) return done(advice);
      return (
        change(past, 'end the standby', cib => setStandby(cib, name, 'off')) ??
        done(`${name} stays in use; ${REPEAT}`)
      );
    },
    advice,
  });
}

/** Without its connection, the cluster would count the services of the node as stopped. */
function emptyNode({ nodeByName }: ClusterStatus, past: Past<Action>, name: string): Next {
  const node = nodeByName.get(name);
  if (node === undefined) return undefined;
  if (node.unclean)
    return stop(
      `the state of ${name} is unknown. If it is off, confirm that first: crm node clearstate ${name}`,
    );
  const held = listIds(node.activeResources.filter(({ flags }) => !flags.managed || flags.blocked));
  if (held.length > 0)
    return stop(`${name} still runs ${held.join(', ')}, which the cluster may not stop; see "crm status"`);
  if (node.online && !node.standby && !hasRunTask(past, DISCONNECT))
    return (
      change(past, STANDBY, cib => setStandby(cib, name)) ?? stop(`somebody has ended the standby of ${name}`)
    );
  return node.activeResources.length > 0 ? waitFor(`the services to leave ${name}`) : undefined;
}

function deleteNode(status: ClusterStatus, past: Past<Action>, node: RemoteNode): Next {
  const { name } = node;
  const isOpen = (status.resourceById.get(name) ?? status.resourceByHistoryId.get(name))?.activeOn.length;
  const problem = `the connection to ${name} has not stopped; see "crm_resource --why -r ${name}"`;
  const purge = async (session: Session): Promise<boolean> => {
    const reply = await session.request({
      kind: 'controller',
      operation: 'remove-node',
      node: nodeName(name),
    });
    return reply.ok || session.error(reply.message);
  };
  return (
    change(past, DISCONNECT, cib => disconnect(cib, node)) ??
    (isOpen ? waitOrStop(past, 'the end of the connection', CONNECT_SECONDS, problem) : undefined) ??
    change(past, 'delete the node', cib => deleteRemoteNode(cib, name)) ??
    performOnce(past, { kind: 'task', name: 'delete its status', run: purge }) ??
    refuseIf(findRemoteNode(status.cib, name) && `somebody has added ${name} again`)
  );
}
