/** For tests of the controller: a cluster that executes the transition graphs of the test, and readers of its CIB. */

import assert from 'node:assert/strict';
import { sectionOf } from '../../../src/core/cib/sections.ts';
import type { GraphAction, TransitionGraph } from '../../../src/core/transition/graph.ts';
import { attribute, childrenNamed, element, walk, type XmlElement } from '../../../src/core/xml/element.ts';
import { SmallCluster } from './small-cluster.ts';

/** Three nodes and a scheduler that returns the graphs of `startTransition` one after the other, then empty ones. */
export class Bench extends SmallCluster {
  readonly graphs: (readonly GraphAction[])[];
  schedulerRuns = 0;
  /** Each action of a graph waits for the previous one. */
  ordersActions = true;

  constructor() {
    const graphs: (readonly GraphAction[])[] = [];
    super(['a', 'b', 'c'], undefined, (_cib, transition) => {
      this.schedulerRuns += 1;
      return createGraph(transition, graphs.shift() ?? [], { isOrdered: this.ordersActions });
    });
    this.graphs = graphs;
    this.run(3000);
  }

  /** Changes the configuration, and makes these actions the graph of the transition that follows. */
  startTransition(...actions: readonly GraphAction[]): void {
    this.graphs.push(actions);
    const set = element('cluster_property_set', { id: 'x' }, [
      element('nvpair', { id: 'x-n', name: 'stop-all-resources', value: 'false', n: this.schedulerRuns }),
    ]);
    const input = element('crm_config', {}, [set]);
    this.request('a', { kind: 'cib', operation: 'modify', section: 'crm_config', input, allowCreate: true });
  }

  configureResource(): void {
    const r = element('primitive', { id: 'r', class: 'ocf', provider: 'heartbeat', type: 'Dummy' });
    const input = element('resources', {}, [r]);
    this.request('a', { kind: 'cib', operation: 'modify', section: 'resources', input, allowCreate: true });
    this.run(1000);
  }

  controller(name: string) {
    const state = this.node(name).supervisor?.controller;
    assert.ok(state !== undefined, `pacemakerd runs on ${name}`);
    return state;
  }

  cib(name = 'a'): XmlElement {
    const { cib } = this.controller(name);
    assert.ok(cib !== undefined);
    return cib;
  }

  /** `in_ccm crmd join expected` of a node in the CIB of the node `observer`. */
  nodeState(name: string, observer = 'a'): string {
    const state = this.#stateOf(name, observer);
    return state === undefined
      ? 'none'
      : ['in_ccm', 'crmd', 'join', 'expected'].map(key => attribute(state, key) ?? '-').join(' ');
  }

  /** Operation history of a node: `ID STATUS:EXIT_STATUS` of each entry. */
  history(name: string, observer = 'a'): string[] {
    return this.entries(name, observer).map(
      entry => `${attribute(entry, 'id')} ${attribute(entry, 'op-status')}:${attribute(entry, 'rc-code')}`,
    );
  }

  entries(name: string, observer = 'a'): XmlElement[] {
    return this.#elementsOf(name, observer, 'lrm_rsc_op');
  }

  attributes(name: string, observer = 'a'): string[] {
    return this.#elementsOf(name, observer, 'nvpair').map(
      element => `${attribute(element, 'name')}=${attribute(element, 'value')}`,
    );
  }

  #stateOf(name: string, observer: string): XmlElement | undefined {
    const status = sectionOf(this.cib(observer), 'status') ?? element('status');
    return childrenNamed(status, 'node_state').find(element => attribute(element, 'uname') === name);
  }

  #elementsOf(name: string, observer: string, elementName: string): XmlElement[] {
    const state = this.#stateOf(name, observer);
    return state === undefined ? [] : [...walk(state)].filter(element => element.name === elementName);
  }

  dcNames(): string[] {
    return this.nodes.flatMap(({ name, supervisor }) =>
      supervisor?.controller.dcState === undefined ? [] : [name],
    );
  }
}

function createGraph(
  id: number,
  actions: readonly GraphAction[],
  { isOrdered }: { readonly isOrdered: boolean },
): TransitionGraph {
  const synapses = actions.map((action, index) => ({
    id: index,
    priority: 0,
    actions: [action],
    inputs: index === 0 || !isOrdered ? [] : [{ kind: 'rsc_op' as const, id: index, attributes: {} }],
  }));
  return {
    id,
    settings: { 'cluster-delay': '60s', 'failed-start-offset': 'INFINITY', 'failed-stop-offset': 'INFINITY' },
    synapses,
  };
}

const IDS: Readonly<Record<string, string>> = { a: '1', b: '2', c: '3' };

/** An action on the resource `r`. Ids are the positions in the graph, from 1. */
export function createAction(
  id: number,
  node: string,
  operation: string,
  attributes: Readonly<Record<string, string>> = {},
) {
  const { interval = '0', ...others } = attributes;
  return {
    kind: 'rsc_op' as const,
    id,
    operation,
    operationKey: `r_${operation}_${interval}`,
    node: { name: node, uuid: IDS[node] ?? '' },
    resource: { id: 'r', class: 'ocf', provider: 'heartbeat', type: 'Dummy' },
    attributes: Object.entries({
      CRM_meta_timeout: '20000',
      CRM_meta_interval: interval,
      state: '/tmp/r',
      ...others,
    }),
  };
}

export const createEvent = (id: number, node: string, operation: string): GraphAction => ({
  kind: 'crm_event',
  id,
  operation,
  operationKey: `${operation}-${node}`,
  node: { name: node, uuid: IDS[node] ?? '' },
  attributes: [],
});

/** An agent whose monitor succeeds on the nodes in `running`; start and stop update this set. */
export const createDummyAgent =
  (running: Set<string>) => (node: string, _resource: string, operation: string) => {
    if (operation === 'start') running.add(node);
    if (operation === 'stop') running.delete(node);
    return operation === 'monitor' && !running.has(node) ? 7 : 0;
  };

export const createStart = (node: string) => [
  createAction(1, node, 'start'),
  createAction(2, node, 'monitor', { interval: '10000' }),
];

/** A cluster that runs `r` with a recurring monitor on node `b`. Removing `b` from `running` makes the service fail. */
export function createRunningBench(): { readonly bench: Bench; readonly running: Set<string> } {
  const bench = new Bench();
  const running = new Set<string>();
  bench.agent = createDummyAgent(running);
  bench.startTransition(...createStart('b'));
  bench.run(5000);
  return { bench, running };
}
