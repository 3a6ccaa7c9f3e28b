/** Requires an allowance (`allowances.ts`) for each fencing, and for each stop of a running service. */

import { readHealingNotes } from '../../core/cib/healing-notes.ts';
import { readRemoteStates } from '../../core/cib/remote-states.ts';
import type { EffectOf, EventOf } from '../../core/daemons/daemon-messages.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorRequest, ExecutorResult } from '../../core/messages/executor.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import { EXECUTION } from '../../core/model/operation-status.ts';
import { isProbe } from '../../core/operation-history/operation-record.ts';
import { isFailedResult } from '../checkers/operations.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import { readCibOfDc } from '../world/dc.ts';
import type { SimNode } from '../world/node.ts';
import { GUEST_BUNDLE } from '../world/remote/settings.ts';
import type { World } from '../world/world.ts';
import type { Allowance } from './allowances.ts';
import { MEMBERS, RECONNECT_SECONDS } from './cluster.ts';

const MAX_TRANSITIONS = 100;
/** The time for that many. The attempts of a long outage are no loop. */
const WINDOW_MS = 15 * 60_000;
/** From the result of an action until the CIB has it. */
const RECORDING_MS = 30;

interface Action {
  readonly service: string;
  readonly executor: string;
  /** The time of the last report: a new `pacemakerd` gets a result again that no CIB has. */
  endedAt?: number;
}

export interface Expectations {
  /** The services that the operation itself stops. */
  readonly stops: readonly string[];
  readonly migratable: readonly string[];
  /** The remote node whose connection the operation stops. */
  readonly disconnects: string | undefined;
}

function changesService(operation: string): boolean {
  return operation !== 'monitor' && operation !== 'meta-data';
}

const hasJoined = ({ supervisor }: SimNode): boolean =>
  supervisor?.process.state.controller.join?.phase === 'joined';

export class Judge extends Checker {
  /** One for each fencing and each stop so far. */
  readonly allowances: Allowance[] = [];
  readonly #world: World;
  readonly #migratable: readonly string[];
  readonly #disconnects: string | undefined;
  readonly #damagedHosts = new Map<string, Allowance>();
  readonly #evacuatedHosts = new Set<string>();
  /** The members that are damaged or shut down, each with the test whether it has returned. */
  readonly #absentMembers = new Map<string, () => boolean>();
  readonly #membersInStandby = new Set<string>();
  /** By `CONNECTION MEMBER`: the end of the ban after a failed start. */
  readonly #banEnds = new Map<string, number>();
  readonly #remotesWithLostHolder = new Set<string>();
  /** The remote nodes for whose connection a transition has had no member. */
  readonly #strandedRemotes = new Set<string>();
  /** The stranded remote nodes whose fencing was requested. It can end after their next connection. */
  readonly #remotesToFence = new Set<string>();
  readonly #nodesWithoutQuorum = new Set<string>();
  readonly #stoppable = new Map<string, Allowance>();
  /** By service: the hosts on which it has run. */
  readonly #hosts = new Map<string, Set<string>>();
  /** The actions that change a service on a remote node, by their transition key. */
  readonly #actions = new Map<string | undefined, Action>();
  #transitionTimes: readonly number[] = [];
  #hadMemberAtTransition = true;

  constructor(world: World, { stops, migratable, disconnects }: Expectations) {
    super();
    this.#world = world;
    this.#migratable = migratable;
    this.#disconnects = disconnects;
    for (const service of stops) this.#allowStop(service, 'requested-stop');
    for (const service of world.truth.services())
      for (const node of world.truth.activeOn(service).keys()) this.#addHost(service, node);
  }

  damage(host: string, allowance: Allowance = 'damaged-host'): void {
    this.#allowFencing(host, allowance);
    this.loseResults(host);
    const node = this.#world.findNode(host);
    if (node !== undefined) {
      const { boots } = node;
      this.#absentMembers.set(host, () => node.boots > boots && hasJoined(node));
    }
    const launcher = this.#world.findRemoteHost(host)?.launcher;
    if (launcher !== undefined) this.#allowStop(launcher, 'damaged-guest');
  }

