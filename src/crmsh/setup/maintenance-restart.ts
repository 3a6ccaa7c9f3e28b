/**
 * Restarts the cluster on all nodes while their services continue: for `adopt`, and for the settings of `sbd`. The stop deletes the
 * tickets and the temporary node attributes. So a file on this host has a record of them, with which a second run continues.
 */

import type { RunContext } from '../../client/procedure-runner.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { PROCEDURE_PROPERTY } from '../../core/cib/procedure-records.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { NodeStatus } from '../../core/status/cluster-status.ts';
import { act } from '../../planning/procedures/decision.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { writeHostFile } from '../../system/ssh/host-files.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHosts } from '../hosts/run-on-hosts.ts';
import { START_SCRIPT } from '../hosts/scripts/nodes.ts';
import { withRunContext } from '../procedures/client.ts';
import type { Session } from '../shell/session.ts';
import { type Facts, isOnline, isStopped, listIds, listNames, listServices } from './observation.ts';
import {
  hasRunTask,
  type Next,
  REPEAT,
  refuseIf,
  runSetup,
  type Situation,
  showWaits,
  surveyHosts,
  waitOrStop,
} from './steps.ts';
import {
  findMaintenanceMode,
  formatTickets,
  listActiveResources,
  listNodeAttributes,
  parseRecord,
  type TakeoverRecord,
} from './takeover-record.ts';
import { hasHolds, listConnectedNodes } from './takeover-remotes.ts';
import {
  connectRemotes,
  READ_STATUS,
  readXml,
  restoreAttributes,
  runHere,
  SET_MAINTENANCE,
  WAIT_UNTIL_IDLE,
} from './takeover-status.ts';
import { awaitOnline, awaitVotes } from './units.ts';

export interface Stage {
  readonly title: string;
  /** Its conditions: returns nothing if the stage can run now. */
  readonly check?: (now: Situation) => Next;
  /** Prints the errors. */
  readonly run: (progress: Progress, now: Facts) => Promise<boolean>;
}

interface Begin {
  readonly first: Facts;
  readonly recordFile: string;
  /** That of an interrupted run. */
  readonly record: TakeoverRecord | undefined;
}

export interface Restart extends Begin {
  readonly command: string;
  readonly printsTitles?: boolean;
  /** A further condition of all stages before the change. */
  readonly findObstacle?: (facts: Facts) => string | undefined;
  /** Run before the maintenance mode; in it, before the stop; and between the stop and the change. */
  readonly firstStages?: readonly Stage[];
  readonly beforeStop?: readonly Stage[];
  readonly afterStop?: readonly Stage[];
  /** After this stage has begun, only a repetition can end the maintenance mode. */
  readonly change: Stage;
  readonly lastStages: readonly Stage[];
  /** They replace `lastStages` after a failure before the change. */
  readonly undoStages?: readonly Stage[];
  /** For a cluster that stays in maintenance mode. */
  readonly advice: string;
}

export interface Progress {
  readonly session: Session;
  readonly context: RunContext;
  readonly restart: Restart;
  record: TakeoverRecord;
}

const SET_NOTE = `crm_attribute --type crm_config --name ${PROCEDURE_PROPERTY}`;
const UNIT_TIMEOUT_SECONDS = 300;
const JOIN_SECONDS = 10;

export const isUnfinished = ({ status }: Facts): boolean =>
  status?.options.values.has(PROCEDURE_PROPERTY) === true;

export async function prepareRestart(
  session: Session,
  hosts: readonly ClusterHost[],
  recordFile: string,
): Promise<Begin | Failure> {
  const first = await surveyHosts(session, hosts);
  if (isExpectedFailure(first)) return first;
  const { status } = first;
  // An administrator has ended the maintenance mode since, so a record is out of date.
  if (status !== undefined && !status.options.maintenanceMode && !hasHolds(status.cib))
    return { first, recordFile, record: undefined };
  const file = await session.io.runCommand({ script: `[ ! -e ${recordFile} ] || cat ${recordFile}` });
  const record = file.output === '' ? undefined : parseRecord(file.output);
  if (file.status === 0 && !isExpectedFailure(record)) return { first, recordFile, record };
  return failWith(
    `cannot read ${recordFile}: ${file.status === 0 && isExpectedFailure(record) ? record.message : describeFailure(file)}`,
  );
}

