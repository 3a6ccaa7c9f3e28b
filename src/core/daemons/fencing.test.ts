/** Fencing by all daemons of a cluster together with the scheduler. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SmallCluster } from '../../../test/support/clusters/small-cluster.ts';
import { TEST_HOST } from '../../../test/support/machines/host-properties.ts';
import { type Duration, seconds } from '../base/time.ts';
import { schedule } from '../scheduler/schedule.ts';
import { attribute, element, walk } from '../xml/element.ts';
import { parseXml } from '../xml/parse.ts';

interface Configuration {
  readonly properties?: Readonly<Record<string, string>>;
  readonly resources: string;
}

/** A cluster of `a` and `b` whose agents report the real state of the services. */
function startCluster({ properties = {}, resources }: Configuration): SmallCluster {
  const pairs = Object.entries({ 'no-quorum-policy': 'ignore', 'startup-fencing': 'false', ...properties });
  const options = pairs.map(([name, value]) => `<nvpair id="o-${name}" name="${name}" value="${value}"/>`);
  const parsed = parseXml(
    '<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>' +
      `<cluster_property_set id="o">${options.join('')}</cluster_property_set></crm_config>` +
      '<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>' +
      `<resources>${resources}</resources><constraints/></configuration><status/></cib>`,
  );
  assert.ok(parsed.ok);
  const cluster = new SmallCluster(
    ['a', 'b'],
    parsed.root,
    (cib, transition, now) => schedule({ cib, transition, now }).graph,
  );
  const active = new Set<string>();
  cluster.agent = (node, resource, action) => {
    if (resource === 'switch') return 0;
    const copy = `${resource} ${node}`;
    if (action === 'start') active.add(copy);
    if (action === 'stop') active.delete(copy);
    return action !== 'monitor' || active.has(copy) ? 0 : 7;
  };
  cluster.run(10_000);
  return cluster;
}

const fenceDevice = (meta = ''): string =>
  `<primitive id="switch" class="stonith" type="fence_x">${meta}` +
  '<instance_attributes id="p"><nvpair id="p-h" name="pcmk_host_list" value="a b"/></instance_attributes></primitive>';

const countRuns = (cluster: SmallCluster, run: string): number =>
  cluster.nodes.flatMap(({ agentRuns }) => agentRuns).filter(agentRun => agentRun === run).length;

test('priority-fencing-delay delays the fencing of the node with the more important resources only', () => {
  for (const [lostNode, survivor, delay] of [
    ['a', 'b', 15_000],
    ['b', 'a', 0],
  ] as const) {
    const cluster = startCluster({
      properties: { 'priority-fencing-delay': '15s' },
      resources: `${fenceDevice()}<primitive id="database" class="ocf" provider="x" type="y">
        <meta_attributes id="m"><nvpair id="m-p" name="priority" value="10"/>
        <nvpair id="m-s" name="resource-stickiness" value="100"/></meta_attributes></primitive>`,
    });
    const database = cluster.node('a').agentRuns.includes('database start') ? 'a' : 'b';
    assert.equal(database, 'a');
    const stopped = cluster.now;
    cluster.killNode(lostNode);
    while (countRuns(cluster, 'switch reboot') === 0) cluster.run(100);
    const waited = cluster.now - stopped;
    assert.ok(waited >= delay && waited < delay + 2000, `${survivor} fences ${lostNode} after ${waited} ms`);
  }
});

test('a node is unfenced once, and again after it has restarted', () => {
  const cluster = startCluster({
    resources: `${fenceDevice(
      '<meta_attributes id="m"><nvpair id="m-p" name="provides" value="unfencing"/></meta_attributes>',
    )}<clone id="c"><primitive id="disk" class="ocf" provider="x" type="y"/></clone>`,
  });
  cluster.run(60_000);
  assert.equal(countRuns(cluster, 'switch on'), 2);
  const cib = cluster.node('a').supervisor?.controller.cib;
  const names = [...walk(cib ?? { name: '', attributes: [], children: [] })].map(element =>
    attribute(element, 'name'),
  );
  for (const name of ['#node-unfenced', '#digests-all', '#digests-secure']) {
    assert.equal(names.filter(other => other === name).length, 2, name);
  }
  cluster.killNode('b');
  cluster.run(10_000);
  cluster.startNode('b');
  cluster.run(60_000);
  assert.equal(countRuns(cluster, 'switch on'), 3);
});

/** The cluster of `a` and `b` after the loss of `b`, which takes the quorum away. */
function loseQuorum(properties: Readonly<Record<string, string>>, watchdogTimeout?: Duration): SmallCluster {
  const cluster = startCluster({ properties, resources: fenceDevice() });
  cluster.host = { ...TEST_HOST, watchdogTimeout };
  cluster.run(1000);
  cluster.killNode('b');
  cluster.run(1000);
  return cluster;
}

const isRunning = (cluster: SmallCluster, name: string): boolean =>
  cluster.node(name).supervisor !== undefined;

test('with no-quorum-policy=fence a node that loses quorum is reset at once, if it has a watchdog', () => {
  const policy = { 'no-quorum-policy': 'suicide' };
  assert.equal(isRunning(loseQuorum(policy, seconds(5)), 'a'), false);
  assert.equal(isRunning(loseQuorum({ 'no-quorum-policy': 'stop' }, seconds(5)), 'a'), true);
  const withoutWatchdog = loseQuorum(policy);
  withoutWatchdog.run(5000);
  assert.equal(countRuns(withoutWatchdog, 'switch reboot'), 1);
});

test('a node whose watchdog is too slow for fencing-watchdog-timeout leaves the cluster', () => {
  for (const [watchdogTimeout, isMember] of [
    [seconds(5), true],
    [seconds(30), false],
  ] as const) {
    const cluster = startCluster({ resources: fenceDevice() });
    cluster.host = { ...TEST_HOST, watchdogTimeout };
    cluster.run(30_000);
    const option = element('nvpair', { id: 'o-w', name: 'fencing-watchdog-timeout', value: '10s' });
    const input = element('crm_config', {}, [element('cluster_property_set', { id: 'o' }, [option])]);
    cluster.request('b', { kind: 'cib', operation: 'modify', section: 'crm_config', input });
    cluster.run(30_000);
    assert.equal(isRunning(cluster, 'b'), isMember);
  }
});

test('of the nodes without sbd, only those that a device fence_watchdog names leave the cluster', () => {
  const list =
    '<instance_attributes id="p"><nvpair id="h" name="pcmk_host_list" value="B"/></instance_attributes>';
  const cluster = startCluster({
    properties: { 'fencing-watchdog-timeout': '10s' },
    resources: `${fenceDevice()}<primitive id="watchdog" class="stonith" type="fence_watchdog">${list}</primitive>`,
  });
  cluster.run(60_000);
  assert.equal(isRunning(cluster, 'a'), true);
  assert.equal(isRunning(cluster, 'b'), false);
});
