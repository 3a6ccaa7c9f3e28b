/** A simulated cluster with many simple resources, and the work that its start, a failover and a rejoin take. */
import { assert, expectDefined } from '../core/base/assert.ts';
import type { PeerMessage } from '../core/messages/peer.ts';
import { formatPeerMessage } from '../core/messages/peer-codec.ts';
import type { NodeName } from '../core/model/names.ts';
import { element, type XmlElement } from '../core/xml/element.ts';
import { nodeNameAt } from './configuration.ts';
import { SteeredCluster } from './steered-cluster.ts';
import { Checker } from './world/checker.ts';
import type { SimNode } from './world/node.ts';

export interface Work {
  /** The simulated time until the DC is idle. */
  readonly seconds: number;
  /** Runs of agents, without the repetitions of monitors. */
  readonly actions: number;
  /** Corosync carries each one to all nodes, also if it is for one of them. */
  readonly messages: number;
  readonly bytes: number;
  /** The steps of all `pacemakerd` together. */
  readonly steps: number;
  readonly transitions: number;
}

export interface LargeClusterOptions {
  readonly nodes: number;
  /** Cluster options. By default, the load of the simulated hosts limits no actions. */
  readonly properties?: Readonly<Record<string, string | number>>;
  readonly seed?: number;
  /** Pads the names of nodes and resources. */
  readonly nameLength?: number;
}

const TIME_LIMIT_MS = 3_600_000;

class Meter extends Checker {
  readonly counts = { actions: 0, messages: 0, bytes: 0, transitions: 0 };
  readonly fenced: NodeName[] = [];

  override actionStarted(): void {
    this.counts.actions += 1;
  }
  override messageSent(_node: NodeName, message: PeerMessage): void {
    this.counts.messages += 1;
    this.counts.bytes += formatPeerMessage(message).length;
  }
  override messageSentTo(node: NodeName, message: PeerMessage): void {
    this.messageSent(node, message);
  }
  override transitionRequested(): void {
    this.counts.transitions += 1;
  }
  override powerSwitchedOff(target: NodeName): void {
    this.fenced.push(target);
  }
}

export class LargeCluster extends SteeredCluster {
  readonly #meter = new Meter();
  readonly #nameLength: number;
  #resources: readonly string[] = [];

  /** Returns when the nodes have joined. The cluster has only its fence device. */
  constructor({ nodes, properties = {}, seed = 1, nameLength = 0 }: LargeClusterOptions) {
    const names = Array.from({ length: nodes }, (_, i) => nodeNameAt(i + 1).padEnd(nameLength, 'x'));
    super(seed, createCib(names, { 'load-threshold': '0%', 'stonith-action': 'off', ...properties }));
    this.#nameLength = nameLength;
    this.world.addChecker(this.#meter);
    this.runUntilIdle(() => this.world.isComplete);
  }

  get fenced(): readonly NodeName[] {
    return this.#meter.fenced;
  }

  get dc(): SimNode | undefined {
    return this.world.nodes.find(node => node.supervisor?.process.state.controller.dcState !== undefined);
  }

  /** Adds the resources `r1` and so on, and does not wait for them. */
  addResources(count: number): void {
    this.#resources = Array.from({ length: count }, (_, i) => `r${i + 1}`.padEnd(this.#nameLength, 'x'));
    const input = element('resources', {}, this.#resources.map(createPrimitive));
    const request = { kind: 'cib', operation: 'create', section: 'resources', input } as const;
    assert(this.request(this.dc ?? this.world.node(0), request).ok, 'the resources are accepted');
  }

  measureStart(count: number): Work {
    return this.#measure(() => this.addResources(count));
  }

  /** Puts the DC in standby. */
  measureStandby(): Work {
    const dc = expectDefined(this.dc, 'DC');
    const { id, name } = dc.member;
    const input = element('node', { id }, [
      createPairs('instance_attributes', `nodes-${id}`, { standby: 'on' }),
    ]);
    return this.#measure(() => {
      assert(
        this.request(dc, { kind: 'cib', operation: 'modify', section: 'nodes', input }).ok,
        'the standby is accepted',
      );
      this.runUntilIdle(() =>
        this.#resources.every(resource => !this.world.truth.activeOn(resource).has(name)),
      );
    });
  }

