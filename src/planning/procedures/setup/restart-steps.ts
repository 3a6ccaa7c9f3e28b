/**
 * Restarts the cluster on all nodes while their services continue: for `adopt`, for the settings of `sbd`, and for the timing. The stop
 * deletes the tickets and the temporary node attributes. So a file on this host has a record of them, with which a second run continues.
 */

import { PROCEDURE_PROPERTY } from '../../../core/cib/procedure-records.ts';
import { formatDocument, parseDocument } from '../../../core/corosync/document.ts';
import { applyTiming, type Timing } from '../../../core/corosync/timing.ts';
import { findNodeByName } from '../../../core/model/names.ts';
import type { NodeStatus } from '../../../core/status/cluster-status.ts';
import { act, type Past } from '../decision.ts';
import type { Action, RestartBegin, Task } from './actions.ts';
import {
  type Facts,
  isActive,
  isOnline,
  isStopped,
  listIds,
  listNames,
  listRemoteResets,
  listServices,
} from './facts.ts';
import { type CibEdit, setProperty } from './operations.ts';
import { hasTried, type Next, refuseIf, type Situation, waitOrStop } from './steps.ts';
import { findMaintenanceMode, type TakeoverRecord } from './takeover-record.ts';
import { awaitOnline, awaitVotes, START } from './units.ts';

interface PackageChange {
  readonly kind: 'packages';
  readonly packages: readonly string[];
}

export interface SbdChange {
  readonly kind: 'sbd';
  /** Runs before the maintenance mode. */
  readonly preparation?: Task<'create-disks'>;
  /** Runs while the cluster is stopped. A cluster without `sbd` has none. */
  readonly task: Task<'write-sbd' | 'purge-sbd'> | undefined;
  /** corosync.conf gets these times meanwhile. */
  readonly timing?: Timing;
  /** They follow the start. */
  readonly edits: readonly CibEdit[];
  /** The properties with the present timeout of the watchdogs. A node whose new watchdog does not fit it would leave the cluster. */
  readonly timeouts: readonly (readonly [name: string, value: string])[];
}

export interface Restart extends RestartBegin {
  readonly command: string;
  readonly change: PackageChange | SbdChange;
}

const UNIT_TIMEOUT_SECONDS = 300;

const JOIN_SECONDS = 10;

/** The unit of sbd follows that of Corosync with a delay. */
const SBD_SECONDS = 30;

export const isUnfinished = ({ status }: Facts): boolean =>
  status?.options.values.has(PROCEDURE_PROPERTY) === true;

const listRunning = ({ hosts }: Facts) => hosts.filter(host => !isStopped(host, 'pacemaker'));

const STOP = { kind: 'stop-manager' } as const;

const CHANGES = ['install-packages', 'write-sbd', 'purge-sbd', 'write-corosync'] as const;

/** From then on, only a repetition can end the maintenance mode. */
const hasBegunChange = (past: Past<Action>): boolean => CHANGES.some(kind => hasTried(past, { kind }));

export const decideRestart = (now: Situation, restart: Restart): Next =>
  checkBeforeChange(now, restart) ??
  takeNext(now, listRestartActions(now, restart, findRecord(now, restart)), restart) ??
  refuseIf(isUnfinished(now) && `the property ${PROCEDURE_PROPERTY} is still set`);

/** `now` has only the attempts of the give-back, which ends at its first failure. */
export function giveRestartBack(now: Situation, taken: Past<Action>, restart: Restart): Next {
  const { change, recordFile } = restart;
  if (restart.record !== undefined || hasBegunChange(taken)) return undefined;
  if (
    !hasTried(taken, { kind: 'begin-maintenance' }) ||
    now.attempts.some(({ result }) => result.kind !== 'ok')
  )
    return undefined;
  const record = findRecord(taken, restart);
  const actions = hasTried(taken, STOP) ? [...listReturn(now, restart, record)] : [];
  if (change.kind === 'sbd')
    actions.push({
      kind: 'change-cib',
      goal: 'restore-timeout',
      edits: change.timeouts.map(([name, value]) => setProperty(name, value)),
    });
  return takeNext(now, [...actions, { kind: 'end-maintenance', record, recordFile }], restart);
}

