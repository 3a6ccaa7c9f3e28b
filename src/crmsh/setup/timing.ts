/**
 * `crm cluster timing`: sets the times of Corosync, the quorum device and `sbd` together. The cluster restarts for it, because a reload
 * does not reach corosync-qdevice. Its old heartbeat would then outlast the new `sync_timeout`, and a survivor would lose its quorum.
 */

import { isDeepStrictEqual } from 'node:util';
import { formatSeconds } from '../../core/base/duration-text.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { PROCEDURE_PROPERTY } from '../../core/cib/procedure-records.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { formatDocument, parseDocument, type Section } from '../../core/corosync/document.ts';
import { findHeuristicsMisfit } from '../../core/corosync/heuristics.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { applyTiming, type Timing } from '../../core/corosync/timing.ts';
import { hasLoadedTimes, TIME_PROBES } from '../../node-check/times.ts';
import { observeHosts } from '../../observation/observe.ts';
import type { SbdSetup } from '../../planning/procedures/setup/actions.ts';
import type { CibEdit } from '../../planning/procedures/setup/operations.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { findHostFailure } from '../hosts/run-on-hosts.ts';
import type { Session } from '../session/session.ts';
import {
  configureSetup,
  extendWatchdogWait,
  isSetUp,
  readPresentSetup,
  resolveDelay,
} from './sbd/changes.ts';
import { isUnfinished, readClusterTimes, readSbdCluster, type SbdCluster } from './sbd/cluster.ts';
import { inspectSbdHosts } from './sbd/hosts.ts';
import { restartCluster } from './sbd/restart.ts';
import { findProblem, getDefaultTimeouts, getPresentFullDelay, listCibEdits } from './sbd/setup.ts';

const COMMAND = 'crm cluster timing';

/** Prints the times in the files of this host. */
export async function showTiming(session: Session): Promise<boolean> {
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const hosts = await findClusterHosts(session, readNodes(document));
  const localHosts = session.accept(
    await inspectSbdHosts(
      session,
      hosts.filter(({ host }) => host === undefined),
    ),
  );
  if (localHosts === undefined) return false;

  const { tokenMs, consensusMs, deviceTimeoutMs, quorumDeviceMs } = readCorosyncTimes(document);
  const watchdogMs = localHosts.find(({ isActive }) => isActive)?.settings.watchdogTimeout ?? 0;
  const times = {
    'token timeout of Corosync': tokenMs,
    'consensus of Corosync': consensusMs,
    'timeout of the quorum device': deviceTimeoutMs,
    'sync_timeout of the quorum device': quorumDeviceMs,
    'SBD_WATCHDOG_TIMEOUT of sbd': watchdogMs,
  };
  for (const [name, timeMs] of Object.entries(times))
    if (timeMs > 0) session.writeLine(`${name.padEnd(36)} ${formatSeconds(timeMs)}`);
  return true;
}

export async function changeTiming(
  session: Session,
  timing: Timing,
  { isForced }: { readonly isForced: boolean },
): Promise<boolean> {
  const cluster = session.accept(await readSbdCluster(session));
  if (cluster === undefined) return false;

  // The end of this restart would also end the maintenance mode of that command, whose changes are still missing.
  const unfinished = cluster.properties.get(PROCEDURE_PROPERTY);
  if (unfinished !== undefined && !unfinished.startsWith(COMMAND))
    return session.error(`"${unfinished}" has not finished; repeat it first`);

  const corosync = session.accept(await planCorosync(session, cluster, timing));
  if (corosync === undefined) return false;

  if (corosync.misfit !== undefined && !isForced) return session.error(corosync.misfit);

  const usesSbd = cluster.hosts.some(({ isActive }) => isActive);
  const sbd = usesSbd ? await planSbd(session, cluster, corosync.document, timing) : undefined;
  if (isExpectedFailure(sbd)) return session.error(sbd.message);

  if (corosync.isInEffect && (sbd?.isInEffect ?? true) && !isUnfinished(cluster)) {
    session.info(`the cluster has the ${timing} times already`);
    return sbd === undefined || extendWatchdogWait(session);
  }

  const { hosts } = cluster;
  if (!(await checkCorosyncConfiguration(session, hosts, formatDocument(corosync.document)))) return false;

  const isDone = await restartCluster(session, cluster, {
    command: `${COMMAND} ${timing}`,
    timing,
    warnings: [],
    task: sbd && { kind: 'write-sbd', hosts, setup: sbd.setup, usedDisks: sbd.setup.disks },
    edits: sbd?.edits ?? [],
  });
  if (isDone)
    session.writeLine(`The cluster has the ${timing} times. "crm cluster health" predicts its failovers.`);
  return isDone;
}

