import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Connection } from '../../client/connection.ts';
import { createRestartCall, type RestartTarget } from '../../core/cib/restart-request.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { getActiveNodes } from '../../core/report/status/resource-properties.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, element, walk } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { createCib } from '../../playground/example.ts';
import { readCib, SteeredCluster } from '../../sim/steered-cluster.ts';
import { tool } from '../crm-resource.ts';
import { executeTool } from '../shared/tool.ts';

const TEXT = `node 1: n1
node 2: n2
node 3: n3
primitive fence stonith:fence_sim
primitive ip ocf:pacemaker:Dummy
primitive fs ocf:pacemaker:Dummy meta target-role=Started
primitive web ocf:pacemaker:Dummy
group site ip fs web
primitive ping ocf:pacemaker:Dummy
clone pings ping
primitive worker ocf:pacemaker:Dummy op monitor interval=10s
clone workers worker meta globally-unique=true clone-node-max=1
primitive idle ocf:pacemaker:Dummy meta target-role=Stopped
primitive ranked ocf:pacemaker:Dummy meta 5: target-role=Started
location site-home site 100: n2
role operator read xpath:/cib write xpath:"//nvpair[@name='target-role']"
acl_target olga operator
property enable-acl=true
`;

class Bench {
  readonly cluster: SteeredCluster;
  /** Completed starts and stops, such as `stop web n2`. */
  readonly actions: string[] = [];
  readonly #seen = new Set<string>();

