/** `crm cluster init sbd`, and the commands of the level `sbd` that change something. */

import { isDeepStrictEqual } from 'node:util';
import { type Failure, failWith, isExpectedFailure } from '../../../core/base/failure.ts';
import { lookUp } from '../../../core/base/table.ts';
import type { Timing } from '../../../core/corosync/timing.ts';
import { isTrue } from '../../../core/model/boolean.ts';
import { getWatchdog, setVariables } from '../../../observation/settings-file.ts';
import type { SbdSetup, StartDelay } from '../../../planning/procedures/setup/actions.ts';
import { REPEAT } from '../../../planning/procedures/setup/steps.ts';
import { withRunContext } from '../../cib/client.ts';
import { performOperation } from '../../hosts/operations.ts';
import { performInTurn, printOutcome } from '../../hosts/outcome.ts';
import { DISK_TIMEOUTS } from '../../hosts/scripts/sbd.ts';
import { parseStartDelay } from '../../hosts/start-delay.ts';
import type { Session } from '../../session/session.ts';
import { withMarkOnHosts } from '../marks.ts';
import { editCib } from '../restart-tasks.ts';
import { isUnfinished, listDiskDevices, readSbdCluster, type SbdCluster, usesSbd } from './cluster.ts';
import { readDiskHeader, type SbdHost, warnOfSbdProblems } from './hosts.ts';
import { restartCluster } from './restart.ts';
import {
  createDelayVariable,
  findProblem,
  getDefaultTimeouts,
  getDelaySeconds,
  getFencingDuration,
  getFullDelay,
  getPresentFullDelay,
  hasShortWait,
  listCibEdits,
  listDeletionEdits,
  listWaitEdits,
  readCrashdumpTimeout,
  WATCHDOG_TIMEOUTS,
} from './setup.ts';
import { checkDevices, checkUnusedDisks, writeSettings, writeStartTimeout } from './tasks.ts';

export interface SbdOptions {
  readonly disks: readonly string[];
  /** A device, or the name of a driver. */
  readonly watchdog: string | undefined;
  /** Sets sbd up again even if it runs with these devices. */
  readonly isForced: boolean;
  readonly timing: Timing;
}

export async function initializeSbd(
  session: Session,
  { disks, watchdog, isForced, timing }: SbdOptions,
): Promise<boolean> {
  const cluster = session.accept(await readSbdCluster(session));
  if (cluster === undefined) return false;
  const device = await prepareWatchdog(session, cluster, watchdog ?? getWatchdog(cluster.hosts[0]));
  if (device === undefined) return false;
  if (!isForced && isSetUp(cluster, { watchdog: device, disks })) {
    session.info('sbd runs with these devices already; "crm sbd configure" changes its timeouts');
    return true;
  }
  const timeouts = getDefaultTimeouts(cluster, disks, timing);
  if (timing === 'fast' && timeouts.watchdog > WATCHDOG_TIMEOUTS.fast)
    return session.error(
      'the times of the quorum device allow no short watchdog; first run "crm cluster timing fast"',
    );
  if (disks.length === 0 && cluster.hosts.length === 1)
    session.warn('without a disk, sbd needs three nodes, or two and a quorum device');

  const startDelay = parseStartDelay(cluster.hosts[0].variables.SBD_DELAY_START);
  const setup = { watchdog: device, disks, timeouts, crashdumpTimeout: 0, startDelay };

  // A node that is back before its fencing has ended makes that fencing count as failed. A delay of the administrator stays.
  const needsDelay = startDelay === 0 && (disks.length > 0 || timing === 'fast');
  return applySetup(
    session,
    cluster,
    needsDelay ? { ...setup, startDelay: getFullDelay(cluster, setup) } : setup,
  );
}

/** Whether all nodes run sbd with these devices, and the cluster fences with it. */
export function isSetUp(
  cluster: SbdCluster,
  { watchdog, disks }: Pick<SbdSetup, 'watchdog' | 'disks'>,
): boolean {
  const runs = (host: SbdHost) =>
    host.isActive && getWatchdog(host) === watchdog && isDeepStrictEqual(host.settings.disks, disks);
  return usesSbd(cluster, disks) && cluster.hosts.every(runs);
}

