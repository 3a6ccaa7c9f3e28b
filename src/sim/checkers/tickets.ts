import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import { attribute, walk } from '../../core/xml/element.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker, type ComputedPlan } from '../world/checker.ts';
import type { World } from '../world/world.ts';
import type { Plans } from './plans.ts';

/** A majority confirms a write, and the DC need not be part of it. */
const DELIVERY_MS = 5000;
/** A request without a reply has been applied by then, or never is. */
const MAX_REQUEST_MS = 120_000;

/** Once the revocation of a ticket is confirmed, no later transition starts its resource: another site may run it now. */
export class TicketChecker extends Checker {
  readonly #world: World;
  readonly #plans: Plans;
  /** The grants without a reply, each with its time. */
  readonly #openGrants = new Map<ClientRequest, number>();
  /** The revocations that no grant can follow. */
  readonly #lastRevocations = new Set<ClientRequest>();
  #revokedAt: number | undefined;
  /** The inputs of the transitions since the revocation. */
  readonly #laterInputs = new Set<object>();

  constructor(world: World, plans: Plans) {
    super();
    this.#world = world;
    this.#plans = plans;
  }

  override clientRequested(request: ClientRequest): void {
    const { now } = this.#world;
    const granted = readGranted(request);
    if (granted === 'true') {
      this.#openGrants.set(request, now);
      this.#lastRevocations.clear();
      this.#laterInputs.clear();
      this.#revokedAt = undefined;
    } else if (granted === 'false' && [...this.#openGrants.values()].every(at => at + MAX_REQUEST_MS < now))
      this.#lastRevocations.add(request);
  }

  override clientReplied(_node: number, request: ClientRequest, reply: ClientReply): void {
    this.#openGrants.delete(request);
    if (this.#lastRevocations.delete(request) && reply.ok && reply.provisional === undefined)
      this.#revokedAt ??= this.#world.now;
  }

  override transitionComputed({ cib, membership }: ComputedPlan): void {
    const isLater = this.#revokedAt !== undefined && this.#world.now > this.#revokedAt + DELIVERY_MS;
    if (isLater && membership.quorate) this.#laterInputs.add(cib);
  }

  override actionStarted(run: AgentRun): void {
    if (run.action !== 'start' || run.service !== this.#world.settings.resources[0]?.id) return;
    if (this.#laterInputs.has(this.#plans.findFor(run)?.cib ?? {}))
      this.#world.fail('exclusivity', `${run.service} starts on ${run.node} although its ticket was revoked`);
  }
}

function readGranted(request: ClientRequest): string | undefined {
  const elements = request.kind === 'cib' && request.input !== undefined ? [...walk(request.input)] : [];
  const ticket = elements.find(({ name }) => name === 'ticket_state');
  return ticket && attribute(ticket, 'granted');
}
