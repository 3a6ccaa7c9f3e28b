/** `crm cluster init qdevice` and `crm cluster remove --qdevice`: a further host that votes, but runs no services. */
import { isNodeCalled, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, type Section } from '../../core/corosync/document.ts';
import {
  findQuorumDeviceHost,
  hasQuorumDevice,
  type QuorumDevice,
  removeQuorumDevice,
  setQuorumDevice,
} from '../../core/corosync/quorum-device.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHosts } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';
import { withUnchangedConfiguration } from './configuration-lock.ts';
import { distributeConfiguration } from './reconfigure.ts';
import { ensureAccess } from './ssh-access.ts';

const SERVER_SCRIPT = `command -v corosync-qnetd >/dev/null ||
  { echo 'the package corosync-qnetd is not installed' >&2; exit 1; }
if command -v firewall-cmd && firewall-cmd --state; then
  firewall-cmd --permanent --add-port=5403/tcp && firewall-cmd --reload
fi >/dev/null 2>&1
systemctl --quiet enable corosync-qnetd 2>/dev/null
systemctl start corosync-qnetd`;

const CERTIFICATE_FOLDER = '/etc/corosync/qdevice/net/nssdb';

/** Deletes old certificates, which the tool for new ones refuses to replace. */
const PREPARE_SCRIPT = `command -v corosync-qdevice >/dev/null ||
  { echo 'the package corosync-qdevice is not installed' >&2; exit 1; }
rm -rf ${CERTIFICATE_FOLDER}`;

const START_SCRIPT = `systemctl --quiet enable corosync-qdevice 2>/dev/null
systemctl restart corosync-qdevice`;

const STOP_SCRIPT = `systemctl --quiet disable corosync-qdevice 2>/dev/null
systemctl stop corosync-qdevice
rm -rf ${CERTIFICATE_FOLDER}`;

/** The tool opens about ten connections to each node, one after another. */
const CERTIFICATE_TIMEOUT_SECONDS = 600;

/** Can be repeated, for example after another node has joined. */
export async function addQuorumDevice(session: Session, device: QuorumDevice): Promise<boolean> {
  const document = await readCorosyncConfiguration(session);
  if (document === undefined) return false;
  const nodes = readNodes(document);
  if (nodes.some(node => isNodeCalled(node, device.host))) {
    return session.error(`${device.host} is a node of the cluster; the quorum device must be another host`);
  }
  if (!(await ensureAccess(session, device.host))) return false;
  const server = await session.io.runCommand({ host: device.host, script: SERVER_SCRIPT });
  if (server.status !== 0) return session.error(`${device.host}: ${describeFailure(server)}`);
  const hosts = await findClusterHosts(session, nodes);
  const checks = await runOnHosts(session, hosts, { script: PREPARE_SCRIPT });
  if (!reportFailures(session, hosts, checks, 'use a quorum device')) return false;
  if (device.tls !== 'off' && !(await createCertificates(session, document, device.host))) return false;
  if (!(await replaceConfiguration(session, hosts, document, setQuorumDevice(document, device))))
    return false;
  const starts = await runOnHosts(session, hosts, { script: START_SCRIPT });
  if (!reportFailures(session, hosts, starts, 'start corosync-qdevice')) return false;
  session.writeLine(`${device.host} is the quorum device. "corosync-quorumtool" shows the votes.`);
  return true;
}

const replaceConfiguration = (
  session: Session,
  hosts: readonly ClusterHost[],
  before: Section,
  after: Section,
): Promise<boolean> =>
  withUnchangedConfiguration(session, hosts, before, () => distributeConfiguration(session, hosts, after));

/** The tool of Corosync copies the certificates to the nodes over ssh. */
async function createCertificates(session: Session, document: Section, server: string): Promise<boolean> {
  const names = readNodes(document).map(({ name }) => name);
  const words = [findValue(document, 'totem.cluster_name') ?? '', server, ...names].map(quoteForShell);
  const script = `corosync-qdevice-net-certutil -Q -n ${words.join(' ')}`;
  const result = await session.io.runCommand({ script, timeoutSeconds: CERTIFICATE_TIMEOUT_SECONDS });
  return result.status === 0 || session.error(`cannot create the certificates: ${describeFailure(result)}`);
}

/** `crm corosync status qnetd`: the nodes of this cluster and their votes, as the quorum device has them. */
export async function printQuorumServer(session: Session): Promise<boolean> {
  const document = await readCorosyncConfiguration(session);
  if (document === undefined) return false;
  const host = findQuorumDeviceHost(document);
  if (host === undefined) return session.error('the cluster has no quorum device');
  const name = findValue(document, 'totem.cluster_name');
  if (name === undefined) return session.error('corosync.conf has no totem.cluster_name');
  if (!(await ensureAccess(session, host))) return false;
  const result = await session.io.runCommand({
    host,
    script: `corosync-qnetd-tool -lv -c ${quoteForShell(name)}`,
  });
  if (result.status !== 0) return session.error(`${host}: ${describeFailure(result)}`);
  if (result.output.trim() === '')
    return session.error(`no node of the cluster ${name} is connected to ${host}`);
  session.write(result.output);
  return true;
}

export async function deleteQuorumDevice(session: Session): Promise<boolean> {
  const document = await readCorosyncConfiguration(session);
  if (document === undefined) return false;
  if (!hasQuorumDevice(document)) return session.error('the cluster has no quorum device');
  const hosts = await findClusterHosts(session, readNodes(document));
  if (!(await confirmDeletion(session, hosts, findQuorumDeviceHost(document)))) return false;
  if (!(await replaceConfiguration(session, hosts, document, removeQuorumDevice(document)))) return false;
  const results = await runOnHosts(session, hosts, { script: STOP_SCRIPT });
  return reportFailures(session, hosts, results, 'stop corosync-qdevice');
}

async function confirmDeletion(
  session: Session,
  hosts: readonly ClusterHost[],
  device = 'the quorum device',
): Promise<boolean> {
  if (hosts.length % 2 === 0) {
    session.warn(`without ${device}, no half of the nodes has quorum if their connection is lost`);
  }
  return (
    (await session.confirm(`Remove ${device} from the cluster`)) ||
    session.error('not confirmed; nothing was changed (-y confirms)')
  );
}
