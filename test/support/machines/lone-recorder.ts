/** The recorder of n1 alone. A test plays the other daemons, and states the status of the nodes n1, n2 and n3. */
import { instant } from '../../../src/core/base/time.ts';
import type { DaemonEnv } from '../../../src/core/daemons/daemon-messages.ts';
import * as recorder from '../../../src/core/daemons/recorder/recorder.ts';
import type { ClusterEvent } from '../../../src/core/events/event.ts';
import { element, type XmlElement } from '../../../src/core/xml/element.ts';

type Attributes = Readonly<Record<string, string | number>>;

interface NodeFacts {
  readonly state?: Attributes;
  readonly attributes?: Attributes;
  /** The records of `web`, of the promotable clone `db`, of the clone `cache`, and of the fence device `power`. */
  readonly history?: Readonly<Record<string, readonly XmlElement[]>>;
}

const NAMES = ['n1', 'n2', 'n3'];
const MEMBER = { in_ccm: 'true', crmd: 'online', join: 'member', expected: 'member', incarnation: 'boot/1' };
const PROMOTABLE = element('meta_attributes', {}, [element('nvpair', { name: 'promotable', value: 'true' })]);
const CONFIGURATION = element('configuration', {}, [
  element('resources', {}, [
    element('primitive', { id: 'web' }),
    element('clone', { id: 'dbs' }, [PROMOTABLE, element('primitive', { id: 'db' })]),
    element('clone', { id: 'caches' }, [element('primitive', { id: 'cache' })]),
  ]),
]);

/** Without further attributes, a success. A `monitor` runs every 10 s. */
export function createRecord(
  call: number,
  name: string,
  { rc = 0, expected = 0, ...more }: Attributes = {},
): XmlElement {
  const key = `${call}:1:${expected}:dc`;
  return element('lrm_rsc_op', {
    ...{
      id: `${name}-${call}-${rc}`,
      operation: name === 'probe' ? 'monitor' : name,
      interval: name === 'monitor' ? 10_000 : 0,
    },
    ...{ 'call-id': call, 'rc-code': rc, 'op-status': call < 0 ? -1 : 0, 'exec-time': 200 },
    ...{ 'transition-key': key, 'transition-magic': `0:${rc};${key}`, ...more },
  });
}

function createNodeState(name: string, { state, attributes = {}, history = {} }: NodeFacts): XmlElement {
  const pairs = Object.entries(attributes).map(([name, value]) => element('nvpair', { name, value }));
  const resources = Object.entries(history).map(([id, records]) =>
    element('lrm_resource', { id, class: id === 'power' ? 'stonith' : 'ocf' }, records),
  );
  return element('node_state', { id: name, uname: name, ...MEMBER, ...state }, [
    element('transient_attributes', {}, pairs),
    element('lrm', {}, [element('lrm_resources', {}, resources)]),
  ]);
}

export class LoneRecorder {
  state = recorder.initial;
  now = 1_000_000;
  /** Of the last step. */
  effects: readonly recorder.Effect[] = [];
  dc = 'n1';
  readonly #parts = new Map<string, XmlElement>();
  #updates = 0;

  constructor(nodes: Readonly<Record<string, NodeFacts>> = {}) {
    for (const name of NAMES) this.#parts.set(name, createNodeState(name, nodes[name] ?? {}));
    this.setMembers(NAMES);
    this.announce({ kind: 'cib-agreed', agreed: true });
    this.setStatus('tickets', element('tickets'));
  }

  /** Like all following methods, it returns the new events. */
  step(parts: object = {}): readonly ClusterEvent[] {
    const list = () => [...this.state.record.events, ...(this.state.outbox?.events ?? [])];
    const known = new Set(list());
    const event = {
      input: { kind: 'tick' },
      effects: [],
      dc: this.dc,
      clockStep: 0,
      identity: undefined,
      transition: undefined,
    } as const;
    const env = {
      now: instant(this.now),
      node: { name: 'n1' },
      host: { incarnation: 'boot/1', zoneOffset: 0 },
    };
    [this.state, this.effects] = recorder.step(this.state, { ...event, ...parts }, env as DaemonEnv);
    return list().filter(entry => !known.has(entry));
  }

  wait(durationMs: number): readonly ClusterEvent[] {
    const end = this.now + durationMs;
    const events: ClusterEvent[] = [];
    for (
      let due = recorder.deadline(this.state);
      due !== undefined && due <= end;
      due = recorder.deadline(this.state)
    ) {
      this.now = Math.max(due, this.now);
      events.push(...this.step());
    }
    this.now = end;
    return events;
  }

  announce(body: object): readonly ClusterEvent[] {
    return this.step({ effects: [{ kind: 'announce', body }] });
  }

  receive(to: string, body: object): readonly ClusterEvent[] {
    return this.step({ input: { kind: 'message', from: 'n2', message: { to, body } } });
  }

  /** Corosync needs 4 s to notice a loss. */
  setMembers(peers: readonly string[]): readonly ClusterEvent[] {
    const [members, configuredNodes] = [peers, NAMES].map(names => names.map(name => ({ name })));
    return this.step({
      input: {
        kind: 'membership',
        peers,
        members,
        configuredNodes,
        quorate: peers.length > 1,
        detectionTime: 4000,
      },
    });
  }

  setNode(name: string, facts: NodeFacts): readonly ClusterEvent[] {
    return this.setStatus(name, createNodeState(name, facts));
  }

  setStatus(key: string, part: XmlElement): readonly ClusterEvent[] {
    this.#updates += 1;
    const status = element('status', {}, [...this.#parts.set(key, part).values()]);
    const after = element('cib', { epoch: 1, num_updates: this.#updates }, [CONFIGURATION, status]);
    return this.announce({ kind: 'cib-changed', before: this.state.cib, after });
  }
}
