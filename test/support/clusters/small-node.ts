/** A node of `SmallCluster`: the processes of `sim/world` with the agents and the scheduler of a test. */
import { Random } from '../../../src/core/base/random.ts';
import type { ComputedTransition, Member } from '../../../src/core/daemons/contract.ts';
import type * as executor from '../../../src/core/daemons/executor/executor.ts';
import type * as supervisor from '../../../src/core/daemons/supervisor/supervisor.ts';
import { type NodeName, nodeId, nodeName } from '../../../src/core/model/names.ts';
import { Disk } from '../../../src/sim/world/disk.ts';
import { Execd, type Of as ExecutorEffectOf, refuseEffect } from '../../../src/sim/world/execd.ts';
import { SimHost } from '../../../src/sim/world/host.ts';
import { type Of, Pacemakerd } from '../../../src/sim/world/pacemakerd.ts';
import { TEST_HOST } from '../machines/host-properties.ts';
import type { SmallCluster } from './small-cluster.ts';

export class SmallNode extends SimHost {
  readonly cluster: SmallCluster;
  readonly name: NodeName;
  readonly id: Member['id'];
  readonly random: Random;
  /** `RESOURCE ACTION` of each agent run. */
  readonly agentRuns: string[] = [];
  /** Environment of each run of an alert agent. */
  readonly alerts: Readonly<Record<string, string>>[] = [];
  pacemakerd: SmallPacemakerd | undefined;
  execd: SmallExecd | undefined;
  processes = 0;

  constructor(cluster: SmallCluster, name: string, index: number) {
    const member = { name: nodeName(name), id: nodeId(String(index + 1)) };
    super({ member, disk: new Disk(undefined), queue: cluster.queue });
    this.cluster = cluster;
    this.name = member.name;
    this.id = member.id;
    this.random = new Random(index);
  }

  get supervisor(): supervisor.State | undefined {
    return this.pacemakerd?.process.state;
  }

  get executor(): executor.State | undefined {
    return this.execd?.process.state;
  }

  override log({ level, text }: { readonly level: string; readonly text: string }): void {
    this.cluster.log.push(`${this.name} ${level}: ${text}`);
  }
}

export class SmallPacemakerd extends Pacemakerd {
  readonly layer: Pacemakerd['layer'];
  readonly #node: SmallNode;

  constructor(node: SmallNode) {
    const { cluster, member, random } = node;
    const incarnation = `${node.boots}/${node.processes}`;
    const measureLoad = () => ({ loadAverage: cluster.loadAverage, daemonLoad: 0 });
    const env = () => {
      const host = { ...TEST_HOST, ...cluster.host, measureLoad, incarnation };
      return { now: cluster.now, node: member, random, host, validate: cluster.validate };
    };
    super(node, env, { observe: (event, step) => cluster.observe(event, step) });
    this.#node = node;
    this.layer = {
      multicast: message => cluster.deliver(message, { from: member.name }),
      send: (to, message) => cluster.deliver(message, { from: member.name, to }),
      // The cluster reports each membership itself, at once.
      ...{ connect: () => {}, leave: () => {}, end: () => {} },
    };
  }

  protected answer(effect: Of<'reply' | 'notify'>): void {
    if (effect.kind === 'notify') return;
    this.#node.cluster.replies.push(effect.reply);
    this.#node.cluster.answeredRequests.push(effect.request);
  }

  protected startScheduler({ cib, transition, now }: Of<'compute-transition'>): () => ComputedTransition {
    const graph = this.#node.cluster.scheduler(cib, transition, now);
    return () => ({ graph, problems: [] });
  }

  protected killExecutor(): void {
    this.schedule(1, () => this.#node.cluster.killExecutor(this.#node.name));
  }

  protected exit({ kind, reason }: Of<'exit' | 'panic'>): void {
    this.#node.log({ level: kind, text: reason });
    this.schedule(1, () => this.#node.cluster.killNode(this.#node.name));
  }
}

export class SmallExecd extends Execd {
  /** No remote host answers. */
  readonly links = { perform: () => {} };
  readonly watches = { perform: refuseEffect };
  readonly #node: SmallNode;

  constructor(node: SmallNode) {
    super(node, () => ({ now: node.cluster.now }), {
      observe: (event, step) => node.cluster.observeExecutor(event, step),
    });
    this.#node = node;
  }

  protected spawn({ effect, resource, action }: ExecutorEffectOf<'spawn'>): void {
    const { cluster, name, agentRuns } = this.#node;
    agentRuns.push(`${resource} ${action}`);
    const status = cluster.agent(name, resource, action);
    if (status !== undefined)
      this.#exit({ effect, status, stdout: action === 'meta-data' ? cluster.metadata : '' });
  }

  protected spawnAlert({ effect, environment }: ExecutorEffectOf<'spawn-alert'>): void {
    this.#node.alerts.push(environment);
    this.#exit({ effect, status: 0, stdout: '' });
  }

  /** An agent without a status survives each signal: only the test can end it. */
  protected kill(): void {}

  #exit(result: { readonly effect: number; readonly status: number; readonly stdout: string }): void {
    this.#node.schedule(1, () => this.handle({ kind: 'exited', ...result, stderr: '' }));
  }
}
