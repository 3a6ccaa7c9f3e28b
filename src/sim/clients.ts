/** Simulated clients: administrators and scripts that change the configuration while faults are injected. */
import type { Random } from '../core/base/random.ts';
import type { CibRequest, ClientReply, ClientRequest } from '../core/messages/client.ts';
import { type NodeName, resourceId } from '../core/model/names.ts';
import { element, type XmlElement } from '../core/xml/element.ts';
import { nvpair, primitiveElement, TICKET } from './configuration.ts';
import { ATTRIBUTE_COUNTER, COUNTERS, type Counter, readCounter, writeCounter } from './counters.ts';
import { drawDelay, pickWeighted } from './faults.ts';
import { CLIENT_ACTIONS, type ClientAction, type PrimitiveSpec, type Settings } from './settings.ts';
import type { SimNode } from './world/node.ts';
import type { World } from './world/world.ts';

export interface WriteAcknowledgement {
  /** Peers of the node that acknowledged the change. */
  readonly peers: readonly NodeName[];
}

export interface AcknowledgementListener {
  readonly acknowledged: (counter: Counter, value: number, by: WriteAcknowledgement) => void;
}

const RETRY_MS = 2000;

const NO_MEMBERSHIP = { quorate: false, peers: [], members: [] } as const;

export class Clients {
  /** Last value that a client has sent for each counter. */
  readonly lastSent = new Map<Counter, number>();
  readonly #pendingCounters = new Set<Counter>();
  #lastAttributeValue = 0;
  readonly #world: World;
  readonly #random: Random;
  readonly #listener: AcknowledgementListener;

  constructor(world: World, random: Random, listener: AcknowledgementListener) {
    this.#world = world;
    this.#random = random;
    this.#listener = listener;
  }

