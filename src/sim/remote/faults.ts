/** Faults of remote hosts, of their daemons and of their connections. */

import type { Random } from '../../core/base/random.ts';
import { readRemoteStates } from '../../core/cib/remote-states.ts';
import { hasMajority } from '../../core/cluster/votes.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { resourceId } from '../../core/model/names.ts';
import { element } from '../../core/xml/element.ts';
import { isWorking } from '../checkers/outages.ts';
import { createObject, sendToNode, setTargetRole } from '../clients.ts';
import { Checker } from '../world/checker.ts';
import { findDc, readCibOfDc } from '../world/dc.ts';
import type { SimNode } from '../world/node.ts';
import type { RemoteHost } from '../world/remote/host.ts';
import { GUEST, type RemoteFault } from '../world/remote/settings.ts';
import type { World } from '../world/world.ts';

interface Target {
  readonly world: World;
  readonly random: Random;
  /** A remote host or a guest. */
  readonly host: RemoteHost;
  /** A remote host. */
  readonly remote: RemoteHost;
}

const findHolder = ({ world, name }: RemoteHost): SimNode | undefined =>
  world.findNode(readRemoteStates(readCibOfDc(world)).get(name)?.holder ?? '');

function send({ world, random }: Target, request: ClientRequest): void {
  const node = random.pick(world.nodes);
  if (!node.isFrozen) sendToNode(node, request, () => {});
}

export const setConnectionRole = (name: string, role: 'Started' | 'Stopped'): ClientRequest =>
  setTargetRole('primitive', name, role);

/** Returns the next holder. */
function moveConnection(target: Target, host = target.remote): SimNode {
  const { world, random } = target;
  const holder = findHolder(host);
  const next = random.pick(world.nodes.filter(node => node !== holder));
  const rsc = host.launcher ?? host.name;
  const constraint = { id: `cli-prefer-${rsc}`, rsc, node: next.member.name, score: 'INFINITY' };
  send(target, createObject('constraints', element('rsc_location', constraint)));
  return next;
}

/** Hits the old holder, the new one or the DC when one of the actions of a move is sent to an executor. */
function interruptMove(target: Target, hit: (node: SimNode) => void): void {
  const { world, random, remote } = target;
  const victim = random.pick([findHolder(remote), moveConnection(target), findDc(world)]);
  const phase = random.pick(['migrate_to', 'migrate_from', 'stop']);
  const trap = new Checker();
  trap.executorRequested = (_node, request) => {
    if (
      request.kind !== 'execute' ||
      request.action.resource !== remote.name ||
      request.action.operation !== phase
    )
      return;
    world.removeChecker(trap);
    world.queue.schedule(random.below(40), () => {
      if (victim !== undefined && !victim.isFrozen && !world.isRepaired) hit(victim);
    });
  };
  world.addChecker(trap);
  world.queue.schedule(MAX_MOVE_MS, () => world.removeChecker(trap));
}

const MAX_MOVE_MS = 5000;

/** During the next start on the host, its daemon ends while its holder is lost: nothing reports the start. */
function interruptStart({ world, random, remote }: Target): void {
  const trap = new Checker();
  trap.actionStarted = ({ node, action }) => {
    if (node !== remote.name || action !== 'start') return;
    world.removeChecker(trap);
    world.queue.schedule(random.below(world.settings.agents.start >> 1), () => {
      const holder = findHolder(remote);
      if (world.isRepaired || holder === undefined || holder.isFrozen) return;
      if (random.chance(0.5)) holder.reset();
      else holder.endExecutor();
      if (random.chance(0.7)) remote.endDaemon(300);
    });
  };
  world.addChecker(trap);
}

function crashHolder({ world, remote }: Target): void {
  const holder = findHolder(remote);
  const { configuredNodes } = world.network;
  const others = configuredNodes.map(({ name }) => name).filter(name => name !== holder?.member.name);
  if (hasMajority(others, configuredNodes) || !world.settings.remotes?.isHarmless) holder?.reset();
}

const drawEnd = ({ world, random }: Target): number => world.now + random.pick([800, 4000, 15_000, 45_000]);

/** Not while the node is frozen. */
const onHolder =
  (hit: (holder: SimNode, target: Target) => void) =>
  (target: Target): void => {
    const holder = findHolder(target.host);
    if (holder?.isPowered && !holder.isFrozen) hit(holder, target);
  };

export const REMOTE_INJECTORS: Readonly<Record<RemoteFault, (target: Target) => void>> = {
  'move-connection': target =>
    void moveConnection(target, target.host.name === GUEST.node ? target.host : target.remote),
  'restart-holder': onHolder(holder => holder.endSupervisor(false)),
  'restart-during-move': target => interruptMove(target, node => node.endSupervisor(false)),
  'restart-all': ({ world, random }) => {
    for (const node of world.nodes.filter(isWorking))
      node.schedule(random.below(500), () => node.endSupervisor(false));
  },
  'crash-holder-executor': onHolder(holder => holder.endExecutor()),
  'crash-holder': crashHolder,
  'refresh-connection': target =>
    send(target, { kind: 'controller', operation: 'refresh', resource: resourceId(target.host.name) }),
  'crash-remote': ({ remote }) => remote.reset(),
  'freeze-remote': target => {
    target.host.frozenUntil = drawEnd(target);
  },
  'reboot-remote-quickly': ({ remote, random }) => remote.reset(random.within(50, 900)),
  'kill-daemon': ({ host }) => host.endDaemon(),
  'terminate-daemon': ({ remote }) => remote.daemon?.terminate(),
  'cut-from-holder': onHolder((holder, target) => target.host.cuts.set(holder.index, drawEnd(target))),
  'cut-from-all': target => {
    const end = drawEnd(target);
    for (const { index } of target.world.nodes) target.host.cuts.set(index, end);
  },
  'isolate-holder': onHolder((holder, { world }) =>
    world.network.partition(world.nodes.map(node => (node === holder ? 1 : 0))),
  ),
  'crash-during-move': target =>
    interruptMove(target, node => (target.random.chance(0.6) ? node.reset() : node.endExecutor())),
  'crash-during-start': interruptStart,
  'stray-connection': ({ host: { daemon }, world }) => {
    const client = { name: 'a stranger', receive: () => {}, disconnect: () => {} };
    daemon?.accept(client);
    world.queue.schedule(1000, () => daemon?.remove(client));
  },
  'wrong-key': target => {
    target.host.wrongKeyUntil = drawEnd(target);
    moveConnection(target);
  },
  'fence-remote': target =>
    send(target, { kind: 'fencer', operation: 'fence', target: target.remote.name, action: 'reboot' }),
  'stop-connection': target =>
    send(target, setConnectionRole(target.remote.name, target.random.pick(['Stopped', 'Started']))),
};