export const runOnAll =
  (purpose: string, script: string): Stage['run'] =>
  async ({ session }, { hosts }) =>
    reportFailures(
      session,
      hosts,
      await runOnHosts(session, hosts, { script, timeoutSeconds: UNIT_TIMEOUT_SECONDS }),
      purpose,
    );

const listRunning = ({ hosts }: Facts) => hosts.filter(host => !isStopped(host, 'pacemaker'));

const BEGIN: Stage = {
  title: 'Set maintenance-mode=true, so that the cluster manager leaves all services alone',
  run: async (progress, { status, hosts }) => {
    const { session, restart } = progress;
    // An interrupted run can have stopped the cluster manager, which it does only in maintenance.
    if (status === undefined || hosts.some(host => host.host === undefined && isStopped(host, 'pacemaker')))
      return true;
    const maintenanceMode = restart.record === undefined ? findMaintenanceMode(status.cib) : undefined;
    if (maintenanceMode !== undefined) progress.record = { ...progress.record, maintenanceMode };
    const begin = status.options.maintenanceMode ? '' : `${SET_MAINTENANCE} --update true && `;
    const script = `${SET_NOTE} --update ${quoteForShell(restart.command)} && ${begin}${WAIT_UNTIL_IDLE}`;
    return (await saveRecord(progress)) && (await runHere(session, script)) && saveRecord(progress);
  },
};

/** A second run keeps the record of the first one, unless the cluster has a newer value. */
async function saveRecord(progress: Progress): Promise<boolean> {
  const { session, restart } = progress;
  const [cib, report] = [await readXml(session, 'cibadmin --query'), await readXml(session, READ_STATUS)];
  if (cib === undefined || report === undefined)
    return session.error('cannot read the status of the cluster');
  const {
    active = listActiveResources(report),
    remoteNodes = listConnectedNodes(report),
    attributes = [],
  } = restart.record ?? {};
  const present = listNodeAttributes(cib).filter(
    ({ node }) => remoteNodes.includes(node) || findNodeByName(restart.first.hosts, node),
  );
  const newest = new Map([...attributes, ...present].map(pair => [`${pair.node} ${pair.name}`, pair]));
  const tickets = formatTickets(cib);
  progress.record = {
    ...progress.record,
    active,
    remoteNodes,
    attributes: [...newest.values()],
    ...(tickets && { tickets }),
  };
  const saved = await writeHostFile(session.io.runCommand, {
    path: restart.recordFile,
    content: JSON.stringify(progress.record),
  });
  return saved.status === 0 || session.error(`cannot write ${restart.recordFile}: ${describeFailure(saved)}`);
}

const STOP: Stage = {
  title: 'Stop the cluster manager on all nodes',
  check: now =>
    refuseIf(
      listRunning(now).length > 0 &&
        now.status?.options.maintenanceMode !== true &&
        'maintenance-mode has no effect: somebody has ended it, or a rule of its property set does not apply',
    ),
  // The executor is a unit of its own in some packages.
  run: runOnAll(
    'stop Pacemaker',
    'systemctl stop pacemaker && { systemctl stop pacemaker-execd 2>/dev/null || :; }',
  ),
};

const START: Stage = {
  title: 'Start the new cluster manager on all nodes',
  run: runOnAll('start the cluster', START_SCRIPT),
};

const RESTORE: Stage = {
  title: 'Restore the temporary node attributes and the tickets',
  check: now => awaitOnline(now, [...now.hosts, ...now.silentHosts]) ?? awaitVotes(now, now.hosts),
  run: ({ session, record }) => restoreAttributes(session, record),
};

const CONNECT: Stage = {
  title: 'Connect to the remote and guest nodes again, and restore their attributes',
  run: ({ session, record }) => connectRemotes(session, record),
};