/** Each runs once, in this order. */
export function listRestartActions(
  facts: Facts,
  restart: Restart,
  record = createRecord(restart),
): readonly Action[] {
  const { change, recordFile } = restart;
  const { hosts } = facts;
  const everywhere = { hosts, timeoutSeconds: UNIT_TIMEOUT_SECONDS };
  const end = { kind: 'end-maintenance', record, recordFile } as const;
  if (change.kind === 'packages')
    return [
      // An interrupted run has passed the trial, and may have stopped the old cluster manager.
      ...(restart.record === undefined
        ? [{ kind: 'try-daemons', packages: change.packages, hosts } as const]
        : []),
      planMaintenance(facts, restart),
      { ...STOP, ...everywhere },
      { kind: 'install-packages', packages: change.packages, hosts },
      ...listReturn(facts, restart, record),
      { kind: 'compare-resources', record },
      { kind: 'rehearse-end', record },
      end,
    ];
  return [
    ...(change.preparation === undefined ? [] : [change.preparation]),
    planMaintenance(facts, restart),
    { kind: 'change-cib', goal: 'delete-timeout', edits: change.timeouts.map(([name]) => setProperty(name)) },
    { ...STOP, ...everywhere },
    { kind: 'unit', verb: 'stop', unit: 'corosync', ...everywhere },
    ...listWrites(facts, change),
    ...listReturn(facts, restart, record),
    { kind: 'change-cib', goal: 'set-fencing', edits: change.edits },
    end,
  ];
}

/** After an interruption between the two writes, the cluster starts with mixed times. The watchdog must then be the long one. */
function listWrites({ hosts }: Facts, { task, timing }: SbdChange): readonly Action[] {
  const ofSbd = task === undefined ? [] : [task];
  if (timing === undefined) return ofSbd;

  // Each host keeps the rest of its present file: a colleague may have edited it since the start.
  const change = (text: string): string => formatDocument(applyTiming(parseDocument(text).document, timing));
  const texts = new Map(hosts.map(({ name, configuration }) => [name, change(configuration)]));
  const ofCorosync = { kind: 'write-corosync', texts, isLocal: true, hosts } as const;
  return timing === 'fast' ? [ofCorosync, ...ofSbd] : [...ofSbd, ofCorosync];
}

function listReturn({ hosts }: Facts, restart: Restart, record: TakeoverRecord): readonly Action[] {
  const hasRemotes =
    restart.record?.remoteNodes?.length ??
    restart.first.status?.nodes.some(({ kind, online }) => kind !== 'cluster' && online);
  return [
    { ...START, hosts, timeoutSeconds: UNIT_TIMEOUT_SECONDS },
    { kind: 'restore-status', record },
    ...(hasRemotes ? [{ kind: 'connect-remotes', record } as const] : []),
  ];
}

function planMaintenance({ status, hosts }: Facts, begin: Restart): Action {
  const task = { kind: 'begin-maintenance', begin, record: createRecord(begin) } as const;
  // An interrupted run can have stopped the cluster manager, which it does only in maintenance.
  if (status === undefined || hosts.some(host => host.host === undefined && isStopped(host, 'pacemaker')))
    return { ...task, edits: [] };
  const maintenanceMode = begin.record === undefined ? findMaintenanceMode(status.cib) : undefined;
  return {
    ...task,
    record: { ...task.record, ...(maintenanceMode !== undefined && { maintenanceMode }) },
    edits: [
      setProperty(PROCEDURE_PROPERTY, begin.command),
      ...(status.options.maintenanceMode ? [] : [setProperty('maintenance-mode', 'true')]),
    ],
  };
}

const createRecord = ({ record }: Restart): TakeoverRecord => record ?? { active: [], attributes: [] };

