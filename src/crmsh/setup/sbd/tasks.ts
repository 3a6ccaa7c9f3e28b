/** Checks and changes the devices and the settings of `sbd`. */

import { isExpectedFailure } from '../../../core/base/failure.ts';
import { isSameNodeName } from '../../../core/model/names.ts';
import { getWatchdog, setVariables } from '../../../observation/settings-file.ts';
import { OK } from '../../../planning/procedures/decision.ts';
import type { DiskTimeouts, SbdSetup, Task } from '../../../planning/procedures/setup/actions.ts';
import type { ClusterHost } from '../../hosts/cluster-hosts.ts';
import { performOnNodes, performOperation } from '../../hosts/operations.ts';
import { failAction, type Outcome, performInTurn } from '../../hosts/outcome.ts';
import { parseStartDelay } from '../../hosts/start-delay.ts';
import type { Session } from '../../session/session.ts';
import type { Way } from '../secrets.ts';
import { inspectReachableHosts, inspectSbdHosts, readDiskHeader, type SbdHost } from './hosts.ts';
import { createVariables, getDelaySeconds } from './setup.ts';

type Hosts = readonly ClusterHost[];

export const writeSettings = (
  session: Session,
  hosts: readonly SbdHost[],
  getText: (host: SbdHost) => string,
): Promise<Outcome> =>
  performOperation(
    session,
    hosts,
    host => ({ kind: 'write-file', path: host.path, content: getText(host) }),
    'write the settings of sbd',
  );

export const writeStartTimeout = (session: Session, hosts: Hosts, delaySeconds: number): Promise<Outcome> =>
  performOperation(
    session,
    hosts,
    { kind: 'set-start-timeout', delaySeconds },
    'set the start timeout of sbd',
  );

export const skipStartDelay = (session: Session, hosts: Hosts): Promise<Outcome> =>
  performOperation(session, hosts, { kind: 'skip-start-delay' }, 'skip the start delay of sbd');

const enableSbd = (session: Session, hosts: Hosts): Promise<Outcome> =>
  performOnNodes(session, hosts, { kind: 'unit', verb: 'enable', unit: 'sbd' });

export const checkDevices = (
  session: Session,
  hosts: Hosts,
  watchdog: string,
  disks: readonly string[],
): Promise<Outcome> => performOperation(session, hosts, { kind: 'check-sbd', watchdog, disks }, 'use sbd');

/** A path can name another disk on each host. A message on such a disk would not reach its target. */
export async function checkSharedDisks(
  session: Session,
  hosts: readonly ClusterHost[],
  disks: readonly string[],
): Promise<Outcome> {
  for (const disk of disks) {
    const headers = await Promise.all(hosts.map(host => readDiskHeader(session, host, disk)));
    const other = hosts.find((_, i) => headers[i] === undefined || headers[i].uuid !== headers[0]?.uuid);
    if (other !== undefined)
      return failAction(
        `${other.name}: ${disk} is not the disk with the header of sbd that ${hosts[0]?.name} has`,
      );
  }
  return OK;
}

/** The first host acts for all, here and in `createDisk`. */
export const checkUnusedDisks = (
  session: Session,
  hosts: Hosts,
  disks: readonly string[],
  { keepsHeader = false } = {},
): Promise<Outcome> =>
  performInTurn(
    ...disks.map(
      disk => () =>
        performOperation(
          session,
          hosts.slice(0, 1),
          { kind: 'check-disk', disk, keepsHeader },
          `use ${disk}`,
        ),
    ),
  );

export const createDisk = (
  session: Session,
  hosts: Hosts,
  disk: string,
  timeouts: DiskTimeouts,
): Promise<Outcome> =>
  performOperation(session, hosts.slice(0, 1), { kind: 'create-disk', disk, timeouts }, `initialize ${disk}`);

const createSharedDisks = (
  session: Session,
  { hosts, disks, timeouts }: Omit<Task<'create-disks'>, 'kind'>,
): Promise<Outcome> =>
  performInTurn(...disks.map(disk => () => createDisk(session, hosts, disk, timeouts)), () =>
    checkSharedDisks(session, hosts, disks),
  );

export const createNewDisks = (session: Session, task: Task<'create-disks'>): Promise<Outcome> =>
  performInTurn(
    () => checkUnusedDisks(session, task.hosts, task.disks),
    () => createSharedDisks(session, task),
  );

export const writeSbd = (
  session: Session,
  { hosts, setup, usedDisks }: Task<'write-sbd'>,
): Promise<Outcome> =>
  performInTurn(
    () => createSharedDisks(session, { hosts, disks: usedDisks, timeouts: setup.timeouts }),
    () => writeVariables(session, hosts, setup),
    () => writeStartTimeout(session, hosts, getDelaySeconds(setup)),
    () => enableSbd(session, hosts),
  );

/** Reads the files again: a colleague may have edited one during the question. */
async function writeVariables(session: Session, hosts: Hosts, setup: SbdSetup): Promise<Outcome> {
  const present = await inspectSbdHosts(session, hosts);
  if (isExpectedFailure(present)) return failAction(...(present.parts ?? [present.message]));
  return writeSettings(session, present, ({ text, variables }) =>
    setVariables(text, createVariables(setup, variables)),
  );
}

export const disableSbd = (session: Session, { hosts }: Task<'purge-sbd'>): Promise<Outcome> =>
  performInTurn(
    ...hosts.map(
      host => () =>
        performOperation(session, [host], { kind: 'disable-sbd', path: host.path }, 'disable sbd'),
    ),
    () => writeStartTimeout(session, hosts, 0),
  );

/** A new node gets the settings of a member that uses `sbd`. Without `sbd` it could not be fenced. */
export async function copySbdSettings(session: Session, { from, to }: Way): Promise<Outcome> {
  const {
    reached: [member, node],
    failure,
  } = await inspectReachableHosts(session, [from, to]);
  if (member === undefined || node === undefined) return failAction(...(failure?.parts ?? []));
  if (!member.isActive) return OK;
  const { disks } = member.settings;
  return performInTurn(
    () => checkDevices(session, [node], getWatchdog(member), disks),
    () => checkSharedDisks(session, [member, node], disks),
    () => writeSettings(session, [node], () => member.text),
    async () => writeStartTimeout(session, [node], await readDelaySeconds(session, member)),
    () => skipStartDelay(session, [node]),
    () => enableSbd(session, [node]),
  );
}

/** Under another name than its node's, `sbd` never finds the node healthy, and so never resets the host. */
export async function writeNodeName(session: Session, host: ClusterHost, hostName: string): Promise<Outcome> {
  const states = await inspectSbdHosts(session, [host]);
  if (isExpectedFailure(states)) return failAction(...(states.parts ?? [states.message]));

  // The last -n counts.
  const misnamed = states.filter(({ settings }) => !isSameNodeName(settings.nodeName ?? hostName, host.name));
  return writeSettings(session, misnamed, ({ text, variables }) =>
    setVariables(text, { SBD_OPTS: `${variables.SBD_OPTS ?? ''} -n ${host.name}`.trim() }),
  );
}

async function readDelaySeconds(session: Session, host: SbdHost): Promise<number> {
  const delay = parseStartDelay(host.variables.SBD_DELAY_START);
  if (delay !== 'yes') return delay;
  const [disk] = host.settings.disks;
  const header = disk === undefined ? undefined : await readDiskHeader(session, host, disk);
  return header?.timeouts.msgwait ?? (2 * host.settings.watchdogTimeout) / 1000;
}
