import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { readClusterStatus } from './read-cluster-status.ts';

interface CibParts {
  readonly resources?: string;
  readonly options?: string;
  readonly attributes?: string;
  /** History of node a. */
  readonly a?: string;
  /** History of node b. */
  readonly b?: string;
  /** Attributes of the `node_state` of node b. */
  readonly stateOfB?: string;
}

const ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"';
const LOST = 'in_ccm="false" crmd="offline" join="down" expected="member"';

const formatNodeState = (id: string, name: string, state: string, resources: string) =>
  `<node_state id="${id}" uname="${name}" ${state}><lrm id="${id}"><lrm_resources>${resources}</lrm_resources></lrm></node_state>`;

function readStatus({ resources, options, attributes, a, b, stateOfB }: CibParts): ClusterStatus {
  const parsed = parseXml(
    `<cib have-quorum="1"><configuration><crm_config><cluster_property_set id="o">${options ?? ''}</cluster_property_set></crm_config>` +
      `<nodes><node id="1" uname="a"/><node id="2" uname="b">${attributes ?? ''}</node></nodes>` +
      `<resources>${resources ?? ''}</resources><constraints/></configuration>` +
      `<status>${formatNodeState('1', 'a', ONLINE, a ?? '')}${formatNodeState('2', 'b', stateOfB ?? ONLINE, b ?? '')}</status></cib>`,
  );
  assert.ok(parsed.ok);
  return readClusterStatus({ cib: parsed.root, now: instant(Date.UTC(2026, 0, 1)) });
}

const PRIMITIVE = '<primitive id="r" class="ocf" provider="heartbeat" type="Dummy"/>';
const CLONE = `<clone id="c">${PRIMITIVE}</clone>`;
const PROMOTABLE = CLONE.replace(
  '<clone id="c">',
  '<clone id="c"><meta_attributes id="m"><nvpair id="n" name="promotable" value="true"/></meta_attributes>',
);

const record = (operation: string, exitStatus: number, id = 1) =>
  `<lrm_rsc_op id="r_${operation}_${id}" operation="${operation}" operation_key="r_${operation}_0" call-id="${id}" rc-code="${exitStatus}" op-status="0" interval="0" ` +
  `transition-key="1:1:${operation === 'monitor' ? 7 : 0}:u" transition-magic="0:${exitStatus};1:1:${operation === 'monitor' ? 7 : 0}:u"/>`;
const history = (...records: readonly string[]) =>
  `<lrm_resource id="r" class="ocf" provider="heartbeat" type="Dummy">${records.join('')}</lrm_resource>`;
const option = (name: string, value: string) => `<nvpair id="o-${name}" name="${name}" value="${value}"/>`;

const activeOn = (status: ClusterStatus, id: string) =>
  status.resourceById.get(id)?.activeOn.map(({ name }) => name);

test('a resource is active on the node with a successful start', () => {
  const status = readStatus({
    resources: PRIMITIVE,
    a: history(record('start', 0)),
    b: history(record('monitor', 7)),
  });
  assert.equal(status.resourceById.get('r')?.role, 'Started');
  assert.deepEqual(activeOn(status, 'r'), ['a']);
  assert.deepEqual(
    status.nodes.filter(node => status.resourceById.get('r')?.knownOn.has(node)).map(({ name }) => name),
    ['a', 'b'],
  );
});

test('a resource that a probe finds on another node is active on both nodes', () => {
  const status = readStatus({
    resources: PRIMITIVE,
    a: history(record('start', 0)),
    b: history(record('monitor', 0)),
  });
  assert.deepEqual(activeOn(status, 'r'), ['a', 'b']);
});

test('a resource is inactive after a stop', () => {
  const status = readStatus({
    resources: PRIMITIVE,
    a: history(record('start', 0, 1), record('stop', 0, 2)),
  });
  assert.equal(status.resourceById.get('r')?.role, 'Stopped');
  assert.deepEqual(activeOn(status, 'r'), []);
});

test('a resource that is in the history but not configured counts as removed', () => {
  const status = readStatus({ a: history(record('start', 0)) });
  assert.equal(status.resourceById.get('r')?.flags.removed, true);
  assert.deepEqual(activeOn(status, 'r'), ['a']);
});

test('a resource has failed after a failed start', () => {
  const status = readStatus({ resources: PRIMITIVE, a: history(record('start', 1)) });
  assert.equal(status.resourceById.get('r')?.flags.failed, true);
  assert.deepEqual(
    status.failures.map(({ resource, node }) => [resource, node.name]),
    [['r', 'a']],
  );
});

