/** Reboots that are reported after their `off`. `SPLIT_SEEDS` sets the number of random simulations. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { ScenarioCluster } from '../../test/support/clusters/scenario-cluster.ts';
import { milliseconds } from '../core/base/time.ts';
import { findNodeProblems } from '../core/health/node-problems.ts';
import type { FencerRequest } from '../core/messages/client.ts';
import { nodeName } from '../core/model/names.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { createCib } from '../playground/example.ts';
import { run } from './run.ts';
import { readCib } from './steered-cluster.ts';
import { findDc } from './world/dc.ts';
import { type FencingBehaviour, readFencingTarget } from './world/fence-devices.ts';
import type { SimNode } from './world/node.ts';

const MINUTE = 60_000;
const TARGET = nodeName('n3');
/** An agent that ignores its first signal runs so long after a confirmation. */
const KILL_TIME = 2200;

const defineDevice = (
  id: string,
) => `primitive ${id} stonith:fence_ipmilan params method=onoff pcmk_host_check=none
location ${id}-home ${id} 10: n1
location ${id}-users ${id} rule -inf: #uname ne n1 and #uname ne n4`;

const LAYOUTS = {
  'one device': defineDevice('a'),
  'a level of two devices': `${defineDevice('a')}\n${defineDevice('b')}\nfencing_topology n3: a,b`,
};

const MISBEHAVIOURS: Readonly<Record<string, Partial<FencingBehaviour>>> = {
  fails: { failureShare: 1 },
  hangs: { hangShare: 1 },
  'answers late': { duration: 28_000 },
};

/** n2 is the DC and coordinates, n1 is the first delegate, and n3 runs `web`. */
class Cluster extends ScenarioCluster {
  /** The messages of the fencers, and the starts, effects and results of the agents that switch n3. */
  readonly steps: { readonly name: string; readonly time: number }[] = [];
  afterStep: (count: number) => void = () => {};

  constructor(devices = LAYOUTS['one device']) {
    super(
      1,
      createCib(`node 1: n1\nnode 2: n2\nnode 3: n3\nnode 4: n4\nnode 5: n5\n${ALERT}
primitive web ocf:sim:Service meta resource-stickiness=100
location web-home web 50: n3
${devices}`),
    );
    this.boot(MINUTE);
    assert.deepEqual(this.locate('web'), ['n3']);
    assert.equal(findDc(this.world)?.member.name, 'n2');
    this.#watchSteps();
  }

  #watchSteps(): void {
    const addStep = (name: string) => this.afterStep(this.steps.push({ name, time: this.world.now }));
    const switchesTarget = ({ operation, parameters }) =>
      /^(?:on|off|reboot)$/.test(operation) && readFencingTarget(parameters) === TARGET;

    this.watch({
      messageSent: (_, { to, body }) => to === 'fencer' && addStep(`message ${body.kind}`),
      executorRequested: (_, request) =>
        request.kind === 'execute' &&
        switchesTarget(request.action) &&
        addStep(`start ${request.action.operation}`),
      resultReported: (_, { action, status, exitStatus }) =>
        switchesTarget(action) &&
        addStep(
          `${action.operation} ${action.resource} ${status === 0 && exitStatus === 0 ? 'ok' : 'failed'}`,
        ),
      powerSwitchedOff: node => node === TARGET && addStep('power off'),
      actionStarted: ({ service, action }) => service === 'web' && action === 'start' && addStep('start web'),
    });

