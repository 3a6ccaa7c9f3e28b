/**
 * How long the demo cluster takes to recover from failures: until its web page is served again, and until the cluster is
 * idle. If only `pacemakerd` is killed or upgraded, no resource may be touched, and no monitor lost.
 */
import assert from 'node:assert/strict';
import { expectDefined } from '../src/core/base/assert.ts';
import { Installation } from '../test/end-to-end/installation.ts';
import { OperationJournal } from '../test/end-to-end/operation-journal.ts';
import { RunningDemo } from '../test/end-to-end/running-demo.ts';
import type { Figures } from './lab-workload.ts';
import { median } from './median.ts';

interface RecoveryTimes {
  /** Time until the page is served again. */
  readonly service: number;
  /** Time until the cluster is idle. */
  readonly idle: number;
  /** Longest time between two monitors of one instance; only if no monitor may be lost. */
  readonly longestPause?: number;
}

interface Setup {
  readonly demo: RunningDemo;
  readonly journal: OperationJournal;
  readonly installation: Installation;
}

type Case = (setup: Setup) => Promise<RecoveryTimes>;

const startStopwatch = (): (() => number) => {
  const startedAt = performance.now();
  return () => performance.now() - startedAt;
};

/** Waits until the page is served and the cluster is idle. To be called after the cluster has noticed the failure. */
async function measureRecovery(demo: RunningDemo, elapsed: () => number): Promise<RecoveryTimes> {
  await demo.waitUntil('the page is served', () => demo.isPageServed());
  const service = elapsed();
  await demo.waitUntil('the cluster is idle', () => demo.isSettled(), 120_000);
  return { service, idle: elapsed() };
}

async function replaceDaemon(
  { demo }: Setup,
  { name, signal }: { readonly name: 'pacemakerd' | 'pacemaker-execd'; readonly signal: NodeJS.Signals },
): Promise<RecoveryTimes> {
  const service = expectDefined(demo.findWebServer(), 'the service');
  const daemon = expectDefined(demo.findDaemon(service.node, name), name);
  const elapsed = startStopwatch();
  process.kill(daemon, signal);
  await demo.waitUntil(
    'the daemon runs again',
    () => (demo.findDaemon(service.node, name) ?? daemon) !== daemon,
  );
  const times = await measureRecovery(demo, elapsed);
  assert.deepEqual(demo.findWebServer(), service, 'no service was restarted or moved');
  return times;
}

/** Restarts `pacemakerd`, and checks that no operation was run or lost. */
async function replacePacemakerd(setup: Setup, signal: NodeJS.Signals): Promise<RecoveryTimes> {
  let times: RecoveryTimes | undefined;
  const { maxPause } = await setup.journal.expectNoInterruption(async () => {
    times = await replaceDaemon(setup, { name: 'pacemakerd', signal });
  });
  return { ...expectDefined(times, 'the result'), longestPause: maxPause };
}

/** Switches the installed version, then sends the signal with which an upgrade restarts `pacemakerd`. */
async function upgrade(setup: Setup): Promise<RecoveryTimes> {
  const { demo, installation } = setup;
  const { node } = expectDefined(demo.findWebServer(), 'the service');
  const oldProgram = demo.programOf(expectDefined(demo.findDaemon(node, 'pacemakerd'), 'pacemakerd'));
  if (oldProgram === installation.programOf('pacemakerd')) installation.switchVersion();
  const times = await replacePacemakerd(setup, 'SIGHUP');
  const newProgram = demo.programOf(expectDefined(demo.findDaemon(node, 'pacemakerd'), 'pacemakerd'));
  assert.equal(newProgram, installation.programOf('pacemakerd'), 'the new version runs');
  assert.notEqual(newProgram, oldProgram);
  return times;
}