test('a failed stop without fencing blocks the resource', () => {
  const failedStop = history(record('start', 0, 1), record('stop', 1, 2));
  const status = readStatus({
    resources: PRIMITIVE,
    options: option('stonith-enabled', 'false'),
    a: failedStop,
  });
  assert.equal(status.resourceById.get('r')?.flags.blocked, true);
});

test('a failed stop with fencing makes the node unclean', () => {
  const status = readStatus({
    resources: PRIMITIVE,
    a: history(record('start', 0, 1), record('stop', 1, 2)),
  });
  assert.equal(status.nodeByName.get('a')?.unclean, true);
});

test('each node with an active instance of an anonymous clone gets its own instance', () => {
  const status = readStatus({
    resources: CLONE,
    a: history(record('start', 0)),
    b: history(record('start', 0)),
  });
  const instances = status.resourceById
    .get('c')
    ?.children.map(({ id, activeOn: [node] }) => [id, node?.name]);
  assert.deepEqual(instances, [
    ['r:0', 'a'],
    ['r:1', 'b'],
  ]);
});

test('an instance has the promoted role after a promotion', () => {
  const status = readStatus({
    resources: PROMOTABLE,
    a: history(record('start', 0, 1), record('promote', 0, 2)),
  });
  assert.equal(status.resourceById.get('r:0')?.role, 'Promoted');
});

test('a lost node is unclean with fencing, and only offline without', () => {
  const fenced = readStatus({ stateOfB: LOST }).nodeByName.get('b');
  assert.equal(fenced?.online, false);
  assert.equal(fenced?.unclean, true);
  const unfenced = readStatus({ stateOfB: LOST, options: option('stonith-enabled', 'false') }).nodeByName.get(
    'b',
  );
  assert.equal(unfenced?.online, false);
  assert.equal(unfenced?.unclean, false);
});

test('the node attributes standby and maintenance set the state of the node', () => {
  const attributes = `<instance_attributes id="i">${option('standby', 'on')}${option('maintenance', 'true')}</instance_attributes>`;
  const node = readStatus({ attributes }).nodeByName.get('b');
  assert.equal(node?.standby, true);
  assert.equal(node?.maintenance, true);
});

test('the fencing action poweroff means off, and an invalid one means reboot', () => {
  const actions = ['off', 'poweroff', 'reboot', 'on'].map(
    value => readStatus({ options: option('stonith-action', value) }).options.fencingAction,
  );
  assert.deepEqual(actions, ['off', 'off', 'reboot', 'reboot']);
});

test('an offline node with a failed resource is unclean, even in maintenance', () => {
  const maintenance = `<instance_attributes id="i">${option('maintenance', 'true')}</instance_attributes>`;
  const stateAfterLeaving = 'in_ccm="false" crmd="offline" join="down" expected="down"';
  const status = readStatus({
    resources: PRIMITIVE,
    attributes: maintenance,
    b: history(record('monitor', 1)),
    stateOfB: stateAfterLeaving,
  });
  assert.equal(status.nodes.find(({ name }) => name === 'b')?.unclean, true);
  assert.deepEqual(
    status.findings.flatMap(finding => (finding.kind === 'fence' ? [finding.reason] : [])),
    ['stop is unrunnable'],
  );
});

test('a bundle with several replicas per host is unique, and its connections never run in its own replicas', () => {
  const bundle = (perHost: number) =>
    `<bundle id="b"><podman image="i" replicas="2" replicas-per-host="${perHost}"/><network control-port="3121"/>${PRIMITIVE}</bundle>`;
  const status = readStatus({ resources: bundle(2), options: option('symmetric-cluster', 'false') });
  assert.equal(status.resourceById.get('b')?.flags.unique, true);
  assert.equal(status.resourceById.get('b-1')?.allowedNodes.get('b-0')?.score, -1_000_000);
  assert.equal(readStatus({ resources: bundle(1) }).resourceById.get('b')?.flags.unique, false);
});

test('a CIB of an old schema is upgraded, and its ping nodes are ignored', () => {
  const parsed = parseXml(
    `<cib validate-with="pacemaker-1.2"><configuration><crm_config><cluster_property_set id="o"><nvpair id="e" name="stonith_enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="p" uname="p" type="ping"/><node id="1" uname="a" type="normal"/></nodes><resources/><constraints/></configuration><status/></cib>`,
  );
  assert.ok(parsed.ok);
  const { nodes, options } = readClusterStatus({ cib: parsed.root, now: instant(0) });
  assert.deepEqual(
    nodes.map(({ name }) => name),
    ['a'],
  );
  assert.equal(options.fencingEnabled, false);
});

