/** `crm node add-remote` and `remove-remote`: a host runs services without being a member of the cluster. */

import { failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { listRemoteNodeNames } from '../../core/cib/node-entries.ts';
import { isIpAddress } from '../../core/cluster/node-identity.ts';
import { listUnfenceableNodes } from '../../core/health/unfenceable-nodes.ts';
import { REMOTE_PORT } from '../../core/messages/remote.ts';
import { isFencedByWatchdog } from '../../core/scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { observeHost, observeHosts, probeText } from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import {
  addRemoteNode,
  findRemoteNode,
  type RemoteNode,
} from '../../planning/procedures/setup/remote-configuration.ts';
import { hostTime } from '../../system/clock.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { splitDestination } from '../../system/ssh/logins.ts';
import { checkRefusals } from '../cib/admit.ts';
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import { findKeyPath, probeSetting, runWithSettings } from '../hosts/daemon-settings.ts';
import { LOCAL_HOST, runOnEach, runOperation, toHost } from '../hosts/operations.ts';
import { printOutcome } from '../hosts/outcome.ts';
import { REMOTE_UNIT } from '../hosts/scripts/remote.ts';
import type { Session } from '../session/session.ts';
import { isConfigured } from './candidates.ts';
import { CERTIFICATE, readKey, shareKey, writeKey } from './remote-key.ts';
import { connectRemoteNode, removeRemoteNode } from './remote-run.ts';
import { writeNodeName } from './sbd/tasks.ts';
import { copySecrets } from './secrets.ts';
import { ensureAccess, recordUsers } from './ssh-access.ts';

const DEFAULT_PORT = String(REMOTE_PORT);

const remotePort = probeSetting('PCMK_remote_port');
const PROBES = {
  ...selectProbes('name', 'units', 'hasResources', 'configuration'),
  remotePort,
  loadState: probeText(`systemctl show -P LoadState ${REMOTE_UNIT}`),
};

export interface AddOptions {
  /** Name or address, for ssh and for the connection; also as `USER@HOST`. */
  readonly host: string;
  readonly name: string | undefined;
  readonly container: string | undefined;
  readonly isStandby: boolean;
}

export async function addRemoteHost(session: Session, options: AddOptions): Promise<boolean> {
  const cib = await session.queryCib();
  const members = cib && session.accept(await selectHosts(session, []));
  if (cib === undefined || members === undefined || !(await ensureAccess(session, options.host)))
    return false;
  const inspected = session.accept(await inspectHost(session, cib, options));
  if (inspected === undefined) return false;
  const { isActive, usesSbd, hostName } = inspected;
  const node = { ...inspected.node, port: inspected.node.port ?? (await findDefaultPort(session, members)) };
  const host = { name: node.name, host: options.host };

  const added = session.accept(addRemoteNode(cib, node));
  if (added === undefined || !(await checkRefusals(session, cib, added.cib))) return false;

  const key = session.accept(await shareKey(session, members));
  if (key === undefined || !(await installKey(session, host, { key, isActive }))) return false;
  if (!printOutcome(session, await copySecrets(session, { from: LOCAL_HOST, to: host }))) return false;
  // Like the key, the account may be missing on a member that is off.
  printOutcome(session, await recordUsers(session, members, [options.host]));
  if (usesSbd && !printOutcome(session, await writeNodeName(session, host, hostName))) return false;
  const started = await runOperation(session, host, {
    kind: 'start-remote',
    port: node.port ?? DEFAULT_PORT,
  });
  if (started.status !== 0)
    return session.error(`${node.name}: cannot start ${REMOTE_UNIT}: ${describeFailure(started)}`);
  if (!(await checkPort(session, members, node))) return false;
  if (!(await connectRemoteNode(session, node, options))) return false;
  session.writeLine(`${node.name} is online as a ${node.container === undefined ? 'remote' : 'guest'} node`);
  if (
    listUnfenceableNodes(readStatus((await session.queryCib()) ?? cib)).some(
      entry => entry.node === node.name,
    )
  )
    session.warn(
      `no device can fence ${node.name}, so its services are not recovered after its failure; see docs/operating/remote-nodes.md`,
    );
  return true;
}

/** A host without `PCMK_remote_port` needs the parameter `port` if a member has that setting. */
async function findDefaultPort(
  session: Session,
  members: readonly ClusterHost[],
): Promise<string | undefined> {
  const observations = await observeHosts(session, members, { remotePort });
  return observations.some(({ facts }) => facts.remotePort !== '') ? DEFAULT_PORT : undefined;
}

