/** A simulated cluster without services: the test adds them, and sets the duration and the outcome of each operation. */
import assert from 'node:assert/strict';
import { sectionOf } from '../../../src/core/cib/sections.ts';
import { idOf, withChildren, type XmlElement } from '../../../src/core/xml/element.ts';
import { createCib } from '../../../src/playground/example.ts';
import { readCib } from '../../../src/sim/steered-cluster.ts';
import { load } from './paper-cluster.ts';
import { ScenarioCluster } from './scenario-cluster.ts';

export class ScriptedCluster extends ScenarioCluster {
  /** By `SERVICE OPERATION`. Other runs take 100 ms. */
  readonly durationsMs = new Map<string, number>();
  /** Services whose monitor fails. */
  readonly failing = new Set<string>();
  readonly dc: string;
  readonly others: readonly string[];

  constructor(nodeCount = 3) {
    const names = [...'abcde'].slice(0, nodeCount);
    const statements = [
      ...names.map((name, index) => `node ${index + 1}: ${name}`),
      `primitive power stonith:fence_apc params pcmk_host_list="${names.join(' ')}"`,
      'property load-threshold=10000%',
      'rsc_defaults resource-stickiness=1000',
      'op_defaults timeout=600s',
    ];
    super(1, createCib(statements.join('\n')));
    const { world } = this;
    world.agentBehaviour = ({ service, action, parameters }) => ({
      ...world.settings.agents,
      duration: this.durationsMs.get(`${service} ${action}`) ?? 100,
      monitorFailureShare: Number(this.failing.has(service) && Number(parameters.CRM_meta_interval) > 0),
    });
    this.boot(25_000);
    const isDc = (name: string) => this.node(name).supervisor?.process.state.controller.dcState !== undefined;
    this.dc = names.find(isDc) ?? assert.fail('no DC');
    this.others = names.filter(name => name !== this.dc);
  }

  /** One change: deletes the objects with the ids, and loads statements that `;` separates. Then 5 s pass. */
  configure(statements: string, deleted: readonly string[] = []): void {
    const node = this.world.nodes.find(({ supervisor }) => supervisor?.isStarted) ?? assert.fail('no node');
    const remove = (xml: XmlElement): XmlElement =>
      withChildren(xml, xml.children.filter(child => !deleted.includes(idOf(child) ?? '')).map(remove));
    const cib = load(remove(readCib(node) ?? assert.fail('no CIB')), statements);
    const input = sectionOf(cib, 'configuration') ?? assert.fail('no configuration');
    assert.ok(this.request(node, { kind: 'cib', operation: 'replace', section: 'configuration', input }).ok);
    this.run(5000);
  }
}

export const createService = (id: string, node: string, more = ''): string =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=10s ${more}; location ${id}-home ${id} 5000: ${node}`;
