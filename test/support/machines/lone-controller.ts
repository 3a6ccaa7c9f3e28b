/**
 * The controller of the node `a`, without other daemons. Its CIB manager, executor, scheduler and peers answer at once and
 * without a fault, unless the test holds their answers. The test reads the effects as lines of text.
 *
 * An action is written `OPERATION RESOURCE [NODE] [NAME=VALUE...]`; see `parseAction`.
 */
import assert from 'node:assert/strict';
import { Random } from '../../../src/core/base/random.ts';
import { performCall } from '../../../src/core/cib/perform-call.ts';
import * as controller from '../../../src/core/daemons/controller/controller.ts';
import { FEATURE_SET } from '../../../src/core/model/version.ts';
import { createRecords } from '../../../src/core/operation-history/format-record.ts';
import { attribute, element, walk } from '../../../src/core/xml/element.ts';
import { formatXml } from '../../../src/core/xml/format.ts';
import { parseXml } from '../../../src/core/xml/parse.ts';
import { TEST_HOST } from './host-properties.ts';

const NODES = ['a', 'b', 'c'];
const getId = (node: string): string => String(NODES.indexOf(node) + 1 || node);
const DUMMY = { class: 'ocf', provider: 'heartbeat', type: 'Dummy' };
const CONNECTION = { class: 'ocf', provider: 'pacemaker', type: 'remote' };
const CLUSTER_ACTIONS = ['stonith', 'do_shutdown', 'clear_failcount', 'lrm_delete'];
export const EMPTY_LISTING = {
  running: [],
  recurring: [],
  unacknowledged: [],
  known: [],
  begun: [],
  stopped: [],
  connections: [],
};

function parse(text: string) {
  const parsed = parseXml(text);
  assert.ok(parsed.ok, text);
  return parsed.root;
}

export const formatPairs = (tag: string, id: string, pairs: Record<string, unknown>): string =>
  `<${tag} id="${id}">${Object.entries(pairs)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('')}</${tag}>`;

/**
 * `far` is the connection to the remote node of that name, and `-` no resource. A name is a meta-attribute, and with a
 * leading `+` a parameter. Exceptions: `after` has the ids of the inputs, `via` the holder of a remote node, and `kind`,
 * `class` and `type` replace these fields.
 */
export function parseAction(text: string, id = 1) {
  const words = text.split(' ');
  const [operation, resource, node = 'a'] = words.filter(word => !word.includes('='));
  const pairs = Object.fromEntries(words.filter(word => word.includes('=')).map(word => word.split('=')));
  const { after, via, kind, class: standard, type, ...others } = pairs;
  const agent = standard ? { class: standard, type: 'x' } : resource === 'far' ? CONNECTION : DUMMY;
  return {
    kind: kind ?? (CLUSTER_ACTIONS.includes(operation) ? 'crm_event' : 'rsc_op'),
    id,
    operation,
    operationKey: `${resource}_${operation}_${others.interval ?? 0}`,
    node: { name: node, uuid: getId(node) },
    routerNode: via,
    resource: resource === '-' ? undefined : { id: resource, ...agent, ...(type && { type }) },
    attributes: Object.entries({ timeout: '20000', ...others }).map(([name, value]) => [
      name.startsWith('+') ? name.slice(1) : `CRM_meta_${name}`,
      value,
    ]),
    inputs: after?.split(',').map(id => ({ id: Number(id) })) ?? [],
  };
}

/** The order of another DC with this number. */
export function createOrder(text: string, number = 1) {
  const { operation, operationKey, node, resource, attributes } = parseAction(text);
  const values = Object.fromEntries(attributes);
  const transitionKey = `${number}:1:${values.CRM_meta_op_target_rc ?? 0}:other-dc`;
  return {
    transitionKey,
    operation,
    operationKey,
    node: { name: node.name, id: node.uuid },
    resource,
    attributes: values,
  };
}