/** Fails if the host cannot become a node. */
async function inspectHost(session: Session, cib: XmlElement, { host, name, container }: AddOptions) {
  const { facts, failure } = await observeHost(session, { name: host, host }, PROBES);
  const { activeUnits, enabledUnits } = facts.units;
  const { host: address } = splitDestination(host);
  const node = {
    name: name ?? (isIpAddress(address) ? facts.name : address),
    address,
    port: /^\d+$/.exec(facts.remotePort)?.[0],
    container,
  };
  const added = addRemoteNode(cib, node);
  const twin = listRemoteNodeNames(cib).find(other => findRemoteNode(cib, other)?.address === address);
  const needsWatchdog = container === undefined && isFencedByWatchdog(readStatus(cib), node.name);
  const problem = [
    failure !== undefined && `${host}: ${failure}`,
    isExpectedFailure(added) && added.message,
    twin !== undefined && `${address} is already the node ${twin}, whose services would stop`,
    ['pacemaker', 'corosync'].some(unit => activeUnits.includes(unit)) &&
      `${host} is a member of a cluster; to end that: systemctl disable --now pacemaker corosync`,
    // That cluster may only be stopped. Its node would get the key of this one.
    facts.hasResources &&
      isConfigured(facts) &&
      `${host} is a node of a cluster with resources; "crm cluster remove" takes it out`,
    facts.loadState !== 'loaded' &&
      `${host} has no unit ${REMOTE_UNIT}; install the package pacemaker-ts-remote or pacemaker-remote there`,
    needsWatchdog &&
      !enabledUnits.includes('sbd_remote') &&
      `the cluster fences by watchdog, so ${host} needs sbd: configure it there, and run "systemctl enable sbd_remote"`,
  ].find(text => text !== false);
  if (problem !== undefined) return failWith(problem);
  return {
    node,
    hostName: facts.name,
    isActive: activeUnits.includes(REMOTE_UNIT),
    usesSbd: enabledUnits.includes('sbd_remote'),
  };
}

async function installKey(
  session: Session,
  host: ClusterHost,
  { key, isActive }: { readonly key: string; readonly isActive: boolean },
): Promise<boolean> {
  const present = session.accept(await readKey(session, host));
  if (present === undefined || present === key) return present === key;
  if (key === CERTIFICATE || present === CERTIFICATE)
    return session.error(
      `the nodes and ${host.name} must all have certificates (PCMK_cert_file), or none of them; now only ${key === CERTIFICATE ? 'the nodes do' : `${host.name} does`}`,
    );
  const question = `${host.name} runs ${REMOTE_UNIT} with another key, so it may belong to another cluster. Replace the key`;
  if (isActive && present !== '' && !(await session.confirm(question)))
    return session.error(`${host.name} has the key of another cluster, and was not changed (-y replaces it)`);
  return printOutcome(session, await writeKey(session, [host], key));
}

/** A connection that fails in the cluster is a failed resource. This finds a firewall before that. */
async function checkPort(
  session: Session,
  members: readonly ClusterHost[],
  { address, port = DEFAULT_PORT, container }: RemoteNode,
): Promise<boolean> {
  const results = await runOnEach(session, members, { kind: 'await-port', address, port });
  const failed = results.flatMap(({ status }, index) => (status === 1 ? (members[index]?.name ?? []) : []));
  if (results.some(({ status }) => status === 0)) {
    // The connection of a guest runs on its host.
    if (container === undefined && failed.length > 0)
      session.warn(`${failed.join(', ')} cannot reach port ${port} of ${address}`);
    return true;
  }
  return session.error(
    `no connection to port ${port} of ${address}; check its firewall, and "journalctl -u ${REMOTE_UNIT}" there. The configuration was not changed`,
  );
}

const readStatus = (cib: XmlElement): ClusterStatus => readClusterStatus({ cib, ...hostTime() });

export async function removeRemoteHost(session: Session, givenName: string): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  const node = findRemoteNode(cib, givenName);
  if (node === undefined) return session.error(`the cluster has no remote or guest node ${givenName}`);
  const { name, address } = node;
  if (!(await session.confirm(`Move all services away from ${name} and remove it from the cluster`)))
    return session.error('not confirmed; nothing was changed (-y confirms)');
  if (!(await removeRemoteNode(session, node))) return false;
  const host = toHost(address);
  const result = await runWithSettings(session, host, settings =>
    runOperation(session, host, { kind: 'disable-remote', path: findKeyPath(settings) }),
  );
  if (result.status !== 0)
    session.warn(
      `${name} still has the key of the cluster (${describeFailure(result)}). There: systemctl disable --now ${REMOTE_UNIT}; rm /etc/pacemaker/authkey`,
    );
  session.writeLine(`${name} is no longer part of the cluster`);
  return true;
}
