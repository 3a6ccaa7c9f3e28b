import type { ClientRequest } from '../../core/messages/client.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { ATTRIBUTE_COUNTER } from '../counters.ts';
import { type FaultKind, HARMLESS_FAULTS, primitivesOf, type ResourceSpec } from '../settings.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/** Without stickiness, the scheduler may choose another node whenever it runs. */
const isSticky = (resource: ResourceSpec): boolean =>
  resource.kind !== 'bundle' && primitivesOf(resource).every(({ stickiness }) => stickiness > 0);

/** Before that, nodes that have just joined may take over services. */
const START_MS = 60_000;

/**
 * No service is stopped before the first event that can require it: a fault that ends more than `pacemakerd`, a failed
 * agent, or a change by a client.
 */
export class UnjustifiedStopChecker extends Checker {
  readonly #world: World;
  #isJustified = false;

  constructor(world: World) {
    super();
    this.#world = world;
    const { unfencing, features, resources } = world.settings;
    const canMove = features.placement !== 'default' || resources.some(resource => !isSticky(resource));
    // If all `pacemakerd` restart, no node is known to be unfenced: services stop before the next unfencing.
    this.#isJustified = unfencing || canMove;
  }

  override faultInjected(kind: FaultKind): void {
    // A node without Corosync has no quorum after the token time.
    this.#isJustified ||=
      kind === 'upgrade-corosync' || kind === 'stop-node' || !HARMLESS_FAULTS.includes(kind);
  }

  override clientRequested(request: ClientRequest): void {
    if (request.kind === 'attribute' && request.name === ATTRIBUTE_COUNTER) return;
    this.#isJustified ||= request.kind !== 'cib' || request.section !== 'crm_config';
  }

  override actionEnded({ action }: AgentRun, status: number | undefined): void {
    const isExpected = status === OCF.ok || status === OCF.runningPromoted || status === OCF.notRunning;
    this.#isJustified ||= !isExpected && action !== 'meta-data';
  }

  override actionStarted({ node, service, action }: AgentRun): void {
    if (action !== 'stop' || this.#isJustified || this.#world.now < START_MS) return;
    this.#world.fail('unjustified-stop', `${service} is stopped on ${node} although nothing requires it`);
  }
}
