/** The checkers that compare decisions with faults, on a running cluster whose DC gets a wrong input. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../core/base/random.ts';
import { attribute, withAttribute, withChildren, type XmlElement } from '../../core/xml/element.ts';
import type { Bug } from '../bugs.ts';
import { exchangeHost } from '../host-changes.ts';
import { type ConstraintSpec, drawSettings, type PrimitiveSpec, type Settings } from '../settings.ts';
import { NO_FAILURES } from '../world/agents.ts';
import type { SimNode } from '../world/node.ts';
import { World } from '../world/world.ts';
import { ConstraintOrderChecker } from './constraint-order.ts';
import { isWorking, Outages } from './outages.ts';
import { Plans } from './plans.ts';
import { findRecoveryProblems } from './recovery.ts';
import { UnjustifiedFencingChecker } from './unjustified-fencing.ts';
import { UnjustifiedStopChecker } from './unjustified-stop.ts';

type Distortion = (xml: XmlElement) => XmlElement;

const primitive = (id: string): PrimitiveSpec => ({
  ...{ kind: 'primitive', id, monitorInterval: 5000, migratable: false },
  ...{ stickiness: 100, migrationThreshold: 0, onFail: 'restart' },
});

function createSettings(constraints: readonly ConstraintSpec[]): Settings {
  const drawn = drawSettings(1, 4);
  return {
    ...drawn,
    ...{
      fencingAction: 'reboot',
      fenceDevices: 'one',
      noQuorumPolicy: 'stop',
      unfencing: false,
      watchdogs: false,
    },
    ...{ resources: [primitive('db'), primitive('web')], constraints, diskDelay: 3 },
    quorum: { votes: [1, 1, 1, 1], option: 'none' },
    times: { ...drawn.times, jitter: 1, slowShare: 0 },
    agents: { ...NO_FAILURES, monitor: 40, start: 1000, stop: 100 },
    fencing: { duration: 300, slowShare: 0, hangShare: 0, failureShare: 0, lostReplyShare: 0 },
    features: {
      ...drawn.features,
      ...{ failureTimeout: 0, placement: 'default', onFail: 'default', ticketLossPolicy: 'none' },
    },
  };
}

function startCluster(constraints: readonly ConstraintSpec[] = []) {
  let distortion: Distortion | undefined;
  const apply = (xml: XmlElement): XmlElement =>
    distortion === undefined ? xml : distortion(withChildren(xml, xml.children.map(apply)));
  const bug: Bug = {
    name: 'wrong-input',
    description: '',
    supervisorEffect: effect =>
      effect.kind === 'compute-transition' ? [{ ...effect, cib: apply(effect.cib) }] : [effect],
  };
  const world = new World({ settings: createSettings(constraints), bug });
  const facts = { outages: new Outages(world), plans: new Plans(world) };
  for (const checker of [
    ...Object.values(facts),
    new UnjustifiedFencingChecker(world, facts),
    new UnjustifiedStopChecker(world, facts),
    new ConstraintOrderChecker(world, facts.plans),
  ])
    world.addChecker(checker);
  for (const node of world.nodes) node.powerOn();
  world.queue.runFor(70_000);
  const dc = world.nodes.find(({ supervisor }) => supervisor?.process.state.controller.dcState) as SimNode;
  return {
    world,
    others: world.nodes.filter(node => node !== dc) as [SimNode, SimNode, SimNode],
    nodeOf: (service: string) => world.findNode([...world.truth.activeOn(service).keys()].join()) as SimNode,
    /** From now on, the scheduler gets a wrong CIB. A changed attribute makes it run. */
    distort: (change: Distortion) => {
      distortion = change;
      dc.supervisor?.request({ kind: 'attribute', operation: 'update', name: 'x', value: '1' }, '', () => {});
    },
    run: (seconds: number) => world.queue.runFor(seconds * 1000),
  };
}

const takeForLost =
  ({ member }: SimNode): Distortion =>
  xml =>
    xml.name === 'node_state' && attribute(xml, 'uname') === member.name
      ? withAttribute(withAttribute(xml, 'in_ccm', 'false'), 'expected', 'member')
      : xml;

const takeForChanged =
  (resource: string): Distortion =>
  xml =>
    attribute(xml, 'id') === `${resource}-params-setting` ? withAttribute(xml, 'value', 'b') : xml;

const removeOrderings: Distortion = xml => (xml.name === 'constraints' ? withChildren(xml, []) : xml);

const FENCING = { checker: 'unjustified-fencing' };
const STOP = { checker: 'unjustified-stop' };

