import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FencerCluster } from '../../../../test/support/machines/fencer-cluster.ts';
import { seconds } from '../../base/time.ts';
import { nodeName } from '../../model/names.ts';
import { attribute, element } from '../../xml/element.ts';

function register(cluster: FencerCluster, id: string, parameters: Record<string, string>): void {
  const device = element('st_device_id', { id, agent: 'fence_x' }, [element('attributes', parameters)]);
  cluster.sendRequest('n1', { operation: 'register-device', device });
}

function readLastReply({ replies }: FencerCluster, name: string) {
  const reply = replies.at(-1);
  return reply?.ok ? reply.output?.children.map(child => attribute(child, name)) : reply?.refusal;
}

test('a request gets the spelling that the cluster has for its target', () => {
  const cib = '<cib><configuration><nodes><node id="3" uname="n3"/></nodes></configuration></cib>';
  const cluster = new FencerCluster({ cib, nodes: ['n1', 'n2'] });
  for (const target of ['N2', 'N3'])
    cluster.sendRequest('n1', { operation: 'fence', target: nodeName(target), action: 'off' });
  assert.deepEqual(cluster.finishAllAgents(), ['n1 switch off n2', 'n1 switch off n3']);
  cluster.sendRequest('n2', { operation: 'history', target: nodeName('N3') });
  assert.deepEqual(readLastReply(cluster, 'target'), ['n3']);
  cluster.sendRequest('n2', { operation: 'clear-history', target: nodeName('N3') });
  cluster.sendRequest('n1', { operation: 'history' });
  assert.deepEqual(readLastReply(cluster, 'target'), ['n2']);
});

test('only a success of the same action for the same target within the tolerance replaces a fencing', () => {
  const cluster = new FencerCluster({ nodes: ['n1'] });
  const fence = (target: string, action: 'off' | 'reboot', exitStatus = 0) => {
    cluster.sendRequest('n1', {
      operation: 'fence',
      target: nodeName(target),
      action,
      tolerance: seconds(30),
    });
    const isFenced = cluster.runningAgents.length > 0;
    while (cluster.runningAgents.length > 0) cluster.finishAgent(exitStatus);
    return isFenced;
  };
  assert.equal(fence('n3', 'off', 1), true);
  assert.equal(fence('n3', 'off'), true);
  assert.equal(fence('N3', 'off'), false);
  assert.equal(fence('n3', 'reboot'), true);
  assert.equal(fence('n2', 'off'), true);
  cluster.advanceTo(cluster.now + 30_001);
  assert.ok(fence('n3', 'off'));
});

test('the devices for a target are those whose host list, list or status has it', () => {
  const cluster = new FencerCluster({ devices: [] });
  register(cluster, 'static', { pcmk_host_list: 'a,b' });
  register(cluster, 'other', { pcmk_host_list: 'b' });
  register(cluster, 'list', { prints: 'a' });
  register(cluster, 'status', { pcmk_host_check: 'status' });
  cluster.sendRequest('n1', { operation: 'devices', target: nodeName('a') });
  cluster.advanceTo(30_000);
  assert.deepEqual(cluster.finishAllAgents(), ['n1 list list', 'n1 status status a']);
  assert.deepEqual(readLastReply(cluster, 'id'), ['static', 'list', 'status']);
});

test('a device is tested with monitor, then with list, until it is removed', () => {
  const cluster = new FencerCluster({ devices: [] });
  const query = (fails: string) => {
    register(cluster, 'd', { fails });
    cluster.sendRequest('n1', { operation: 'query-device', device: 'd', timeout: seconds(5) });
    assert.equal(cluster.runningAgents[0]?.action.timeout, 5000);
    return [...cluster.finishAllAgents().map(call => call.split(' ')[2]), cluster.takeAnswers().at(-1)].join(
      ' ',
    );
  };
  assert.equal(query(''), 'monitor ok');
  assert.equal(query('monitor'), 'monitor monitor list ok');
  assert.equal(query('monitor list'), 'monitor monitor list list failed');
  cluster.sendRequest('n1', { operation: 'remove-device', device: 'd' });
  cluster.sendRequest('n1', { operation: 'query-device', device: 'd' });
  assert.deepEqual(cluster.takeAnswers(), ['ok', 'no-such-object']);
});

test('the targets of a device are its configured hosts, or else those that its agent lists', () => {
  const cluster = new FencerCluster();
  cluster.sendRequest('n1', { operation: 'list-targets', device: 'switch' });
  assert.deepEqual(readLastReply(cluster, 'name'), ['n1', 'n2', 'n3']);
  register(cluster, 'd', { pcmk_host_check: 'status', pcmk_host_map: 'n2:vm-2', prints: 'VM-2,\nvm-9,' });
  cluster.sendRequest('n1', { operation: 'list-targets', device: 'd' });
  cluster.finishAllAgents();
  assert.deepEqual(readLastReply(cluster, 'name'), ['n2', 'vm-9']);
});

