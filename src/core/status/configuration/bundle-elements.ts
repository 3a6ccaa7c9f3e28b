/** The resources of a bundle as XML elements, with the same ids and parameters as in Pacemaker. */
import { parseInteger } from '../../base/integer.ts';
import { parseBoolean } from '../../model/boolean.ts';
import { attribute, child, childrenNamed, element, type XmlElement } from '../../xml/element.ts';
import { createAttributeSet } from './connection-element.ts';

export interface BundleConfiguration {
  readonly id: string;
  /** The `docker` or `podman` element. */
  readonly launcher: XmlElement;
  readonly network: XmlElement | undefined;
  readonly promotedMax: number;
  readonly replicas: number;
  readonly replicasPerHost: number;
  readonly controlPort: string | undefined;
  /** `ip-range-start`: address of the first replica. */
  readonly firstAddress: string | undefined;
  readonly ports: readonly Port[];
  readonly mounts: readonly Mount[];
  /** The resource inside the containers, if there is one. */
  readonly primitive: XmlElement | undefined;
}

interface Port {
  readonly source: string;
  readonly target: string;
}

interface Mount {
  readonly source: string;
  readonly target: string;
  readonly options: string | undefined;
  /** Each replica mounts its own folder below `source`. */
  readonly perReplica: boolean;
}

export const REMOTE_PORT = '3121';
const KEY_FILE = '/etc/pacemaker/authkey';
const LOG_FOLDER = '/var/log/pacemaker/bundles';

export function readBundleConfiguration(bundle: XmlElement, launcher: XmlElement): BundleConfiguration {
  const network = child(bundle, 'network');
  const promotedMax = attribute(launcher, 'promoted-max') ?? attribute(launcher, 'masters');
  const promoted = Math.max(parseInteger(promotedMax) ?? 0, 0);
  const replicas = attribute(launcher, 'replicas');
  const replicasPerHost = Math.max(parseInteger(attribute(launcher, 'replicas-per-host')) ?? 1, 1);
  const controlPort = network === undefined ? undefined : attribute(network, 'control-port');
  const firstAddress = network === undefined ? undefined : attribute(network, 'ip-range-start');
  const primitive = child(bundle, 'primitive');
  const ports = network === undefined ? [] : childrenNamed(network, 'port-mapping').flatMap(readPort);
  const mounts = childrenNamed(child(bundle, 'storage') ?? bundle, 'storage-mapping').flatMap(readMount);
  const remotePort = controlPort ?? REMOTE_PORT;
  return {
    id: attribute(bundle, 'id') ?? '',
    launcher,
    network,
    promotedMax: promoted,
    replicas: replicas === undefined && promoted > 0 ? promoted : Math.max(parseInteger(replicas) ?? 1, 1),
    // Without addresses, the replicas on one host would need the same control port.
    replicasPerHost: controlPort !== undefined && firstAddress === undefined ? 1 : replicasPerHost,
    controlPort,
    firstAddress,
    ports: primitive === undefined ? ports : [...ports, { source: remotePort, target: remotePort }],
    mounts: primitive === undefined ? mounts : addRemoteMounts(mounts),
    primitive,
  };
}

function readPort(xml: XmlElement): Port[] {
  const port = attribute(xml, 'port');
  const source = port ?? attribute(xml, 'range');
  if (source === undefined || source === '') return [];
  return [{ source, target: (port === undefined ? undefined : attribute(xml, 'internal-port')) ?? source }];
}

function readMount(xml: XmlElement): Mount[] {
  const folder = attribute(xml, 'source-dir');
  const source = folder ?? attribute(xml, 'source-dir-root');
  const target = attribute(xml, 'target-dir');
  if (source === undefined || target === undefined) return [];
  return [{ source, target, options: attribute(xml, 'options'), perReplica: folder === undefined }];
}

/** Adds the files that `pacemaker-remoted` in the container needs. */
function addRemoteMounts(mounts: readonly Mount[]): readonly Mount[] {
  const key: Mount = { source: KEY_FILE, target: KEY_FILE, options: undefined, perReplica: false };
  const log: Mount = { source: LOG_FOLDER, target: '/var/log', options: undefined, perReplica: true };
  const hasLog = mounts.some(({ target }) => target === log.target);
  return hasLog ? [...mounts, key] : [...mounts, key, log];
}