/** As the executor lists it. */
export function createListedAction(text: string, call = 1) {
  const {
    operation,
    resource: { id, class: standard, ...agent },
    attributes,
    transitionKey,
    node,
  } = createOrder(text, call);
  return {
    ...{ asker: 'controller', call, resource: id, agent: { standard, ...agent }, operation, timeout: 20_000 },
    ...{
      interval: Number(attributes.CRM_meta_interval ?? 0),
      parameters: attributes,
      userData: transitionKey,
    },
    ...(node.name !== 'a' && { node: node.name }),
  };
}

export const createResult = (action, changes = {}) => ({
  ...{ result: action.call, action, status: 0, exitStatus: 0, queuedAt: 1e6, startedAt: 1e6, endedAt: 1e6 },
  ...changes,
});

const join = (...words: unknown[]): string =>
  words
    .flat()
    .filter(word => word !== undefined)
    .join(' ');
const getNumber = (transitionKey: string) => transitionKey.split(':')[0];

function describeMessage(body): string {
  const orders = [...(body.orders ?? body.running ?? []), ...(body.queued ?? []).map(({ order }) => order)];
  const keys = [body.transitionKey ?? [], body.transitionKeys ?? []].flat().map(getNumber);
  const { outcome, resource, node, level, reason } = body;
  return join(
    body.kind,
    orders.map(({ operationKey }) => operationKey),
    keys,
    outcome?.kind,
    outcome?.reason,
    resource,
    node,
    level,
    reason,
  );
}

function describeRequest(request): string {
  const { operation, resource, node } = request.action ?? request;
  const { CRM_alert_kind, CRM_alert_node, CRM_alert_desc } = request.alert?.environment ?? {};
  return join(
    request.kind,
    operation,
    resource,
    node,
    request.result,
    request.isAccepted,
    CRM_alert_kind,
    CRM_alert_node,
    CRM_alert_desc,
  );
}

function describe(effect): string {
  const { kind, body } = effect;
  switch (kind) {
    case 'multicast':
    case 'send':
      return `to ${effect.to ?? 'all'}: ${describeMessage(effect.message.body)}`;
    case 'send-to-executor':
      return describeRequest(effect.request);
    case 'send-to-cib':
      return body.kind === 'cib-flush'
        ? 'flush'
        : join('write', body.body.operation, body.body.xpath ?? body.body.section);
    case 'send-to-attributes': {
      const { operation, node, name, pattern, value, count } = body.body ?? body;
      return join('attribute', body.body ? [] : body.kind, operation, node, name ?? pattern, value ?? count);
    }
    case 'send-to-fencer':
      return join('fencer', body.action ?? body.kind, body.target ?? body.node);
    case 'log':
      return `log ${effect.level}: ${effect.text.replace('controller: ', '')}`;
    case 'publish':
      return `publish ${formatXml(body).replaceAll(/\n\s*/g, '')}`;
    case 'reply':
      return join('reply', effect.reply.refusal ?? 'ok');
    default:
      return join(kind, effect.name, effect.outcome, effect.reason);
  }
}

export class LoneController {
  state = controller.initial;
  now = 1_000_000;
  cib;
  host;
  peers = NODES;
  /** The effects since the last `take`, each with its `line`. */
  effects = [];
  /** An effect whose line matches gets no answer before `release`. */
  holds: RegExp | undefined;
  listing = {};
  metadata: string | undefined;
  /** For the next runs of the scheduler. After them its graphs are empty. */
  readonly graphs = [];
  /** The actions that the executor has got, and the orders that the peers have got. */
  readonly executed = [];
  readonly orders = [];
  readonly #held = [];
  readonly #events = [];
  #lastNumber = 0;

