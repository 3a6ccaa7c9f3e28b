/** A simulated cluster of three nodes with `self-heal`, whose agents fail for as long as a test says. */

import { expectDefined } from '../../../src/core/base/assert.ts';
import { type HealingNotes, readHealingNotes } from '../../../src/core/cib/healing-notes.ts';
import type { ClientRequest } from '../../../src/core/messages/client.ts';
import { nodeId, nodeName } from '../../../src/core/model/names.ts';
import type { ClusterStatus } from '../../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { parseStep } from '../../../src/planning/base/steps.ts';
import { applyChange, createRequest, createWrite } from '../../../src/planning/change.ts';
import { createCib } from '../../../src/playground/example.ts';
import { Clients } from '../../../src/sim/clients.ts';
import { RemoteScenario } from '../../../src/sim/remote/scenario.ts';
import { createCalmSettings, readCib } from '../../../src/sim/steered-cluster.ts';
import type { AgentBehaviour, AgentRun } from '../../../src/sim/world/agents.ts';
import { findDc, readCibOfDc } from '../../../src/sim/world/dc.ts';
import type { SimNode } from '../../../src/sim/world/node.ts';
import type { RemoteSettings } from '../../../src/sim/world/remote/settings.ts';
import { World } from '../../../src/sim/world/world.ts';
import { REMOTES } from './remote-cluster.ts';
import { ScenarioCluster } from './scenario-cluster.ts';

const NODES = ['n1', 'n2', 'n3'] as const;

const BASE = `${NODES.map((name, i) => `node ${i + 1}: ${name}`).join('\n')}
primitive power stonith:fence_sim params pcmk_host_list="${NODES.join(' ')} r1" op monitor interval=60s
property dc-deadtime=3s load-threshold=10000%
rsc_defaults resource-stickiness=1 self-heal=true
`;

interface Fault extends Partial<AgentBehaviour> {
  readonly service: string | RegExp;
  /** Default: `start`. `probe` is one, too. */
  readonly actions?: readonly string[];
  /** Default: all. */
  readonly nodes?: readonly string[];
}

function createWorld(text: string, remotes: Partial<RemoteSettings> | undefined): World {
  const members = NODES.map((name, i) => ({ id: nodeId(String(i + 1)), name: nodeName(name) }));
  const settings = {
    ...createCalmSettings(1, NODES.length),
    unfencing: false,
    ...(remotes && { remotes: { ...REMOTES, ...remotes } }),
  };
  const world = new World({ settings, cluster: { cib: createCib(BASE + text), members } });
  const clients = new Clients(world, world.node(0).random, { acknowledged: () => {} });
  if (settings.remotes) world.addChecker(new RemoteScenario(world, settings.remotes, clients));
  return world;
}

export class HealingCluster extends ScenarioCluster {
  readonly #faults = new Set<Fault>();
  /** `OPERATION SERVICE NODE` of the runs that do not recur, with their times. */
  readonly #calls: { readonly text: string; readonly at: number }[] = [];

  readonly #units: readonly string[];

  constructor(text: string, remotes?: Partial<RemoteSettings>) {
    super(createWorld(text, remotes));
    this.#units = text.match(/\S+(?= (?:systemd|service):)/g) ?? [];
    const { world } = this;
    for (const node of world.nodes) node.reset = node.reset.bind(node, 10_000);
    this.boot(30_000);
    world.agentBehaviour = run => this.#chooseBehaviour(run);
  }

  #chooseBehaviour({ service, node, parameters, action: name }: AgentRun): AgentBehaviour {
    const query = Number(parameters.CRM_meta_interval) ? 'monitor' : 'probe';
    // The monitor of a unit is `status`, and so is the trial before the start of a route.
    const isQuery = name === 'monitor' || (name === 'status' && this.#units.includes(service));
    const action = isQuery ? query : name;
    if (action !== 'monitor' && action !== 'meta-data')
      this.#calls.push({ text: `${action} ${service} ${node}`, at: this.world.now });
    const fault = [...this.#faults].find(
      ({ service: pattern, actions = ['start'], nodes = [node] }) =>
        service.match(pattern)?.[0] === service && actions.includes(action) && nodes.includes(node),
    );
    const failures = {
      startFailureShare: 1,
      stopFailureShare: 1,
      promoteFailureShare: 1,
      monitorFailureShare: 1,
      hasStorage: false,
    };
    return { ...this.world.settings.agents, duration: 200, ...(fault && { ...failures, ...fault }) };
  }

  /** Returns the function that ends the fault. */
  inject(fault: Fault): () => void {
    this.#faults.add(fault);
    return () => void this.#faults.delete(fault);
  }

  /** Crashes a service whose starts fail, and runs until the DC has noted its outage. */
  bringDown(service: string, fault: Partial<Fault> = {}): () => void {
    const repair = this.inject({ service, ...fault });
    for (const node of fault.nodes ?? this.locate(service)) this.kill(service, node);
    this.run(200_000, () => this.notes.retries.some(({ state }) => state !== 'recovered'));
    return repair;
  }

  /** Advances the time, and returns the matching calls with the seconds since this call. */
  time(durationMs: number, pattern: RegExp): readonly { readonly text: string; readonly seconds: number }[] {
    const [known, begin] = [this.#calls.length, this.world.now];
    this.run(durationMs);
    return this.#calls
      .slice(known)
      .flatMap(({ text, at }) => (pattern.test(text) ? { text, seconds: (at - begin) / 1000 } : []));
  }

  /** By default, all calls but the probes. */
  record(durationMs: number, pattern = /^(?!probe)/): readonly string[] {
    return this.time(durationMs, pattern).map(({ text }) => text);
  }

  get dc(): SimNode {
    return expectDefined(findDc(this.world), 'a DC');
  }

  get notes(): HealingNotes {
    return readHealingNotes(readCibOfDc(this.world));
  }

  get status(): ClusterStatus {
    return readClusterStatus({ cib: expectDefined(readCib(this.dc), 'the CIB'), now: this.dc.clock() });
  }

  send(request: ClientRequest): void {
    const reply = this.request(this.dc, request, 'root', 'crm');
    if (!reply.ok) throw new Error(`the request failed: ${JSON.stringify(reply)}`);
  }

  /** A command of the shell, such as `cleanup web`, or objects in crm syntax. */
  change(text: string): void {
    const { cib, now } = this.status;
    const step = parseStep(text);
    const changed = applyChange(cib, step === undefined ? { update: text } : { steps: [step] }, now);
    if (changed.problems[0] !== undefined) throw new Error(changed.problems[0].message);
    this.send(expectDefined((step && createRequest(step, now)) ?? createWrite(cib, changed.cib), 'a change'));
  }
}