/** The clone of the primitive. Each replica runs one instance. */
export function createCloneElement(
  { id: bundle, promotedMax, replicas, replicasPerHost }: BundleConfiguration,
  primitive: XmlElement,
): XmlElement {
  const id = `${bundle}-${promotedMax > 0 ? 'master' : 'clone'}`;
  const isPromotable = promotedMax > 0;
  const meta = createAttributeSet('meta_attributes', `${bundle}-clone-meta`, [
    ['ordered', 'true'],
    ['clone-max', String(replicas)],
    ['clone-node-max', String(replicasPerHost)],
    ['globally-unique', String(replicasPerHost > 1)],
    ['promotable', isPromotable ? 'true' : undefined],
    ['promoted-max', isPromotable ? String(promotedMax) : undefined],
  ]);
  return element('clone', { id }, [meta, primitive]);
}

export interface ReplicaSpec {
  readonly bundle: BundleConfiguration;
  readonly offset: number;
  /** Addresses of all replicas. */
  readonly addresses: readonly (string | undefined)[];
}

/** The address resource of a replica. */
export function createAddressElement({ bundle, offset }: ReplicaSpec, address: string): XmlElement {
  const { network } = bundle;
  const id = `${bundle.id}-ip-${address.replaceAll(':', '.')}`;
  const readNetwork = (name: string) => (network === undefined ? undefined : attribute(network, name));
  return element('primitive', { id, class: 'ocf', provider: 'heartbeat', type: 'IPaddr2' }, [
    createAttributeSet('instance_attributes', `${bundle.id}-attributes-${offset}`, [
      ['ip', address],
      ['nic', readNetwork('host-interface')],
      ['cidr_netmask', readNetwork('host-netmask') ?? '32'],
    ]),
    createMonitor(id),
  ]);
}

const createMonitor = (resource: string): XmlElement =>
  element('operations', {}, [
    element('op', { id: `${resource}-monitor-60s`, interval: '60s', name: 'monitor' }),
  ]);

/** The container resource of a replica. */
export function createContainerElement(replica: ReplicaSpec): XmlElement {
  const { bundle, offset } = replica;
  const { launcher } = bundle;
  const id = `${bundle.id}-${launcher.name}-${offset}`;
  const defaultCommand = bundle.primitive === undefined ? undefined : '/usr/sbin/pacemaker-remoted';
  const replicaFolders = bundle.mounts.flatMap(mount => (mount.perReplica ? getSource(mount, replica) : []));
  return element('primitive', { id, class: 'ocf', provider: 'heartbeat', type: launcher.name }, [
    createAttributeSet('instance_attributes', `${bundle.id}-attributes-${offset}`, [
      ['image', attribute(launcher, 'image') ?? ''],
      ['allow_pull', 'true'],
      ['force_kill', 'false'],
      ['reuse', 'false'],
      ['run_opts', formatRunOptions(replica)],
      ['mount_points', replicaFolders.join(',')],
      ['run_cmd', attribute(launcher, 'run-command') ?? defaultCommand],
      ['monitor_cmd', '/bin/true'],
    ]),
    createMonitor(id),
  ]);
}

const getSource = ({ source, perReplica }: Mount, { bundle, offset }: ReplicaSpec): string =>
  perReplica ? `${source}/${bundle.id}-${offset}` : source;

/** Options of `docker run` or `podman run`. */
function formatRunOptions(replica: ReplicaSpec): string {
  const { bundle, offset } = replica;
  const { launcher } = bundle;
  let text = launcher.name === 'docker' ? ' --restart=no' : '';
  if (bundle.firstAddress !== undefined) text += ` -h ${bundle.id}-${offset}`;
  text += ' -e PCMK_stderr=1';
  const network = attribute(launcher, 'network');
  if (network !== undefined) text += ` --net=${network}`;
  text += ` -e PCMK_remote_port=${bundle.controlPort ?? REMOTE_PORT}`;
  for (const mount of bundle.mounts) {
    text += ` -v ${getSource(mount, replica)}:${mount.target}`;
    if (mount.options !== undefined) text += `:${mount.options}`;
  }
  text += formatPortOptions(replica, network);
  const options = attribute(launcher, 'options');
  if (options !== undefined) text += ` ${options}`;
  return `${text} ${formatHostOptions(replica)}`;
}

function formatPortOptions({ bundle, offset, addresses }: ReplicaSpec, network: string | undefined): string {
  const address = addresses[offset];
  if (address === undefined && network === 'host') return '';
  const host = address === undefined ? '' : `${address}:`;
  return bundle.ports.map(({ source, target }) => ` -p ${host}${source}:${target}`).join('');
}

/** Makes the names of all replicas known in the container. */
function formatHostOptions({ bundle, addresses }: ReplicaSpec): string {
  const { id, network, firstAddress } = bundle;
  if (firstAddress === undefined) return '';
  const addsHosts = network === undefined || parseBoolean(attribute(network, 'add-host')) !== false;
  return addresses
    .map((address, index) =>
      addsHosts ? ` --add-host=${id}-${index}:${address}` : ` --hosts-entry=${address}=${id}-${index}`,
    )
    .join('');
}