test('the old bundle attribute masters means promoted-max', () => {
  const bundle = `<bundle id="b"><podman image="i" masters="2"/><network ip-range-start="10.0.0.1"/>${PRIMITIVE}</bundle>`;
  const { children = [] } = readStatus({ resources: bundle }).resourceById.get('b') ?? {};
  assert.equal(children.filter(({ id }) => /^b-podman-\d$/.test(id)).length, 2);
});

test('rules are evaluated in the time zone of the host', () => {
  const parsed = parseXml(
    '<cib><configuration><crm_config><cluster_property_set id="office-hours"><rule id="r" score="0">' +
      '<date_expression id="e" operation="date_spec"><date_spec id="s" hours="9-16"/></date_expression></rule>' +
      '<nvpair id="m" name="maintenance-mode" value="true"/></cluster_property_set></crm_config></configuration></cib>',
  );
  assert.ok(parsed.ok);
  const now = instant(Date.UTC(2026, 0, 1, 8));
  const isInMaintenance = (zoneOffset: number) =>
    readClusterStatus({ cib: parsed.root, now, timeZone: () => zoneOffset }).options.maintenanceMode;
  assert.equal(isInMaintenance(0), false);
  assert.equal(isInMaintenance(60), true);
});

const EXPIRING = PRIMITIVE.replace(
  '/>',
  '><meta_attributes id="t"><nvpair id="t-f" name="failure-timeout" value="1s"/></meta_attributes></primitive>',
);
const oldMigration = (text: string) =>
  text.replace('/>', ' migrate_source="a" migrate_target="b" last-rc-change="1"/>');
const PENDING_ARRIVAL = oldMigration(record('migrate_from', 193, -1)).replace(
  'op-status="0"',
  'op-status="-1"',
);

test('a failed migration expires only when the target has no pending record of it', () => {
  const a = history(record('start', 0), oldMigration(record('migrate_to', 1, 2)));
  for (const resources of [EXPIRING, `<clone id="c">${EXPIRING}</clone>`]) {
    const hasFailed = (b: string) =>
      [...readStatus({ resources, a, b }).resourceById.values()].some(({ flags }) => flags.failed);
    assert.equal(hasFailed(history(record('monitor', 7), PENDING_ARRIVAL)), true, resources);
    assert.equal(hasFailed(history(record('monitor', 7))), false, resources);
  }
});

test('a pending migrate_from does not expire after the source has stopped the resource', () => {
  const a = history(oldMigration(record('migrate_to', 0, 2)), record('stop', 0, 3));
  const b = history(record('monitor', 7), PENDING_ARRIVAL);
  assert.deepEqual(activeOn(readStatus({ resources: EXPIRING, a, b }), 'r'), ['b']);
});

test('after a second migration, the source is not active while its stop has no result', () => {
  const migration = (operation: string, call: number, source: string, target: string) =>
    record(operation, 0, call).replace('/>', ` migrate_source="${source}" migrate_target="${target}"/>`);
  const pendingStop = record('stop', 193, -1).replace('op-status="0"', 'op-status="-1"');
  const a = history(
    migration('migrate_to', 1, 'a', 'b'),
    record('stop', 0, 2),
    migration('migrate_from', 3, 'b', 'a'),
  );
  const b = history(
    migration('migrate_from', 1, 'a', 'b'),
    migration('migrate_to', 2, 'b', 'a'),
    pendingStop,
  );
  for (const stateOfB of [ONLINE, LOST])
    assert.deepEqual(activeOn(readStatus({ resources: PRIMITIVE, a, b, stateOfB }), 'r'), ['a']);
});

test('a pending start on a lost node does not repeat the start of a resource that needs no fencing', () => {
  const resources = `${PRIMITIVE.replace('/>', '>')}<meta_attributes id="m">${option('requires', 'quorum')}</meta_attributes></primitive>`;
  const b = history(record('start', 193, -1).replace('op-status="0"', 'op-status="-1"'));
  const isPending = (stateOfB: string) =>
    readStatus({ resources, b, stateOfB }).resourceById.get('r').flags.startPending;
  assert.equal(isPending(ONLINE), true);
  assert.equal(isPending(LOST), false);
});
