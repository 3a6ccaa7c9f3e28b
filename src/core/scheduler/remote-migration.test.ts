import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

const DUMMY = 'class="ocf" provider="pacemaker" type="Dummy"';
const REMOTE = 'class="ocf" provider="pacemaker" type="remote"';
/** The digests of no parameters, and of only the default timeout. */
const DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
const MONITOR_DIGEST = '4811cef7f7f94e3a35a70be7916cb2fd';

const record = (id, operation, { exitStatus = 0, call = 1, interval = 0, key = `${id}_last_0` } = {}) => {
  const transition = `1:1:${operation === 'monitor' && interval === 0 ? 7 : 0}:u`;
  return `<lrm_rsc_op id="${key}" operation="${operation}" operation_key="${id}_${operation}_${interval}" interval="${interval}"
    call-id="${call}" op-status="0" last-rc-change="1000" op-digest="${interval === 0 ? DIGEST : MONITOR_DIGEST}" rc-code="${exitStatus}"
    transition-key="${transition}" transition-magic="0:${exitStatus};${transition}"/>`;
};
const history = records =>
  `<lrm id="h"><lrm_resources>${Object.entries(records)
    .map(([id, text]) => `<lrm_resource id="${id}" ${id === 'r' ? REMOTE : DUMMY}>${text}</lrm_resource>`)
    .join('')}</lrm_resources></lrm>`;
const absent = (...ids) => Object.fromEntries(ids.map(id => [id, record(id, 'monitor', { exitStatus: 7 })]));
const meta = (id, name, value) =>
  `<meta_attributes id="${id}"><nvpair id="${id}-1" name="${name}" value="${value}"/></meta_attributes>`;

const REMOTE_NODE = `<primitive id="r" ${REMOTE}/>`;
const GUEST = `<primitive id="machine" ${DUMMY}>${meta('g', 'remote-node', 'r')}</primitive>`;

/** `vm` runs on a, can migrate, and prefers the remote or guest node r. */
function plan({
  resource,
  onA,
  remoteState = 'in_ccm="true" holder="a"',
  constraints = '',
  attributes = '',
  onB = {},
  onRemote = absent('vm'),
  edit = text => text,
}) {
  const member = name =>
    `id="${name}" uname="${name}" incarnation="0/1" in_ccm="true" crmd="online" join="member" expected="member"`;
  const others = resource === GUEST ? ['r', 'machine'] : ['r'];
  const { root } = parseXml(
    edit(`<cib have-quorum="1" dc-uuid="a"><configuration><crm_config/>
    <nodes><node id="a" uname="a"/><node id="b" uname="b"/></nodes><resources>
    <primitive id="vm" ${DUMMY}>${meta('m', 'allow-migrate', true)}</primitive>
    <primitive id="fence" class="stonith" type="fence_dummy"/>${resource}</resources>
    <constraints><rsc_location id="l" rsc="vm" node="r" score="INFINITY"/>${constraints}</constraints>
    <rsc_defaults>${meta('s', 'resource-stickiness', 1)}${meta('t', 'failure-timeout', 20)}</rsc_defaults></configuration><status>
    <node_state ${member('a')}>${history({ vm: record('vm', 'start'), ...onA })}${attributes}</node_state>
    <node_state ${member('b')}>${history({ ...absent('vm', ...others), ...onB })}</node_state>
    <node_state id="r" uname="r" remote_node="true" incarnation="1" expected_up="true" ${remoteState}>${history(onRemote)}</node_state>
    </status></cib>`),
  );
  const { graph, drawing, status } = schedule({ cib: root, now: instant(1_700_000_000_000) });
  const actions = graph.synapses.flatMap(synapse => synapse.actions);
  const keys = actions.map(({ operationKey }) => operationKey);
  const places = actions.flatMap(({ operationKey, node }) => (node ? `${operationKey} ${node.name}` : []));
  return { status, keys, places, edges: drawing.edges.map(({ from, to }) => `${from} > ${to}`) };
}

const RUNNING_GUEST = { machine: record('machine', 'start'), r: record('r', 'start') };
const MIGRATING_GUEST = GUEST.replace('</primitive>', `${meta('h', 'allow-migrate', true)}$&`);
const MACHINE_TO_B = '<rsc_location id="n" rsc="machine" node="b" score="INFINITY"/>';
const migrates = options =>
  plan({ resource: GUEST, onA: RUNNING_GUEST, ...options }).keys.includes('vm_migrate_to_0');

test('a service migrates into a guest, unless the machine of the guest is stopped in the same transition', () => {
  assert.equal(migrates({}), true);
  assert.equal(migrates({ constraints: MACHINE_TO_B }), false);
});

