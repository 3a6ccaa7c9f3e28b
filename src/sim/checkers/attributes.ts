/** Checkers of transient attributes. A node loses them when it leaves the cluster, and only then. */
import { sectionOf } from '../../core/cib/sections.ts';
import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { parseTransitionKey } from '../../core/operation-history/transition-key.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { ATTRIBUTE_COUNTER } from '../counters.ts';
import { primitivesOf } from '../settings.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';
import { isWorking } from './outages.ts';

function readAttribute(cib: XmlElement, node: NodeName, name: string): number {
  const state = sectionOf(cib, 'status')?.children.find(state => attribute(state, 'uname') === node);
  const pair = state && [...walk(state)].find(pair => attribute(pair, 'name') === name);
  return Number((pair && attribute(pair, 'value')) ?? 0);
}

/** An acknowledged value reaches the CIB, and stays there for as long as its node is in the cluster. */
export class AttributeChecker extends Checker {
  readonly #world: World;
  readonly #requiredValues = new Map<NodeName, number>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override clientReplied(index: number, request: ClientRequest, reply: ClientReply): void {
    if (request.kind !== 'attribute' || request.name !== ATTRIBUTE_COUNTER || !reply.ok) return;
    const { isComplete, verdicts } = this.#world;
    if (!isComplete) verdicts.excuse('incomplete-cluster');
    else {
      verdicts.judge('attributes');
      this.#requiredValues.set(this.#world.node(index).member.name, Number(request.value));
      this.hostChanged();
    }
  }

  /** A node that fabric fencing has cut off stays a member, but the DC records it as down. */
  override hostChanged(): void {
    for (const node of this.#requiredValues.keys())
      if (this.#world.findNode(node)?.isCutOff) this.nodeLeft(node);
  }

  override daemonInterrupted(index: number): void {
    const { supervisor, member } = this.#world.node(index);
    // A `pacemakerd` that crashes at the end of its shutdown has left the cluster, too.
    if (supervisor?.process.state.controller.shutdown !== undefined) this.nodeLeft(member.name);
  }

  override membershipReported({ members }: EventOf<'membership'>): void {
    const present = members.map(({ name }) => name);
    for (const node of this.#requiredValues.keys()) if (!present.includes(node)) this.nodeLeft(node);
  }

  /** The result of a slow fence agent can arrive after the boot of its target. */
  override messageSent(_from: NodeName, { to, body }: PeerMessage): void {
    if (to !== 'fencer' || body.kind !== 'result') return;
    const { target, action, ok } = body.entry;
    if (action !== 'on' && ok) this.nodeLeft(target);
  }

  override nodeLeft(node: NodeName): void {
    if (this.#requiredValues.delete(node)) this.#world.verdicts.revoke('departed-node');
  }

  findLostValues(cib: XmlElement): readonly string[] {
    return [...this.#requiredValues].flatMap(([node, required]) => {
      const value = readAttribute(cib, node, ATTRIBUTE_COUNTER);
      return value < required ? [`the counter of ${node} is ${value}, but ${required} was acknowledged`] : [];
    });
  }
}

/** A cleanup may reach a node this late. */
const CLEANUP_MS = 30_000;

interface FailCount {
  readonly node: NodeName;
  readonly name: string;
  /** Numbers of the failed results. */
  readonly results: Set<number>;
  isExact: boolean;
}

/**
 * The fail count of a monitor equals the number of failures that the executor has reported. This holds until an event that
 * deletes this count, or that leaves the cluster without a DC: the history has only the last failure for the next one.
 */
export class ExactFailCountChecker extends Checker {
  readonly #world: World;
  readonly #countedResources: ReadonlySet<string>;
  /** The fail counts by node and name of the attribute. */
  readonly #counts = new Map<string, FailCount>();
  #lastCleanup = Number.NEGATIVE_INFINITY;

  constructor(world: World) {
    super();
    this.#world = world;
    const counted = world.settings.resources
      .flatMap(primitivesOf)
      .filter(({ onFail }) => onFail !== 'ignore');
    this.#countedResources = new Set(counted.map(({ id }) => id));
  }

  override resultReported(node: NodeName, { action, status, exitStatus, result }: ExecutorResult): void {
    const { resource, operation, interval, userData } = action;
    // A remote node leaves the cluster when its connection stops or fails, and its attributes go with it.
    const hasEnded =
      operation === 'stop' || (interval > 0 && status !== EXECUTION.cancelled && exitStatus !== 0);
    if (hasEnded && this.#world.findRemoteHost(resource) !== undefined)
      this.#excuse(count => count.node === resource);
    // A retry begins with probes, and then deletes fail counts.
    if (this.#world.settings.selfHeal && operation === 'monitor' && interval === 0)
      this.#excuse(({ name }) => name.startsWith(`fail-count-${resource}#`));
    if (interval === 0 || status === EXECUTION.cancelled || !this.#countedResources.has(resource)) return;
    if (exitStatus === parseTransitionKey(userData ?? '')?.expectedExitStatus) return;
    const { settings, isComplete, now, verdicts } = this.#world;
    const name = `fail-count-${resource}#${operation}_${interval}`;
    const key = `${node} ${name}`;
    const count = this.#counts.get(key) ?? { node, name, results: new Set(), isExact: true };
    if (!this.#counts.has(key)) verdicts.judge('fail-counts');
    this.#counts.set(key, count);
    count.results.add(result);
    const isUndisturbed =
      isComplete && this.#world.nodes.every(isWorking) && status !== EXECUTION.notConnected;
    if (!isUndisturbed || settings.features.failureTimeout > 0 || now - this.#lastCleanup < CLEANUP_MS)
      this.#excuse(other => other === count);
  }

  override membershipReported(): void {
    this.#excuse(() => true);
  }

  override daemonInterrupted(index: number): void {
    this.#excuse(({ node }) => node === this.#world.node(index).member.name);
  }

  /** A cleanup deletes fail counts, and so does a change of parameters. */
  override clientRequested(request: ClientRequest): void {
    const isCleanup = request.kind === 'controller' && request.operation === 'refresh';
    const input = request.kind === 'cib' && request.section === 'resources' ? request.input : undefined;
    const setsParameters =
      input !== undefined && [...walk(input)].some(({ name }) => name === 'instance_attributes');
    if (!isCleanup && !setsParameters) return;
    this.#lastCleanup = this.#world.now;
    this.#excuse(() => true);
  }

  #excuse(isDisturbed: (count: FailCount) => boolean): void {
    for (const count of this.#counts.values()) {
      if (!count.isExact || !isDisturbed(count)) continue;
      count.isExact = false;
      this.#world.verdicts.revoke('disturbed-count');
    }
  }

  /** Checks each count once: later, clients clean up the failures. */
  findWrongCounts(cibs: readonly XmlElement[]): readonly string[] {
    const counts = [...this.#counts.values()].filter(({ isExact }) => isExact);
    for (const count of counts) count.isExact = false;
    return counts.flatMap(({ node, name, results: { size } }) =>
      cibs
        .map(cib => readAttribute(cib, node, name))
        .filter(count => count !== size)
        .map(count => `${name} of ${node} is ${count} after ${size} failures`),
    );
  }
}