    const { on } = this.world.powerSwitches;
    Object.assign(this.world.powerSwitches, {
      on: (node: typeof TARGET) => {
        if (node === TARGET) addStep('power on');
        on(node);
      },
    });
  }

  /** Changes the next runs of an action of the devices. */
  misbehaveAt(action: string, change: Partial<FencingBehaviour>, count = 1): void {
    let remaining = count;
    this.world.fencingBehaviour = run => {
      if (run.action !== action || remaining === 0) return this.world.settings.fencing;
      remaining -= 1;
      return { ...this.world.settings.fencing, ...change };
    };
  }

  listTimes(name: string): readonly number[] {
    return this.steps.filter(step => step.name === name).map(({ time }) => time);
  }

  runUntil(name: string): void {
    this.run(5 * MINUTE, () => this.listTimes(name).length > 0);
    assert.ok(this.listTimes(name).length > 0, `no step "${name}"`);
  }

  /** Until no fencer has had any work for 40 s. */
  runUntilQuiet(): void {
    const isBusy = ({ supervisor }: SimNode): boolean => {
      const { operations, agentCalls = [] } = supervisor?.process.state.fencer ?? {};
      return (operations?.size ?? 0) + agentCalls.length > 0;
    };

    let count: number;
    do {
      count = this.steps.length;
      this.run(40_000);
      assert.ok(
        this.world.now < 20 * MINUTE,
        `no end after: ${this.steps.map(({ name }) => name).join(', ')}`,
      );
    } while (count < this.steps.length || this.world.nodes.some(isBusy));
  }

  sendToFencer(request: FencerRequest): void {
    this.node('n5').supervisor?.request(request, 'stonith_admin', () => {});
  }

  listNodeProblems(): readonly string[] {
    const cib = readCib(this.node('n5')) ?? assert.fail('n5 has no CIB');
    const status = readClusterStatus({ cib, now: this.node('n5').clock() });
    return findNodeProblems(status, { rows: [], fencing: [] }).map(({ text }) => text);
  }
}

/** Lets n3 hang, and calls `disturb` after each step in turn, each time in a new cluster. */
function sweep(
  prepare: () => Cluster,
  disturb: (cluster: Cluster) => void,
  judge: (cluster: Cluster, trace: string) => void,
): void {
  for (let step = 1; ; step += 1) {
    const cluster = prepare();
    cluster.afterStep = count => count === step && cluster.world.queue.schedule(0, () => disturb(cluster));
    cluster.node('n3').freeze();
    cluster.runUntilQuiet();
    if (cluster.steps.length < step) {
      assert.ok(step > 8, `only ${step} steps`);
      return;
    }
    judge(cluster, `after step ${step} of: ${cluster.steps.map(({ name }) => name).join(', ')}`);
  }
}

const KILLS: Readonly<Record<string, (cluster: Cluster) => void>> = {
  'pacemakerd of the delegate': cluster => cluster.node('n1').endSupervisor(false),
  'host of the delegate': cluster => cluster.node('n1').reset(),
  'pacemakerd of the coordinator': cluster => cluster.node('n2').endSupervisor(false),
  'host of the coordinator': cluster => cluster.node('n2').reset(),
  executor: cluster => cluster.node('n1').endExecutor({ leavesAgents: true }),
};

const NEWER_REQUESTS: Readonly<Record<string, FencerRequest>> = {
  off: { kind: 'fencer', operation: 'fence', target: TARGET, action: 'off', timeout: milliseconds(MINUTE) },
  confirmation: { kind: 'fencer', operation: 'confirm', target: TARGET },
};

const DEVICE_FAULTS = [
  { title: 'the devices work', action: '', change: {} },
  ...['off', 'on'].flatMap(action =>
    Object.entries(MISBEHAVIOURS).map(([name, change]) => ({ title: `${action} ${name}`, action, change })),
  ),
];

/** The whole product takes minutes. Without `FULL_SWEEP`, each fault of a device meets one kill. */
const isSelected = (fault: number, kill: number): boolean =>
  process.env.FULL_SWEEP === '1' || fault === 0 || fault % Object.keys(KILLS).length === kill;

