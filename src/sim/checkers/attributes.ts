/** Checkers of transient attributes. A node loses them when it leaves the cluster, and only then. */
import { sectionOf } from '../../core/cib/sections.ts';
import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import { parseTransitionKey } from '../../core/history/transition-key.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorResult } from '../../core/messages/executor.ts';
import type { NodeName } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { ATTRIBUTE_COUNTER } from '../counters.ts';
import { type FaultKind, primitivesOf } from '../settings.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

function readAttribute(cib: XmlElement, node: NodeName, name: string): number {
  const state = sectionOf(cib, 'status')?.children.find(state => attribute(state, 'uname') === node);
  const pair = state && [...walk(state)].find(pair => attribute(pair, 'name') === name);
  return Number((pair && attribute(pair, 'value')) ?? 0);
}

/** An acknowledged value reaches the CIB, and stays there for as long as its node is in the cluster. */
export class AttributeChecker extends Checker {
  readonly #world: World;
  readonly #requiredValues = new Map<NodeName, number>();
  #wasNodeStopped = false;

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override clientReplied(index: number, request: ClientRequest, reply: ClientReply): void {
    if (request.kind !== 'attribute' || request.name !== ATTRIBUTE_COUNTER || !reply.ok) return;
    if (this.#world.isComplete)
      this.#requiredValues.set(this.#world.node(index).member.name, Number(request.value));
  }

  override faultInjected(kind: FaultKind): void {
    this.#wasNodeStopped ||= kind === 'stop-node';
  }

  /** A `pacemakerd` that crashes at the end of its shutdown has left the cluster, too. */
  override membershipReported({ members, peers }: EventOf<'membership'>): void {
    const present = this.#wasNodeStopped ? peers : members.map(({ name }) => name);
    for (const node of this.#requiredValues.keys()) if (!present.includes(node)) this.nodeLeft(node);
  }

  override nodeLeft(node: NodeName): void {
    this.#requiredValues.delete(node);
  }

  findLostValues(cib: XmlElement): readonly string[] {
    return [...this.#requiredValues].flatMap(([node, required]) => {
      const value = readAttribute(cib, node, ATTRIBUTE_COUNTER);
      return value < required ? [`the counter of ${node} is ${value}, but ${required} was acknowledged`] : [];
    });
  }
}

/**
 * The fail count of a monitor equals the number of failures that the executor has reported. This holds until an event that
 * deletes fail counts, or that leaves the cluster without a DC: the history has only the last failure for the next one.
 */
export class ExactFailCountChecker extends Checker {
  readonly #world: World;
  readonly #countedResources: ReadonlySet<string>;
  /** Numbers of the failed results, by node and name of the attribute. */
  readonly #failures = new Map<NodeName, Map<string, Set<number>>>();
  #isExact: boolean;

  constructor(world: World) {
    super();
    this.#world = world;
    const { resources, features } = world.settings;
    const counted = resources.flatMap(primitivesOf).filter(({ onFail }) => onFail !== 'ignore');
    this.#countedResources = new Set(counted.map(({ id }) => id));
    this.#isExact = features.failureTimeout === 0;
  }

  override resultReported(node: NodeName, { action, status, exitStatus, result }: ExecutorResult): void {
    const { resource, operation, interval, userData } = action;
    if (interval === 0 || status === EXECUTION.cancelled || !this.#countedResources.has(resource)) return;
    if (exitStatus === parseTransitionKey(userData ?? '')?.expectedExitStatus) return;
    const name = `fail-count-${resource}#${operation}_${interval}`;
    const failures = this.#failures.get(node) ?? new Map<string, Set<number>>();
    this.#failures.set(node, failures.set(name, (failures.get(name) ?? new Set<number>()).add(result)));
    this.#isExact &&= this.#world.isComplete;
  }

  override membershipReported(): void {
    this.#isExact &&= this.#failures.size === 0;
  }

  override faultInjected(kind: FaultKind): void {
    this.#isExact &&= kind !== 'crash-executor' && kind !== 'hang-executor';
  }

  /** A cleanup deletes fail counts, and so does a change of parameters. */
  override clientRequested(request: ClientRequest): void {
    const isCleanup = request.kind === 'controller' && request.operation === 'refresh';
    const input = request.kind === 'cib' && request.section === 'resources' ? request.input : undefined;
    const setsParameters =
      input !== undefined && [...walk(input)].some(({ name }) => name === 'instance_attributes');
    this.#isExact &&= !isCleanup && !setsParameters;
  }

  findWrongCounts(cib: XmlElement): readonly string[] {
    if (!this.#isExact) return [];
    return [...this.#failures].flatMap(([node, failures]) =>
      [...failures].flatMap(([name, { size }]) => {
        const count = readAttribute(cib, node, name);
        return count === size ? [] : [`${name} of ${node} is ${count} after ${size} failures`];
      }),
    );
  }
}