test('a service migrates into a guest whose machine migrates, or has yet to start', () => {
  assert.equal(migrates({ resource: MIGRATING_GUEST, constraints: MACHINE_TO_B }), true);
  assert.equal(migrates({ onA: absent('machine', 'r'), remoteState: 'in_ccm="false" holder=""' }), true);
});

test('a migration to a remote node waits for the start of its connection', () => {
  const { edges } = plan({
    resource: REMOTE_NODE,
    onA: absent('r'),
    remoteState: 'in_ccm="false" holder=""',
  });
  assert.ok(
    edges.some(edge => /^r_start_0 \w > vm_migrate_to_0 a$/.test(edge)),
    edges.join('\n'),
  );
});

test('the failure of a lost connection expires only after its recovery', () => {
  const failure = record('r', 'monitor', {
    exitStatus: 1,
    call: 2,
    interval: 30_000,
    key: 'r_last_failure_0',
  });
  const attributes = `<transient_attributes id="a"><instance_attributes id="i">
    <nvpair id="c" name="fail-count-r#monitor_30000" value="1"/><nvpair id="f" name="last-failure-r#monitor_30000" value="1000"/>
    </instance_attributes></transient_attributes>`;
  const isCleared = last =>
    plan({
      resource: REMOTE_NODE,
      onA: { r: last + failure },
      remoteState: 'in_ccm="false" holder=""',
      attributes,
    }).keys.includes('r_clear_failcount_0');
  assert.equal(isCleared(record('r', 'start')), false);
  assert.equal(isCleared(record('r', 'stop', { call: 3 })), true);
});

test('a monitor on a remote node is cancelled before a restart of the connection, and beside a handover', () => {
  const listOrderings = resource => {
    const { edges, keys } = plan({
      resource,
      onA: { vm: absent('vm').vm, r: record('r', 'start') },
      onRemote: {
        vm:
          record('vm', 'start') +
          record('vm', 'monitor', { call: 2, interval: 5000, key: 'vm_monitor_5000' }),
      },
      constraints: '<rsc_location id="n" rsc="r" node="b" score="INFINITY"/>',
    });
    assert.ok(keys.includes('vm_monitor_5000') && keys.includes('r_stop_0'), keys.join());
    return edges.filter(edge => edge.includes('Cancel'));
  };
  const unmigratable = `<primitive id="r" ${REMOTE}>${meta('u', 'allow-migrate', false)}</primitive>`;
  assert.deepEqual(listOrderings(unmigratable), ['Cancel vm_monitor_5000 r > r_stop_0 a']);
  assert.deepEqual(listOrderings(REMOTE_NODE), []);
});

test('after a new connection, the monitor of a service waits for its probe', () => {
  const { edges } = plan({
    resource: REMOTE_NODE,
    onA: { vm: absent('vm').vm, r: record('r', 'start') },
    onRemote: { vm: record('vm', 'start') },
    edit: text =>
      text
        .replace(
          '<meta_attributes id="m">',
          '<operations><op id="o" name="monitor" interval="5s"/></operations>$&',
        )
        .replace(/(remote_node.*<lrm_resource) /, '$1 needs-probe="true" '),
  });
  assert.ok(edges.includes('vm_monitor_0 r > vm_monitor_5000 r'), edges.join('\n'));
});

test('without quorum, a service does not move to a remote node, and one that is there stays', () => {
  const freeze = text =>
    text
      .replace('have-quorum="1"', 'have-quorum="0"')
      .replace(
        '<crm_config/>',
        `<crm_config>${meta('q', 'no-quorum-policy', 'freeze').replaceAll('meta_attributes', 'cluster_property_set')}</crm_config>`,
      );
  const listActions = options =>
    plan({ resource: REMOTE_NODE, ...options })
      .keys.filter(key => key.startsWith('vm_'))
      .sort();
  const onA = { r: record('r', 'start') };
  assert.ok(listActions({ onA }).includes('vm_stop_0'));
  assert.deepEqual(listActions({ onA, edit: freeze }), []);
  const onRemote = { vm: record('vm', 'start') };
  assert.deepEqual(listActions({ onA: { ...onA, ...absent('vm') }, onRemote, edit: freeze }), []);
});