  /** Sends random requests until the cluster is repaired. */
  start(): void {
    const { settings, queue } = this.#world;
    queue.schedule(drawDelay(this.#random, settings.requestInterval), () => {
      if (this.#world.isRepaired) return;
      const action = pickWeighted(this.#random, CLIENT_ACTIONS, { counter: 2, ...settings.clients });
      if (action !== undefined) this.#perform(action);
      this.start();
    });
  }

  /** After the repair: ends maintenance mode and standby, and starts all resources. */
  restoreConfiguration(): void {
    for (const request of restoreRequests(this.#world.settings)) this.sendUntilAccepted(request);
  }

  /** Ends the maintenance mode while a lasting fault keeps a node out of the cluster. */
  endMaintenance(): void {
    this.send(setMaintenance(false), () => {});
  }

  cleanUpFailures(): void {
    this.sendUntilAccepted({ kind: 'controller', operation: 'refresh', failuresOnly: true });
  }

  /** Before all nodes have joined, a change may be replaced by the CIB of another partition. */
  sendUntilAccepted(request: ClientRequest): void {
    const retry = () => this.#world.queue.schedule(RETRY_MS, () => this.sendUntilAccepted(request));
    if (!this.#world.isComplete) retry();
    else {
      this.send(request, reply => {
        // After the loss of a disk, the configuration can lack the object.
        if (reply === 'lost' || (!reply.ok && reply.refusal !== 'no-such-object')) retry();
      });
    }
  }

  /** Sends a request to a random running node. The reply is `lost` if there is none, or if it ends before replying. */
  send(request: ClientRequest, handleReply: (reply: ClientReply | 'lost', from?: SimNode) => void): void {
    const runningNodes = this.#world.nodes.filter(
      node => node.supervisor?.isStarted === true && !node.isFrozen,
    );
    if (runningNodes.length === 0) {
      handleReply('lost');
      return;
    }
    const node = this.#random.pick(runningNodes);
    sendToNode(node, request, reply => handleReply(reply, node));
  }

  #perform(action: ClientAction): void {
    if (action !== 'counter') {
      const request = this.#drawRequest(action);
      if (request !== undefined) this.send(request, () => {});
    } else if (this.#random.chance(0.2)) this.#incrementAttribute();
    else this.#incrementCounter();
  }

  #incrementAttribute(): void {
    this.#lastAttributeValue += 1;
    const value = String(this.#lastAttributeValue);
    this.send({ kind: 'attribute', operation: 'update', name: ATTRIBUTE_COUNTER, value }, () => {});
  }

  #incrementCounter(): void {
    const counter = this.#random.pick(COUNTERS);
    const value = (this.lastSent.get(counter) ?? 0) + 1;
    const request = writeCounter(counter, value);
    if (request === undefined || this.#pendingCounters.has(counter)) return;
    this.lastSent.set(counter, value);
    this.#pendingCounters.add(counter);
    this.send(request, (reply, from) => {
      this.#pendingCounters.delete(counter);
      if (reply === 'lost' || !reply.ok || reply.provisional !== undefined) return;
      // A deletion also succeeds in a CIB without the counters, which clients have configured on an empty disk.
      if (counter === 'delete' && readCounter(from?.supervisor?.process.state.cib.cib, counter) === 0) {
        this.#world.verdicts.excuse('empty-cib');
        return;
      }
      // After a freeze, the newest membership can still be unread.
      const { peers } = from?.supervisor?.process.state.recorder.membership ?? NO_MEMBERSHIP;
      this.#listener.acknowledged(counter, value, { peers });
      this.#world.note(`counter ${counter} = ${value} is acknowledged`);
    });
  }

  #drawRequest(action: Exclude<ClientAction, 'counter'>): ClientRequest | undefined {
    const random = this.#random;
    const { settings } = this.#world;
    const node = random.within(1, settings.nodes);
    const resource = random.pick(settings.resources).id;
    const extra = `extra-${random.within(1, 2)}`;
    switch (action) {
      case 'standby':
        return setStandby(node, random.chance(0.5));
      case 'move':
        return moveResource(resource, node);
      case 'clear':
        return deleteObject('constraints', element('rsc_location', { id: `cli-prefer-${resource}` }));
      case 'target-role':
        return setMeta(settings, resource, random.pick(['Started', 'Started', 'Stopped']));
      case 'attribute':
        if (settings.features.ticketLossPolicy !== 'none' && random.chance(0.5))
          return setTicket(random.chance(0.5));
        return { kind: 'attribute', operation: 'update', name: 'load', value: String(random.below(100)) };
      case 'cleanup':
        return random.chance(0.5)
          ? { kind: 'controller', operation: 'refresh', failuresOnly: true }
          : { kind: 'controller', operation: 'refresh', resource: resourceId(resource) };
      case 'parameter':
        return setParameter(settings, random);
      case 'fence': {
        const target = this.#world.node(node - 1).member.name;
        return { kind: 'fencer', operation: 'fence', target, action: random.pick(['reboot', 'off']) };
      }
      case 'maintenance':
        return setMaintenance(random.chance(0.3));
      case 'add-resource':
        return createObject('resources', primitiveElement(extraPrimitive(extra), []));
      case 'remove-resource':
        return deleteObject('resources', element('primitive', { id: extra }));
    }
  }
}

export function sendToNode(
  node: SimNode,
  request: ClientRequest,
  handleReply: (reply: ClientReply | 'lost') => void,
): void {
  if (node.supervisor?.isStarted !== true) handleReply('lost');
  else node.supervisor.request(request, 'sim', handleReply);
}

const extraPrimitive = (id: string): PrimitiveSpec => ({
  kind: 'primitive',
  id,
  monitorInterval: 10_000,
  migratable: false,
  stickiness: 0,
  migrationThreshold: 0,
  onFail: 'restart',
});

const modify = (section: string, input: XmlElement): CibRequest => ({
  kind: 'cib',
  operation: 'modify',
  section,
  input,
  allowCreate: true,
});
export const createObject = (section: string, input: XmlElement): CibRequest =>
  modify(section, element(section, {}, [input]));
const deleteObject = (section: string, input: XmlElement): CibRequest => ({
  kind: 'cib',
  operation: 'delete',
  section,
  input,
});

function setProperty(set: string, name: string, value: string | number | boolean): CibRequest {
  const properties = element('cluster_property_set', { id: set }, [nvpair(set, name, value)]);
  return modify('crm_config', element('crm_config', {}, [properties]));
}

export const setTicket = (granted: boolean): CibRequest =>
  modify(
    'status',
    element('status', {}, [element('tickets', {}, [element('ticket_state', { id: TICKET, granted })])]),
  );

const setMaintenance = (on: boolean): CibRequest =>
  setProperty('cib-bootstrap-options', 'maintenance-mode', on);

export function setStandby(node: number, on: boolean): CibRequest {
  const set = `nodes-${node}`;
  const attributes = element('instance_attributes', { id: set }, [nvpair(set, 'standby', on ? 'on' : 'off')]);
  return modify('nodes', element('nodes', {}, [element('node', { id: node }, [attributes])]));
}

export const moveResource = (resource: string, node: number): CibRequest =>
  createObject(
    'constraints',
    element('rsc_location', {
      id: `cli-prefer-${resource}`,
      rsc: resource,
      role: 'Started',
      node: `n${node}`,
      score: 'INFINITY',
    }),
  );

function setMeta({ resources, features }: Settings, id: string, role: string): CibRequest {
  const spec = resources.find(resource => resource.id === id);
  const isClone =
    spec === undefined || spec.kind === 'promotable' || (spec.kind === 'group' && features.clonesGroup);
  const kind = isClone ? 'clone' : spec.kind;
  return setTargetRole(kind, id, role);
}

/** Creates no resource: the refusal for a missing one is `no-such-object`, which ends the repetitions. */
export function setTargetRole(kind: string, id: string, role: string): CibRequest {
  const set = `${id}-meta`;
  const meta = element('meta_attributes', { id: set }, [nvpair(set, 'target-role', role)]);
  return { kind: 'cib', operation: 'modify', section: 'resources', input: element(kind, { id }, [meta]) };
}

function setParameter({ resources }: Settings, random: Random): CibRequest | undefined {
  const primitiveSpec = resources.find(({ kind }) => kind === 'primitive');
  if (primitiveSpec === undefined) return undefined;
  const set = `${primitiveSpec.id}-params`;
  const parameters = element('instance_attributes', { id: set }, [
    nvpair(set, 'setting', random.pick(['a', 'b', 'c'])),
  ]);
  return modify(
    'resources',
    element('resources', {}, [element('primitive', { id: primitiveSpec.id }, [parameters])]),
  );
}

function restoreRequests(settings: Settings): readonly ClientRequest[] {
  const nodes = [...Array(settings.nodes).keys()].map(index => index + 1);
  return [
    setMaintenance(false),
    ...nodes.map(node => setStandby(node, false)),
    ...settings.resources.map(({ id }) => setMeta(settings, id, 'Started')),
    ...(settings.features.ticketLossPolicy === 'none' ? [] : [setTicket(true)]),
  ];
}
