/** Whether the present watchdogs allow a new quorum device. Otherwise `sbd` would reset all nodes as soon as Corosync has loaded it. */

import { type Failure, failWith, isExpectedFailure } from '../../../core/base/failure.ts';
import type { Section } from '../../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../../core/corosync/times.ts';
import { checkWatchdog } from '../../../core/health/unsafe-times.ts';
import { readWatchdogOption } from '../../../core/scheduler/fence-coverage.ts';
import type { Facts, HostState } from '../../../planning/procedures/setup/facts.ts';
import type { Session } from '../../session/session.ts';
import { inspectSbdHosts, type SbdHost } from './hosts.ts';
import { getShortestWatchdog } from './setup.ts';

interface Misfit {
  readonly host: SbdHost;
  readonly message: string;
}

/** `document` has the device. `watchdogOption`: as `readWatchdogOption` returns it. */
export async function listMisfits(
  session: Session,
  hosts: readonly HostState[],
  { document, watchdogOption }: { readonly document: Section; readonly watchdogOption: number },
): Promise<readonly Misfit[] | Failure> {
  const users = hosts.filter(host => [...host.activeUnits, ...host.enabledUnits].includes('sbd'));
  const states = await inspectSbdHosts(session, users);
  if (isExpectedFailure(states)) return states;

  const { quorumDeviceMs } = readCorosyncTimes(document);
  return states
    .filter(({ settings }) => settings.disks.length === 0)
    .flatMap(host => {
      const watchdogMs = host.settings.watchdogTimeout;
      const broken = checkWatchdog({ watchdogMs, quorumDeviceMs }, watchdogOption);
      return broken === undefined ? [] : { host, message: broken.message };
    });
}

/** Refuses a device that does not fit the existing cluster. The failure names the command that makes room for the device. */
export async function refuseMisfit(
  session: Session,
  { hosts, status }: Facts,
  document: Section,
): Promise<Failure | undefined> {
  // Without a running cluster manager, the usual wait of twice the timeout counts.
  const watchdogOption = status === undefined ? -1 : readWatchdogOption(status);
  const misfits = await listMisfits(session, hosts, { document, watchdogOption });
  if (isExpectedFailure(misfits)) return misfits;
  const [misfit] = misfits;
  if (misfit === undefined) return undefined;

  // Two nodes without a third vote cannot configure an sbd without disks.
  const shortest = getShortestWatchdog(Math.ceil(readCorosyncTimes(document).quorumDeviceMs / 1000));
  const remedy =
    hosts.length === 2
      ? '"crm sbd purge", and afterwards "crm cluster init sbd"'
      : `"crm sbd configure watchdog-timeout=${shortest}"`;
  return failWith(`${misfit.host.name}: ${misfit.message}. First run ${remedy}; nothing was changed`);
}