const END: Stage = {
  title: 'Restore maintenance-mode',
  check: now => {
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
  },
  run: async ({ session, restart, record: { maintenanceMode } }) => {
    const change = maintenanceMode === undefined ? '--delete' : `--update ${quoteForShell(maintenanceMode)}`;
    // A colleague may have ended a maintenance that was there before.
    const end = isTrue(maintenanceMode) ? '' : `${SET_MAINTENANCE} ${change} && `;
    if (end === '')
      session.warn('the cluster was in maintenance mode, and stays there: "crm maintenance off" ends it');
    return runHere(
      session,
      `${end}${SET_NOTE} --delete && rm -f ${restart.recordFile} && ${WAIT_UNTIL_IDLE}`,
    );
  },
};

function listReturnStages({ first, record }: Restart): readonly Stage[] {
  const hasRemotes =
    record?.remoteNodes?.length ??
    first.status?.nodes.some(({ kind, online }) => kind !== 'cluster' && online);
  return [START, RESTORE, ...(hasRemotes ? [CONNECT] : [])];
}

function listStages(restart: Restart): readonly Stage[] {
  const { firstStages = [], beforeStop = [], afterStop = [], change, lastStages } = restart;
  return [
    ...firstStages,
    BEGIN,
    ...beforeStop,
    STOP,
    ...afterStop,
    change,
    ...listReturnStages(restart),
    ...lastStages,
    END,
  ];
}

export const listTitles = (restart: Restart): readonly string[] =>
  listStages(restart).map(({ title }) => title);

/** After the restart, a node that does not join would be fenced. */
function requireAllNodes(now: Situation): Next {
  const missing = listNames(now.hosts.filter(host => !isOnline(now, host) || !now.status?.quorate));
  return missing === ''
    ? undefined
    : waitOrStop(now, 'all nodes', JOIN_SECONDS, `all nodes must be online, but not: ${missing}`);
}

function checkBeforeChange(now: Situation, restart: Restart): Next {
  if (hasRunTask(now, restart.change.title)) return undefined;
  const obstacle = refuseIf(restart.findObstacle?.(now));
  if (!hasRunTask(now, STOP.title))
    return obstacle ?? (restart.record === undefined ? requireAllNodes(now) : undefined);
  const running = listNames(listRunning(now));
  return obstacle ?? refuseIf(running !== '' && `the cluster manager runs again on ${running}`);
}

function takeStage(
  now: Situation,
  stages: readonly Stage[],
  progress: Progress,
  { printsTitles = false } = {},
): Next {
  const stage = stages.find(({ title }) => !hasRunTask(now, title));
  if (stage === undefined) return undefined;
  const run = (session: Session): Promise<boolean> => {
    if (printsTitles) session.writeLine(`${stages.indexOf(stage) + 1}/${stages.length} ${stage.title}`);
    return stage.run(progress, now);
  };
  return stage.check?.(now) ?? act({ kind: 'task', name: stage.title, startsNodes: stage === START, run });
}

/** Prints the errors. */
export async function runRestart(session: Session, restart: Restart): Promise<boolean> {
  const { first, command, change, record, undoStages = [] } = restart;
  const last = await withRunContext(session, context => {
    const progress = {
      session,
      context: showWaits(session, context),
      restart,
      record: record ?? { active: [], attributes: [] },
    };
    return runSetup(session, context, {
      command,
      first,
      decide: now =>
        checkBeforeChange(now, restart) ??
        takeStage(now, listStages(restart), progress, restart) ??
        refuseIf(isUnfinished(now) && `the property ${PROCEDURE_PROPERTY} is still set`),
      giveBack: (now, taken) => {
        const isChanged = record !== undefined || hasRunTask(taken, change.title);
        if (
          isChanged ||
          !hasRunTask(taken, BEGIN.title) ||
          now.attempts.some(({ result }) => result.kind !== 'ok')
        )
          return undefined;
        return takeStage(
          now,
          [...(hasRunTask(taken, STOP.title) ? listReturnStages(restart) : []), ...undoStages, END],
          progress,
        );
      },
      advise: now => (now.status === undefined || isUnfinished(now) ? restart.advice : REPEAT),
    });
  });
  // The shell's connection has ended with pacemakerd.
  await session.close();
  return last !== undefined;
}
