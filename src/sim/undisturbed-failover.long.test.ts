/** Neither an unrelated event nor the return of the fenced host delays a failover. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ExclusivityChecker } from './checkers/exclusivity.ts';
import { ProgressChecker } from './checkers/progress.ts';

const DATABASE = `primitive db ocf:heartbeat:redis op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted
clone dbs db meta promotable=true notify=true
primitive address ocf:heartbeat:IPaddr2 op monitor interval=5s
colocation with-primary inf: address dbs:Promoted
order after-primary Mandatory: dbs:promote address:start
`;

const NOTIFICATION_MS = 3000;
/** Each abort costs a scheduler run, and the return of a host also an agreement on the CIB. */
const TOLERANCE_SECONDS = 1;

interface Scene {
  readonly cluster: HealingCluster;
  /** The node of the primary, which is not the DC. */
  readonly primary: string;
  readonly successor: string;
  /** The third node. */
  readonly dc: string;
}

/** The notifications and the probes are slow. A fenced host stays off until the test switches it on. */
function createScene(configuration = ''): Scene {
  const cluster = new HealingCluster(DATABASE + configuration);
  const { world } = cluster;
  const dc = cluster.dc.member.name;
  const [primary = '', successor = ''] = ['n1', 'n2', 'n3'].filter(name => name !== dc);
  const setScore = (node: string, score: number): void =>
    cluster.change(`node ${node.slice(1)}: ${node} attributes master-db=${score}`);
  setScore(primary, 10);
  setScore(successor, 10);
  cluster.run(10_000);
  assert.deepEqual(cluster.locate('address'), [primary]);

  for (const node of world.nodes) node.reset = () => node.powerOff();
  cluster.inject({
    service: /.*/,
    actions: ['notify', 'probe'],
    duration: NOTIFICATION_MS,
    monitorFailureShare: 0,
  });
  world.addChecker(new ExclusivityChecker(world, new Map([['db', { copies: 3, promoted: 1 }]])));
  world.addChecker(new ProgressChecker(world));
  cluster.runs.length = 0;
  return { cluster, primary, successor, dc };
}

function changeAttributeEachSecond({ cluster }: Scene): void {
  const { world, dc } = cluster;
  const change = (): void => {
    const request = { kind: 'attribute', operation: 'update', name: 'load', value: `${world.now}` } as const;
    dc.supervisor?.request(request, 'crm_attribute', () => {});
    world.queue.schedule(1000, change);
  };
  change();
}

/** Returns the seconds until the start of the address. */
function timeRecovery({ cluster }: Scene): number {
  const [start] = cluster.time(120_000, /^start address/);
  return start?.seconds ?? assert.fail('the address has not started');
}

function timeFailover(scene: Scene): number {
  scene.cluster.node(scene.primary).powerOff();
  return timeRecovery(scene);
}

const listNotifications = ({ cluster, dc }: Scene): readonly string[] =>
  cluster.runs
    .filter(({ action, node }) => action === 'notify' && node === dc)
    .map(({ parameters }) => `${parameters.CRM_meta_notify_type}-${parameters.CRM_meta_notify_operation}`);

const CAUSES: Readonly<Record<string, (scene: Scene) => void>> = {
  'the loss of the primary': ({ cluster, primary }) => cluster.node(primary).powerOff(),
  'a crash of the primary': ({ cluster, primary }) => cluster.kill('db', primary),
  'a standby of the primary': ({ cluster, primary }) => cluster.change(`standby ${primary}`),
};

for (const [title, cause] of Object.entries(CAUSES))
  test(`after ${title}, an attribute that changes each second repeats no notification`, () => {
    const [calm, busy] = [createScene(), createScene()];
    changeAttributeEachSecond(busy);
    const [calmSeconds = 0, busySeconds = 0] = [calm, busy].map(scene => {
      cause(scene);
      return timeRecovery(scene);
    });

    assert.deepEqual(listNotifications(busy), listNotifications(calm));
    assert.ok(busySeconds < calmSeconds + 2 * TOLERANCE_SECONDS, `${busySeconds} s, not ${calmSeconds} s`);
  });

test('a notification is repeated if the plan that it has announced changes', () => {
  const scene = createScene();
  const { cluster, primary, dc } = scene;
  cluster.change(`standby ${primary}`);
  cluster.run(10_000, () => listNotifications(scene).length > 0);
  cluster.change(`node ${dc.slice(1)}: ${dc} attributes master-db=100`);
  timeRecovery(scene);
  assert.deepEqual(listNotifications(scene).slice(0, 3), ['pre-demote', 'pre-demote', 'post-demote']);
});

test('each restart of an instance has all its notifications', () => {
  const scene = createScene();
  const restart = ['pre-stop', 'post-stop', 'pre-start', 'post-start'];
  changeAttributeEachSecond(scene);
  for (let i = 0; i < 2; i += 1) {
    scene.cluster.kill('db', scene.successor);
    scene.cluster.run(30_000);
  }
  assert.deepEqual(listNotifications(scene), [...restart, ...restart]);
});