/** After a failed begin, it has only the earlier value of `maintenance-mode`. */
function findRecord({ attempts }: Past<Action>, restart: Restart): TakeoverRecord {
  for (const { action, result } of attempts)
    if (action.kind === 'begin-maintenance')
      return result.kind === 'ok' && result.output !== undefined ? JSON.parse(result.output) : action.record;
  return createRecord(restart);
}

function takeNext(now: Situation, actions: readonly Action[], restart: Restart): Next {
  const action = actions.find(candidate => !hasTried(now, candidate));
  return action && (checkConditions(now, action, restart) ?? act(action));
}

/** Returns nothing if the action can run now. */
function checkConditions(now: Situation, action: Action, { change }: Restart): Next {
  switch (action.kind) {
    case 'stop-manager':
      return refuseIf(
        listRunning(now).length > 0 &&
          now.status?.options.maintenanceMode !== true &&
          'maintenance-mode has no effect: somebody has ended it, or a rule of its property set does not apply',
      );
    case 'write-corosync':
    case 'write-sbd':
    case 'purge-sbd':
      return requireSbd(now, { isNeeded: false });
    case 'restore-status':
      return awaitOnline(now, [...now.hosts, ...now.silentHosts]) ?? awaitVotes(now, now.hosts);
    case 'change-cib':
      return action.goal === 'set-fencing' && change.kind === 'sbd'
        ? requireSbd(now, { isNeeded: change.task?.kind === 'write-sbd' })
        : undefined;
    case 'end-maintenance':
      return requireNoLeftService(now);
    default:
      return undefined;
  }
}

/** The cluster must not count on the reset of a node that no `sbd` watches. */
function requireSbd(now: Situation, { isNeeded }: { readonly isNeeded: boolean }): Next {
  const wrong = listNames(now.hosts.filter(host => !(isNeeded ? isActive : isStopped)(host, 'sbd')));
  const problem = `sbd ${isNeeded ? 'does not run' : 'still runs'} on ${wrong}; see "journalctl -u sbd" there`;
  return wrong === '' ? undefined : waitOrStop(now, 'sbd', SBD_SECONDS, problem);
}

function requireNoLeftService(now: Situation): Next {
  // A node on which only Corosync runs is pending, as all nodes are for a moment after an election.
  const hasLeft = ({ name, online, pending }: NodeStatus): boolean =>
    !online || (pending && findNodeByName(listRunning(now), name) === undefined);
  const left = (now.status?.nodes ?? []).filter(
    node => node.kind === 'cluster' && !node.unclean && hasLeft(node),
  );
  const ids = listIds(listServices(now, left));
  return refuseIf(
    ids.length > 0 &&
      `${listNames(left)} has left the cluster with ${ids.join(', ')} active, which would start a second time`,
  );
}

/** After the restart, a node that does not join would be fenced. */
function requireAllNodes(now: Situation): Next {
  const missing = listNames(now.hosts.filter(host => !isOnline(now, host) || !now.status?.quorate));
  return missing === ''
    ? undefined
    : waitOrStop(now, 'all nodes', JOIN_SECONDS, `all nodes must be online, but not: ${missing}`);
}

function checkBeforeChange(now: Situation, restart: Restart): Next {
  if (hasBegunChange(now)) return undefined;
  const obstacle = refuseIf(restart.change.kind === 'sbd' && findSbdObstacle(now));
  if (!hasTried(now, STOP))
    return obstacle ?? (restart.record === undefined ? requireAllNodes(now) : undefined);
  const running = listNames(listRunning(now));
  return obstacle ?? refuseIf(running !== '' && `the cluster manager runs again on ${running}`);
}

export function findSbdObstacle({ hosts, status }: Facts): string | undefined {
  const users = listNames(hosts.filter(({ hasDlm }) => hasDlm));
  if (users === '') return status && listRemoteResets(status)[0];
  return `${users}: cannot restart the cluster: DLM runs, and does not survive a restart of Corosync: stop its resources first`;
}
