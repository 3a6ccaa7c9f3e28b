/** A simulated cluster of three nodes with a database, a web server, a mail server and a virtual machine, and its logs. */
import { expectDefined } from '../core/base/assert.ts';
import { createPatchset } from '../core/cib/patchset/create.ts';
import type { EffectOf } from '../core/daemons/daemon-messages.ts';
import type { ClusterEvent } from '../core/events/event.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { decodeEvents } from '../core/messages/recorder.ts';
import { applyChange } from '../planning/change.ts';
import { createCib } from '../playground/example.ts';
import { readCib, SteeredCluster } from '../sim/steered-cluster.ts';
import type { AgentBehaviour } from '../sim/world/agents.ts';
import { Checker } from '../sim/world/checker.ts';
import type { SimNode } from '../sim/world/node.ts';

const MONITOR = 'op monitor interval=10s timeout=20s';
const CONFIGURATION = `node 1: node1 attributes master-db=100
node 2: node2 attributes master-db=90
node 3: node3
primitive db ocf:heartbeat:pgsqlms op monitor interval=9s role=Promoted op monitor interval=11s role=Unpromoted op stop timeout=30s
clone db-clone db meta promotable=true clone-max=2
primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.14 ${MONITOR}
primitive web ocf:heartbeat:apache ${MONITOR}
group site ip web
primitive mail ocf:heartbeat:postfix ${MONITOR} meta migration-threshold=2
primitive vm ocf:heartbeat:VirtualDomain ${MONITOR} meta allow-migrate=true
primitive pdu stonith:fence_apc params ip=192.0.2.2 password=hunter2
location db-disks db-clone -inf: node3
location mail-home mail 50: node3
location vm-home vm 50: node3
location pdu-home pdu rule -inf: #uname ne node2
colocation site-with-db inf: site db-clone:Promoted
order db-before-site Mandatory: db-clone:promote site:start
property cib-bootstrap-options: stonith-enabled=true
rsc_defaults rsc-options: resource-stickiness=100
`;
const BOOT_MS = 60_000;
const REBOOT_MS = 25_000;

class LogCollector extends Checker {
  readonly lines: { readonly node: string; readonly text: string }[] = [];
  readonly #readTime: () => number;

  constructor(readTime: () => number) {
    super();
    this.#readTime = readTime;
  }

  override logged(node: string, { level, text, fields = {} }: EffectOf<'log'>): void {
    if (level === 'info' || level === 'debug') return;
    const details = Object.entries(fields).map(([name, value]) => ` ${name}=${value}`);
    const time = (this.#readTime() / 1000).toFixed(1).padStart(5);
    this.lines.push({ node, text: `${time} ${`${level}:`.padEnd(8)} ${text}${details.join('')}\n` });
  }
}

export class RecordedCluster extends SteeredCluster {
  readonly #log = new LogCollector(() => this.world.now - BOOT_MS);

  /** Returns when all resources run. */
  constructor(text = '', seed = 1) {
    super(seed, createCib(`${CONFIGURATION}${text}`));
    for (const node of this.world.nodes) node.reset = node.reset.bind(node, REBOOT_MS);
    this.run(BOOT_MS);
    this.world.addChecker(this.#log);
  }

  node(name: string): SimNode {
    return expectDefined(this.world.findNode(name), name);
  }

  /** The journal of a node since the end of the first start. */
  readLog(name: string): string {
    return this.#log.lines.flatMap(({ node, text }) => (node === name ? text : [])).join('');
  }

  readEvents(name: string, user = 'root'): readonly ClusterEvent[] {
    return decodeEvents(this.request(this.node(name), { kind: 'events', operation: 'query' }, user).output);
  }

  /** Sends a request of root on node2. */
  send(request: ClientRequest, client: string): void {
    const replies: (ClientReply | 'lost')[] = [];
    this.node('node2').supervisor?.request(request, client, reply => replies.push(reply));
    this.run(BOOT_MS, () => replies.length > 0);
    const [reply] = replies;
    if (reply === 'lost' || !reply?.ok) throw new Error(`the request failed: ${JSON.stringify(reply)}`);
  }

  /** Adds or replaces objects in crm syntax. */
  change(update: string): void {
    const before = expectDefined(readCib(this.node('node2')), 'the CIB');
    const { cib } = applyChange(before, { update }, this.node('node2').clock());
    const input = expectDefined(createPatchset(before, cib, { withoutVersions: true }), 'a change');
    this.send({ kind: 'cib', operation: 'patch', input }, 'crm');
  }

  kill(service: string, node?: string): void {
    for (const name of [...this.world.truth.activeOn(service).keys()])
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

  breakFencing(): void {
    const { world } = this;
    world.fencingBehaviour = ({ action }) => ({
      ...world.settings.fencing,
      failureShare: action === 'reboot' ? 1 : 0,
    });
  }
}
