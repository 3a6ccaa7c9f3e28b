import { stripInstanceNumber } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { World } from '../world/world.ts';

const SAMPLE_MS = 250;

/** Measures on the hosts how long the running services are down during the attempts of another service, the victim. */
export class Downtimes extends Checker {
  /** By service: the milliseconds without an active copy; for a service with a primary, without a promoted one. */
  readonly byService = new Map<string, number>();
  /** The nodes that were fenced after a failed stop of the victim. */
  readonly fenced: string[] = [];
  /** The services that were down at the last sample. */
  down: readonly string[] = [];
  /** The node of the victim's first start. */
  triedNode: string | undefined;
  readonly #world: World;
  readonly #victim: string;
  readonly #promotable: readonly string[];
  readonly #nodesWithFailedStop = new Set<string>();
  /** The nodes that were lost for another cause than a failed stop. Their next start is no attempt: Pacemaker makes it, too. */
  readonly #lostNodes = new Set<string>();
  #isOver = false;

  constructor(world: World, victim: string) {
    super();
    const { truth } = world;
    const others = truth
      .services()
      .filter(id => stripInstanceNumber(id) !== victim && truth.activeOn(id).size > 0);
    this.#world = world;
    this.#victim = victim;
    this.#promotable = others.filter(id => this.#hasPrimary(id));
    for (const id of others) this.byService.set(id, 0);
    world.addChecker(this);
    this.#samplePeriodically();
  }

  end(): void {
    this.#isOver = true;
    this.#world.removeChecker(this);
  }

  #hasPrimary(service: string): boolean {
    return [...this.#world.truth.activeOn(service).values()].includes('promoted');
  }

  #samplePeriodically(): void {
    if (this.#isOver) return;
    const { truth, queue } = this.#world;
    this.down = [...this.byService.keys()].filter(id =>
      this.#promotable.includes(id) ? !this.#hasPrimary(id) : truth.activeOn(id).size === 0,
    );
    for (const id of this.down) this.byService.set(id, (this.byService.get(id) ?? 0) + SAMPLE_MS);
    queue.schedule(SAMPLE_MS, () => this.#samplePeriodically());
  }

  override actionStarted({ service, action, node }: AgentRun): void {
    if (action === 'start' && stripInstanceNumber(service) === this.#victim) this.triedNode ??= node;
  }

  override actionEnded({ service, action, node }: AgentRun, status: number | undefined): void {
    if (action !== 'stop' || stripInstanceNumber(service) !== this.#victim) return;
    if (status === OCF.ok) this.#nodesWithFailedStop.delete(node);
    else this.#nodesWithFailedStop.add(node);
  }

  override nodeLeft(node: string): void {
    if (!this.fenced.includes(node)) this.#lostNodes.add(node);
  }

  override powerSwitchedOff(target: string): void {
    // A separated node is fenced for that.
    if (this.#world.findNode(target)?.supervisor?.membership?.quorate === false) return;
    if (this.#nodesWithFailedStop.delete(target) && !this.#lostNodes.has(target)) this.fenced.push(target);
  }
}