test('the announcement of a migration does not clear the failures on its target', () => {
  const announcement = record('vm', 'migrate_from', {
    exitStatus: 193,
    call: -1,
    key: 'vm_migrate_from_0',
  }).replace('op-status="0"', 'op-status="-1" announced="true" migrate_source="a" migrate_target="r"');
  const failures = `<transient_attributes id="r"><instance_attributes id="f">
    <nvpair id="f-1" name="fail-count-vm#monitor_10000" value="1"/></instance_attributes></transient_attributes>`;
  const { keys } = plan({
    resource: REMOTE_NODE,
    onA: { r: record('r', 'start'), vm: record('vm', 'stop') },
    onRemote: { vm: announcement },
    edit: text =>
      text
        .replace('holder="a">', `$&${failures}`)
        .replace(
          '<meta_attributes id="m">',
          '<instance_attributes id="p"><nvpair id="p-1" name="state" value="/run/vm"/></instance_attributes>$&',
        ),
  });
  assert.deepEqual(keys.filter(key => key?.startsWith('vm_')).sort(), ['vm_start_0', 'vm_stop_0']);
});

const withoutExpiry = text => text.replace(meta('t', 'failure-timeout', 20), '');
const migration = (operation, options) =>
  record('vm', operation, { key: `vm_${operation}_0`, ...options }).replace(
    '/>',
    ' migrate_source="r" migrate_target="b"/>',
  );

for (const [title, { departure = 0, arrival = 0, stopKey = '1:1:0:u' }, nodes] of [
  ['ends a completed migration', {}, ['b']],
  ['belongs to a later transition', { stopKey: '1:2:0:u' }, ['b', 'r']],
  ['belongs to another DC', { stopKey: '1:1:0:other' }, ['b', 'r']],
  ['follows a failed migrate_to', { departure: 1 }, ['b', 'r']],
  ['follows a failed migrate_from', { arrival: 1 }, ['b', 'r']],
])
  test(`a service may be active on ${nodes.join(' and ')} if the stop on a lost remote node ${title}`, () => {
    const pendingStop = record('vm', 'stop', { exitStatus: 193, call: -1 })
      .replace('op-status="0"', 'op-status="-1"')
      .replaceAll('1:1:0:u', stopKey);
    const { status } = plan({
      resource: REMOTE_NODE,
      onA: absent('vm', 'r'),
      remoteState: 'in_ccm="false" holder=""',
      onRemote: { vm: migration('migrate_to', { exitStatus: departure, call: 2 }) + pendingStop },
      edit: withoutExpiry,
      onB: { vm: migration('migrate_from', { exitStatus: arrival }) },
    });
    assert.deepEqual(
      status.resourceById
        .get('vm')
        .activeOn.map(({ name }) => name)
        .sort(),
      nodes,
    );
  });

const FAILED_MACHINE = record('machine', 'monitor', {
  exitStatus: 1,
  call: 2,
  interval: 5000,
  key: 'machine_last_failure_0',
});
const [STARTED, STOPPED] = ['start', 'stop'].map(operation => record('machine', operation));

test('no service migrates into a guest whose machine has failed', () => {
  const { keys } = plan({
    resource: GUEST,
    onA: { ...RUNNING_GUEST, machine: STARTED + FAILED_MACHINE },
    edit: withoutExpiry,
  });
  assert.ok(keys.includes('machine_stop_0') && keys.includes('vm_start_0'), keys.join());
  assert.equal(keys.includes('vm_migrate_to_0'), false);
});

const ends = text => text.replace('/>', ' migrate_source="a" migrate_target="b"/>');

/** The connection has migrated from a to b, and only its stop on a remains. The machine must run on a. */
for (const [title, onA, onB, actions] of [
  ['migrates back only when the move of its connection is complete', STOPPED, STARTED, 'r_stop_0 a'],
  [
    'that has failed is not held on the target of its connection',
    STOPPED,
    STARTED + FAILED_MACHINE,
    'machine_start_0 a, machine_stop_0 b, r_start_0 a, r_stop_0 a, r_stop_0 b',
  ],
  ['is not drawn to the target of its connection', STARTED, STOPPED, 'r_start_0 a, r_stop_0 a, r_stop_0 b'],
])
  test(`a guest ${title}`, () => {
    const { places } = plan({
      resource: MIGRATING_GUEST,
      onA: {
        machine: onA,
        r: record('r', 'start') + ends(record('r', 'migrate_to', { call: 2, key: 'r_migrate_to_0' })),
      },
      onB: {
        machine: onB,
        r: absent('r').r + ends(record('r', 'migrate_from', { call: 2, key: 'r_migrate_from_0' })),
      },
      remoteState: 'in_ccm="true" holder="b"',
      constraints: '<rsc_location id="n" rsc="machine" node="a" score="INFINITY"/>',
      edit: withoutExpiry,
    });
    const changes = places.filter(key => /^(?:r|machine)_(?!monitor)/.test(key));
    assert.equal(changes.sort().join(', '), actions);
  });