  constructor(text = '') {
    this.cluster = new SteeredCluster(1, createCib(`${TEXT}${text}`));
    this.cluster.run(60_000);
    this.#record();
    this.actions.length = 0;
    this.cluster.observers.add(() => this.#record());
  }

  get cib() {
    return this.cluster.world.nodes.map(readCib).find(cib => cib !== undefined) ?? element('cib');
  }

  get resources(): string {
    return ['resources', 'constraints']
      .map(name => formatXml(sectionOf(this.cib, name) ?? this.cib))
      .join('');
  }

  #lastCib = element('cib');

  #record(): void {
    if (this.cib === this.#lastCib) return;
    this.#lastCib = this.cib;
    for (const record of walk(this.cib)) {
      const [, id, operation] = /^(.*)_(start|stop)_0$/.exec(attribute(record, 'operation_key') ?? '') ?? [];
      const key = attribute(record, 'transition-magic') ?? '';
      if (id === undefined || !key.startsWith('0:0') || this.#seen.has(key)) continue;
      this.#seen.add(key);
      this.actions.push(`${operation} ${id} ${attribute(record, 'on_node')}`);
    }
  }

  findNodes(id: string): readonly string[] {
    const resource = readClusterStatus({
      cib: this.cib,
      now: this.cluster.world.node(0).clock(),
    }).resourceById.get(id);
    return resource === undefined ? [] : getActiveNodes(resource).map(({ name }) => name);
  }

  /** Sends only the request, like a client that dies afterwards. */
  request(target: RestartTarget): void {
    const call = createRestartCall(this.cib, target);
    assert.ok(call && this.cluster.request(this.cluster.world.node(0), { kind: 'cib', ...call }).ok);
  }

  /** Each request of the tool takes `stepMs` of virtual time. */
  async run(line: string, { user = 'root', stepMs = 2000, node = 0 } = {}) {
    const connection: Connection = {
      request: async request => {
        this.cluster.run(stepMs);
        return this.cluster.request(this.cluster.world.node(node), request, user);
      },
      onNotification: () => undefined,
      onClose: () => undefined,
      close: () => undefined,
    };
    let text = '';
    const write = (part: string) => {
      text += part;
    };
    const invocation = { args: line.split(' '), environment: {}, connection };
    return { exit: await executeTool(tool, { ...invocation, writeOutput: write, writeError: write }), text };
  }
}

test('a restart of a member stops the members after it, and leaves the configuration as it was', async () => {
  const bench = new Bench();
  const before = bench.resources;
  assert.deepEqual(await bench.run('--restart -r fs', { user: 'olga' }), {
    exit: 'ok',
    text: 'Waiting for 2 resources to stop:\n * fs\n * web\nWaiting for 2 resources to start again:\n * fs\n * web\n',
  });
  assert.deepEqual(bench.actions, ['stop web n2', 'stop fs n2', 'start fs n2', 'start web n2']);
  assert.equal(bench.resources, before);
});

for (const id of ['pings', 'ping']) {
  test(`--restart -r ${id} with --node restarts one instance of the clone`, async () => {
    const bench = new Bench();
    const before = bench.resources;
    assert.equal((await bench.run(`--restart -r ${id} -N n3`)).exit, 'ok');
    assert.deepEqual(bench.actions, ['stop ping n3', 'start ping n3']);
    assert.equal(bench.resources, before);
  });
}

test('a restart that cannot work is refused, and changes nothing', async () => {
  const bench = new Bench();
  await bench.run('-r web --meta -p is-managed -v false');
  const before = bench.resources;
  for (const [options, exit, message] of [
    ['-r idle', 'no-such-object', /^idle is not running anywhere/],
    ['-r ip -N n1', 'no-such-object', /^ip is not running on n1/],
    ['-r web', 'error', /^Unmanaged resources cannot be restarted/],
    ['-r site', 'error', /^Unmanaged resources cannot be restarted/],
    ['-r ping:0', 'invalid-parameter', /Cannot operate on clone resource instance 'ping:0'/],
  ] as const) {
    const result = await bench.run(`--restart ${options}`);
    assert.equal(result.exit, exit, options);
    assert.match(result.text, message);
  }
  assert.deepEqual([bench.actions, bench.resources], [[], before]);
});

test('the cluster completes restarts without the client, whatever target roles the resources have', () => {
  const bench = new Bench();
  const before = bench.resources;
  for (const resource of ['site', 'ranked', 'pings']) bench.request({ resource });
  bench.cluster.run(30_000);
  const list = (verb: string) =>
    bench.actions.flatMap(action => (action.startsWith(verb) ? [action.split(' ')[1]] : [])).sort();
  assert.deepEqual(list('stop'), ['fs', 'ip', 'ping', 'ping', 'ping', 'ranked', 'web']);
  assert.deepEqual(list('start'), list('stop'));
  assert.equal(bench.resources, before);
});

for (const index of [0, 1, 2]) {
  test(`the cluster completes a restart if node ${index + 1} dies during it`, () => {
    const bench = new Bench();
    const before = bench.resources;
    bench.request({ resource: 'site' });
    bench.cluster.run(30_000, () => bench.actions.length > 0);
    bench.cluster.world.node(index).powerOff();
    bench.cluster.run(120_000);
    assert.equal(bench.findNodes('web').length, 1);
    assert.equal(bench.resources, before);
  });
}

test('a stop by an administrator during a restart stays in force', async () => {
  const bench = new Bench();
  bench.request({ resource: 'ip' });
  assert.equal((await bench.run('-r ip --meta -p target-role -v Stopped', { stepMs: 0 })).exit, 'ok');
  bench.cluster.run(30_000);
  assert.deepEqual(bench.findNodes('ip'), []);
  assert.doesNotMatch(bench.resources, /cli-restart/);
  assert.match(bench.resources, /id="ip-meta_attributes-target-role" name="target-role" value="Stopped"/);
});

test('a request for a resource that cannot be stopped is deleted, so that it does not stop the resource later', async () => {
  const bench = new Bench();
  await bench.run('-r ranked --meta -p is-managed -v false');
  const before = bench.resources;
  bench.request({ resource: 'ranked' });
  bench.cluster.run(10_000);
  assert.deepEqual([bench.actions, bench.resources], [[], before]);
});

test('after the timeout the request is withdrawn, and the resource starts again', async () => {
  const bench = new Bench();
  const { exit, text } = await bench.run('--restart -r site --timeout 1ms', { user: 'olga', stepMs: 0 });
  assert.equal(exit, 'timeout');
  assert.match(text, /Could not complete shutdown of site/);
  bench.cluster.run(30_000);
  assert.deepEqual(bench.findNodes('web'), ['n2']);
  assert.doesNotMatch(bench.resources, /cli-restart/);
});

test('a restart that does not end names the starts that have failed', async () => {
  const bench = new Bench('location only-n2 site rule -inf: #uname ne n2');
  const { world } = bench.cluster;
  world.agentBehaviour = ({ service }) => ({
    ...world.settings.agents,
    startFailureShare: service === 'web' ? 1 : 0,
  });
  const { exit, text } = await bench.run('--restart -r web --timeout 5s');
  assert.equal(exit, 'timeout');
  assert.match(text, /remaining\n \* web\nThe start of web on n2 returned 'error'.*\n.*Timeout occurred\n$/);
});

test('--fail restarts the named instance of a unique clone', async () => {
  const bench = new Bench();
  const [node] = bench.findNodes('worker:1');
  assert.equal((await bench.run(`--fail -r worker:1 -N ${node}`)).exit, 'ok');
  bench.cluster.run(30_000);
  assert.deepEqual(bench.actions, [`stop worker:1 ${node}`, `start worker:1 ${node}`]);
});

const OPERATOR = `primitive db ocf:pacemaker:Dummy params passwd=secret
role no-secrets deny xpath:"//nvpair[@name='passwd']"
acl_target otto operator no-secrets
`;

test('a restart ends for a user from whom an ACL hides a password, on the DC and on another node', async () => {
  const bench = new Bench(OPERATOR);
  const dc = Number(attribute(bench.cib, 'dc-uuid')) - 1;
  for (const [id, node] of [
    ['web', dc],
    ['db', (dc + 1) % 3],
  ]) {
    const { exit, text } = await bench.run(`--restart -r ${id} --timeout 30s`, { user: 'otto', node });
    assert.equal(exit, 'ok', text);
    assert.ok(text.endsWith(`start again:\n * ${id}\n`), text);
  }
});

for (const [action, failure] of [
  ['start', 'startFailureShare'],
  ['monitor', 'monitorFailureShare'],
]) {
  test(`a restart fails if the ${action} fails after a while`, async () => {
    const bench =
      new Bench(`primitive shop ocf:pacemaker:Dummy op monitor interval=1h meta migration-threshold=1
location only shop rule -inf: #uname ne n1\n`);
    const { world } = bench.cluster;
    world.agentBehaviour = run => ({
      ...world.settings.agents,
      duration: 100,
      ...(run.service === 'shop' && run.action === action && { duration: 7000, [failure]: 1 }),
    });
    const { exit, text } = await bench.run('--restart -r shop --timeout 2s');
    assert.equal(exit, 'timeout', text);
  });
}

test('a restart fails if the clone returns without its primary', async () => {
  const bench = new Bench(`primitive db ocf:pacemaker:Stateful
clone dbs db meta promotable=true
location first dbs role=Promoted 100: n1
`);
  assert.match(formatXml(bench.cib), /db_promote_0/);
  const ban = { id: 'never', rsc: 'dbs', role: 'Promoted', score: '-INFINITY', node: 'n1' };
  const { cluster } = bench;
  const forbid = () => {
    if (bench.actions.length === 0) return;
    cluster.observers.delete(forbid);
    cluster.request(cluster.world.node(0), {
      kind: 'cib',
      operation: 'create',
      section: 'constraints',
      input: element('rsc_location', ban),
    });
  };
  cluster.observers.add(forbid);
  assert.equal((await bench.run('--restart -r dbs --timeout 2s')).exit, 'timeout');
});
