import { readIncarnation } from '../../core/cib/incarnations.ts';
import { compareMarks, lastChangeOf, rankOf } from '../../core/cib/lineage.ts';
import { nodeStateOf } from '../../core/daemons/controller/node/history.ts';
import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import type { FenceRequest, FenceRun } from '../../core/messages/fencer.ts';
import { CONTROLLER_CLIENT } from '../../core/messages/fencer.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { findHistoryElement } from '../../core/operation-history/node-history.ts';
import { mayBeActive, readOperationRecords } from '../../core/operation-history/operation-record.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { primitivesOf } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { SimNode } from '../world/node.ts';
import type { Cause } from '../world/verdicts.ts';
import type { World } from '../world/world.ts';
import { isFailedResult } from './operations.ts';
import { AFTERMATH_MS, type Outages } from './outages.ts';
import { isMember, type Plans } from './plans.ts';
import { RemoteFencingCauses } from './remote-fencing.ts';

/** From the order to use a device until it switches: the agent may wait for others, and for a hanging executor. */
const MAX_RUN_MS = 5 * 60_000;

/** Outages of the target that are causes by themselves. */
const OUTAGES = [
  'frozen',
  'corosync-lost',
  'corosync-away',
  'pacemakerd-hangs',
  'executor-missing',
  'repeated-restarts',
  'other-release',
  'power-loss',
] as const;

/** The peer has a later change or a higher rank. With the same rank, writes without quorum can have raised its version. */
function mayOutrank(peer: SimNode | undefined, node: SimNode, wasWithoutQuorum: boolean): boolean {
  const [theirs, own] = [peer, node].map(of => of?.supervisor?.process.state.cib.lineage);
  if (theirs === undefined || own === undefined) return false;
  return (
    compareMarks(lastChangeOf(theirs), lastChangeOf(own)) > 0 ||
    compareMarks(rankOf(theirs), rankOf(own)) >= (wasWithoutQuorum ? 0 : 1)
  );
}

function isRecordedAsDown(state: XmlElement | undefined): boolean {
  if (state === undefined) return false;
  if (attribute(state, 'expected') !== 'down' || attribute(state, 'crmd') !== 'offline') return false;
  // A shutdown in maintenance mode leaves the resources running.
  return !findHistoryElement(state)?.children.some(history => mayBeActive(readOperationRecords(history)));
}

/**
 * 1. Each request of a DC to fence a node has a cause that concerns this node.
 * 2. A DC that has recorded a node as down does not fence it, unless that node has started its `pacemakerd` since.
 * 3. A request of a DC for a node that is being fenced already does not run another agent.
 * 4. A device switches only nodes off whose fencing was requested.
 */
export class UnjustifiedFencingChecker extends Checker {
  readonly #world: World;
  readonly #outages: Outages;
  readonly #plans: Plans;
  /** For each node, the nodes that its CIB has recorded as down, since it last got quorum. */
  readonly #downNodes = new Map<SimNode, Set<SimNode>>();
  /** Nodes with a failure that requires fencing: until when it counts. */
  readonly #fatalFailures = new Map<NodeName, number>();
  /** For each node, the ids of the requests to fence it since it last became a member or a peer. */
  readonly #currentRequests = new Map<NodeName, Set<string>>();
  /** With the DC that has sent them. */
  readonly #duplicateRequests = new Map<string, NodeName>();
  readonly #lastRuns = new Map<NodeName, number>();
  readonly #memberships = new Map<NodeName, EventOf<'membership'>>();
  readonly #timesWithoutQuorum = new Map<NodeName, number>();
  readonly #remoteCauses: RemoteFencingCauses;
  #wasDiskLost = false;

