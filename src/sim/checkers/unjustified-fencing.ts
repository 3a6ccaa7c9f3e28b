import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import type { NodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { type FaultKind, HARMLESS_FAULTS } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/** A target with a new `pacemakerd` may have been fenced already, so that its loss afterwards needs another fencing. */
const RESTARTS: readonly FaultKind[] = [
  'crash-pacemakerd',
  'replace-pacemakerds',
  'upgrade-corosync',
  'stop-node',
];

const RING_CHANGE_MS = 100;

/**
 * No node is fenced before the first event that can require it: a harmful fault, a failed agent, or a client's request.
 * Each request fences the node once, and once more for each `pacemakerd` that ends before it has the agent's result.
 */
export class UnjustifiedFencingChecker extends Checker {
  readonly #world: World;
  #isJustified = false;
  #wasAlone = false;
  #lastCorosyncStop = Number.NEGATIVE_INFINITY;
  readonly #faults = new Set<FaultKind>();
  /** For each node, the number of requests by clients and of their repetitions that were not carried out yet. */
  readonly #allowed = new Map<NodeName, number>();
  /** Targets of a fencing whose result was lost. */
  readonly #unconfirmed = new Set<NodeName>();

  constructor(world: World) {
    super();
    this.#world = world;
    const { noQuorumPolicy, watchdogs } = world.settings;
    // A clean stop of some nodes can end the quorum of the others; and a node that ignores quorum fences nodes that it
    // cannot reach for a moment.
    this.#isJustified = noQuorumPolicy === 'fence' || noQuorumPolicy === 'ignore' || watchdogs;
  }

  override faultInjected(kind: FaultKind): void {
    this.#faults.add(kind);
    if (RESTARTS.includes(kind))
      for (const [target, count] of this.#allowed) if (count > 0) this.#allowFencing(target);
    if (kind === 'upgrade-corosync') this.#recordCorosyncStop();
    // A node that stops while its Corosync restarts cannot tell the others.
    const isStopUnheard = this.#faults.has('stop-node') && this.#faults.has('upgrade-corosync');
    this.#isJustified ||= isStopUnheard || !HARMLESS_FAULTS.includes(kind);
  }

  #recordCorosyncStop(): void {
    const { nodes, queue } = this.#world;
    // While a ring is formed, Corosync cannot announce its stop. The other nodes get the same reports as for a crash.
    const isUnannounced = queue.now - this.#lastCorosyncStop < RING_CHANGE_MS;
    this.#lastCorosyncStop = queue.now;
    // See `membershipReported`: `pacemakerd` is also absent while its Corosync restarts.
    if (isUnannounced || this.#wasAlone) for (const { member } of nodes) this.#allowFencing(member.name);
  }

  override membershipReported({ members }: EventOf<'membership'>): void {
    // The DC has no proof for the loss of such a node. Its request is not merged with one whose target has rejoined.
    for (const target of this.#unconfirmed) {
      if (members.some(({ name }) => name === target)) continue;
      this.#unconfirmed.delete(target);
      this.#allowFencing(target);
    }
    // After a long restart of its Corosync, a node has all others as lost, and does not wait for their `pacemakerd`.
    this.#wasAlone ||= members.length === 1 && this.#faults.has('upgrade-corosync');
    this.#isJustified ||=
      this.#wasAlone && (this.#faults.has('crash-pacemakerd') || this.#faults.has('replace-pacemakerds'));
  }

  override actionEnded({ node, service, action }: AgentRun, status: number | undefined): void {
    const isActive = this.#world.truth.possiblyActiveOn(service).has(node);
    const isExpected =
      status === OCF.ok || status === OCF.runningPromoted || (status === OCF.notRunning && !isActive);
    if (!isExpected && action !== 'meta-data') this.#isJustified = true;
  }

  override clientRequested(request: ClientRequest): void {
    if (request.kind !== 'fencer' || request.operation !== 'fence') return;
    const { failureShare, hangShare, lostReplyShare } = this.#world.settings.fencing;
    // A fencing that seems to have failed is repeated.
    if (failureShare + hangShare + lostReplyShare > 0) this.#isJustified = true;
    // A repair can switch the target on between two devices. The second one, and the DC, then switch it off again.
    const { fenceDevices, features, fencingAction } = this.#world.settings;
    if (fenceDevices === 'two-levels' && features.needsBothDevices)
      this.#allowed.set(request.target, Number.POSITIVE_INFINITY);
    this.#allowFencing(request.target);
    // A reboot is not enough for a DC that has to switch lost nodes off.
    if (request.action === 'reboot' && fencingAction === 'off') this.#allowFencing(request.target);
    if (!this.#world.isComplete && RESTARTS.some(kind => this.#faults.has(kind)))
      this.#allowFencing(request.target);
  }

  override fencingResultLost(target: NodeName): void {
    // Another peer repeats the fencing, and the running agent switches the target off, too.
    this.#allowFencing(target);
    this.#unconfirmed.add(target);
  }

  #allowFencing(target: NodeName): void {
    this.#allowed.set(target, (this.#allowed.get(target) ?? 0) + 1);
  }

  override powerSwitchedOff(target: NodeName): void {
    // Several devices may fence the node together.
    if (this.#world.findNode(target)?.isPowered !== true) return;
    const allowed = this.#allowed.get(target) ?? 0;
    this.#allowed.set(target, allowed - 1);
    if (!this.#isJustified && allowed <= 0)
      this.#world.fail('unjustified-fencing', `${target} is fenced although nothing has failed`);
    // Clients have fenced the quorum away. The DC requests its fencing only when the targets are back.
    const { nodes } = this.#world;
    const absent = nodes.filter(({ member, isPowered }) => !isPowered || member.name === target);
    if (nodes.length > 2 && 2 * absent.length >= nodes.length)
      for (const { member } of absent) this.#allowFencing(member.name);
  }
}
