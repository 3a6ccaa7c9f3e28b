/** The cluster of the sweep, and the commands of its administrator. Nothing in it fails by chance. */
import { assert } from '../../core/base/assert.ts';
import { memoize } from '../../core/base/memoize.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { nodeId, nodeName } from '../../core/model/names.ts';
import { createAttributeSet } from '../../core/status/configuration/connection-element.ts';
import { attribute, element, withChildren, type XmlElement } from '../../core/xml/element.ts';
import type { Bug } from '../bugs.ts';
import { createObject, sendToNode } from '../clients.ts';
import { withOwnSetting } from '../self-heal/configuration.ts';
import { removeSwitch } from '../self-heal/outlook.ts';
import type { Settings } from '../settings.ts';
import { createCalmSettings } from '../steered-cluster.ts';
import type { AgentBehaviour, AgentRun } from '../world/agents.ts';
import { findDc } from '../world/dc.ts';
import { findSymptom } from '../world/defects.ts';
import type { RemoteSettings } from '../world/remote/settings.ts';
import { World } from '../world/world.ts';

/** n1 is the first DC. An operation begins on n2, and has n3 as its target. */
export const MEMBERS = ['n1', 'n2', 'n3'] as const;
/** The `reconnect_interval` of the remote node. */
export const RECONNECT_SECONDS = 30;
export type MemberName = (typeof MEMBERS)[number];

export interface Layout {
  /** The seed of the delays, for a scenario that needs one outcome of a race. */
  readonly seed?: number;
  /** The configuration in the syntax of `crm configure`. */
  readonly configuration: string;
  /** The node without Corosync, if there is one: a remote node, a guest, or the first of a bundle's two nodes. */
  readonly remote?: 'r1' | 'guest' | 'cell-0';
  /** Sets the default. Bundles and the resources of `ocf:sim:Service` get a setting of their own. */
  readonly selfHeal?: boolean;
  readonly bug?: Bug;
}

const BASE = `${MEMBERS.map((name, i) => `node ${i + 1}: ${name} attributes master-db=10`).join('\n')}
primitive power stonith:fence_sim params pcmk_host_list="${MEMBERS.join(' ')} r1"
property dc-deadtime=3s load-threshold=10000%
rsc_defaults resource-stickiness=100`;

const createCib = memoize(({ configuration, selfHeal }: Layout): XmlElement => {
  const draft = new Draft(emptyCib({ epoch: 1 }));
  const [problem] = draft.load(`${BASE}${selfHeal ? ' self-heal=true' : ''}\n${configuration}`, 'replace');
  assert(problem === undefined, `the configuration is valid: ${problem?.message}`);
  return selfHeal ? addOwnSettings(draft.cib) : removeSwitch(draft.cib);
});

const addOwnSettings = (xml: XmlElement): XmlElement =>
  xml.name === 'bundle' || attribute(xml, 'provider') === 'sim'
    ? withOwnSetting(xml)
    : withChildren(xml, xml.children.map(addOwnSettings));

function createSettings({ remote, seed = 1 }: Layout): Settings {
  const remotes: RemoteSettings = {
    remoteNodes: remote === 'r1' ? [remote] : [],
    hasGuest: remote === 'guest',
    replicas: remote === 'cell-0' ? 2 : 0,
    isGuestMigratable: false,
    reconnectInterval: 0,
    release: '3.0',
    clockOffset: 0,
    isHarmless: false,
    faults: {},
  };
  const calm = createCalmSettings(seed, MEMBERS.length);
  return { ...calm, remotes, resources: [], constraints: [], unfencing: false, noQuorumPolicy: 'stop' };
}

const RETRY_MS = 1000;
/** A hypervisor ends a migration before it stops the machine. */
const STOP_DURING_MIGRATION_MS = 6000;

export class SweptCluster extends World {
  /** Changes the next run of an agent that is no recurring monitor. */
  nextRun: Partial<AgentBehaviour> | undefined;
  /** Until this virtual time a fault lasts, or a command is repeated. */
  disturbedUntil = 0;
  readonly nodesInStandby = new Set<string>();

  constructor(layout: Layout) {
    const members = MEMBERS.map((name, i) => ({ id: nodeId(String(i + 1)), name: nodeName(name) }));
    super({
      settings: createSettings(layout),
      cluster: { cib: createCib(layout), members },
      ...(layout.bug && { bug: layout.bug }),
    });
  }

  /** The digest of a trace would take much of the time. */
  override note(): void {}

  override agentBehaviour(run: AgentRun): AgentBehaviour {
    const { agents } = this.settings;
    if (run.action === 'meta-data' || Number(run.parameters.CRM_meta_interval ?? 0) > 0) return agents;
    const isDelayed = run.action === 'stop' && this.findHost(run.node)?.orphans.isMigrating(run.service);
    const behaviour = {
      ...agents,
      duration: this.findDuration(run),
      ...(isDelayed && { duration: STOP_DURING_MIGRATION_MS }),
      ...findSymptom(this.defects, run, this.now),
      ...this.nextRun,
    };
    this.nextRun = undefined;
    return behaviour;
  }

  after(delayMs: number, action: () => void): void {
    this.disturbedUntil = Math.max(this.disturbedUntil, this.now + delayMs);
    this.queue.schedule(delayMs, action);
  }

  /** Repeats the request until a node has accepted it. */
  request(request: ClientRequest): void {
    sendToNode(findDc(this) ?? this.node(0), request, reply => {
      if (reply === 'lost' || !reply.ok) this.after(RETRY_MS, () => this.request(request));
    });
  }

  /** Replaces the constraint `at-RESOURCE`. */
  move(rsc: string, node: string): void {
    this.request(
      createObject('constraints', element('rsc_location', { id: `at-${rsc}`, rsc, node, score: 500 })),
    );
  }

  setStandby(uname: string): void {
    this.nodesInStandby.add(uname);
    const id = this.findNode(uname)?.member.id;
    const set = createAttributeSet('instance_attributes', `node-${uname}`, [['standby', 'on']]);
    const identity = id === undefined ? { id: uname, uname, type: 'remote' } : { id, uname };
    this.request(createObject('nodes', element('node', identity, [set])));
  }
}
