/** Faults that replace a node's disk or its whole host, and changes of the list of nodes. */
import type { Random } from '../core/base/random.ts';
import { sectionOf } from '../core/cib/sections.ts';
import { hasMajority } from '../core/cluster/votes.ts';
import type { ClientRequest } from '../core/messages/client.ts';
import { nodeName } from '../core/model/names.ts';
import { attribute, element, type XmlElement } from '../core/xml/element.ts';
import { isWorking } from './checkers/outages.ts';
import { nodeNameAt, replacementOf } from './configuration.ts';
import type { StoredCib } from './world/disk.ts';
import type { SimNode } from './world/node.ts';
import { World } from './world/world.ts';

/** An administrator gives up the removal of a node that has not stopped after this time. */
const MAX_STOP_MS = 60_000;
const POLL_MS = 1000;
/** Longer than `dc-deadtime`. */
const RUN_ALONE_MS = 30_000;

/** Whether the CIB has the configured resources. A node with an empty disk may have stored a CIB without them. */
function hasConfiguration({ settings }: World, cib: XmlElement | undefined): boolean {
  const resources = cib === undefined ? undefined : sectionOf(cib, 'resources');
  const ids = new Set((resources?.children ?? []).map(child => attribute(child, 'id')));
  return settings.resources.every(({ id }) => ids.has(id));
}

/** A majority keeps its disks. Otherwise acknowledged changes could be lost. */
function canLoseDisk(node: SimNode): boolean {
  const { world } = node;
  const remaining = world.nodes.filter(
    other => other !== node && hasConfiguration(world, other.disk.durable),
  );
  const names = remaining.map(({ member }) => member.name);
  return hasMajority(names, world.network.configuredNodes);
}

/** Reboots the node with other contents of its disk. */
export function replaceDisk(node: SimNode, contents: StoredCib | undefined): void {
  if (!node.isInstalled || !canLoseDisk(node)) return;
  node.note(contents === undefined ? 'loses its disk' : 'is restored from a snapshot');
  node.world.notifyCheckers(checker => checker.diskLost(node.index));
  node.reset();
  node.disk.replace(contents);
}

/** Takes a snapshot of the disk, and restores it later. */
export function restoreSnapshotLater(node: SimNode, random: Random): void {
  const { world, member } = node;
  const snapshot = node.disk.stored;
  world.queue.schedule(random.within(5000, 40_000), () => {
    if (!world.isRepaired && node.member === member) replaceDisk(node, snapshot);
  });
}

/** The host that takes the place of a removed one. `foreign`: it has run alone before, as a cluster of its own. */
export type Successor = 'empty' | 'renamed' | 'foreign';

/** Stops a node, and removes it from the cluster. Some time later, another host is added with its id. */
export function exchangeHost(node: SimNode, successor: Successor, random: Random): void {
  const { world } = node;
  const { option, votes } = world.settings.quorum;
  if (!world.isComplete || votes.length < 3 || option !== 'none' || votes.some(count => count !== 1)) return;
  node.supervisor?.handle({ kind: 'shut-down' });
  const deadline = world.now + MAX_STOP_MS;
  const removeWhenStopped = () => {
    if (world.isRepaired) return;
    if (node.isStopped) node.powerOff();
    if (node.isStopped && node.isInstalled && areOthersTogether(node) && canLoseDisk(node)) {
      removeHost(node);
      prepareHost(node, successor);
      world.queue.schedule(random.within(3000, 40_000), () => addHost(node));
    } else if (world.now < deadline) world.queue.schedule(POLL_MS, removeWhenStopped);
    else node.powerOn();
  };
  world.queue.schedule(POLL_MS, removeWhenStopped);
}

/** The other nodes have joined a DC, and have noticed that the node is off. */
const areOthersTogether = (node: SimNode): boolean =>
  node.world.nodes.every(other => {
    const membership = other.supervisor?.membership;
    const count = node.world.nodes.length - 1;
    const isComplete = membership?.peers.length === count && membership.members.length === count;
    return other === node || (isComplete && isWorking(other));
  });

/** The steps of `crm cluster remove`. */
function removeHost(node: SimNode): void {
  const { world, member, index } = node;
  node.note('is removed from the cluster');
  world.notifyCheckers(checker => checker.diskLost(index));
  // The administrator has switched it off. After a shutdown in maintenance mode, no stop has proved that.
  world.truth.confirmAllStopped(member.name);
  node.isInstalled = false;
  world.network.configureNode(index, undefined);
  const requests: readonly ClientRequest[] = [
    { kind: 'controller', operation: 'remove-node', node: member.name },
    { kind: 'cib', operation: 'delete', section: 'nodes', input: element('node', { uname: member.name }) },
    {
      kind: 'cib',
      operation: 'delete',
      section: 'status',
      input: element('node_state', { uname: member.name }),
    },
  ];
  const { supervisor } = world.node((index + 1) % world.nodes.length);
  for (const request of requests) supervisor?.request(request, 'sim', () => {});
}

function prepareHost(node: SimNode, successor: Successor): void {
  if (successor === 'renamed')
    node.member = { ...node.member, name: nodeName(replacementOf(nodeNameAt(node.index + 1))) };
  node.disk.replace(successor === 'foreign' ? runAlone(node) : undefined);
}

export function addHost(node: SimNode): void {
  if (node.isInstalled) return;
  node.note('is added to the cluster');
  node.isInstalled = true;
  node.world.network.configureNode(node.index, node.member);
  node.powerOn();
}

/** The disk of a host that has formed a cluster of one node, in which an administrator has set some options. */
function runAlone({ world, member }: SimNode): StoredCib | undefined {
  const settings = { ...world.settings, nodes: 1, quorum: { votes: [1], option: 'none' } } as const;
  const alone = new World({ settings, cluster: { cib: element('cib'), members: [member] } });
  const host = alone.node(0);
  host.disk.replace(undefined);
  host.setClock(world.now);
  host.powerOn();
  alone.queue.runFor(RUN_ALONE_MS);
  for (const value of [1, 2, 3]) {
    const pair = element('nvpair', { id: 'alone-option', name: 'alone', value });
    const input = element('crm_config', {}, [element('cluster_property_set', { id: 'alone' }, [pair])]);
    const request = { kind: 'cib', operation: 'modify', section: 'crm_config', allowCreate: true } as const;
    host.supervisor?.request({ ...request, input }, 'sim', () => {});
    alone.queue.runFor(POLL_MS);
  }
  return host.disk.stored;
}
