/** The decisions of the scheduler for the configuration of the recipe `stateless`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { instant } from '../../core/base/time.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { createOverview } from '../../core/health/overview.ts';
import { selectWarnings } from '../../core/health/problems.ts';
import { listUnsafeSettings } from '../../core/health/settings.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { listPlannedActions } from '../../core/rehearsal/timeline.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { selectServing } from '../outcomes/deleted-services.ts';
import { createPlan } from '../plan.ts';
import { Planner } from '../planner.ts';
import { listRefusals } from '../risks/risk.ts';

const now = instant(Date.UTC(2030, 0, 1));
const VALUES = { id: 'proxy', unit: 'haproxy', ip: '192.0.2.9', 'check-url': 'http://127.0.0.1:8404/alive' };
const WITNESS = { '#quorum': 'votes=1:1,2:1 expected=3 device=1' };

function setAttributes(cib, attributes: Record<string, Record<string, string>>) {
  const draft = new CibDraft(cib);
  for (const [node, values] of Object.entries(attributes))
    for (const [name, value] of Object.entries(values)) draft.setTransientAttribute(node, name, value);
  return draft.toCib();
}

function createCluster(nodeCount: number, attributes = {}) {
  const nodes = Array.from({ length: nodeCount }, (_, i) => `node ${i + 1}: node${i + 1}\n`).join('');
  const text = `${nodes}primitive power stonith:fence_apc\nrsc_defaults resource-stickiness=5000`;
  return setAttributes(startOnPaper(text, now).cib, { node1: attributes });
}

const fill = cib => new Planner({ cib, now }).recipe({ name: 'stateless', values: VALUES });

/** The address is on node2, which loses a tie. Both nodes serve. */
function startProxy(attributes = WITNESS) {
  const empty = setAttributes(createCluster(2, attributes), {
    node2: { ...attributes, 'proxy-serves': '1' },
  });
  const { status } = settle({ cib: load(empty, fill(empty).text), now });
  assert.equal(locate(status.cib), 'node2');
  return setAttributes(status.cib, { node1: { 'proxy-serves': '1' } });
}

const locate = cib => settle({ cib, now }).status.resourceById.get('proxy-ip').activeOn[0]?.name;

for (const [title, attributes, expected] of [
  ['the address stays while both nodes serve', {}, 'node2'],
  [
    'it leaves a node that does not serve, also with a large default stickiness',
    { node2: { 'proxy-serves': '0' } },
    'node1',
  ],
  ['it stays if no node serves', { node1: { 'proxy-serves': '0' }, node2: { 'proxy-serves': '0' } }, 'node2'],
  [
    'it avoids a serving node without a carrier',
    { node1: { 'proxy-carrier': '0' }, node2: { 'proxy-serves': '0' } },
    'node2',
  ],
])
  test(title, () => assert.equal(locate(setAttributes(startProxy(), attributes)), expected));

const listActions = cib => listPlannedActions(schedule({ cib, now }));

test('a move of the address stops and starts no program', () => {
  const actions = listActions(setAttributes(startProxy(), { node2: { 'proxy-serves': '0' } }));
  assert.deepEqual([...new Set(actions.map(({ resource }) => resource))], ['proxy-ip']);
});

const findAction = (actions, resource: string, operation: string) =>
  actions.find(action => action.resource.startsWith(resource) && action.operation === operation);

test('a restart of the program keeps the address up', () => {
  const actions = listActions(inject(startProxy(), { operations: ['proxy-unit_monitor_500@node2=7'] }, now));
  assert.ok(findAction(actions, 'proxy-unit', 'start'));
  assert.equal(findAction(actions, 'proxy-ip', 'stop'), undefined);
});

const listInputs = (actions, resource: string, operation: string) =>
  findAction(actions, resource, operation).after.map(position => actions[position].key);

test('in a standby, the address leaves before the program stops, and does not wait for that stop', () => {
  const actions = listActions(setAttributes(startProxy(), { node2: { standby: 'on' } }));
  assert.deepEqual(listInputs(actions, 'proxy-unit', 'stop'), ['proxy-ip_stop_0']);
  assert.deepEqual(listInputs(actions, 'proxy-ip', 'start'), ['proxy-ip_stop_0']);
});

for (const [title, attributes, waits] of [
  ['with a witness, the address does not wait for the fencing of a lost node', WITNESS, false],
  ['with two_node, it waits', {}, true],
])
  test(title, () => {
    const actions = listActions(inject(startProxy(attributes), { nodesFailed: ['node2'] }, now));
    assert.ok(findAction(actions, '', 'stonith'), 'the node is fenced');
    assert.deepEqual(listInputs(actions, 'proxy-ip', 'start'), waits ? ['stonith-node2-reboot'] : []);
  });