test('the fault of one node is a cause for its fencing, but not for that of another node', () => {
  const { world, others, distort, run } = startCluster();
  others[0].reset(6000);
  run(15);
  assert.deepEqual(world.verdicts.counts['unjustified-fencing'], { judged: 1 });
  distort(takeForLost(others[1]));
  assert.throws(() => run(20), FENCING);
});

test('a fault that has ended is no cause for a fencing', () => {
  const { others, distort, run } = startCluster();
  others[0].reset(6000);
  run(60);
  distort(takeForLost(others[0]));
  assert.throws(() => run(5), FENCING);
});

test('a node that the DC has recorded as down must not be fenced', () => {
  const { others, distort, run } = startCluster();
  others[0].supervisor?.handle({ kind: 'shut-down' });
  run(10);
  distort(takeForLost(others[0]));
  assert.throws(() => run(5), { ...FENCING, message: /recorded as down/ });
});

test('the failure of one service is no cause for the stop of another one, or for its own stop later', () => {
  for (const [stopped, seconds] of [
    ['web', 7],
    ['db', 30],
  ] as const) {
    const { world, nodeOf, distort, run } = startCluster();
    world.truth.set('db', nodeOf('db').member.name, undefined);
    run(seconds);
    assert.deepEqual(world.verdicts.counts['unjustified-stop'], { judged: 1 });
    distort(takeForChanged(stopped));
    assert.throws(() => run(5), STOP);
  }
});

test('a restart of all pacemakerd is no cause for a stop', () => {
  const { world, distort, run } = startCluster();
  distort(xml => (world.now > 70_100 ? takeForChanged('db')(xml) : xml));
  for (const node of world.nodes) node.endSupervisor(false);
  assert.throws(() => run(40), STOP);
});

test('orderings are checked during a failover', () => {
  const ordering = { kind: 'order', first: 'web', second: 'db', score: 'INFINITY' } as const;
  const together = { ...ordering, kind: 'colocation' } as const;
  for (const isIgnored of [false, true]) {
    const { world, nodeOf, distort, run } = startCluster([ordering, together]);
    if (isIgnored) distort(removeOrderings);
    nodeOf('db').reset(60_000);
    if (isIgnored) assert.throws(() => run(30), { checker: 'constraint-order' });
    else {
      run(30);
      assert.deepEqual(world.verdicts.counts['constraint-order'], { judged: 2 });
    }
  }
});

test('a frozen host may make one start out of order, if that was planned before the freeze', () => {
  const { world, nodeOf } = startCluster([{ kind: 'order', first: 'db', second: 'web', score: 'INFINITY' }]);
  const host = nodeOf('web');
  host.freeze();
  const startAfterStop = (computedAt: number, starts: number) => {
    const findFor = ({ action }) => ({
      computedAt,
      membership: { quorate: action === 'start', members: [], peers: [] },
    });
    const checker = new ConstraintOrderChecker(world, { findFor });
    const run = { node: host.member.name, parameters: {} };
    checker.actionStarted({ ...run, service: 'db', action: 'stop' });
    checker.actionEnded({ ...run, service: 'db', action: 'stop' }, 0);
    for (let i = 0; i < starts; i += 1) checker.actionStarted({ ...run, service: 'web', action: 'start' });
  };
  startAfterStop(world.now, 1);
  assert.throws(() => startAfterStop(world.now, 2), { checker: 'constraint-order' });
  assert.throws(() => startAfterStop(world.now + 1, 1), { checker: 'constraint-order' });
});

test('the cluster has recovered from a broken node when the others run its services', () => {
  const { world, nodeOf, run } = startCluster();
  const node = nodeOf('db');
  assert.deepEqual(findRecoveryProblems(world, node), [`services are still active on ${node.member.name}`]);
  world.keptPoweredOff.add(node.index);
  node.powerOff();
  assert.notDeepEqual(findRecoveryProblems(world, node), []);
  run(30);
  assert.deepEqual(findRecoveryProblems(world, node), []);
});

test('nodes that could not agree on a CIB for minutes are not fenced for their late join', () => {
  const { world, others, run } = startCluster();
  const [added, absent] = others;
  exchangeHost(added, 'foreign', new Random(1));
  world.queue.runFor(60_000, () => !added.isInstalled);
  absent.supervisor?.handle({ kind: 'shut-down' });
  run(150);
  const states = () => world.nodes.flatMap(({ supervisor }) => supervisor?.process.state.controller ?? []);
  assert.ok(states().every(({ cibAgreed }) => !cibAgreed));
  absent.startSupervisor();
  world.queue.runFor(30_000, () => {
    assert.ok(states().every(({ joinLimits }) => ![...joinLimits.values()].includes('overdue')));
    return false;
  });
  assert.ok(world.nodes.every(isWorking));
});
