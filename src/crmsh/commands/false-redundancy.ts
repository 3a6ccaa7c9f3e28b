/** The part of `crm cluster health` about connections and disks that look redundant, and fail together. */

import { readNodes } from '../../core/corosync/configuration.ts';
import { findValue, type Section } from '../../core/corosync/document.ts';
import { GLANCE, listValues, observeHost, probeText } from '../../observation/observe.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { callScript, readScript } from '../hosts/scripts/script-files.ts';
import type { Remark } from '../session/remarks.ts';
import type { Session } from '../session/session.ts';
import { readDiskHeader } from '../setup/sbd/hosts.ts';

interface Subject {
  readonly host: ClusterHost;
  readonly corosync: Section;
  /** Those of a running `sbd`. */
  readonly disks: readonly string[];
}

/** The default of multipath. */
const POLLING_SECONDS = 5;

/** A host with one link, no quorum device and no disk costs no command. */
export async function findFalseRedundancy(session: Session, subject: Subject): Promise<readonly Remark[]> {
  const remarks = [...(await judgeInterfaces(session, subject)), ...(await judgeDisks(session, subject))];
  return remarks.map(({ level, text }) => ({ level, text: `${subject.host.name}: ${text}` }));
}

async function judgeInterfaces(session: Session, { host, corosync }: Subject): Promise<readonly Remark[]> {
  const nodes = readNodes(corosync);
  // Three nodes have a quorum without the device.
  const needsDevice = nodes.length === 2 && findValue(corosync, 'quorum.device.net.host') !== undefined;
  if (!needsDevice && nodes.every(({ addresses }) => addresses.size < 2)) return [];

  const probes = { linkInterfaces: probeText(readScript('link-interfaces')) };
  const output = (await observeHost(session, host, probes, GLANCE)).facts.linkInterfaces;
  const links = listValues(output, 'link').map(line => {
    const [number = '', name = ''] = line.split(' ');
    return { number, name };
  });
  const [deviceInterface] = listValues(output, 'device');

  // In a routed network, `lo` has the addresses, and each can be reached through several interfaces.
  const remarks = [...Map.groupBy(links, ({ name }) => name)]
    .filter(([name, same]) => name !== 'lo' && same.length > 1)
    .map(
      ([name, same]): Remark => ({
        level: 'warn',
        text: `the links ${same.map(({ number }) => number).join(' and ')} of Corosync share the interface ${name}, so they fail together; give each an interface of its own`,
      }),
    );

  // With a link on another interface, the two nodes keep their quorum without the device.
  const sharesAll = links.length > 0 && links.every(({ name }) => name === deviceInterface);
  if (!needsDevice || !sharesAll) return remarks;
  // Only a note: the device still decides for the survivor of a host or a cable, and many hosts have one interface.
  const text = `Corosync and the quorum device share the interface ${deviceInterface}, so a fault of that network can leave both nodes without quorum; a second link avoids that`;
  return [...remarks, { level: 'info', text }];
}

/** How long multipath keeps the requests to a disk after the loss of its last path. 0 for a disk without multipath. */
function readQueueSeconds(output: string, disk: string): number {
  const below = listValues(output, 'below');
  const intervalSeconds = Number(listValues(output, 'interval')[0]?.replaceAll('"', '')) || POLLING_SECONDS;

  const times = listValues(output, 'map').map(line => {
    const {
      device,
      queueing = '',
      features = '',
    } = /^(?<device>\S+) (?<queueing>.*?); ?(?<features>.*)/.exec(line)?.groups ?? {};
    if (!below.includes(`${device} ${disk}`)) return 0;

    // `N chk` counts the tests of a path, and `N sec` is the rest of a wait that has begun.
    const [count, unit] = queueing.split(' ');
    if (unit !== undefined) return Number(count) * (unit === 'chk' ? intervalSeconds : 1);
    // Without `no_path_retry`, the features decide.
    const isEndless = queueing === 'on' || (queueing === '-' && features.includes('queue_if_no_path'));
    return isEndless ? Infinity : 0;
  });
  return Math.max(0, ...times);
}

async function judgeDisks(session: Session, { host, disks }: Subject): Promise<readonly Remark[]> {
  if (disks.length === 0) return [];

  const probes = { multipath: probeText(callScript('multipath', ...disks)) };
  const { facts } = await observeHost(session, host, probes, GLANCE);
  const remarks: Remark[] = [];
  for (const disk of disks) {
    const seconds = readQueueSeconds(facts.multipath, disk);
    if (seconds === 0) continue;

    const watchdogSeconds = (await readDiskHeader(session, host, disk))?.timeouts.watchdog;
    if (watchdogSeconds === undefined || seconds <= watchdogSeconds) continue;
    const time = seconds === Infinity ? 'without a limit' : `for ${seconds} s`;
    remarks.push({
      level: 'warn',
      text: `after the loss of its paths, multipath lets sbd's disk ${disk} hang ${time}, but the watchdog allows ${watchdogSeconds} s; set "no_path_retry fail" for that disk in /etc/multipath.conf, and run "multipathd reconfigure"`,
    });
  }
  return remarks;
}
