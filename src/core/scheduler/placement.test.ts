import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { listPrimitives } from './model/tree.ts';
import { schedule } from './schedule.ts';

interface Situation {
  /** The contents of each node's element, by the name of the node. The ids are 1, 2 … */
  readonly nodes: Readonly<Record<string, string>>;
  readonly resources: string;
  readonly constraints?: string;
  readonly options?: Readonly<Record<string, string>>;
  readonly defaults?: string;
  /** `lrm_resource` elements, by the name of the node. */
  readonly histories?: Readonly<Record<string, string>>;
  /** Additional attributes of `node_state`, by the name of the node. */
  readonly states?: Readonly<Record<string, string>>;
  readonly quorate?: boolean;
}

const pairs = (owner: string, values: Readonly<Record<string, string>>) =>
  Object.entries(values)
    .map(([name, value]) => `<nvpair id="${owner}-${name}" name="${name}" value="${value}"/>`)
    .join('');
const utilization = (owner: string, values: Readonly<Record<string, string>>) =>
  `<utilization id="${owner}-u">${pairs(`${owner}-u`, values)}</utilization>`;
const dummy = (id: string, meta: Readonly<Record<string, string>> = {}, content = '') =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="${id}-m">` +
  `${pairs(id, meta)}</meta_attributes>${content}</primitive>`;

interface PastOperation {
  readonly id?: string;
  readonly task: string;
  readonly call: number;
  readonly rc?: number;
  readonly attributes?: string;
}

const history = (resource: string, ...operations: readonly PastOperation[]) =>
  `<lrm_resource id="${resource}" class="ocf" provider="pacemaker" type="Dummy">${operations
    .map(
      ({ id = 'last_0', task, call, rc = 0, attributes = '' }) =>
        `<lrm_rsc_op id="${resource}_${id}" operation="${task}" operation_key="${resource}_${task}_0" call-id="${call}" ` +
        `rc-code="${rc}" op-status="0" interval="0" transition-key="${call}:1:0:u" transition-magic="0:${rc};${call}:1:0:u" ${attributes}/>`,
    )
    .join('')}</lrm_resource>`;
/** A start with the digest of an empty parameter set. */
const started = (resource: string, call = 1) =>
  history(resource, { task: 'start', call, attributes: 'op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"' });

function run(situation: Situation) {
  const { nodes, resources, constraints = '', options = {}, defaults = '', quorate = true } = situation;
  const { histories = {}, states = {} } = situation;
  const properties = { 'stonith-enabled': 'false', 'enable-startup-probes': 'false', ...options };
  const names = Object.keys(nodes);
  const parsed = parseXml(
    `<cib have-quorum="${quorate ? 1 : 0}"><configuration><crm_config><cluster_property_set id="o">${pairs('o', properties)}` +
      `</cluster_property_set></crm_config><nodes>${names.map((name, i) => `<node id="${i + 1}" uname="${name}">${nodes[name]}</node>`).join('')}</nodes>` +
      `<resources>${resources}</resources><constraints>${constraints}</constraints>${defaults}</configuration><status>` +
      `${names
        .map(
          (name, i) =>
            `<node_state id="${i + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">${states[name] ?? ''}` +
            `<lrm id="${i + 1}"><lrm_resources>${histories[name] ?? ''}</lrm_resources></lrm></node_state>`,
        )
        .join('')}</status></cib>`,
  );
  assert.ok(parsed.ok);
  return schedule({ cib: parsed.root, now: instant(Date.UTC(2026, 0, 1)), sanitized: true });
}

/** The node of each primitive after the transition; `-` if it is stopped. */
const place = (situation: Situation) =>
  Object.fromEntries(
    run(situation)
      .cluster.resources.flatMap(listPrimitives)
      .map(({ id, assignedNode }) => [id, assignedNode?.name ?? '-']),
  );

const TWO_NODES = { a: '', b: '' };

test('a resource is recovered on the source if its migration failed on the target', () => {
  const migration = 'migrate_source="a" migrate_target="b"';
  const left = history('x', { task: 'migrate_to', call: 2, attributes: migration });
  const failure = { task: 'migrate_from', call: 1, rc: 1, attributes: migration };
  const failed = history('x', failure, { ...failure, id: 'last_failure_0' });
  const situation = { nodes: TWO_NODES, resources: dummy('x'), histories: { a: left, b: failed } };
  assert.deepEqual(place(situation), { x: 'a' });
  const [change] = run(situation).changes;
  assert.deepEqual([change?.kind, change?.from, change?.to], ['Recover', 'b', 'a']);
});

test('a member of a group waits for a pending migrate_from of the previous one whose source has no history', () => {
  const attributes = 'migrate_source="a" migrate_target="b" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"';
  const pending = history('x', { task: 'migrate_from', call: 1, rc: 193, attributes })
    .replace('op-status="0"', 'op-status="-1"')
    .replace('"0:193;', '"-1:193;');
  const resources = `<group id="g">${dummy('x')}${dummy('y')}</group>`;
  const { synapses } = run({ nodes: TWO_NODES, resources, histories: { b: pending } }).graph;
  const find = (key: string) => synapses.find(({ actions }) => actions[0]?.operationKey === key);
  const startOfX = find('x_start_0')?.actions[0]?.id;
  assert.ok(startOfX !== undefined);
  assert.ok(find('y_start_0')?.inputs.some(({ id }) => id === startOfX));
});

const UTILIZATION = { 'placement-strategy': 'utilization' };

test('a resource needs its utilization on the node, and not more', () => {
  const nodes = { a: utilization('a', { cpu: '2' }), b: utilization('b', { cpu: '1' }) };
  const resources = [2, 1, 1].map((cpu, i) => dummy(`r${i}`, {}, utilization(`r${i}`, { cpu: `${cpu}` })));
  assert.deepEqual(place({ nodes, resources: resources.join(''), options: UTILIZATION }), {
    r0: 'a',
    r1: 'b',
    r2: '-',
  });
});

test('a resource does not wait for the capacity of another one that migrates after its start', () => {
  const cpu = (owner: string) => utilization(owner, { cpu: '1' });
  const { graph } = run({
    nodes: { a: cpu('a'), b: cpu('b') },
    resources: dummy('x', { 'allow-migrate': 'true' }, cpu('x')) + dummy('y', {}, cpu('y')),
    constraints:
      '<rsc_location id="lx" rsc="x" node="b" score="INFINITY"/><rsc_location id="ly" rsc="y" node="a" score="1"/>' +
      '<rsc_order id="o" first="y" then="x"/>',
    options: UTILIZATION,
    histories: { a: started('x') },
  });
  const order: string[] = [];
  const ended = new Set<number>();
  for (const _ of graph.synapses) {
    for (const { actions, inputs } of graph.synapses) {
      if (!inputs.every(({ id }) => ended.has(id))) continue;
      for (const { id, kind, operationKey } of actions) {
        if (kind === 'rsc_op' && !ended.has(id)) order.push(operationKey);
        ended.add(id);
      }
    }
  }
  assert.deepEqual(order, ['y_start_0', 'x_migrate_to_0', 'x_migrate_from_0', 'x_stop_0']);
});

test('if no node has room for a group, the first member starts on the allowed node with the most room', () => {
  const nodes = {
    a: utilization('a', { cpu: '1' }),
    b: utilization('b', { cpu: '3' }),
    c: utilization('c', { cpu: '2' }),
  };
  const members = dummy('x') + dummy('y', {}, utilization('y', { cpu: '4' }));
  const situation = { nodes, resources: `<group id="g">${members}</group>`, options: UTILIZATION };
  assert.deepEqual(place(situation), { x: 'b', y: '-' });
  const banned = '<rsc_location id="l" rsc="g" node="b" score="-INFINITY"/>';
  assert.deepEqual(place({ ...situation, constraints: banned }), { x: 'c', y: '-' });
});

test('nodes with more free capacity of different kinds are compared in the order of Pacemaker', () => {
  const nodes = {
    alpha: utilization('alpha', { memory: '7' }),
    bravo: utilization('bravo', { cpu: '6' }),
    charlie: utilization('charlie', { cpu: '1' }),
  };
  const resources = dummy('x') + dummy('y') + dummy('z');
  const options = { 'placement-strategy': 'balanced' };
  assert.deepEqual(place({ nodes, resources, options }), { x: 'alpha', y: 'bravo', z: 'bravo' });
});

test('a resource stays where it is if another node is equally good', () => {
  const resources = dummy('x') + dummy('y') + dummy('z');
  const histories = { b: started('x') + started('y', 2) };
  const constraints = ['a', 'b'].map(
    node => `<rsc_location id="l${node}" rsc="y" node="${node}" score="5"/>`,
  );
  const situation = { nodes: TWO_NODES, resources, histories, constraints: constraints.join('') };
  assert.deepEqual(place(situation), { x: 'b', y: 'b', z: 'a' });
});

test('the instances of a clone are spread evenly, at most clone-node-max on a node', () => {
  const clone = (meta: Readonly<Record<string, string>>) =>
    `<clone id="c"><meta_attributes id="c-m">${pairs('c', { 'globally-unique': 'true', 'resource-stickiness': '0', ...meta })}</meta_attributes>${dummy('x')}</clone>`;
  const histories = { a: started('x:0') + started('x:1', 2) };
  const two = clone({ 'clone-max': '2', 'clone-node-max': '2' });
  assert.deepEqual(place({ nodes: TWO_NODES, resources: two, histories }), { 'x:0': 'a', 'x:1': 'b' });
  const three = clone({ 'clone-max': '3', 'clone-node-max': '1' });
  const places = Object.values(place({ nodes: TWO_NODES, resources: three }));
  assert.deepEqual(places.sort(), ['-', 'a', 'b']);
});

test('an optional colocation attracts, and one with a negative score has no effect if the other is stopped', () => {
  const resources = dummy('x') + dummy('z') + dummy('y');
  const colocate = (score: number) =>
    `<rsc_colocation id="k" rsc="y" with-rsc="x" score="${score}"/><rsc_location id="l" rsc="x" node="b" score="9"/>`;
  assert.equal(place({ nodes: TWO_NODES, resources, constraints: colocate(10) }).y, 'b');
  const stopped = dummy('x', { 'target-role': 'Stopped' }) + dummy('y', { 'resource-stickiness': '0' });
  const scores = run({ nodes: TWO_NODES, resources: stopped, constraints: colocate(-10) }).scores;
  const ofY = scores.flatMap(line =>
    line.kind === 'assignment' && line.resource === 'y' ? [line.score] : [],
  );
  assert.deepEqual(ofY, [0, 0]);
});

test('with no-quorum-policy=freeze, active resources stay and others do not start', () => {
  const situation = {
    nodes: TWO_NODES,
    resources: dummy('x') + dummy('y'),
    histories: { b: started('x') },
    options: { 'no-quorum-policy': 'freeze' },
    quorate: false,
  };
  assert.deepEqual(
    run(situation).graph.synapses.map(({ actions }) => actions[0]?.operationKey),
    [],
  );
  assert.equal(run({ ...situation, quorate: true }).graph.synapses.length, 1);
});

test('with multiple-active=stop_unexpected, a resource that is active twice stops on one node only', () => {
  const stopsOf = (policy: string) =>
    run({
      nodes: TWO_NODES,
      resources: dummy('x', { 'multiple-active': policy }),
      histories: { a: started('x'), b: started('x') },
    }).graph.synapses.flatMap(({ actions }) =>
      actions.flatMap(({ kind, operation, node }) =>
        kind === 'rsc_op' && operation === 'stop' ? [node?.name] : [],
      ),
    );
  assert.equal(stopsOf('stop_unexpected').length, 1);
  assert.equal(stopsOf('stop_start').length, 2);
});

test('with shutdown-lock, a resource waits for the node that is shut down', () => {
  const shutdown =
    '<transient_attributes id="1"><instance_attributes id="s"><nvpair id="s-s" name="shutdown" value="1767225000"/></instance_attributes></transient_attributes>';
  const situation = {
    nodes: TWO_NODES,
    resources: dummy('x'),
    histories: { a: started('x') },
    states: { a: shutdown },
  };
  assert.deepEqual(place(situation), { x: 'b' });
  assert.deepEqual(place({ ...situation, options: { 'shutdown-lock': 'true' } }), { x: '-' });
});

test('the scheduler runs again when a rule for operations changes its result', () => {
  const rule =
    '<op_defaults><meta_attributes id="d"><rule id="r"><date_expression id="e" operation="lt" end="2026-01-02"/></rule></meta_attributes></op_defaults>';
  const situation = { nodes: TWO_NODES, resources: dummy('x') };
  assert.equal(run(situation).graph.recheckAt, undefined);
  const { recheckAt = 0 } = run({ ...situation, defaults: rule }).graph;
  assert.equal(new Date(recheckAt).toISOString().slice(0, 10), '2026-01-02');
});
