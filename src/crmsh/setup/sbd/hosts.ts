/** The state of `sbd` on hosts and disks. */

import type { Failure } from '../../../core/base/failure.ts';
import { findHiddenProcesses, findSbdProblems, SBD_PROBES } from '../../../node-check/node.ts';
import { GLANCE, observeHosts } from '../../../observation/observe.ts';
import { type SbdFile, selectProbes } from '../../../observation/probes.ts';
import type { DiskTimeouts } from '../../../planning/procedures/setup/actions.ts';
import type { ClusterHost } from '../../hosts/cluster-hosts.ts';
import { runOperation } from '../../hosts/operations.ts';
import { findHostFailure } from '../../hosts/run-on-hosts.ts';
import type { Session } from '../../session/session.ts';

export interface SbdHost extends ClusterHost, SbdFile {
  readonly isActive: boolean;
  readonly isEnabled: boolean;
}

/** Leaves out the hosts that cannot be reached; `failure` names them. */
export async function inspectReachableHosts(
  session: Session,
  hosts: readonly ClusterHost[],
): Promise<{ readonly reached: readonly SbdHost[]; readonly failure: Failure | undefined }> {
  const observations = await observeHosts(session, hosts, selectProbes('sbd', 'units'), {
    required: ['sbd'],
  });
  const reached = observations
    .filter(({ failure }) => failure === undefined)
    .map(({ host, facts: { sbd, units } }) => ({
      ...host,
      ...sbd,
      isActive: units.activeUnits.includes('sbd'),
      isEnabled: units.enabledUnits.includes('sbd'),
    }));
  const results = observations.map(({ result }) => result);
  return { reached, failure: findHostFailure(hosts, results, 'read the settings of sbd') };
}

export async function inspectSbdHosts(
  session: Session,
  hosts: readonly ClusterHost[],
): Promise<readonly SbdHost[] | Failure> {
  const { reached, failure } = await inspectReachableHosts(session, hosts);
  return failure ?? reached;
}

/** `isPlanned`: `sbd` is about to get new settings, so the present ones do not count. */
export async function warnOfSbdProblems(
  session: Session,
  hosts: readonly ClusterHost[],
  { isPlanned = false } = {},
): Promise<void> {
  for (const { host, facts } of await observeHosts(session, hosts, SBD_PROBES, GLANCE))
    for (const text of isPlanned ? findHiddenProcesses(facts) : findSbdProblems(facts))
      session.warn(`${host.name}: ${text}`);
}

interface DiskHeader {
  readonly text: string;
  readonly uuid: string;
  readonly timeouts: DiskTimeouts;
}

/** `undefined` if the host cannot read a header on the disk. */
export async function readDiskHeader(
  session: Session,
  host: ClusterHost,
  disk: string,
): Promise<DiskHeader | undefined> {
  const { status, output: text } = await runOperation(session, host, { kind: 'read-disk', disk });
  if (status !== 0) return undefined;
  const read = (name: string) =>
    Number(new RegExp(`^Timeout \\(${name}\\)\\s*: (\\d+)`, 'm').exec(text)?.[1]);
  const timeouts = {
    watchdog: read('watchdog'),
    allocate: read('allocate'),
    loop: read('loop'),
    msgwait: read('msgwait'),
  };
  return { text, uuid: /^UUID\s*: (\S+)/m.exec(text)?.[1] ?? '', timeouts };
}