test('only a cluster with one quorum gets requires=quorum, and the others a note', () => {
  for (const cib of [createCluster(1), createCluster(2)]) {
    assert.doesNotMatch(fill(cib).text, /requires|accept/);
    assert.match(fill(cib).notes.join(), /witness/);
  }
  assert.match(fill(createCluster(3)).text, /requires=quorum/);
  assert.deepEqual(fill(createCluster(3)).notes, []);
  assert.doesNotMatch(fillNamedTemplate('stateless', VALUES).text, /requires/);
});

test('its requires=quorum is an unsafe setting only if both halves can have quorum', () => {
  const { text } = fill(createCluster(3));
  const listUnsafe = (nodes: number, configuration = text): readonly string[] => {
    const status = readClusterStatus({ cib: load(createCluster(nodes), configuration), now });
    return listUnsafeSettings(status).map(({ object }) => object);
  };

  assert.deepEqual(listUnsafe(3), []);
  assert.deepEqual(listUnsafe(2), ['proxy-ip']);
  assert.deepEqual(listUnsafe(3, text.replace('requires=quorum', 'requires=nothing')), ['proxy-ip']);
  assert.deepEqual(listUnsafe(3, text.replace(/^clone proxy .*/m, '$& meta promotable=true')), ['proxy-ip']);
});

test('a deletion is confirmed by the name of the service, and not at all for its watch', () => {
  const watch = ['proxy-carrier', 'proxy-carrier-watch'];
  const deleted = [...watch, 'proxy-ip', 'proxy', 'proxy-unit'];
  const cib = startProxy();

  assert.deepEqual(selectServing(cib, { deleted, active: deleted }), ['proxy', 'proxy-ip', 'proxy-unit']);
  assert.deepEqual(selectServing(cib, { deleted, active: watch }), []);
  assert.deepEqual(selectServing(cib, { deleted: watch, active: watch }), watch);
});

test('the cluster has no warning', () => {
  const { status } = settle({ cib: startProxy(), now });
  assert.deepEqual(selectWarnings(createOverview(status, []).problems), []);
});

test('an IPv4 address repeats its announcement, and an IPv6 address starts beside its duplicate', () => {
  const readParameters = ip =>
    /IPaddr2 params (.*) \\/.exec(fillNamedTemplate('stateless', { ...VALUES, ip }).text)[1];
  assert.equal(readParameters('192.0.2.9'), 'ip=192.0.2.9 arp_count_refresh=1');
  assert.equal(readParameters('2001:db8::9/64'), 'ip=2001:db8::9 cidr_netmask=64 nodad=true');
});

test('a check of the address itself is refused, in each spelling', () => {
  const refuse = values => fillNamedTemplate('stateless', { ...VALUES, ...values }).message;
  const REFUSAL = /a spare node does not have that address/;

  assert.match(refuse({ ip: '192.0.2.9/24', 'check-url': 'tcp://192.0.2.9:80' }), REFUSAL);
  assert.match(refuse({ 'check-address': '192.0.2.9' }), REFUSAL);
  assert.match(refuse({ ip: '2001:db8::9', 'check-url': 'http://[2001:DB8:0::0.0.0.9]/' }), REFUSAL);
  assert.equal(refuse({ ip: '2001:db8::9', 'check-url': 'http://[2001:db8::9:0]/' }), undefined);
  assert.equal(refuse({ 'check-url': 'http://192.0.2.9/', 'check-address': '127.0.0.1' }), undefined);
});

test('a unit that a resource has already is refused', () => {
  const cib = startProxy();
  const refuseSecond = unit => {
    const { text } = fillNamedTemplate('stateless', { ...VALUES, id: 'second', ip: '192.0.2.10', unit });
    return listRefusals(createPlan({ cib, now }, load(cib, text)).risks).map(({ message }) => message);
  };

  assert.match(
    refuseSecond('haproxy.service').join(),
    /the resource proxy-unit has the unit haproxy already/,
  );
  assert.deepEqual(refuseSecond('nginx'), []);
});

test('the shell reads the number of nodes from its cluster', async context => {
  const { crm, takeOutput } = createBench(context);
  const words = Object.entries(VALUES).map(pair => pair.join('='));
  for (const name of ['a', 'b', 'c']) await crm('configure', 'node', name);

  assert.ok(await crm('script', 'verify', 'stateless', ...words));
  assert.match(takeOutput(), /requires=quorum/);
});