export const isDriverName = (watchdog: string): boolean => /^\w[\w-]*$/.test(watchdog);

/** Loads the driver, if `name` is one. Returns the device. */
async function prepareWatchdog(
  session: Session,
  { hosts }: SbdCluster,
  name: string,
): Promise<string | undefined> {
  if (!isDriverName(name)) return name;
  const loaded = await performOperation(
    session,
    hosts,
    { kind: 'load-driver', name },
    `load the driver ${name}`,
  );
  return printOutcome(session, loaded) ? '/dev/watchdog' : undefined;
}

async function applySetup(session: Session, cluster: SbdCluster, setup: SbdSetup): Promise<boolean> {
  const { hosts } = cluster;
  const { watchdog, disks, timeouts } = setup;
  const problem = findProblem(cluster, setup);
  if (problem !== undefined) return session.error(problem);
  if (!printOutcome(session, await checkDevices(session, hosts, watchdog, disks))) return false;
  await warnOfSbdProblems(session, hosts, { isPlanned: true });
  const isInUse = (disk: string) =>
    hosts.some(({ isActive, settings }) => isActive && settings.disks.includes(disk));
  const newDisks = disks.filter(disk => !isInUse(disk));
  if (!printOutcome(session, await checkUnusedDisks(session, hosts, newDisks))) return false;
  if (watchdog === '/dev/null')
    session.warn('without a watchdog, a node that hangs is not reset: use /dev/null only for tests');
  const isDone = await restartCluster(session, cluster, {
    command: 'crm sbd',
    warnings: newDisks.map(disk => `all data on ${disk} will be lost`),
    preparation: { kind: 'create-disks', hosts, disks: newDisks, timeouts },
    task: { kind: 'write-sbd', hosts, setup, usedDisks: disks.filter(isInUse) },
    edits: listCibEdits(cluster, setup),
  });
  const means = disks.length === 0 ? 'the watchdogs' : `the disks ${disks.join(', ')}`;
  if (!isDone) return false;

  session.writeLine(`sbd fences with ${means}. The watchdog timeout is ${timeouts.watchdog} s.`);
  if (setup.startDelay !== parseStartDelay(hosts[0].variables.SBD_DELAY_START)) printDelay(session, setup);
  return true;
}

/** The set-up of `sbd` on this host. */
export async function readPresentSetup(session: Session, cluster: SbdCluster): Promise<SbdSetup | Failure> {
  const [host] = cluster.hosts;
  if (!host.isActive) return failWith('sbd does not run on this host; "crm cluster init sbd" configures it');
  const { disks, watchdogTimeout } = host.settings;
  // A disk that has failed can still be removed.
  const header = (await Promise.all(disks.map(disk => readDiskHeader(session, host, disk)))).find(Boolean);
  if (header === undefined && disks.length > 0)
    return failWith(
      `cannot read the timeouts from ${disks.join(', ')}; "crm --force cluster init sbd -s DISK" initializes a disk`,
    );
  return {
    watchdog: getWatchdog(host),
    disks,
    timeouts: header?.timeouts ?? {
      watchdog: watchdogTimeout / 1000,
      allocate: 2,
      loop: 1,
      msgwait: watchdogTimeout / 500,
    },
    crashdumpTimeout: readCrashdumpTimeout(host.variables),
    startDelay: parseStartDelay(host.variables.SBD_DELAY_START),
  };
}

/** The delay `auto` follows from the other values. */
type SbdRequest = Omit<SbdSetup, 'startDelay'> & { readonly startDelay: StartDelay | 'auto' };