async function killNode(demo: RunningDemo, node: string): Promise<RecoveryTimes> {
  const elapsed = startStopwatch();
  const isServedElsewhere = demo.findWebServer()?.node !== node;
  await demo.runDemoCommand('power', node, 'off');
  if (!isServedElsewhere)
    await demo.waitUntil(
      'the service runs on another node',
      () => (demo.findWebServer()?.node ?? node) !== node,
    );
  await demo.waitUntil('the page is served', () => demo.isPageServed());
  const service = elapsed();
  // Fencing has ended when the reboot starts the daemons again.
  await demo.waitUntil('the node runs again', () => demo.findDaemon(node, 'pacemakerd') !== undefined);
  await demo.waitUntil('the cluster is idle', () => demo.isSettled(), 120_000);
  return { service, idle: elapsed() };
}

/** Cases that leave failures in the history come last: when these expire, resources may move. */
const CASES: Readonly<Record<string, Case>> = {
  'killed pacemakerd': setup => replacePacemakerd(setup, 'SIGKILL'),
  upgrade,
  'killed executor': setup => replaceDaemon(setup, { name: 'pacemaker-execd', signal: 'SIGKILL' }),
  'killed service': async ({ demo }) => {
    const service = expectDefined(demo.findWebServer(), 'the service');
    const elapsed = startStopwatch();
    process.kill(service.pid, 'SIGKILL');
    await demo.waitUntil(
      'the web server runs again',
      () => (demo.findWebServer()?.pid ?? service.pid) !== service.pid,
    );
    return measureRecovery(demo, elapsed);
  },
  'lost node': async ({ demo }) => {
    const dc = await demo.findDc();
    const serviceNode = expectDefined(demo.findWebServer(), 'the service').node;
    return killNode(
      demo,
      serviceNode === dc
        ? expectDefined(
            demo.nodes.find(node => node !== dc),
            'another node',
          )
        : serviceNode,
    );
  },
  'lost DC': async ({ demo }) => killNode(demo, await demo.findDc()),
  partition: async ({ demo }) => {
    const { node } = expectDefined(demo.findWebServer(), 'the service');
    const otherNodes = demo.nodes.filter(name => name !== node);
    const elapsed = startStopwatch();
    await demo.runDemoCommand('partition', node, otherNodes.join(','));
    await demo.waitUntil('the majority runs the service', () =>
      otherNodes.includes(demo.findWebServer()?.node ?? node),
    );
    await demo.waitUntil('the page is served', () => demo.isPageServed());
    const service = elapsed();
    await demo.runDemoCommand('heal');
    await demo.waitUntil('the cluster is idle', () => demo.isSettled(), 120_000);
    return { service, idle: elapsed() };
  },
};

const TITLES: Readonly<Record<keyof RecoveryTimes, string>> = {
  service: 'until the page is served',
  idle: 'until the cluster is idle',
  longestPause: 'longest pause between two monitors',
};

export async function measureDemo(rounds: number): Promise<Figures> {
  const figures = new Map<string, number>();
  const installation = new Installation();
  const demo = await RunningDemo.start({ programs: installation.programFolder });
  try {
    const setup: Setup = { demo, installation, journal: await OperationJournal.start(demo) };
    for (const [fault, measure] of Object.entries(CASES)) {
      const runs: RecoveryTimes[] = [];
      while (runs.length < rounds) {
        await demo.waitUntil('the cluster is idle', () => demo.isSettled(), 120_000);
        runs.push(await measure(setup));
      }
      for (const [name, title] of Object.entries(TITLES)) {
        const times = runs.flatMap(run => run[name as keyof RecoveryTimes] ?? []);
        if (times.length > 0) figures.set(`${fault}: ${title} [s]`, median(times) / 1000);
      }
    }
    return figures;
  } catch (error) {
    console.error(demo.readLogs());
    throw error;
  } finally {
    const remaining = await demo.stop();
    demo.remove();
    installation.remove();
    if (remaining.length > 0) console.error(`remaining processes and sockets: ${remaining.join(', ')}`);
  }
}
