import type { ClientRequest } from '../../core/messages/client.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

/**
 * `repair-by-hand`: a person works on the data of a service whose start has failed, and types no command before. As with Pacemaker,
 * the service must not start until its failures are deleted: by a cleanup, or because a node has left.
 */
export class Repairs extends Checker {
  readonly #world: World;
  readonly #services = new Set<string>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  begin(service: string): void {
    this.#world.note(`a person works on the data of ${service}`);
    this.#services.add(service);
  }

  override actionStarted({ service, node, action }: AgentRun): void {
    if (action === 'start' && this.#services.has(stripInstanceNumber(service)))
      this.#world.fail('repair-by-hand', `${service} is started on ${node} while a person works on its data`);
  }

  override clientRequested(request: ClientRequest): void {
    if (request.kind !== 'controller' || request.operation !== 'refresh') return;
    if (this.#services.size > 0) this.#world.verdicts.judge('repair-by-hand');
    this.#services.clear();
  }

  override nodeLeft(): void {
    this.#services.clear();
  }
}