interface CorosyncPlan {
  readonly document: Section;
  /** Each host has the new file already, and runs with its times. */
  readonly isInEffect: boolean;
  /** Why the new times would break the heuristics of the quorum device. */
  readonly misfit: string | undefined;
}

async function planCorosync(
  session: Session,
  { hosts }: SbdCluster,
  timing: Timing,
): Promise<CorosyncPlan | Failure> {
  const observations = await observeHosts(session, hosts, TIME_PROBES, { required: ['configuration'] });
  const results = observations.map(({ result }) => result);
  const failure = findHostFailure(hosts, results, 'read corosync.conf');
  if (failure !== undefined) return failure;

  const change = (text = ''): Section => applyTiming(parseDocument(text).document, timing);
  const document = change(observations[0]?.facts.configuration);
  const text = formatDocument(document);

  // The restart loads the whole file, and nodes with different files may not find each other again.
  const other = observations.find(({ facts }) => formatDocument(change(facts.configuration)) !== text);
  if (other !== undefined)
    return failWith(`${other.host.name} has another corosync.conf; see "crm corosync diff"`);

  const isInEffect = observations.every(({ facts }) => facts.configuration === text && hasLoadedTimes(facts));
  const from = readCorosyncTimes(parseDocument(observations[0]?.facts.configuration ?? '').document);
  const misfit = findHeuristicsMisfit(document, { from, to: readCorosyncTimes(document) });
  return { document, isInEffect, misfit };
}

interface SbdPlan {
  readonly setup: SbdSetup;
  readonly edits: readonly CibEdit[];
  readonly isInEffect: boolean;
}

/** `document`: the new corosync.conf. */
async function planSbd(
  session: Session,
  cluster: SbdCluster,
  document: Section,
  timing: Timing,
): Promise<SbdPlan | Failure> {
  const present = await readPresentSetup(session, cluster);
  if (isExpectedFailure(present)) return present;

  // The new settings would turn on a fencing that the administrator has not chosen. An interrupted run has deleted its timeout.
  const isInUse = isUnfinished(cluster)
    ? cluster.hosts.every(({ isActive }) => isActive)
    : isSetUp(cluster, present);
  if (!isInUse)
    return failWith(
      'sbd runs, but the cluster does not fence all nodes with it; "crm cluster init sbd" completes its set-up',
    );

  const changed = { ...cluster, ...readClusterTimes(document) };
  const { watchdog } = getDefaultTimeouts(changed, present.disks, timing);
  const request = configureSetup(present, [`watchdog-timeout=${watchdog}`]);
  if (isExpectedFailure(request)) return request;

  const hasAutomaticDelay = present.startDelay === getPresentFullDelay(cluster, present);
  const setup = resolveDelay(
    changed,
    present,
    hasAutomaticDelay ? { ...request, startDelay: 'auto' } : request,
  );
  const problem = findProblem(changed, setup);
  if (problem !== undefined) return failWith(problem);

  const hasSameWatchdogs =
    present.disks.length > 0 ||
    cluster.hosts.every(({ settings }) => settings.watchdogTimeout === watchdog * 1000);

  // The delay follows the wait for the watchdogs, and neither needs a restart.
  const isSame = isDeepStrictEqual({ ...setup, startDelay: present.startDelay }, present);
  return { setup, edits: listCibEdits(changed, setup), isInEffect: hasSameWatchdogs && isSame };
}
