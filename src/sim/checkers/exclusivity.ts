import type { EventOf } from '../../core/daemons/daemon-messages.ts';
import { type NodeName, nodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { ActiveRole, CopyLimit } from '../world/ground-truth.ts';
import type { World } from '../world/world.ts';
import { Families } from './families.ts';
import { InterruptedStarts } from './interrupted-starts.ts';
import { QuorumLosses } from './quorum-losses.ts';

/** Time after a partition in which nodes join, and hanging agents reach their timeouts. */
const MERGE_MS = 90_000;

const SINGLE_COPY: CopyLimit = { copies: 1, promoted: 1 };

/**
 * 1. Never more copies of a service are active or promoted than its configuration allows.
 * 2. No node starts or promotes a service while too many other nodes are possibly active: nodes that have started it, and
 *    for which no successful stop, no probe and no fencing proves that it is stopped.
 *
 * A probe proves nothing after a start whose executor has ended: the start may still take effect.
 */
export class ExclusivityChecker extends Checker {
  readonly #world: World;
  readonly #copyLimits: ReadonlyMap<string, CopyLimit>;
  readonly #quorumLosses = new QuorumLosses();
  readonly #interruptedStarts: InterruptedStarts;

  constructor(world: World, copyLimits: ReadonlyMap<string, CopyLimit>) {
    super();
    this.#world = world;
    this.#interruptedStarts = new InterruptedStarts(world);
    this.#copyLimits = copyLimits;
  }

  override actionStarted({ node, service, action, parameters }: AgentRun): void {
    const { truth } = this.#world;
    if (this.#world.findNode(node)?.isCutOff) return;
    switch (action) {
      case 'start':
        this.#checkOtherNodes(service, node, 'started');
        truth.setPossiblyActive(service, node, truth.possiblyActiveOn(service).get(node) ?? 'started');
        return;
      case 'promote':
        this.#checkOtherNodes(service, node, 'promoted');
        truth.setPossiblyActive(service, node, 'promoted');
        return;
      case 'migrate_to': {
        const target = nodeName(parameters.CRM_meta_migrate_target ?? '');
        if (this.#world.findHost(target) !== undefined) truth.setPossiblyActive(service, target, 'started');
        return;
      }
      default:
    }
  }

  override actionEnded(run: AgentRun, status: number | undefined): void {
    const { node, service, action } = run;
    const { truth } = this.#world;
    this.#interruptedStarts.actionEnded(run, status);
    if (status === OCF.notRunning && this.#interruptedStarts.has(run)) {
      if (!this.#interruptedStarts.isForgotten(run)) return;
      this.#world.verdicts.excuse('forgotten-start');
    }
    if (action === 'stop' && status === OCF.ok) truth.setPossiblyActive(service, node, undefined);
    else if (action === 'demote' && status === OCF.ok) truth.setPossiblyActive(service, node, 'started');
    // The agent has checked the service, so the result is as reliable as that of a probe.
    else if (action === 'demote' && status === OCF.notRunning)
      truth.setPossiblyActive(service, node, undefined);
    else if (action === 'monitor') {
      if (status === OCF.notRunning) truth.setPossiblyActive(service, node, undefined);
      else if (status === OCF.ok) truth.setPossiblyActive(service, node, 'started');
      else if (status === OCF.runningPromoted) truth.setPossiblyActive(service, node, 'promoted');
    }
  }

  override actionInterrupted(run: AgentRun): void {
    this.#interruptedStarts.actionInterrupted(run);
  }

  override membershipReported({ quorate }: EventOf<'membership'>, node: NodeName): void {
    this.#quorumLosses.report(node, quorate, this.#world.now);
  }

  override serviceChanged(service: string): void {
    const active = this.#world.truth.activeOn(service);
    const { copies, promoted } = this.#limitOf(service);
    if (active.size > copies) this.#fail(service, `is active on ${names(active)}`, [...active.keys()]);
    const promotedNodes = [...active].filter(([, role]) => role === 'promoted');
    if (promotedNodes.length > promoted && promoted > 0) {
      this.#fail(
        service,
        `is promoted on ${names(new Map(promotedNodes))}`,
        promotedNodes.map(([node]) => node),
      );
    }
  }

  #checkOtherNodes(service: string, node: NodeName, newRole: ActiveRole): void {
    const nodes = this.#world.truth.possiblyActiveOn(service);
    const { copies, promoted } = this.#limitOf(service);
    const otherNodes = [...nodes].filter(
      ([otherNode, role]) => otherNode !== node && (newRole === 'started' || role === 'promoted'),
    );
    if (otherNodes.length < (newRole === 'started' ? copies : promoted)) {
      this.#world.verdicts.judge('exclusivity');
      return;
    }
    const verb = newRole === 'started' ? 'started' : 'promoted';
    this.#fail(service, `is ${verb} on ${node}, but may still be active on ${names(new Map(otherNodes))}`, [
      node,
      ...nodes.keys(),
    ]);
  }

  #limitOf(service: string): CopyLimit {
    return this.#copyLimits.get(service) ?? SINGLE_COPY;
  }

  #fail(service: string, text: string, nodes: readonly NodeName[]): void {
    const { settings, now, verdicts } = this.#world;
    const families = new Families(settings);
    // Each partition can have begun the long actions, and the family waits for them.
    const awaited = settings.longActions?.filter(({ id }) => families.of(id) === families.of(service)) ?? [];
    const since = awaited.reduce((time, { durationMs }) => time - durationMs, now - MERGE_MS);
    const hadNoQuorum = nodes.some(node => this.#quorumLosses.hasLossBetween(node, since, now));
    if (settings.noQuorumPolicy === 'ignore' && hadNoQuorum) verdicts.excuse('quorum-ignored');
    else this.#world.fail('exclusivity', `${service} ${text}`);
  }
}

const names = (nodes: ReadonlyMap<NodeName, ActiveRole>): string => [...nodes.keys()].join(', ');
