/** Finds a unit, an address or a mount that is active on a host where the cluster takes its service to be stopped. */
import { isIPv4 } from 'node:net';
import type { HostFinding } from '../core/cib/node-checks.ts';
import { isTrue } from '../core/model/boolean.ts';
import { isInNetwork, parseAddresses } from '../observation/addresses.ts';
import { listMounts, readUnit } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import { getAddress, isAddress } from './network.ts';
import { getDiskPath, hasAgent, normalizeFolder, type Service } from './services.ts';
import { listUnits } from './units.ts';

interface Trace {
  readonly kind: 'unit' | 'address' | 'mount';
  readonly name: string;
}

function listTraces(service: Service): readonly Trace[] {
  if (isAddress(service)) return [{ kind: 'address', name: getAddress(service) }];
  if (hasAgent(service, /^Filesystem$/))
    return [{ kind: 'mount', name: normalizeFolder(service.parameters.get('directory')) }];
  // Their units have no process, and stay active after the agent has stopped the service.
  if (hasAgent(service, /^(?:drbd|nfsserver|VirtualDomain)$/) || service.agent.standard === 'lsb') return [];
  return listUnits(service).map(name => ({ kind: 'unit', name }));
}

async function isPresent(inquiry: Inquiry, { kind, name }: Trace): Promise<boolean> {
  if (kind === 'unit') return (await readUnit(inquiry, name)).getText('ActiveState') === 'active';
  if (kind === 'mount') return (await listMounts(inquiry)).some(({ folder }) => folder === name);
  return parseAddresses(await inquiry.ask('addresses')).some(
    ({ device, address }) => address === name && device !== 'lo',
  );
}

/** With these, something else than ARP decides which host gets the packets. */
const ROUTING_AGENTS = /^(?:ldirectord|ipvsadm|keepalived|aws|azure|gcp|aliyun|openstack)/;

/**
 * Behind a load balancer with direct routing, each host rightly has the address on `lo`, and keeps it out of ARP. Otherwise, Linux
 * answers for it on each interface, and so takes the clients of the active node. It does not do so for IPv6.
 */
async function servesFromLoopback(
  inquiry: Inquiry,
  service: Service,
  neighbours: readonly Service[],
): Promise<boolean> {
  if (!isAddress(service) || isTrue(service.parameters.get('lvs_support'))) return false;
  const own = getAddress(service);
  const all = parseAddresses(await inquiry.ask('addresses'));
  if (!all.some(({ device, address }) => device === 'lo' && address === own)) return false;
  if (service.parameters.get('nic') === 'lo') return true;
  if (!isIPv4(own) || neighbours.some(({ agent }) => ROUTING_AGENTS.test(agent.type))) return false;
  const links = all.filter(link => link.device !== 'lo' && isInNetwork(link, own));
  return (await Promise.all(links.map(({ device }) => inquiry.ask('answers_arp', device)))).includes('yes');
}

/** The disk of a file system that only one host may mount, in any folder. On a host that is not meant for it, the name can be that of another disk. */
async function listDiskMounts(inquiry: Inquiry, service: Service): Promise<readonly Trace[]> {
  const { device = '', fstype = '' } = Object.fromEntries(service.parameters);
  if (!hasAgent(service, /^Filesystem$/) || !service.mayRunHere || !/^(?:ext\d|xfs)$/.test(fstype)) return [];
  const folder = await inquiry.ask('mount_point', getDiskPath(device));
  return folder === '' ? [] : [{ kind: 'mount', name: normalizeFolder(folder) }];
}

/** `neighbours` are all services of the host: two can have the same unit or folder. */
export async function findStray(
  inquiry: Inquiry,
  service: Service,
  neighbours: readonly Service[],
): Promise<readonly HostFinding[]> {
  if (!service.isStoppedHere || service.runsEverywhere) return [];
  for (const trace of [...listTraces(service), ...(await listDiskMounts(inquiry, service))]) {
    const isShared = (other: Service) =>
      !other.isStoppedHere && listTraces(other).some(({ name }) => name === trace.name);
    const isOnLoopback = await servesFromLoopback(inquiry, service, neighbours);
    if (!(isOnLoopback || (await isPresent(inquiry, trace))) || neighbours.some(isShared)) continue;
    const text = `the ${trace.kind} ${trace.name}${isOnLoopback ? ' on lo' : ''} is active outside the cluster, so ${service.id} can run twice; end it there`;
    return [{ level: 'warning', text, isStray: true }];
  }
  return [];
}