/** Computes the new setup of sbd with `change`, and applies it. */
export async function changeSbd(
  session: Session,
  change: (setup: SbdSetup, options: { readonly isRepetition: boolean }) => SbdRequest | Failure,
): Promise<boolean> {
  const cluster = session.accept(await readSbdCluster(session));
  if (cluster === undefined) return false;
  const present = session.accept(await readPresentSetup(session, cluster));
  if (present === undefined) return false;
  const isRepetition = isUnfinished(cluster);
  const request = change(present, { isRepetition });
  if (isExpectedFailure(request)) return session.error(request.message);
  const setup = resolveDelay(cluster, present, request);
  if (!isRepetition && isDeepStrictEqual({ ...setup, startDelay: present.startDelay }, present)) {
    const mark = { command: 'crm sbd configure', listHosts: () => [cluster.hosts[0]] };
    return withRunContext(session, context =>
      withMarkOnHosts(session, context, mark, () => applyWithoutRestart(session, cluster, setup)),
    );
  }
  const watchdog = await prepareWatchdog(session, cluster, setup.watchdog);
  return watchdog !== undefined && applySetup(session, cluster, { ...setup, watchdog });
}

/** A delay that has outlasted a fencing grows with the timeouts. */
export function resolveDelay(cluster: SbdCluster, present: SbdSetup, request: SbdRequest): SbdSetup {
  const fullDelay = getFullDelay(cluster, { ...request, startDelay: 0 });
  const { startDelay } = request;
  if (startDelay === 'auto') return { ...request, startDelay: fullDelay };
  const grows =
    startDelay === present.startDelay &&
    startDelay !== 'yes' &&
    startDelay >= getPresentFullDelay(cluster, present);
  return { ...request, startDelay: grows ? Math.max(startDelay, fullDelay) : startDelay };
}

/** For a cluster whose times of sbd stay. Its wait lacks the margin after a new quorum device, or after an upgrade. */
export async function extendWatchdogWait(session: Session): Promise<boolean> {
  const cluster = session.accept(await readSbdCluster(session));
  const present = cluster && session.accept(await readPresentSetup(session, cluster));
  if (cluster === undefined || present === undefined) return false;

  if (!hasShortWait(cluster, present)) return true;
  return applyWithoutRestart(session, cluster, resolveDelay(cluster, present, present));
}

/** `sbd` reads the delay only at the next boot, and the wait for the watchdogs not at all. */
async function applyWithoutRestart(session: Session, cluster: SbdCluster, setup: SbdSetup): Promise<boolean> {
  const { hosts } = cluster;
  const differing = hosts.filter(
    ({ variables }) => parseStartDelay(variables.SBD_DELAY_START) !== setup.startDelay,
  );
  const edits = hasShortWait(cluster, setup) ? listWaitEdits(cluster, setup) : [];

  const getText = ({ text, variables }: SbdHost): string =>
    setVariables(text, createDelayVariable(setup.startDelay, variables));
  const outcome = await performInTurn(
    () => writeStartTimeout(session, hosts, getDelaySeconds(setup)),
    () => writeSettings(session, differing, getText),
    () => editCib(session, ...edits),
  );
  if (!printOutcome(session, outcome)) return session.error(REPEAT);

  if (edits.length > 0)
    session.writeLine(`A lost node counts as fenced after ${getFencingDuration(cluster, setup)} s.`);
  if (differing.length > 0) printDelay(session, setup);
  if (edits.length === 0 && differing.length === 0) session.info('no change in the configuration of sbd');
  return true;
}

function printDelay(session: Session, setup: SbdSetup): void {
  const seconds = getDelaySeconds(setup);
  session.writeLine(
    `After a boot, a node joins the cluster ${seconds === 0 ? 'without a delay' : `with a delay of ${seconds} s`}.`,
  );
}

const DELAY_KEYWORDS = { auto: 'auto', yes: 'yes', no: 0 } as const;

/** `sbd` would read 1 as yes. */
const parseDelayWord = (text: string): SbdRequest['startDelay'] | undefined =>
  lookUp(DELAY_KEYWORDS, text) ?? (/^\d{1,5}$/.test(text) && Number(text) !== 1 ? Number(text) : undefined);

