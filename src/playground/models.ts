/** The two clusters of the playground: simulated daemons, and a CIB on paper. */
import { Random } from '../core/base/random.ts';
import { type Instant, instant } from '../core/base/time.ts';
import { performCall } from '../core/cib/perform-call.ts';
import { describeWrite } from '../core/daemons/recorder/configuration.ts';
import type { ClusterEvent } from '../core/events/event.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { nodeName } from '../core/model/names.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { getEffectiveTime } from '../core/rehearsal/simulate.ts';
import { attribute, type XmlElement } from '../core/xml/element.ts';
import { Journal } from '../planning/history/journal.ts';
import { injectFaults } from '../sim/faults.ts';
import { readCib, SteeredCluster } from '../sim/steered-cluster.ts';
import type { SimNode } from '../sim/world/node.ts';

const MAX_INPUTS = 200;

export abstract class Model {
  cib: XmlElement;
  /** The CIB before each transition, by the id of its event. */
  readonly inputs = new Map<number, XmlElement>();
  readonly journal = new Journal((id, cib) => {
    for (const oldest of [...this.inputs.set(id, cib).keys()].slice(0, -MAX_INPUTS))
      this.inputs.delete(oldest);
  });

  constructor(cib: XmlElement) {
    this.cib = cib;
  }

  abstract get now(): Instant;
  abstract request(request: ClientRequest): ClientReply;
}

/** A CIB with a status. All actions after a commit succeed at once. */
export class PaperModel extends Model {
  get now(): Instant {
    return getEffectiveTime(this.cib, { currentTime: instant(Date.now()) }).now;
  }

  request(request: ClientRequest): ClientReply {
    if (request.kind !== 'cib')
      return { ok: false, refusal: 'unsupported', message: 'An opened CIB has no daemons' };
    const outcome = performCall(this.cib, request, { validate: () => [] });
    if (!outcome.ok) return outcome;
    const [identity, origin] = [{ user: 'root', groups: [], name: 'the playground' }, nodeName('paper')];
    const fact = describeWrite({
      identity,
      origin,
      isByCluster: false,
      before: this.cib,
      after: outcome.cib,
    });
    const order = this.journal.revision + 1;
    if (fact !== undefined)
      this.journal.addEvents([{ ...fact, id: `${order}`, order, time: this.now, author: origin }]);
    this.cib = settle({ cib: outcome.cib, now: this.now, sanitized: true }).status.cib;
    return outcome;
  }
}

/** The page opens when the resources have started. */
const BOOT_MS = 60_000;
/** Faults happen at multiples of this time, so that their order with other events is the same in each run. */
export const STEP_MS = 250;

export class SimulatedModel extends Model {
  /** `STEP.KIND.SUBJECT`. With the seed, they reproduce the run. */
  readonly faults: string[];
  /** Names of the nodes without a network. */
  readonly isolated = new Set<string>();
  readonly #cluster: SteeredCluster;
  #node: SimNode;
  #events: readonly ClusterEvent[] | undefined;

  constructor(cib: XmlElement, seed: number, faults: readonly string[]) {
    super(cib);
    this.faults = [...faults];
    this.#cluster = new SteeredCluster(seed, cib);
    this.#node = this.#cluster.world.node(0);
    this.#cluster.observers.add(() => this.#observe());
    this.#cluster.run(BOOT_MS);
  }

  get now(): Instant {
    return this.#node.clock();
  }

  get nodes(): readonly SimNode[] {
    return this.#cluster.world.nodes;
  }

  /** The name of the node whose CIB the page shows, if its daemons run. */
  get viewpoint(): string | undefined {
    return this.#node.supervisor && this.#node.member.name;
  }

  get #step(): number {
    return Math.floor((this.#cluster.world.now - BOOT_MS) / STEP_MS);
  }

  request(request: ClientRequest): ClientReply {
    return this.#cluster.request(this.#node, request);
  }

  addFault(kind: string, subject = ''): void {
    this.faults.push(`${this.#step}.${kind}.${subject}`);
    this.advance();
  }

  advance(): void {
    for (const [step, kind = '', ...subject] of this.faults.map(fault => fault.split('.')))
      if (Number(step) === this.#step) this.#inject(kind, subject.join('.'));
    this.#cluster.run(STEP_MS);
  }

  #inject(kind: string, subject: string): void {
    const { world } = this.#cluster;
    const node = world.findNode(subject);
    if (kind === 'random') injectFaults(world, new Random(world.settings.seed));
    if (kind === 'kill')
      for (const name of [...world.truth.activeOn(subject).keys()].slice(0, 1))
        world.truth.set(subject, name, undefined);
    if (node === undefined) return;
    if (kind === 'off' || kind === 'on') {
      world.keptPoweredOff.delete(node.index);
      world.powerSwitches[kind](node.member.name);
    } else if (kind === 'cut' || kind === 'connect') {
      this.isolated[kind === 'cut' ? 'add' : 'delete'](subject);
      world.network.partition(
        world.nodes.map(({ member, index }) => (this.isolated.has(member.name) ? index + 1 : 0)),
      );
    }
  }

  /** Follows one node, until another one has a better view of the cluster. */
  #observe(): void {
    for (const node of this.nodes) if (rankView(node) > rankView(this.#node)) this.#node = node;
    const [cib = this.cib, events] = [
      readCib(this.#node),
      this.#node.supervisor?.process.state.recorder.record.events,
    ];
    if (cib !== this.cib) this.journal.addCib(cib);
    if (events !== this.#events) this.journal.addEvents(events ?? []);
    this.cib = cib;
    this.#events = events;
  }
}

function rankView(node: SimNode): number {
  const [cib, membership] = [readCib(node), node.supervisor?.membership];
  if (cib === undefined) return 0;
  return membership?.kind === 'membership' && membership.quorate && attribute(cib, 'dc-uuid') !== undefined
    ? 2
    : 1;
}
