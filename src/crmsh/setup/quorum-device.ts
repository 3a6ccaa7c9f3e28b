/** `crm cluster init qdevice` and `crm cluster remove --qdevice`: a further host that votes, but runs no services. */

import { isDeepStrictEqual } from 'node:util';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { isNodeCalled, readNodes } from '../../core/corosync/configuration.ts';
import { findValue, formatDocument, type Section } from '../../core/corosync/document.ts';
import {
  findQuorumDeviceHost,
  formatQuorumDevice,
  hasQuorumDevice,
  type QuorumDevice,
  removeQuorumDevice,
  setQuorumDevice,
} from '../../core/corosync/quorum-device.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { applyTiming, copyDeviceTimes, type Timing } from '../../core/corosync/timing.ts';
import { readWatchdogOption } from '../../core/scheduler/fence-coverage.ts';
import {
  decideDevice,
  decideDeviceRemoval,
  giveDeviceBack,
  listClients,
} from '../../planning/procedures/setup/device-steps.ts';
import { isActive } from '../../planning/procedures/setup/facts.ts';
import { type Change, listVoteWarnings } from '../../planning/procedures/setup/reconfigure.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { splitDestination } from '../../system/ssh/logins.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { runOnEach, runOperation, toHost } from '../hosts/operations.ts';
import { reportFailures } from '../hosts/run-on-hosts.ts';
import type { Session } from '../session/session.ts';
import { withConfigurationLock } from './configuration-lock.ts';
import { runSetup, type Setup, surveyHosts } from './run-setup.ts';
import { extendWatchdogWait } from './sbd/changes.ts';
import { refuseMisfit } from './sbd/device-fit.ts';
import { ensureAccess } from './ssh-access.ts';

/** The host of `device` can have the form `USER@HOST`. A repetition repairs the nodes that lack the vote. */
export async function addQuorumDevice(
  session: Session,
  device: QuorumDevice,
  timing: Timing,
): Promise<boolean> {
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
  const checks = await runOnEach(session, first.hosts, { kind: 'check-device-client' });
  if (!reportFailures(session, first.hosts, checks, 'use a quorum device')) return false;
  const after = session.accept(chooseTimes(before, setQuorumDevice(before, { ...device, host }), timing));
  if (after === undefined) return false;
  const isSame = formatQuorumDevice(after) === formatQuorumDevice(before);
  const isNew = !hasQuorumDevice(before);
  const misfit = isNew ? await refuseMisfit(session, first, after) : undefined;
  if (misfit !== undefined) return session.error(misfit.message);
  const clients = first.hosts.filter(state => !isSame || !state.votes?.device);
  const server = { ...device, clusterName: findValue(before, 'totem.cluster_name') ?? '' };
  if (clients.length > 0 && !(await ensureAccess(session, device.host))) return false;
  const change = { hosts: first.hosts, document: isSame ? before : after, restartsDevice: !isSame };
  const addition = { change, server, isNew, clients };
  const isDone = await runChange(session, change, {
    command: 'crm cluster init qdevice',
    first,
    decide: now => decideDevice(now, addition),
    giveBack: now => giveDeviceBack(now, addition),
  });
  if (!isDone) return false;
  session.writeLine(`${host} is the quorum device. "corosync-quorumtool" shows the votes.`);

  // A lost node now keeps its quorum while it waits for the vote, so its watchdog fires later.
  const reliesOnWatchdogs = first.status !== undefined && readWatchdogOption(first.status) !== 0;
  const runsSbd = first.hosts.some(state => state.host === undefined && isActive(state, 'sbd'));
  return !(reliesOnWatchdogs && runsSbd) || extendWatchdogWait(session);
}

/** A cluster that has a device keeps its times: they change only together with those of the watchdogs. */
function chooseTimes(before: Section, after: Section, timing: Timing): Section | Failure {
  if (!hasQuorumDevice(before)) return timing === 'fast' ? applyTiming(after, timing) : after;

  const kept = copyDeviceTimes(after, { from: before });
  const isFast = isDeepStrictEqual(readCorosyncTimes(kept), readCorosyncTimes(applyTiming(kept, 'fast')));
  return timing === 'fast' && !isFast
    ? failWith('the cluster has a quorum device with other times; "crm cluster timing fast" changes them')
    : kept;
}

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
  const result = await runOperation(session, toHost(host), {
    kind: 'list-device-clients',
    clusterName: name,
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
  for (const text of listVoteWarnings(first, change)) session.warn(text);
  if (!(await confirmDeletion(session, first.hosts, findQuorumDeviceHost(document)))) return false;
  return runChange(session, change, {
    command: 'crm cluster remove --qdevice',
    first,
    decide: now => decideDeviceRemoval(now, change),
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