/** The host boots so long after its fencing. Corosync can run long before `pacemakerd`. */
function bootAfterFencing(
  { cluster, primary }: Scene,
  { bootMs, daemonMs }: Record<'bootMs' | 'daemonMs', number>,
): void {
  const { queue } = cluster.world;
  const node = cluster.node(primary);
  const startSupervisor = node.startSupervisor.bind(node);
  node.startSupervisor = () => void queue.schedule(daemonMs, startSupervisor);
  cluster.watch({ powerSwitchedOff: () => void queue.schedule(bootMs, () => node.powerOn()) });
}

for (const daemonMs of [0, 20_000])
  test(`a fenced host whose pacemakerd needs ${daemonMs / 1000} s delays no start, whenever it returns`, () => {
    const withoutReturn = timeFailover(createScene());
    for (let bootMs = 1; bootMs < withoutReturn * 1000; bootMs += 1500) {
      const scene = createScene();
      const { cluster, primary, successor } = scene;
      bootAfterFencing(scene, { bootMs, daemonMs });
      const seconds = timeFailover(scene);

      const times = `boot after ${bootMs} ms: ${seconds} s, not ${withoutReturn} s`;
      assert.ok(seconds < withoutReturn + TOLERANCE_SECONDS, times);
      assert.deepEqual(cluster.listRuns('address'), [`start ${successor}`]);
      assert.deepEqual(cluster.fenced, [primary]);
      assert.equal(cluster.locate('db').length, 3, 'the host gets its instance back');
    }
  });

/** Runs until the fenced host has joined again. The failover has not ended by then. */
function returnDuringFailover(scene: Scene): void {
  const { cluster, primary } = scene;
  bootAfterFencing(scene, { bootMs: 3000, daemonMs: 0 });
  cluster.node(primary).powerOff();
  cluster.run(20_000, () => cluster.fenced.length > 0);
  cluster.run(6000);
  const { online, pending } = cluster.status.nodeByName.get(primary) ?? assert.fail();
  assert.deepEqual(
    { online, pending, address: cluster.locate('address') },
    { online: true, pending: false, address: [] },
  );
}

test('a service that the returned host has started by itself is found after the failover', () => {
  const scene = createScene('primitive cron ocf:heartbeat:Dummy meta target-role=Stopped');
  const { cluster, primary } = scene;
  returnDuringFailover(scene);
  cluster.world.truth.set('cron', cluster.node(primary).member.name, 'started');
  cluster.run(30_000);
  assert.deepEqual(cluster.listRuns('cron'), [`stop ${primary}`]);
});

test('a machine migrates to the returned host during the failover, and is not stopped', () => {
  const scene = createScene(
    'primitive vm ocf:heartbeat:VirtualDomain meta allow-migrate=true target-role=Stopped',
  );
  const { cluster, primary, successor, dc } = scene;
  cluster.change(`location not-there vm -inf: ${successor}\nlocation here vm 5: ${dc}`);
  cluster.change('start vm');
  cluster.run(5000);
  returnDuringFailover(scene);
  cluster.change(`location here vm -inf: ${dc}`);
  cluster.run(30_000);
  assert.deepEqual(cluster.listRuns('vm'), [
    `start ${dc}`,
    `migrate_to ${dc}`,
    `migrate_from ${primary}`,
    `stop ${dc}`,
  ]);
});

test('a long recovery keeps the returned host idle for one minute at most', () => {
  const scene = createScene('primitive local ocf:heartbeat:Dummy\nop_defaults timeout=600s');
  const { cluster, primary } = scene;
  cluster.change(`location only-there local rule -inf: #uname ne ${primary}`);
  cluster.run(5000);
  cluster.inject({
    service: 'db',
    actions: ['promote'],
    duration: 300_000,
    promoteFailureShare: 0,
    hasStorage: true,
  });
  returnDuringFailover(scene);
  const [start] = cluster.time(120_000, /^start local/);
  assert.ok(start !== undefined && start.seconds > 55 && start.seconds < 70, `after ${start?.seconds} s`);
});

test('after the failover, a start waits for the join and the probe of the returning host', () => {
  const scene = createScene('primitive web ocf:heartbeat:nginx meta target-role=Stopped');
  const { cluster, primary } = scene;
  bootAfterFencing(scene, { bootMs: 130_000, daemonMs: 40_000 });
  timeFailover(scene);
  cluster.run(30_000);
  assert.equal(cluster.status.nodeByName.get(primary)?.pending, true);
  cluster.change('start web');
  assert.equal(cluster.record(60_000, / web /)[0], `probe web ${primary}`);
});

test('a host that is lost again during the failover is fenced again', () => {
  const scene = createScene();
  const { cluster, primary, successor } = scene;
  returnDuringFailover(scene);
  timeFailover(scene);
  assert.deepEqual(cluster.fenced, [primary, primary]);
  assert.deepEqual(cluster.locate('address'), [successor]);
});
