/** Nodes, their disks and the network of the model. Messages arrive at once, at the nodes that are connected to the sender. */
import { expectDefined } from '../../src/core/base/assert.ts';
import { type NodeName, nodeId, nodeName } from '../../src/core/model/names.ts';
import {
  type Disk,
  type Input,
  type Process,
  stepProcess,
  type Unique,
  uniqueInput,
} from './cib-terms-nodes.ts';

export interface Host {
  readonly process: Unique<Process>;
  readonly disk: Unique<Disk>;
  /** Bit set of the hosts that receive the messages of this one; 0 after a restart, until the next membership. */
  readonly connected: number;
  /** Corosync's `wait_for_all` is satisfied: the host has quorum alone. */
  readonly hasMetPeer: boolean;
}

export interface World {
  readonly hosts: readonly Host[];
  /** The numbers of memberships and of changes so far. */
  readonly views: number;
  readonly changes: number;
  /** Bit set of the changes that were confirmed. */
  readonly confirmed: number;
  /** The host whose disk was restored, or -1. */
  readonly restored: number;
}

export const nameOf = (index: number): NodeName => nodeName(`n${index + 1}`);
export const hostOf = ({ hosts }: World, index: number): Host => expectDefined(hosts[index], 'a host');
export const listMembers = (set: number): readonly number[] => [0, 1, 2].filter(index => set & (1 << index));

export const identify = ({ hosts, views, changes, confirmed, restored }: World): string =>
  `${hosts.map(host => `${host.process.id} ${host.disk.id} ${host.connected} ${Number(host.hasMetPeer)}`)} ${views} ${changes} ${confirmed} ${restored}`;

export const changeHost = (world: World, index: number, changes: Partial<Host>): World => ({
  ...world,
  hosts: world.hosts.with(index, { ...hostOf(world, index), ...changes }),
});

/** These hosts reach each other, and no other host. */
export const connect = (world: World, set: number): World => ({
  ...world,
  hosts: world.hosts.map((host, index) => ({
    ...host,
    connected: set & (1 << index) ? set : host.connected & set ? 1 << index : host.connected,
  })),
});

/** Gives an event to each of the hosts, and delivers all messages that result from it. */
export function dispatch(world: World, set: number, event: Unique<Input>): World {
  const hosts = [...world.hosts];
  let { confirmed } = world;
  const queue = [{ receivers: set, input: event }];
  for (const { receivers, input } of queue) {
    for (const [index, host] of hosts.entries()) {
      if ((receivers & (1 << index)) === 0) continue;
      const transition = stepProcess(host.process, input);
      hosts[index] = { ...host, process: transition.process };
      for (const change of transition.confirmed) confirmed |= 1 << change;
      for (const message of transition.messages) {
        const addressed = message.to === undefined ? ~0 : 1 << (Number(message.to.slice(1)) - 1);
        queue.push({ receivers: host.connected & addressed, input: message.input });
      }
    }
  }
  return { ...world, hosts, confirmed };
}

const inputs = new Map<string, Unique<Input>>();

/** Creates the event with this name once. */
export function getInput(name: string, create: () => Input): Unique<Input> {
  const input = inputs.get(name) ?? uniqueInput(create());
  inputs.set(name, input);
  return input;
}

export interface Membership {
  readonly set: number;
  /** The other hosts are members, too, but run only Corosync. */
  readonly hasAllHosts?: boolean;
  readonly size: number;
  readonly quorate: boolean;
  readonly seed: number;
}

export const createMembership = ({
  set,
  hasAllHosts = false,
  size,
  quorate,
  seed,
}: Membership): Unique<Input> =>
  getInput(`membership ${set} ${hasAllHosts} ${size} ${quorate} ${seed}`, () => {
    const peers = listMembers(set).map(nameOf);
    const members = listMembers(hasAllHosts ? 2 ** size - 1 : set)
      .map(nameOf)
      .map(name => ({ id: nodeId(name), name }));
    const configuredNodes = Array.from({ length: size }, (_, index) => ({ name: nameOf(index), votes: 1 }));
    return { kind: 'membership', members, peers, quorate, configuredNodes, seed };
  });
