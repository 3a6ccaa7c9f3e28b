/** `crm sbd status` and `crm sbd configure show`. */

import { getWatchdog } from '../../../observation/settings-file.ts';
import { selectHosts } from '../../hosts/cluster-hosts.ts';
import { runOperation } from '../../hosts/operations.ts';
import type { Session } from '../../session/session.ts';
import { listDiskDevices, readSbdCluster } from './cluster.ts';
import {
  inspectReachableHosts,
  inspectSbdHosts,
  readDiskHeader,
  type SbdHost,
  warnOfSbdProblems,
} from './hosts.ts';

export async function printSbdStatus(session: Session): Promise<boolean> {
  const all = session.accept(await selectHosts(session, []));
  if (all === undefined) return false;
  const { reached: hosts, failure } = await inspectReachableHosts(session, all);
  session.accept(failure);
  const active = hosts.find(({ isActive }) => isActive);
  if (active !== undefined)
    session.writeLine(
      `# Type of SBD:\n${active.settings.disks.length > 0 ? 'Disk-based' : 'Diskless'} SBD configured\n`,
    );
  const formatFlag = (flag: boolean) => (flag ? 'YES' : 'NO');
  printTable(session, 'Status of sbd.service', [
    ['Node', 'Active', 'Enabled', 'Since'],
    ...hosts.map(({ name, isActive, isEnabled, since }) => [
      name,
      formatFlag(isActive),
      formatFlag(isEnabled),
      since || 'N/A',
    ]),
  ]);
  const watchdogs = await Promise.all(hosts.map(host => describeWatchdog(session, host)));
  printTable(session, 'Watchdog info', [['Node', 'Device', 'Driver', 'Timeout'], ...watchdogs]);
  for (const disk of active?.settings.disks ?? []) {
    const headers = await Promise.all(hosts.map(host => readDiskHeader(session, host, disk)));
    const rows = hosts.map(({ name }, i) => [name, headers[i]?.uuid ?? 'NOT READABLE']);
    printTable(session, `Disk ${disk}`, [['Node', 'UUID'], ...rows]);
  }
  const formatSettings = ({ settings }: SbdHost) => JSON.stringify(settings);
  if (
    active !== undefined &&
    hosts.some(host => !host.isActive || formatSettings(host) !== formatSettings(active))
  )
    session.warn('sbd does not run with the same settings on all nodes');
  await warnOfSbdProblems(session, hosts);
  return hosts.length === all.length;
}

async function describeWatchdog(session: Session, host: SbdHost): Promise<readonly string[]> {
  const device = getWatchdog(host);
  const number = /^\/dev\/watchdog(\d*)$/.exec(device)?.[1];
  const driver =
    number === undefined
      ? ''
      : (await runOperation(session, host, { kind: 'read-driver', number: Number(number) })).output.trim();
  return [host.name, device, driver || 'N/A', `${host.settings.watchdogTimeout / 1000} s`];
}

function printTable(session: Session, title: string, rows: readonly (readonly string[])[]): void {
  const getWidth = (column: number) => Math.max(...rows.map(row => row[column]?.length ?? 0)) + 2;
  const lines = rows.map(row =>
    row
      .map((cell, column) => cell.padEnd(getWidth(column)))
      .join('|')
      .trimEnd(),
  );
  session.writeLine([`# ${title}:`, ...lines, ''].join('\n'));
}

export const CONFIGURATION_PARTS = ['disk_metadata', 'sysconfig', 'property'];

export async function printSbdConfiguration(session: Session, words: readonly string[]): Promise<boolean> {
  if (words.length > 1 || words.some(word => !CONFIGURATION_PARTS.includes(word)))
    return session.error(`usage: configure show [${CONFIGURATION_PARTS.join('|')}]`);
  const isSelected = (part: string) => words.length === 0 || words.includes(part);
  const [host] = session.accept(await inspectSbdHosts(session, [{ name: 'this host' }])) ?? [];
  if (host === undefined) return false;
  if (host.path === '') return session.error('the package sbd is not installed');
  let ok = true;
  for (const disk of isSelected('disk_metadata') ? host.settings.disks : []) {
    const header = await readDiskHeader(session, host, disk);
    if (header === undefined) ok = session.error(`cannot read the header of ${disk}`);
    else session.write(header.text);
  }
  if (isSelected('sysconfig'))
    for (const [name, value] of Object.entries(host.variables)) session.writeLine(`${name}=${value}`);
  if (!isSelected('property')) return ok;
  const cluster = session.accept(await readSbdCluster(session));
  if (cluster === undefined) return false;
  for (const [name, value] of cluster.properties)
    if (/^have-watchdog$|^(?:stonith|fencing)-(?:enabled|timeout|watchdog-timeout)$/.test(name))
      session.writeLine(`${name}=${value}`);
  for (const id of listDiskDevices(cluster)) session.writeLine(`primitive ${id} stonith:fence_sbd`);
  return ok;
}
