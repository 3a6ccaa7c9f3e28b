import { readRemoteStates } from '../../core/cib/remote-states.ts';
import { nodeStateOf } from '../../core/daemons/controller/node/history.ts';
import { type NodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { findHistoryElement } from '../../core/operation-history/node-history.ts';
import { mayBeActive, readOperationRecords } from '../../core/operation-history/operation-record.ts';
import { idOf } from '../../core/xml/element.ts';
import { primitivesOf, type Settings } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { Excuse } from '../world/verdicts.ts';
import type { World } from '../world/world.ts';
import { isMember, type Plan, type Plans } from './plans.ts';

interface Ordering {
  readonly first: string;
  readonly second: string;
  /** The first service can stop on one node and continue on another: it is cloned, or it migrates. */
  readonly hasSeveralCopies: boolean;
  /** As in Pacemaker, an optional ordering can hide a mandatory one between the same resources. */
  readonly isHidden: boolean;
}

function findOrderings({ constraints, resources, features }: Settings): readonly Ordering[] {
  const orderings = constraints.filter(({ kind }) => kind === 'order');
  const optional = orderings.filter(({ score }) => score !== 'INFINITY');
  return orderings.flatMap(constraint => {
    const [before, after] = [constraint.first, constraint.second].map(id =>
      resources.find(spec => spec.id === id),
    );
    if (constraint.score !== 'INFINITY' || before === undefined || after === undefined) return [];
    const isHidden = optional.some(({ first, second }) => first === before.id && second === after.id);
    const isCloned = before.kind === 'group' ? features.clonesGroup : before.kind !== 'primitive';
    return primitivesOf(before).flatMap(first =>
      primitivesOf(after).map(second => ({
        first: first.id,
        second: second.id,
        hasSeveralCopies: isCloned || first.migratable || second.migratable,
        isHidden,
      })),
    );
  });
}

/** Absent: never started, or stopped. `uncertain`: an operation has failed, a stop is running, or the node has rebooted. */
type State = 'started' | 'uncertain';

/**
 * Mandatory ordering constraints hold across nodes, also during a failover:
 *
 * 1. The second service starts only after the first one has started on a node that the DC has not lost.
 * 2. The first service stops only after the second one has begun to stop, or its node was fenced.
 */
export class ConstraintOrderChecker extends Checker {
  readonly #world: World;
  readonly #plans: Plans;
  readonly #orderings: readonly Ordering[];
  /** By service, with its instance number if it is unique. */
  readonly #states = new Map<string, Map<NodeName, State>>();
  /** Members of groups in which a service with `on-fail=block` has failed and has not been stopped since. */
  readonly #blockers = new Map<string, readonly string[]>();
  /** By service: the nodes that were frozen when a partition without quorum stopped it, and since when. */
  readonly #unawareNodes = new Map<string, Map<NodeName, number>>();

  constructor(world: World, plans: Plans) {
    super();
    this.#world = world;
    this.#plans = plans;
    this.#orderings = findOrderings(world.settings);
  }

  override actionStarted(run: AgentRun): void {
    const { service, node, action } = run;
    const id = stripInstanceNumber(service);
    // The services of a node that is cut off have ended.
    const plan = this.#world.findNode(node)?.isCutOff ? undefined : this.#plans.findFor(run);
    for (const ordering of this.#orderings) {
      if (plan === undefined || id !== (action === 'start' ? ordering.second : ordering.first)) continue;
      if (action === 'start') this.#checkStart(ordering, plan, node);
      else this.#checkStop(ordering, plan);
    }
    if (action === 'start') this.#unawareNodes.delete(id);
    if (action === 'stop' && plan?.membership.quorate === false)
      this.#unawareNodes.set(
        id,
        new Map(
          this.#world.nodes.flatMap(({ frozenAt, member }) =>
            frozenAt === undefined ? [] : [[member.name, frozenAt]],
          ),
        ),
      );
    if (action === 'stop' || action === 'migrate_to') this.#set(service, node, 'uncertain');
  }

  #checkStart({ first, second, isHidden }: Ordering, plan: Plan, host: NodeName): void {
    const { membership } = plan;
    const nodes = this.#findCopies(first).map(([node]) => node);
    const text = `${second} is started before ${first}`;
    const isPresent = (node: NodeName) =>
      isMember(membership, node) || readRemoteStates(plan.cib).get(node)?.isFenced === false;
    if (nodes.some(isPresent)) this.#world.verdicts.judge('constraint-order');
    else if (isHidden) this.#reject(text, 'optional-ordering');
    else if (this.#takeFrozenStart(first, plan, host)) this.#reject(text, 'unreachable-service');
    else {
      const isOnAbsentMember = membership.members.some(
        ({ name }) => !membership.peers.includes(name) && this.#isRecorded(plan, first, name),
      );
      this.#reject(text, membership.quorate && !isOnAbsentMember ? undefined : 'unreachable-service');
    }
  }

  /** No message can withdraw a start that was planned before its host froze. That holds for one start. */
  #takeFrozenStart(first: string, { computedAt }: Plan, host: NodeName): boolean {
    const frozenAt = this.#unawareNodes.get(first)?.get(host);
    this.#unawareNodes.get(first)?.delete(host);
    return frozenAt !== undefined && computedAt <= frozenAt;
  }

  #checkStop(ordering: Ordering, plan: Plan): void {
    const { first, second } = ordering;
    const running = this.#findCopies(second).filter(([, state]) => state === 'started');
    const excuses = running.map(([node]) => this.#findExcuse(ordering, node, plan));
    if (running.length === 0 && !ordering.hasSeveralCopies) this.#world.verdicts.judge('constraint-order');
    else if (running.length === 0) this.#world.verdicts.excuse('several-copies');
    else
      this.#reject(
        `${first} is stopped before ${second}`,
        excuses.includes(undefined) ? undefined : excuses[0],
      );
  }

  /** Why the first service may stop while the second one runs on this node. */
  #findExcuse(
    { second, hasSeveralCopies, isHidden }: Ordering,
    node: NodeName,
    plan: Plan,
  ): Excuse | undefined {
    if (hasSeveralCopies) return 'several-copies';
    if (isHidden) return 'optional-ordering';
    if ([...this.#blockers.values()].some(members => members.includes(second))) return 'blocked-group';
    if (!plan.membership.quorate && !plan.membership.peers.includes(node)) return 'unreachable-service';
    return this.#isRecorded(plan, second, node) ? undefined : 'unrecorded-service';
  }

  /** Whether the CIB of the plan has the service as active on the node. */
  #isRecorded({ cib }: Plan, service: string, node: NodeName): boolean {
    const state = nodeStateOf(cib, this.#world.findNode(node)?.member.id ?? node);
    return (findHistoryElement(state)?.children ?? []).some(
      history =>
        stripInstanceNumber(idOf(history) ?? '') === service && mayBeActive(readOperationRecords(history)),
    );
  }

  #reject(text: string, excuse: Excuse | undefined): void {
    if (excuse === undefined) this.#world.fail('constraint-order', text);
    this.#world.verdicts.excuse(excuse);
  }

  override actionEnded({ service, node, action }: AgentRun, status: number | undefined): void {
    const isActive = status === OCF.ok || status === OCF.runningPromoted;
    const state = this.#states.get(service)?.get(node);
    if (action === 'meta-data' || action === 'notify') return;
    if (action === 'stop' && isActive) {
      this.#states.get(service)?.delete(node);
      this.#blockers.delete(`${service} ${node}`);
    } else if (isActive && (action === 'start' || action === 'migrate_from'))
      this.#set(service, node, 'started');
    else if (!isActive && state !== undefined) this.#recordFailure(service, node);
    // A failed start has left the service active.
    else if (isActive && state === undefined) this.#set(service, node, 'uncertain');
  }

  override nodeLeft(node: NodeName): void {
    if (this.#world.findNode(node)?.isPowered === false) this.powerSwitchedOff(node);
  }

  override hostChanged(): void {
    for (const { name, isPowered } of this.#world.remoteHosts) if (!isPowered) this.powerSwitchedOff(name);
  }

  override powerSwitchedOff(node: NodeName): void {
    for (const nodes of this.#states.values()) if (nodes.has(node)) nodes.set(node, 'uncertain');
  }

  /** A blocked member keeps its group from stopping. Other stops do not wait for that, see `active-transition.ts`. */
  #recordFailure(service: string, node: NodeName): void {
    this.#set(service, node, 'uncertain');
    const members = this.#world.settings.resources
      .map(primitivesOf)
      .find(specs =>
        specs.some(({ id, onFail }) => id === stripInstanceNumber(service) && onFail === 'block'),
      );
    if (members === undefined) return;
    this.#blockers.set(
      `${service} ${node}`,
      members.map(({ id }) => id),
    );
  }

  #findCopies(id: string): readonly (readonly [NodeName, State])[] {
    return [...this.#states].flatMap(([service, nodes]) =>
      stripInstanceNumber(service) === id ? [...nodes] : [],
    );
  }

  #set(service: string, node: NodeName, state: State): void {
    this.#states.set(service, (this.#states.get(service) ?? new Map()).set(node, state));
  }
}
