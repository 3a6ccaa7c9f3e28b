/** A simulated cluster for scenarios: the test sets the duration and the outcome of each operation, and reads the runs of the agents. */
import assert from 'node:assert/strict';
import { sectionOf } from '../core/cib/sections.ts';
import { Draft } from '../core/crm-language/draft.ts';
import { idOf, withChildren, type XmlElement } from '../core/xml/element.ts';
import { createCib } from '../playground/example.ts';
import { readCib, SteeredCluster } from '../sim/steered-cluster.ts';
import type { AgentRun } from '../sim/world/agents.ts';
import { Checker } from '../sim/world/checker.ts';
import type { SimNode } from '../sim/world/node.ts';

export class ScriptedCluster extends SteeredCluster {
  /** Seconds by `SERVICE OPERATION`. Other runs take 0.1 s. */
  readonly durations = new Map<string, number>();
  readonly durationsMs = new Map<string, number>();
  /** Services whose monitor fails. */
  readonly failing = new Set<string>();
  /** All runs but those of monitors and metadata. */
  readonly runs: AgentRun[] = [];
  readonly fenced: string[] = [];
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
    this.#watchAgents();
    this.runSeconds(25);
    const isDc = (name: string) => this.node(name).supervisor?.process.state.controller.dcState !== undefined;
    this.dc = names.find(isDc) ?? assert.fail('no DC');
    this.others = names.filter(name => name !== this.dc);
  }

  #watchAgents(): void {
    const { world } = this;
    world.agentBehaviour = ({ service, action, parameters }) => ({
      ...world.settings.agents,
      duration:
        this.durationsMs.get(`${service} ${action}`) ??
        1000 * (this.durations.get(`${service} ${action}`) ?? 0.1),
      monitorFailureShare: Number(this.failing.has(service) && Number(parameters.CRM_meta_interval) > 0),
    });
    const watcher = new Checker();
    watcher.powerSwitchedOff = target => void this.fenced.push(target);
    watcher.actionStarted = run => {
      if (run.action !== 'monitor' && run.action !== 'meta-data') this.runs.push(run);
    };
    world.addChecker(watcher);
  }

  node(name: string): SimNode {
    return this.world.findNode(name) ?? assert.fail(`no node ${name}`);
  }

  runSeconds(seconds: number, isDone?: () => boolean): void {
    this.run(seconds * 1000, isDone);
  }

  /** One change: deletes the objects with the ids, and loads statements that `;` separates. Then 5 s pass. */
  configure(statements: string, deleted: readonly string[] = []): void {
    const node = this.world.nodes.find(({ supervisor }) => supervisor?.isStarted) ?? assert.fail('no node');
    const remove = (xml: XmlElement): XmlElement =>
      withChildren(xml, xml.children.filter(child => !deleted.includes(idOf(child) ?? '')).map(remove));
    const draft = new Draft(remove(readCib(node) ?? assert.fail('no CIB')));
    assert.deepEqual(draft.load(statements.replaceAll(';', '\n'), 'update'), []);
    const input = sectionOf(draft.cib, 'configuration') ?? assert.fail('no configuration');
    assert.ok(this.request(node, { kind: 'cib', operation: 'replace', section: 'configuration', input }).ok);
    this.runSeconds(5);
  }

  /** The node stays off. */
  destroy(name: string): void {
    this.node(name).isInstalled = false;
    this.node(name).powerOff();
  }

  locate(service: string): readonly string[] {
    return [...this.world.truth.activeOn(service).keys()];
  }

  /** `OPERATION NODE` of each run. */
  listRuns(service: string): readonly string[] {
    return this.runs.filter(run => run.service === service).map(({ action, node }) => `${action} ${node}`);
  }
}

export const createService = (id: string, node: string, more = ''): string =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=10s ${more}; location ${id}-home ${id} 5000: ${node}`;