  /** All three nodes have joined an earlier DC. `configuration` has further sections. */
  constructor({ options = {}, resources = '', constraints = '', configuration = '', host = {} } = {}) {
    const nodes = NODES.map(name => `<node id="${getId(name)}" uname="${name}"/>`);
    const fields = 'in_ccm="true" crmd="online" join="member" expected="member" incarnation="boot/1"';
    const states = NODES.map(name => `<node_state id="${getId(name)}" uname="${name}" ${fields}/>`);
    this.host = { ...TEST_HOST, ...host };
    this.cib = parse(`<cib epoch="1" num_updates="0" admin_epoch="0"><configuration>
      <crm_config>${formatPairs('cluster_property_set', 'options', options)}</crm_config>
      <nodes>${nodes.join('')}</nodes><resources>${resources}</resources><constraints>${constraints}</constraints>
      <alerts><alert id="mail" path="/mail"/></alerts>${configuration}
      </configuration><status>${states.join('')}</status></cib>`);
  }

  /** Starts the controller, or the next one. `dc`: the node that becomes the DC, or `none`. */
  start(dc: string, { status = [], hasExecutor = true } = {}): this {
    this.state = controller.initial;
    this.feed({ kind: 'started', status, problems: [] });
    this.feed({ kind: 'cib-changed', after: this.cib });
    this.setMembers(this.peers);
    if (hasExecutor) this.feed({ kind: 'executor-connected' });
    this.feed({ kind: 'cib-agreed', agreed: true, hasTerm: true });
    if (dc === 'a') {
      for (const peer of this.peers) this.receive(peer, { kind: 'join_announce' });
      if (this.peers.length < NODES.length) this.advance(20_000);
      this.advance(300);
    } else if (dc !== 'none') this.receive(dc, { kind: 'join_offer', join: 1, featureSet: FEATURE_SET });
    return this;
  }

