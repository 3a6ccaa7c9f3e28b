/**
 * A simulated cluster for scenarios: a test injects faults, and reads the runs of the agents, the logs and the events. All
 * times are in milliseconds. `recorded-cluster.ts`, `scripted-cluster.ts` and `remote-cluster.ts` add a configuration each.
 */
import assert from 'node:assert/strict';
import type { ClusterEvent } from '../../../src/core/events/event.ts';
import { decodeEvents } from '../../../src/core/messages/recorder.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import { SteeredCluster } from '../../../src/sim/steered-cluster.ts';
import type { AgentBehaviour, AgentRun } from '../../../src/sim/world/agents.ts';
import { Checker } from '../../../src/sim/world/checker.ts';
import type { SimNode } from '../../../src/sim/world/node.ts';
import type { World } from '../../../src/sim/world/world.ts';

export class ScenarioCluster extends SteeredCluster {
  /** All runs but those of monitors and metadata. */
  readonly runs: AgentRun[] = [];
  readonly fenced: string[] = [];
  readonly #log: { readonly node: string; readonly text: string }[] = [];

  constructor(origin: number | World, cib?: XmlElement) {
    super(origin, cib);
    this.watch({
      powerSwitchedOff: target => void this.fenced.push(target),
      actionStarted: run => {
        if (run.action !== 'monitor' && run.action !== 'meta-data') this.runs.push(run);
      },
    });
  }

  watch(observers: Partial<Checker>): void {
    this.world.addChecker(Object.assign(new Checker(), observers));
  }

  /** Lets the cluster start. The logs and their times begin afterwards. */
  protected boot(durationMs: number): void {
    this.world.queue.runFor(durationMs);
    this.watch({
      logged: (node, { level, text, fields = {} }) => {
        if (level === 'info' || level === 'debug') return;
        const details = Object.entries(fields).map(([name, value]) => ` ${name}=${value}`);
        const time = ((this.world.now - durationMs) / 1000).toFixed(1).padStart(5);
        this.#log.push({ node, text: `${time} ${`${level}:`.padEnd(8)} ${text}${details.join('')}\n` });
      },
    });
  }

  node(name: string): SimNode {
    return this.world.findNode(name) ?? assert.fail(`no node ${name}`);
  }

  /** The journal of a node since the end of the first start. */
  readLog(name: string): string {
    return this.#log.flatMap(({ node, text }) => (node === name ? text : [])).join('');
  }

  readEvents(name: string, user = 'root'): readonly ClusterEvent[] {
    return decodeEvents(this.request(this.node(name), { kind: 'events', operation: 'query' }, user).output);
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

  kill(service: string, node?: string): void {
    for (const name of this.locate(service))
      if (name === (node ?? name)) this.world.truth.set(service, name, undefined);
  }

  /** Changes the next run of an action. */
  misbehave(service: string, action: string, node: string, change: Partial<AgentBehaviour>): void {
    const { world } = this;
    const original = world.agentBehaviour.bind(world);
    world.agentBehaviour = run => {
      if (run.service !== service || run.action !== action || run.node !== node) return original(run);
      world.agentBehaviour = original;
      return { ...original(run), ...change };
    };
  }

  /** From now on, each failed agent prints the text for its resource and node to standard error. */
  printErrors(format: (resource: string, node: string) => string): void {
    for (const { executor, member } of this.world.nodes) {
      if (executor === undefined) continue;
      const handle = executor.handle.bind(executor);
      executor.handle = event => {
        const run =
          event.kind === 'exited' && event.status !== 0 && executor.process.state.runs.get(event.effect);
        const isAction = event.kind === 'exited' && run && run.kind === 'action';
        handle(isAction ? { ...event, stderr: format(run.action.resource, member.name) } : event);
      };
    }
  }

  breakFencing(): void {
    const { world } = this;
    world.fencingBehaviour = ({ action }) => ({
      ...world.settings.fencing,
      failureShare: action === 'reboot' ? 1 : 0,
    });
  }
}
