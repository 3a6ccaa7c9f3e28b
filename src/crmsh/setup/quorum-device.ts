/** `crm cluster init qdevice` and `crm cluster remove --qdevice`: a further host that votes, but runs no services. */
import { isNodeCalled, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, formatDocument, type Section } from '../../core/corosync/document.ts';
import {
  findQuorumDeviceHost,
  hasQuorumDevice,
  type QuorumDevice,
  removeQuorumDevice,
  setQuorumDevice,
} from '../../core/corosync/quorum-device.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { splitDestination } from '../../system/ssh/logins.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHosts } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';
import { withConfigurationLock } from './configuration-lock.ts';
import { type Facts, type HostState, isActive, isStopped, selectStates } from './observation.ts';
import { installCertificates, prepareServer } from './quorum-server.ts';
import { applyChange, type Change, checkChange, revertChange, warnOfTwoVotes } from './reconfigure.ts';
import { ensureAccess, recordUsers } from './ssh-access.ts';
import {
  type Next,
  performOnce,
  pursue,
  refuseIf,
  runSetup,
  type Setup,
  type Situation,
  surveyHosts,
} from './steps.ts';
import { awaitVotes, describeUnvoted, listUnvoted } from './units.ts';

const UNIT = 'corosync-qdevice';

const CHECK_SCRIPT = `command -v ${UNIT} >/dev/null || { echo 'the package ${UNIT} is not installed' >&2; exit 1; }`;

const formatDevice = (document: Section): string =>
  ['host', 'port', 'algorithm', 'tie_breaker', 'tls']
    .map(key => findValue(document, `quorum.device.net.${key}`))
    .join();

/** The host of `device` can have the form `USER@HOST`. A repetition repairs the nodes that lack the vote. */
export async function addQuorumDevice(session: Session, device: QuorumDevice): Promise<boolean> {
  const before = session.accept(await readCorosyncConfiguration(session));
  if (before === undefined) return false;
  const nodes = readNodes(before);
  const { host } = splitDestination(device.host);
  if (nodes.some(node => isNodeCalled(node, host)))
    return session.error(`${host} is a node of the cluster; the quorum device must be another host`);
  const tieBreakers = ['lowest', 'highest', ...nodes.map(({ id }) => String(id))];
  if (!tieBreakers.includes(device.tieBreaker ?? 'lowest'))
    return session.error(`--qdevice-tie-breaker must be one of: ${tieBreakers.join(', ')}`);
  const first = session.accept(await surveyHosts(session, await findClusterHosts(session, nodes)));
  if (first === undefined) return false;
  if (first.votes === undefined)
    return session.error('the cluster does not run; "crm cluster start --all" starts it');
  const checks = await runOnHosts(session, first.hosts, { script: CHECK_SCRIPT });
  if (!reportFailures(session, first.hosts, checks, 'use a quorum device')) return false;
  const after = setQuorumDevice(before, { ...device, host });
  const isSame = formatDevice(after) === formatDevice(before);
  const isNew = !hasQuorumDevice(before);
  const clients = first.hosts.filter(state => !isSame || !state.votes?.device);
  const server = { ...device, clusterName: findValue(before, 'totem.cluster_name') ?? '' };
  if (clients.length > 0 && !(await ensureAccess(session, device.host))) return false;
  const prepare = async (): Promise<boolean> =>
    (await prepareServer(session, server, { isNew })) &&
    (await recordUsers(session, first.hosts, [device.host])) &&
    (device.tls === 'off' || installCertificates(session, server, clients));
  const change = { hosts: first.hosts, document: isSame ? before : after, restartsDevice: !isSame };
  const isNeeded = !isSame || clients.some(state => !isStopped(state, 'corosync'));
  const isDone = await runChange(session, change, {
    command: 'crm cluster init qdevice',
    first,
    decide: now =>
      checkChange(now, change) ??
      (isNeeded
        ? performOnce(now, { kind: 'task', name: 'prepare the quorum device', run: prepare })
        : undefined) ??
      applyChange(now, change) ??
      startClients(now, selectStates(now, clients)),
    // A device that does not vote is worse than none: neither of two nodes would survive the other.
    giveBack: now => (isNew ? (revertChange(now, change) ?? stopClients(now)) : undefined),
  });
  if (isDone) session.writeLine(`${host} is the quorum device. "corosync-quorumtool" shows the votes.`);
  return isDone;
}

/** The unit also starts Corosync. So it is started, and enabled, only where Corosync is. */
function startClients(now: Situation, clients: readonly HostState[]): Next {
  const startsAtBoot = ({ enabledUnits }: HostState) =>
    ['corosync', 'pacemaker'].some(unit => enabledUnits.includes(unit));
  const disabled = clients.filter(host => startsAtBoot(host) && !host.enabledUnits.includes(UNIT));
  const hosts = clients.filter(host => isActive(host, 'corosync'));
  const unvoted = listUnvoted(now.hosts);
  return (
    pursue(now, { kind: 'unit', verb: 'enable', unit: UNIT, hosts: disabled }) ??
    performOnce(now, { kind: 'unit', verb: 'restart', unit: UNIT, hosts }) ??
    awaitVotes(now, now.hosts) ??
    refuseIf(unvoted.length > 0 && describeUnvoted(unvoted))
  );
}

const listClients = ({ hosts }: Facts): readonly HostState[] =>
  hosts.filter(host => !isStopped(host, UNIT) || host.enabledUnits.includes(UNIT));

const stopClients = (now: Situation): Next =>
  pursue(now, { kind: 'remove-device-client', hosts: listClients(now) });

const runChange = async (session: Session, { hosts, document }: Change, setup: Setup): Promise<boolean> =>
  (await checkCorosyncConfiguration(session, hosts, formatDocument(document))) &&
  withConfigurationLock(
    session,
    hosts,
    async context => (await runSetup(session, context, setup)) !== undefined,
  );

/** `crm corosync status qnetd`: the nodes of this cluster and their votes, as the quorum device has them. */
export async function printQuorumServer(session: Session): Promise<boolean> {
  const document = session.accept(await readCorosyncConfiguration(session));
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
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const first = session.accept(
    await surveyHosts(session, await findClusterHosts(session, readNodes(document))),
  );
  if (first === undefined) return false;
  // An interrupted removal has left the clients.
  if (!hasQuorumDevice(document) && listClients(first).length === 0)
    return session.error('the cluster has no quorum device');
  const change = {
    hosts: first.hosts,
    document: hasQuorumDevice(document) ? removeQuorumDevice(document) : document,
  };
  warnOfTwoVotes(session, first, change);
  if (!(await confirmDeletion(session, first.hosts, findQuorumDeviceHost(document)))) return false;
  return runChange(session, change, {
    command: 'crm cluster remove --qdevice',
    first,
    decide: now => applyChange(now, change) ?? stopClients(now),
  });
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