/** Parses the words of `sbd configure`. If only one of the timeouts `watchdog` and `msgwait` is given, the other follows. */
export function configureSetup(present: SbdSetup, words: readonly string[]): SbdRequest | Failure {
  const names = [
    'crashdump-watchdog',
    ...(present.disks.length > 0 ? DISK_TIMEOUTS.map(([name]) => name) : ['watchdog']),
  ];
  const given = new Map<string, number>();
  let { watchdog } = present;
  let startDelay: SbdRequest['startDelay'] = present.startDelay;
  for (const word of words) {
    const [, name = '', value = ''] = /^(.*)-timeout=(.*)$/.exec(word) ?? [];
    if (word.startsWith('watchdog-device=')) watchdog = word.slice(word.indexOf('=') + 1);
    else if (word.startsWith('delay-start=')) {
      const delay = parseDelayWord(word.slice(word.indexOf('=') + 1));
      if (delay === undefined)
        return failWith(`"${word}": use auto, yes, no, or a number of seconds from 2 on`);
      startDelay = delay;
    } else if (!names.includes(name))
      return failWith(
        `unknown argument "${word}"; use watchdog-device=DEVICE, delay-start=SECONDS, ${names.map(key => `${key}-timeout=SECONDS`).join(', ')}`,
      );
    else if (!/^[1-9]\d{0,4}$/.test(value))
      return failWith(`${name}-timeout must be a number of seconds, not "${value}"`);
    else given.set(name, Number(value));
  }
  const crashdumpTimeout = given.get('crashdump-watchdog') ?? present.crashdumpTimeout;
  const { timeouts } = present;
  const givenWait = given.get('msgwait');
  const timeout =
    given.get('watchdog') ??
    (givenWait === undefined ? timeouts.watchdog : Math.floor((givenWait - crashdumpTimeout) / 2));
  const isSameWait = timeout === timeouts.watchdog && crashdumpTimeout === present.crashdumpTimeout;
  const msgwait = givenWait ?? (isSameWait ? timeouts.msgwait : 2 * timeout + crashdumpTimeout);
  const [allocate, loop] = [given.get('allocate') ?? timeouts.allocate, given.get('loop') ?? timeouts.loop];
  return {
    watchdog,
    disks: present.disks,
    timeouts: { watchdog: timeout, allocate, loop, msgwait },
    crashdumpTimeout,
    startDelay,
  };
}

export function changeDisks(
  present: SbdSetup,
  action: 'add' | 'remove',
  paths: readonly string[],
  { isRepetition }: { readonly isRepetition: boolean },
): SbdSetup | Failure {
  if (present.disks.length === 0)
    return failWith('sbd has no disks; "crm cluster init sbd -s DISK" configures them');
  if (action === 'add') return { ...present, disks: [...new Set([...present.disks, ...paths])] };
  const unknown = paths.find(path => !present.disks.includes(path));
  if (unknown !== undefined && !isRepetition)
    return failWith(`${unknown} is not a disk of sbd: ${present.disks.join(', ')}`);
  const disks = present.disks.filter(disk => !paths.includes(disk));
  return disks.length > 0
    ? { ...present, disks }
    : failWith('the last disk cannot be removed; use "crm cluster init sbd -S" or "crm sbd purge"');
}

export async function purgeSbd(session: Session): Promise<boolean> {
  const cluster = session.accept(await readSbdCluster(session));
  if (cluster === undefined) return false;
  const hosts = cluster.hosts.filter(({ path }) => path !== '');
  if (
    !hosts.some(({ isActive, isEnabled }) => isActive || isEnabled) &&
    !isUnfinished(cluster) &&
    !(isTrue(cluster.properties.get('maintenance-mode')) && listDiskDevices(cluster).length > 0)
  )
    return session.error('sbd is not configured');

  return restartCluster(session, cluster, {
    command: 'crm sbd purge',
    warnings: [],
    task: { kind: 'purge-sbd', hosts },
    edits: listDeletionEdits(cluster),
  });
}