test('a user without privileges can query, but cannot change devices or levels', () => {
  const cluster = new FencerCluster();
  const level = element('fencing-level', { target: 'n3', index: 1, devices: 'x' });
  for (const body of [
    { operation: 'register-device', device: element('st_device_id', { id: 'x', agent: 'fence_x' }) },
    { operation: 'remove-device', device: 'switch' },
    { operation: 'register-level', level },
    { operation: 'remove-level', level },
    { operation: 'history' },
  ] as const) {
    const identity = { user: 'guest', groups: ['haclient'] };
    cluster.feed(nodeName('n1'), {
      kind: 'client-request',
      client: 1,
      request: 1,
      identity,
      body: { kind: 'fencer', ...body },
    });
  }
  assert.deepEqual(cluster.takeAnswers(), ['denied', 'denied', 'denied', 'denied', 'ok']);
});

test('a test of a device has fencing-timeout by default, and its result is recorded', () => {
  const cluster = new FencerCluster();
  cluster.sendRequest('n1', { operation: 'query-device', device: 'switch' });
  assert.equal(cluster.runningAgents[0]?.action.timeout, 60_000);
  cluster.finishAgent(0);
  cluster.sendRequest('n1', { operation: 'devices' });
  assert.deepEqual(readLastReply(cluster, 'worked'), ['1000']);
});

test('a device needs an id and an agent, and can have its parameters as nvpairs', () => {
  const cluster = new FencerCluster({ devices: [] });
  const pair = element('nvpair', { name: 'pcmk_host_list', value: 'n2' });
  for (const attributes of [{ id: 'd' }, { agent: 'fence_x' }, { id: 'd', agent: 'fence_x' }]) {
    const device = element('device', attributes, [element('instance_attributes', {}, [pair])]);
    cluster.sendRequest('n1', { operation: 'register-device', device });
  }
  assert.deepEqual(cluster.takeAnswers(), ['invalid', 'invalid', 'ok']);
  cluster.sendRequest('n1', { operation: 'list-targets', device: 'd' });
  assert.deepEqual(readLastReply(cluster, 'name'), ['n2']);
});

test('a failed list is no empty list, and a failed test reports the failure of monitor', () => {
  const cluster = new FencerCluster({ devices: [] });
  register(cluster, 'd', { pcmk_list_retries: '1', pcmk_monitor_retries: '1' });
  const request = (operation: string, ...exitStatuses: number[]) => {
    cluster.sendRequest('n1', { operation, device: 'd' });
    for (const exitStatus of exitStatuses) cluster.finishAgent(exitStatus, 'n3');
    return cluster.replies.at(-1);
  };
  assert.equal(request('list-targets', 1).refusal, 'failed');
  assert.equal(request('query-device', 3, 4).message, 'the agent failed with exit status 3');
  assert.deepEqual(request('query-device', 3, 0), { ok: true });
});

test('a test of a device is answered if the device is removed meanwhile', () => {
  const cluster = new FencerCluster();
  cluster.sendRequest('n1', { operation: 'query-device', device: 'switch' });
  cluster.configure([]);
  cluster.finishAgent(1);
  assert.deepEqual(cluster.takeAnswers(), ['failed']);
});

test('a successful fencing counts as a test of its device, and a failed one does not', () => {
  for (const exitStatus of [0, 1]) {
    const cluster = new FencerCluster({ nodes: ['n1'] });
    cluster.requestFencing('n1', 'n3');
    while (cluster.runningAgents.length > 0) cluster.finishAgent(exitStatus);
    cluster.sendRequest('n1', { operation: 'devices' });
    assert.deepEqual(readLastReply(cluster, 'worked'), [exitStatus === 0 ? '1000' : undefined]);
    assert.deepEqual(readLastReply(cluster, 'problem'), [undefined]);
  }
});

test('with ACLs, only a user who can write the status can fence', () => {
  const grant = (user: string, kind: string) =>
    `<acl_role id="${kind}"><acl_permission id="p-${kind}" kind="${kind}" xpath="/cib"/></acl_role><acl_target id="${user}"><role id="${kind}"/></acl_target>`;
  const options =
    '<cluster_property_set id="s"><nvpair id="a" name="enable-acl" value="true"/></cluster_property_set>';
  const acls = grant('reader', 'read') + grant('writer', 'write');
  const cib = `<cib><configuration><crm_config>${options}</crm_config><acls>${acls}</acls></configuration><status/></cib>`;
  const cluster = new FencerCluster({ cib });
  const body = { kind: 'fencer', operation: 'confirm', target: 'n3' };
  for (const [node, user] of [
    ['n1', 'reader'],
    ['n1', 'writer'],
    ['n4', 'writer'],
  ])
    cluster.feed(node, {
      kind: 'client-request',
      client: 1,
      request: 1,
      identity: { user, groups: [] },
      body,
    });
  assert.deepEqual(cluster.takeAnswers(), ['denied', 'ok', 'denied']);
});

test('a tolerance of 0 accepts no earlier fencing, and a step of the clock counts only within the tolerance', () => {
  const cluster = new FencerCluster();
  const countRuns = (tolerance: number) => {
    cluster.sendRequest('n1', { operation: 'fence', target: 'n3', action: 'off', tolerance });
    return cluster.finishAllAgents().length;
  };
  cluster.feed('n1', { kind: 'clock-stepped', step: 5000 });
  cluster.advanceTo(20_000);
  assert.equal(countRuns(0), 1, 'no earlier fencing');
  assert.equal(countRuns(0), 1, 'no tolerance');
  assert.equal(countRuns(10_000), 0, 'within the tolerance');
});