  constructor(world: World, { outages, plans }: { readonly outages: Outages; readonly plans: Plans }) {
    super();
    this.#world = world;
    this.#outages = outages;
    this.#plans = plans;
    this.#remoteCauses = new RemoteFencingCauses(world, outages);
    outages.observers.add(() => this.#recordDownNodes());
  }

  override messageSent(from: NodeName, { to, body }: PeerMessage): void {
    if (to !== 'fencer') return;
    if (body.kind === 'run' && body.action !== 'on') this.#checkRun(body);
    if (body.kind !== 'request' || body.action === 'on') return;
    if (this.#world.findRemoteHost(body.target) === undefined) this.#checkRequest(from, body);
    else this.#checkRemoteRequest(from, body);
  }

  #checkRemoteRequest(from: NodeName, { target, client }: FenceRequest): void {
    const event = `${from} requests the fencing of ${target}`;
    const cause =
      client === CONTROLLER_CLIENT
        ? this.#remoteCauses.find(target, this.#plans.findLastOf(from)?.cib)
        : 'client-request';
    this.#world.verdicts.justify(cause ?? this.#fail(`${event} without a cause`), event);
  }

  #checkRequest(from: NodeName, { id, target: name, action, client }: FenceRequest): void {
    const { verdicts } = this.#world;
    const [dc, target] = [this.#world.findNode(from), this.#world.findNode(name)];
    if (dc === undefined || target === undefined) return;
    const event = `${from} requests the fencing of ${name}`;
    const requests = this.#currentRequests.get(name) ?? new Set();
    const pending = [...(dc.supervisor?.process.state.fencer.operations.values() ?? [])];
    // After the CIB of another partition has brought another incarnation, the pending fencing proves nothing for it.
    const incarnation = readIncarnation(dc.supervisor?.process.state.fencer.cib, name);
    const isPending = pending
      .filter(other => requests.has(other.id) && other.action === action)
      .some(({ targetIncarnation = incarnation }) => targetIncarnation === incarnation);
    this.#currentRequests.set(name, requests.add(id));
    if (client !== CONTROLLER_CLIENT) {
      verdicts.justify('client-request', event);
      return;
    }
    this.#recordDownNodes();
    if (this.#downNodes.get(dc)?.has(target)) this.#fail(`${event}, which it has recorded as down`);
    const cause = this.#findCause(dc, target);
    if (cause === 'unconfirmed-fencing' && isPending) this.#duplicateRequests.set(id, from);
    if (cause !== undefined) verdicts.justify(cause, event);
    else if (this.#isRestartAfterSeparation(dc, target)) verdicts.excuse('restart-after-separation');
    else this.#fail(`${event} without a cause`);
  }

  #findCause(dc: SimNode, target: SimNode): Cause | undefined {
    const { name } = target.member;
    const { settings, now } = this.#world;
    const outages = this.#outages;
    const membership = this.#plans.findLastOf(dc.member.name)?.membership;
    if (membership === undefined) return undefined;
    if ((this.#fatalFailures.get(name) ?? -1) >= now) return 'fatal-failure';
    if (settings.noQuorumPolicy === 'fence' && !membership.quorate && this.#wasQuorumEndangered())
      return 'quorum-policy';
    const outage = outages.find(target, OUTAGES);
    if (outage !== undefined) return outage === 'corosync-away' ? 'corosync-lost' : outage;
    if (outages.find(target, ['switched-off'])) return 'unconfirmed-fencing';
    if (outages.find(target, ['stopped'])) return 'unrecorded-leave';
    const isRefused = outages.hadMixedReleases && membership.quorate && !membership.peers.includes(name);
    const isAbsent = isRefused || !isMember(membership, name);
    return isAbsent && outages.explainsAbsence(dc, target) ? 'separated' : undefined;
  }

  /** A quorum device supports the partition, and one of its peers has just been without quorum. */
  #mayHavePassedQuorum(dc: NodeName): boolean {
    const { members = [], peers = [] } = this.#memberships.get(dc) ?? {};
    const wasAlone = peers.some(peer => this.#wasWithoutQuorum(peer));
    return 2 * members.length <= this.#world.nodes.length && wasAlone && this.#wasQuorumEndangered();
  }

  #wasWithoutQuorum(node: NodeName): boolean {
    const lastTime = this.#timesWithoutQuorum.get(node) ?? -AFTERMATH_MS;
    return this.#memberships.get(node)?.quorate === false || lastTime + AFTERMATH_MS > this.#world.now;
  }

  #wasQuorumEndangered(): boolean {
    return this.#world.nodes.some(node => this.#outages.wasDisconnected(node));
  }

  #isRestartAfterSeparation(dc: SimNode, target: SimNode): boolean {
    const plan = this.#plans.findLastOf(dc.member.name);
    if (plan === undefined || plan.membership.peers.includes(target.member.name)) return false;
    if (this.#outages.wasDisconnected(dc) || this.#outages.wasDisconnected(target)) return true;
    // The CIB of a third node has prevailed.
    const state = nodeStateOf(plan.cib, target.member.id);
    return state !== undefined && attribute(state, 'in_ccm') === 'false' && this.#wasQuorumEndangered();
  }

  #checkRun({ id, target }: FenceRun): void {
    if (this.#duplicateRequests.has(id)) this.#fail(`${target} is fenced twice for one loss`);
    this.#lastRuns.set(target, this.#world.now);
  }

  override powerSwitchedOff(target: NodeName): void {
    const lastRun = this.#lastRuns.get(target) ?? Number.NEGATIVE_INFINITY;
    if (this.#world.now - lastRun > MAX_RUN_MS) this.#fail(`${target} is switched off without a request`);
  }

  override membershipReported(membership: EventOf<'membership'>, name: NodeName): void {
    const previous = this.#memberships.get(name);
    this.#memberships.set(name, membership);
    if (previous?.quorate === false) this.#timesWithoutQuorum.set(name, this.#world.now);
    // The pending fencing ends with the departure of its coordinator.
    if (previous?.peers.some(peer => !membership.peers.includes(peer)))
      for (const [id, dc] of this.#duplicateRequests) if (dc === name) this.#duplicateRequests.delete(id);
    for (const { name: member } of membership.members) {
      const isNewPeer = membership.peers.includes(member) && previous?.peers.includes(member) !== true;
      if (isNewPeer || previous === undefined || !isMember(previous, member))
        this.#currentRequests.delete(member);
    }
    const node = this.#world.findNode(name);
    if (node === undefined) return;
    // After the loss of a disk, the CIB of any joining node can prevail.
    const mayPrevail = (peer: NodeName) =>
      !previous?.peers.includes(peer) &&
      (this.#wasDiskLost || mayOutrank(this.#world.findNode(peer), node, this.#wasWithoutQuorum(peer)));
    if ((!membership.quorate && this.#wasQuorumEndangered()) || membership.peers.some(mayPrevail))
      this.#downNodes.delete(node);
  }

  override diskLost(): void {
    this.#wasDiskLost = true;
  }

  #recordDownNodes(): void {
    const { nodes } = this.#world;
    const isDown = (node: SimNode) => !node.isPowered || node.isStopped;
    for (const node of nodes) {
      const downNodes = this.#downNodes.get(node) ?? new Set();
      this.#downNodes.set(node, downNodes);
      const { cib, cibAgreed, view } = node.supervisor?.process.state.controller ?? {};
      const agreement = node.supervisor?.process.state.cib.agreement;
      // Without a term, the CIB of an absent node can replace the record.
      const hasTerm = agreement?.kind === 'agreed' && agreement.hasOwnTerm;
      const isCurrent =
        cib !== undefined && hasTerm && cibAgreed && view?.quorate && attribute(cib, 'have-quorum') === '1';
      for (const other of nodes) {
        const hasRecord = () => cib !== undefined && isRecordedAsDown(nodeStateOf(cib, other.member.id));
        if (!isDown(other) || view?.peers.has(other.member.name)) downNodes.delete(other);
        else if (isCurrent && hasRecord()) downNodes.add(other);
        // The DC must delete such a record, because the other half may have started services meanwhile.
        else if (downNodes.has(other) && !hasRecord() && this.#mayHavePassedQuorum(node.member.name))
          downNodes.delete(other);
      }
    }
  }

  override nodeLeft(name: NodeName): void {
    const node = this.#world.findNode(name);
    if (node !== undefined) this.#downNodes.delete(node);
    if (node?.isPowered === false && this.#fatalFailures.get(name) === Number.POSITIVE_INFINITY)
      this.#fatalFailures.set(name, this.#world.now + AFTERMATH_MS);
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const { resource, operation } = result.action;
    if (isFailedResult(result)) this.#recordFailure(node, this.#world.serviceOf(resource), operation);
  }

  override actionEnded({ node, service, action }: AgentRun, status: number | undefined): void {
    if (action === 'stop' && status !== OCF.ok) this.#recordFailure(node, service, action);
  }

  #recordFailure(node: NodeName, service: string, operation: string): void {
    const hasOnFailFence = this.#world.settings.resources
      .flatMap(primitivesOf)
      .some(({ id, onFail }) => onFail === 'fence' && id === service.split(':')[0]);
    if (operation !== 'stop' && !hasOnFailFence) return;
    if (this.#world.findRemoteHost(node) !== undefined) this.#remoteCauses.add(node, 'fatal-failure');
    else this.#fatalFailures.set(node, Number.POSITIVE_INFINITY);
  }

  #fail(text: string): never {
    return this.#world.fail('unjustified-fencing', text);
  }
}