  /** Handles the event, and all answers that follow. */
  feed(event): this {
    this.#events.push(event);
    for (let count = 0; this.#events.length > 0; count += 1) {
      assert.ok(count < 1000, 'the controller becomes idle');
      const env = {
        now: this.now,
        node: { id: '1', name: 'a' },
        random: new Random(this.now),
        host: this.host,
      };
      const [state, effects] = controller.step(this.state, this.#events.shift(), env);
      this.state = state;
      for (const effect of effects) {
        const line = describe(effect);
        this.effects.push({ ...effect, line });
        if (this.holds?.test(line)) this.#held.push(effect);
        else this.#answer(effect);
      }
    }
    return this;
  }

  /** Answers the held effects, and holds no further ones. `outcome` replaces that of the writes. */
  release(outcome?): this {
    this.holds = undefined;
    for (const effect of this.#held.splice(0)) this.#answer(effect, outcome);
    return this.#events.length === 0 ? this : this.feed(this.#events.pop());
  }

  #answer(effect, outcome?): void {
    const { kind, body, request } = effect;
    const reply = answer => this.#events.push({ kind: 'executor-reply', reply: answer });
    if (kind === 'send-to-cib' && body.kind === 'cib-write') {
      const applied = outcome?.ok === false ? outcome : this.#write(body.body);
      this.#events.push({ kind: 'cib-write-result', request: body.request, outcome: outcome ?? applied });
    } else if (kind === 'compute-transition') {
      const graph = { settings: {}, synapses: [], ...this.graphs.shift() };
      this.#events.push({
        kind: 'transition-computed',
        effect: effect.effect,
        result: { graph, problems: [] },
      });
    } else if (kind === 'multicast' || kind === 'send') {
      const { body } = effect.message;
      if (kind === 'multicast') this.#events.push({ kind: 'message', from: 'a', body });
      for (const peer of this.peers)
        if (peer !== 'a' && (effect.to ?? peer) === peer) this.#answerAsPeer(peer, body);
    } else if (request?.kind === 'list') reply({ kind: 'listed', ...EMPTY_LISTING, ...this.listing });
    else if (request?.kind === 'ping') reply({ kind: 'pong' });
    else if (request?.kind === 'metadata') reply({ ...request, xml: this.metadata });
    else if (request?.kind === 'execute') this.executed.push(request.action);
  }

  #answerAsPeer(from: string, { kind, join, round, accepted, orders = [], queued = [] }): void {
    const send = body => this.#events.push({ kind: 'message', from, body });
    this.orders.push(...orders, ...queued.map(({ order }) => order));
    if (kind === 'vote') send({ kind: 'no-vote', owner: 'a', round });
    if (kind === 'join_offer') send({ kind: 'join_request', join, featureSet: FEATURE_SET });
    if (kind === 'join_request') send({ kind: 'join_ack_nack', join, accepted: true });
    if (!accepted) return;
    send({ kind: 'throttle', level: 'normal', actionLimit: 16 });
    send({ kind: 'join_confirm', join, incarnation: 'boot/1', running: [] });
  }

  #write(call) {
    const before = this.cib;
    const outcome = performCall(before, call, { validate: () => [] });
    if (!outcome.ok) return { message: outcome.refusal, ...outcome };
    this.cib = outcome.cib;
    if (this.cib !== before && this.state.cib !== undefined)
      this.#events.push({ kind: 'cib-changed', before, after: this.cib });
    return { ok: true };
  }

  /** A write of another node or of a client. */
  write(call): this {
    assert.ok(this.#write(call).ok, JSON.stringify(call));
    return this.#events.length === 0 ? this : this.feed(this.#events.pop());
  }

  /** Merges the elements into a section. */
  merge(section: string, xml: string): this {
    return this.write({
      operation: 'modify',
      section,
      input: parse(`<${section}>${xml}</${section}>`),
      allowCreate: true,
    });
  }

  delete(xpath: string): this {
    return this.write({ operation: 'delete', xpath });
  }

  setOptions(options): this {
    return this.merge('crm_config', formatPairs('cluster_property_set', 'options', options));
  }

  setNodeState(node: string, fields, children = []): this {
    const names = { id: getId(node), uname: node, remote_node: NODES.includes(node) ? undefined : 'true' };
    return this.merge('status', formatXml(element('node_state', { ...names, ...fields }, children)));
  }

  setAttributes(node: string, pairs): this {
    const set = parse(formatPairs('instance_attributes', `status-${node}`, pairs));
    return this.setNodeState(node, {}, [element('transient_attributes', { id: getId(node) }, [set])]);
  }

  /** Writes a record as its node would. It has the key of the last such order of this DC, if there is one. */
  record(text: string, exitStatus: number | 'pending' = 0, changes = {}): this {
    const { operationKey, node, resource, ...order } = createOrder(text);
    const sent = this.orders.findLast(
      sent => sent.operationKey === operationKey && sent.node.name === node.name,
    );
    const result =
      exitStatus === 'pending' ? { call: -1, executionStatus: -1, exitStatus: 193 } : { exitStatus };
    const records = createRecords({
      ...createListedAction(text, ++this.#lastNumber),
      ...{
        transitionKey: (sent ?? order).transitionKey,
        node: node.name,
        executionStatus: 0,
        changedAt: this.now,
      },
      ...{ origin: 'test', ...result, ...changes },
    });
    const history = element(
      'lrm_resource',
      resource,
      records.map(({ xml }) => xml),
    );
    return this.setNodeState(node.name, {}, [
      element('lrm', { id: node.id }, [element('lrm_resources', {}, [history])]),
    ]);
  }

  receive(from: string, body): this {
    return this.feed({ kind: 'message', from, body });
  }

  reply(reply): this {
    return this.feed({ kind: 'executor-reply', reply });
  }

  /** Returns the reply to a client. */
  request(body, user = 'root') {
    const identity = { user, groups: [] };
    this.feed({
      kind: 'client-request',
      client: 1,
      request: 1,
      identity,
      body: { kind: 'controller', ...body },
    });
    return this.effects.findLast(({ kind }) => kind === 'reply')?.reply;
  }

  /** `peers`: the members on which `pacemakerd` runs. */
  setMembers(names: string[], { peers = names, quorate = names.length > 1 } = {}): this {
    const toMember = (name: string) => ({ id: getId(name), name, votes: 1 });
    this.peers = peers;
    return this.feed({
      kind: 'membership',
      members: names.map(toMember),
      peers,
      quorate,
      configuredNodes: NODES.map(toMember),
    });
  }

  /** Lets time pass, with a tick at each deadline. */
  advance(ms: number): this {
    const end = this.now + ms;
    for (let next = controller.deadline(this.state); next <= end; next = controller.deadline(this.state)) {
      assert.ok(next > this.state.lastStepAt, 'a deadline is in the future');
      this.now = Math.max(this.now, next);
      this.feed({ kind: 'tick' });
    }
    this.now = end;
    return this;
  }

  /** Receives orders from the DC, with the numbers from `first` on. */
  order(texts: string | string[], first = 1): this {
    const orders = [texts].flat().map((text, i) => createOrder(text, first + i));
    return this.receive(this.state.dc, { kind: 'lrm_invoke_all', orders, queued: [] });
  }

  /** The last such action that the executor has got. */
  findExecuted(text: string) {
    const { operation, resource, interval, node } = createListedAction(text);
    const matches = action =>
      action.operation === operation &&
      action.resource === resource &&
      action.interval === interval &&
      action.node === node;
    return this.executed.findLast(matches) ?? assert.fail(`the executor has not got ${text}`);
  }

  finish(text: string, exitStatus = 0, changes = {}): this {
    const times = { queuedAt: this.now, startedAt: this.now, endedAt: this.now };
    return this.reply({
      kind: 'result',
      result: createResult(this.findExecuted(text), { exitStatus, ...times, ...changes }),
    });
  }

  /** Orders an action, and ends it. */
  run(text: string, exitStatus = 0, changes = {}): this {
    return this.order(text, 100 + ++this.#lastNumber).finish(text, exitStatus, changes);
  }

  /** As the DC: starts a transition with these actions, whose ids count from 1. */
  plan(actions: (string | object)[], changes = {}): this {
    const synapses = actions.map((text, i) => {
      const { inputs, ...action } =
        typeof text === 'string' ? parseAction(text, i + 1) : { ...text, id: i + 1 };
      return { id: i, priority: 0, actions: [action], inputs };
    });
    this.graphs.push({ synapses, ...changes });
    return this.advance(300).setOptions({ change: ++this.#lastNumber });
  }

  /** Drops the effects so far. */
  clear(): this {
    this.effects = [];
    return this;
  }

  /** The matching lines of the effects so far. */
  list(pattern: RegExp): string[] {
    return this.effects.map(({ line }) => line).filter(line => pattern.test(line));
  }

  take(pattern: RegExp): string[] {
    const lines = this.list(pattern);
    this.clear();
    return lines;
  }

  /** The elements with this name in the `node_state` of a node, that one included. */
  select(node: string, name: string) {
    const state = this.cib.children.at(-1).children.find(xml => attribute(xml, 'uname') === node);
    return state === undefined ? [] : [...walk(state)].filter(xml => xml.name === name);
  }

  /** The fields of a `node_state`, with `-` for an absent one. */
  readFields(node: string, names = 'in_ccm crmd join expected'): string | undefined {
    const [state] = this.select(node, 'node_state');
    return state && join(names.split(' ').map(name => attribute(state, name) || '-'));
  }

  /** The records of a node in the CIB, each as `ID` and the given attributes. */
  readHistory(node = 'a', names = 'operation rc-code'): string[] {
    return this.select(node, 'lrm_rsc_op').map(xml =>
      join(`id ${names}`.split(' ').map(name => attribute(xml, name))),
    );
  }
}

/** An idle DC. */
export const startDc = (settings = {}): LoneController => new LoneController(settings).start('a').clear();

/** A node that has joined the DC `b`. */
export const startMember = (settings = {}): LoneController => new LoneController(settings).start('b').clear();