  /** A node that is not the DC loses its power, and stays off. */
  measureFailover(): Work {
    const node = this.world.nodes.findLast(other => other !== this.dc);
    return this.#measure(() => node?.powerOff());
  }

  measureRejoin(): Work {
    return this.#measure(() => {
      for (const node of this.world.nodes) if (!node.isPowered) node.powerOn();
      this.run(TIME_LIMIT_MS, () => this.world.isComplete);
    });
  }

  /** Fails if the condition and the end of all transitions are not reached within an hour. */
  runUntilIdle(isReached: () => boolean = () => this.#areAllActive()): void {
    const isDone = () => this.#isIdle() && isReached();
    const end = this.world.now + TIME_LIMIT_MS;
    while (!isDone() && this.world.now < end) this.run(10);
    assert(isDone(), 'the cluster becomes idle');
  }

  #measure(act: () => void): Work {
    const { counts } = this.#meter;
    const before = { ...counts, time: this.world.now };
    const stepsBefore = new Map(this.#listProcesses().map(process => [process, process.steps]));
    act();
    this.runUntilIdle();
    const steps = this.#listProcesses().map(process => process.steps - (stepsBefore.get(process) ?? 0));
    return {
      seconds: (this.world.now - before.time) / 1000,
      actions: counts.actions - before.actions,
      messages: counts.messages - before.messages,
      bytes: counts.bytes - before.bytes,
      steps: steps.reduce((sum, count) => sum + count, 0),
      transitions: counts.transitions - before.transitions,
    };
  }

  #listProcesses() {
    return this.world.nodes.flatMap(({ supervisor }) => supervisor?.process ?? []);
  }

  #areAllActive(): boolean {
    return this.#resources.every(id => this.world.truth.activeOn(id).size === 1);
  }

  #isIdle(): boolean {
    const { dcState, view } = this.dc?.supervisor?.process.state.controller ?? {};
    if (dcState === undefined || view === undefined) return false;
    const { activeTransition, computing, transitionRequest, joins } = dcState;
    return (
      (activeTransition ?? computing ?? transitionRequest) === undefined &&
      [...view.peers].every(name => joins.get(name)?.phase === 'confirmed')
    );
  }
}

const createPairs = (name: string, id: string, values: Readonly<Record<string, string | number>>) =>
  element(
    name,
    { id },
    Object.entries(values).map(([name, value]) => element('nvpair', { id: `${id}-${name}`, name, value })),
  );

/** The interval is so long that no monitor is repeated during a measurement. */
const createPrimitive = (id: string): XmlElement =>
  element('primitive', { id, class: 'ocf', provider: 'pacemaker', type: 'Dummy' }, [
    element('operations', {}, [element('op', { id: `${id}-monitor`, name: 'monitor', interval: '6h' })]),
  ]);

function createCib(
  names: readonly string[],
  properties: Readonly<Record<string, string | number>>,
): XmlElement {
  const nodes = names.map((uname, i) => element('node', { id: i + 1, uname }));
  const device = element('primitive', { id: 'power', class: 'stonith', type: 'fence_apc' }, [
    createPairs('instance_attributes', 'power-parameters', { pcmk_host_list: names.join(' ') }),
  ]);
  return element('cib', { 'validate-with': 'pacemaker-3.9', admin_epoch: 0, epoch: 1, num_updates: 0 }, [
    element('configuration', {}, [
      element('crm_config', {}, [createPairs('cluster_property_set', 'cib-bootstrap-options', properties)]),
      element('nodes', {}, nodes),
      element('resources', {}, [device]),
      element('constraints'),
      element('rsc_defaults', {}, [
        createPairs('meta_attributes', 'defaults', { 'resource-stickiness': 100 }),
      ]),
    ]),
    element('status'),
  ]);
}