for (const [layout, devices] of Object.entries(LAYOUTS)) {
  const ids = devices.includes('primitive b') ? ['a', 'b'] : ['a'];

  for (const [i, { title, action, change }] of DEVICE_FAULTS.entries()) {
    const prepare = () => {
      const cluster = new Cluster(devices);
      cluster.misbehaveAt(action, change);
      return cluster;
    };

    for (const [j, [victim, kill]] of Object.entries(KILLS).entries()) {
      if (!isSelected(i, j)) continue;
      test(`${layout}, ${title}, the ${victim} ends at each step: web starts after the off, and n3 returns or is reported`, () => {
        sweep(prepare, kill, (cluster, trace) => {
          const [start = -1] = cluster.listTimes('start web');
          for (const id of ids) assert.ok((cluster.listTimes(`off ${id} ok`)[0] ?? Infinity) <= start, trace);
          assert.equal(cluster.locate('web').length, 1, trace);
          assert.deepEqual(
            cluster.listNodeProblems(),
            cluster.node('n3').isPowered ? [] : ['n3 is offline'],
            trace,
          );
        });
      });
    }

    for (const [name, request] of Object.entries(NEWER_REQUESTS)) {
      test(`${layout}, ${title}, a newer ${name} at each step: n3 is not switched on afterwards`, () => {
        let requestedAt = 0;
        const disturb = (cluster: Cluster) => {
          // An administrator confirms only a host that is off, and not one that has booted again.
          const target = cluster.node('n3');
          const isSkipped = name === 'confirmation' && target.isPowered && !target.isFrozen;
          requestedAt = isSkipped ? Infinity : cluster.world.now;
          if (isSkipped) return;

          if (name === 'confirmation') target.powerOff();
          cluster.sendToFencer(request);
        };

        sweep(prepare, disturb, (cluster, trace) => {
          // If n3 had booted and joins during the `off`, that result proves nothing, and the DC requests a reboot of its own.
          const hadBooted = cluster.listTimes('power on').some(time => time <= requestedAt);
          const nextRequest = cluster.listTimes('message request').filter(time => time >= requestedAt)[1];
          const end = hadBooted && nextRequest !== undefined ? nextRequest : Infinity;
          const countAfter = (step: string, margin: number): number =>
            cluster.listTimes(step).filter(time => time >= requestedAt + margin && time < end).length;

          // The request needs some milliseconds to reach the delegate.
          assert.equal(countAfter('start on', 50), 0, trace);
          assert.equal(countAfter('power on', KILL_TIME), 0, trace);
          if (name === 'off' && end === Infinity) assert.ok(!cluster.node('n3').isPowered, trace);
        });
      });
    }
  }

  test(`${layout}: web does not wait for an on that hangs`, () => {
    const cluster = new Cluster(devices);
    cluster.misbehaveAt('on', { hangShare: 1 });
    cluster.node('n3').freeze();
    cluster.runUntil('start web');
    const wait = cluster.world.now - (cluster.listTimes(`off ${ids.at(-1)} ok`)[0] ?? 0);
    assert.ok(wait < 2000, `${wait} ms`);
  });
}

test('a failed on alerts, and its problem ends when the host has joined', () => {
  const cluster = new Cluster();
  const runAndListAlerts = collectAlerts(cluster);
  const listTexts = (durationMs: number) => JSON.stringify(runAndListAlerts(durationMs));
  cluster.misbehaveAt('on', { failureShare: 1, hangShare: 1 });
  cluster.node('n3').freeze();
  assert.match(listTexts(5 * MINUTE), /n3 was fenced, and could not be switched on again/);

  cluster.node('n3').powerOn();
  cluster.run(3 * MINUTE);
  const weaknesses = cluster.readEvents('n2').filter(event => event.kind === 'weakness');
  assert.equal(weaknesses.findLast(({ weakness }) => weakness.startsWith('power-on-failed'))?.isOver, true);
});

/** Returns the time from the request for the shutdown of n1 to its exit. */
function stopDelegate(cluster: Cluster): number {
  const requestedAt = cluster.world.now;
  cluster.node('n1').supervisor?.handle({ kind: 'shut-down' });
  cluster.run(5 * MINUTE, () => cluster.node('n1').supervisor === undefined);
  return cluster.world.now - requestedAt;
}

for (const step of ['start off', 'start on']) {
  test(`a shutdown of the delegate at the step "${step}" waits for the on`, () => {
    const cluster = new Cluster();
    cluster.misbehaveAt('on', { duration: 20_000 });
    cluster.node('n3').freeze();
    cluster.runUntil(step);
    assert.ok(stopDelegate(cluster) < MINUTE);
    assert.equal(cluster.listTimes('on a ok').length, 1);
  });
}

test('a shutdown waits at most 70 s for an on that hangs', () => {
  const cluster = new Cluster(LAYOUTS['one device'].replace('method=', 'pcmk_on_timeout=1h method='));
  cluster.misbehaveAt('on', { hangShare: 1 });
  cluster.node('n3').freeze();
  cluster.runUntil('start on');
  const duration = stopDelegate(cluster);
  assert.ok(duration >= 70_000 && duration < 75_000, `${duration} ms`);
});

test('random faults break no rule', () => {
  const first = 200_001;
  for (let seed = first; seed < first + Number(process.env.SPLIT_SEEDS ?? 20); seed += 1) {
    const { violation } = run({ seed, adjust: settings => ({ ...settings, splitsReboots: true }) });
    assert.equal(violation, undefined, `seed ${seed}: ${violation?.checker}: ${violation?.text}`);
  }
});