  /** The member will not record the results of its present actions on remote nodes. */
  loseResults(member: string): void {
    const state = this.#world.findNode(member)?.supervisor?.process.state.controller;
    for (const { name, holder } of readRemoteStates(state?.cib ?? readCibOfDc(this.#world)).values()) {
      // Between two holders, the damaged member can be the next one. Its CIB may still name the one that is leaving.
      const isMoving = holder === undefined || this.#membersInStandby.has(holder);
      if (holder === member || (isMoving && this.#damagedHosts.has(member)))
        this.#remotesWithLostHolder.add(name);
      if (holder === member && name === this.#disconnects)
        this.#allowFencing(name, 'interrupted-disconnection');
    }
    // For all other nodes, an action has begun with its pending record.
    for (const { order, record } of [...(state?.servedNodes.values() ?? [])].flatMap(
      ({ local }) => local.waitingOrders,
    ))
      if (record !== undefined) this.#allowStop(this.#world.serviceOf(order.resource.id), 'pending-record');
    for (const { service, executor, endedAt = this.#world.now } of this.#actions.values())
      if (executor === member && this.#world.now - endedAt < RECORDING_MS)
        this.#allowStop(service, 'lost-result');
  }

  evacuate(host: string): void {
    this.#evacuatedHosts.add(host);
    this.#membersInStandby.add(host);
  }

  shutDown(node: SimNode): void {
    const { supervisor, member } = node;
    this.#evacuatedHosts.add(member.name);
    if (!this.#absentMembers.has(member.name))
      this.#absentMembers.set(member.name, () => node.supervisor !== supervisor && hasJoined(node));
  }

  override membershipReported({ quorate }: EventOf<'membership'>, node: NodeName): void {
    if (!quorate) this.#nodesWithoutQuorum.add(node);
  }

  override executorRequested(index: number, request: ExecutorRequest): void {
    if (request.kind !== 'execute') return;
    const { operation, resource, userData, node } = request.action;
    const [service, executor] = [this.#world.serviceOf(resource), this.#world.node(index).member.name];
    if (node !== undefined && changesService(operation)) this.#actions.set(userData, { service, executor });
    // The controller has not noticed that end yet, and will never learn whether the agent has run.
    if (this.#world.node(index).executor === undefined && changesService(operation))
      this.#allowStop(service, 'interrupted-action');
    if (operation === 'stop' && this.#nodesWithoutQuorum.has(executor)) this.#allowStop(service, 'no-quorum');
  }

  override actionStarted({ node, service, action, parameters }: AgentRun): void {
    if (action === 'start') this.#addHost(service, node);
    if (action === 'migrate_to') this.#addHost(service, parameters.CRM_meta_migrate_target ?? '');
    if (action !== 'stop' || this.#world.truth.roleOn(service, node) === undefined) return;
    this.allowances.push(
      this.#findStopAllowance(service) ??
        this.#world.fail('needless-stop', `the healthy ${service} is stopped on ${node}`),
    );
  }

  override actionInterrupted({ service, action }: AgentRun): void {
    if (changesService(action)) this.#allowStop(service, 'interrupted-action');
  }

  override resultReported(node: NodeName, result: ExecutorResult): void {
    const action = this.#actions.get(result.action.userData);
    if (action !== undefined) action.endedAt = this.#world.now;
    const { operation, resource } = result.action;
    if (!isFailedResult(result)) {
      if ((operation === 'start' || operation === 'migrate_from') && !this.#absentMembers.has(node)) {
        this.#remotesWithLostHolder.delete(resource);
        this.#strandedRemotes.delete(resource);
      }
      return;
    }
    if (isProbe(result.action) && result.status === EXECUTION.notConnected) return;
    this.#allowStop(this.#world.serviceOf(resource), 'failed-action');
    if (operation === 'stop') this.damage(node, 'failed-stop');
    if (operation === 'start' && resource === this.#disconnects)
      this.#banEnds.set(`${resource} ${node}`, this.#world.now + RECONNECT_SECONDS * 1000);
  }

  override messageSent(_from: NodeName, { to, body }: PeerMessage): void {
    if (to !== 'fencer') return;
    if (body.kind === 'request' && this.#strandedRemotes.has(body.target))
      this.#remotesToFence.add(body.target);
    if (body.kind === 'result' && body.entry.ok) this.#remotesToFence.delete(body.entry.target);
  }

  override powerSwitchedOff(target: NodeName): void {
    this.allowances.push(
      this.#findFencingAllowance(target) ??
        this.#world.fail('needless-fencing', `the healthy ${target} is fenced`),
    );
    this.loseResults(target);
  }

  override transitionComputed(): void {
    for (const [host, hasReturned] of this.#absentMembers)
      if (hasReturned()) this.#absentMembers.delete(host);
    // A handover can name a holder that has just been lost.
    for (const { name, holder = '' } of readRemoteStates(readCibOfDc(this.#world)).values())
      if (this.#damagedHosts.has(holder) && this.#absentMembers.has(holder))
        this.#remotesWithLostHolder.add(name);
    this.#hadMemberAtTransition = this.#usableMembers.length > 0;
    for (const name of this.#remotesWithLostHolder)
      if (
        this.#usableMembers.every(member => this.#world.now < (this.#banEnds.get(`${name} ${member}`) ?? 0))
      )
        this.#strandedRemotes.add(name);
    const { now } = this.#world;
    this.#transitionTimes = [...this.#transitionTimes.filter(time => time > now - WINDOW_MS), now];
    if (this.#transitionTimes.length > MAX_TRANSITIONS)
      this.#world.fail('progress', `over ${MAX_TRANSITIONS} transitions`);
  }

  /** The cleanup of a person releases the brake, so all its fencings can follow once more. */
  override clientRequested(request: ClientRequest): void {
    if (request.kind !== 'controller' || request.operation !== 'refresh') return;
    if (readHealingNotes(readCibOfDc(this.#world)).fenced.length > 0) this.#transitionTimes = [];
  }

  override logged(_node: NodeName, { text }: EffectOf<'log'>): void {
    if (/^transition \d+ is terminated|has stalled|: no result from/.test(text))
      this.#world.fail('progress', text);
  }

  get #hasMemberLeft(): boolean {
    return this.#hadMemberAtTransition && this.#usableMembers.length > 0;
  }

  get #usableMembers(): readonly string[] {
    return MEMBERS.filter(host => !this.#membersInStandby.has(host) && !this.#absentMembers.has(host));
  }

  #addHost(service: string, host: string): void {
    this.#hosts.set(service, new Set(this.#hosts.get(service)).add(host));
  }

  #allowStop(service: string, allowance: Allowance): void {
    if (!this.#stoppable.has(service)) this.#stoppable.set(service, allowance);
  }

  #allowFencing(host: string, allowance: Allowance): void {
    if (!this.#damagedHosts.has(host)) this.#damagedHosts.set(host, allowance);
  }

  #findFencingAllowance(host: string): Allowance | undefined {
    if (this.#damagedHosts.has(host)) return this.#damagedHosts.get(host);
    if (this.#strandedRemotes.has(host)) return 'stranded-remote';
    return this.#remotesToFence.has(host) ? 'late-fencing' : undefined;
  }

  #findStopAllowance(service: string): Allowance | undefined {
    const allowance = this.#findOwnAllowance(service);
    if (allowance !== undefined) return allowance;
    const replica = this.#world.remoteHosts
      .map(({ launcher = '', address }) => [launcher, `${GUEST_BUNDLE.id}-ip-${address}`])
      .find(parts => parts.includes(service));
    return replica?.some(part => this.#findOwnAllowance(part)) ? 'same-replica' : undefined;
  }

  #findOwnAllowance(service: string): Allowance | undefined {
    if (this.#stoppable.has(service)) return this.#stoppable.get(service);
    for (const host of this.#hosts.get(service) ?? []) {
      const launcher = this.#world.findRemoteHost(host)?.launcher;
      if (this.#damagedHosts.has(host)) return 'was-on-damaged-host';
      if (launcher !== undefined && this.#findStopAllowance(launcher)) return 'stopped-guest';
      if (this.#evacuatedHosts.has(host) && !this.#migratable.includes(service)) return 'evacuated-host';
    }
    return this.#hasMemberLeft ? undefined : 'no-member-left';
  }
}
