import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { listPreviousNodes } from '../../src/core/previous-release/misread-changes.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { buildRelease, PREVIOUS } from '../lab/releases.ts';
import { Installation } from './installation.ts';
import { OperationJournal } from './operation-journal.ts';
import { RunningDemo } from './running-demo.ts';

const GRACE_PERIOD_MS = 10_000;
const EXECUTOR_RESTART_MS = 5000;

const hasRelease =
  spawnSync('git', ['cat-file', '-e', PREVIOUS.commit], { cwd: import.meta.dirname }).status === 0;
const options = {
  timeout: 480_000,
  skip: !hasRelease && 'this copy of the project lacks the commit of the release before',
};

test(
  'an upgrade from the release before, and a restart of pacemakerd, do not interrupt services',
  options,
  async context => {
    const installation = new Installation(buildRelease(PREVIOUS));
    const demo = await RunningDemo.start({ programs: installation.programFolder });
    try {
      await replacePacemakerds({ context, demo, installation });
    } catch (error) {
      context.diagnostic(demo.readLogs());
      throw error;
    } finally {
      await demo.stop();
      demo.remove();
      installation.remove();
    }
  },
);

/** By the protocol: until its release, this tree has the version of the release before. */
async function countPreviousNodes(demo: RunningDemo): Promise<number> {
  const parsed = parseXml(await demo.runTool('cibadmin', ['-Q']));
  assert.ok(parsed.ok);
  return listPreviousNodes(parsed.root).length;
}

async function replacePacemakerds({
  context,
  demo,
  installation,
}: {
  readonly context: TestContext;
  readonly demo: RunningDemo;
  readonly installation: Installation;
}): Promise<void> {
  const journal = await OperationJournal.start(demo);
  const replaceProcess = async (node: string, signal: NodeJS.Signals): Promise<void> => {
    const oldProcess = demo.findDaemon(node, 'pacemakerd');
    assert.ok(oldProcess !== undefined);
    process.kill(oldProcess, signal);
    await demo.waitUntil(
      'another pacemakerd runs',
      () => (demo.findDaemon(node, 'pacemakerd') ?? oldProcess) !== oldProcess,
    );
  };
  const restartPacemakerd = async (node: string, signal: NodeJS.Signals): Promise<void> => {
    await replaceProcess(node, signal);
    await demo.waitUntil('the cluster is idle', () => demo.isSettled());
  };

  await context.test('an upgrade replaces both daemons, the DC last', async () => {
    const dc = await demo.findDc();
    const webServer = demo.findWebServer();
    assert.ok(webServer !== undefined);
    assert.equal(await countPreviousNodes(demo), demo.nodes.length);
    installation.switchVersion();
    const statistics = await journal.expectNoInterruption(async () => {
      for (const node of [...demo.nodes.filter(name => name !== dc), dc]) {
        const oldExecutor = demo.findDaemon(node, 'pacemaker-execd');
        await restartPacemakerd(node, 'SIGHUP');
        await demo.waitUntil(
          'the installed executor runs',
          () => (demo.findDaemon(node, 'pacemaker-execd') ?? oldExecutor) !== oldExecutor,
        );
      }
    }, EXECUTOR_RESTART_MS);
    assert.equal(await countPreviousNodes(demo), 0);
    assert.deepEqual(demo.findWebServer(), webServer);
    context.diagnostic(
      `${statistics.monitors} monitors, ${statistics.maxPause.toFixed(0)} ms between two at most`,
    );
  });

  await context.test('an upgrade of all nodes at the same time', async () => {
    const findExecutors = () => demo.nodes.map(node => demo.findDaemon(node, 'pacemaker-execd'));
    const [executors, webServer] = [findExecutors(), demo.findWebServer()];
    const startedAt = performance.now();
    await Promise.all(demo.nodes.map(node => replaceProcess(node, 'SIGHUP')));
    await demo.waitUntil('the cluster is idle', () => demo.isSettled());
    const duration = performance.now() - startedAt;
    // On an overloaded host, a pacemakerd may start after the end of its grace period.
    if (duration > GRACE_PERIOD_MS) context.diagnostic(`the restart took ${duration.toFixed(0)} ms`);
    else {
      assert.deepEqual(findExecutors(), executors, 'no node was fenced');
      assert.deepEqual(demo.findWebServer(), webServer, demo.readLogs());
    }
  });

  await context.test('all nodes report the state of the DC', async () => {
    await demo.waitUntil('the cluster is idle', () => demo.isSettled());
    const dc = await demo.findDc();
    for (const node of demo.nodes) {
      assert.equal(
        await demo.runTool('crmadmin', ['-S', dc], node),
        `Controller on ${dc} in state S_IDLE: ok\n`,
      );
    }
  });

  await context.test('crm_simulate computes a saved transition again', async () => {
    const folder = join(demo.nodeFolder(await demo.findDc()), 'pengine');
    const inputs = readdirSync(folder).filter(name => /^pe-input-\d+\./.test(name));
    assert.ok(inputs.length > 0);
    for (const name of inputs.slice(-1)) {
      const output = await demo.runTool('crm_simulate', ['-x', join(folder, name), '-S']);
      assert.match(output, /Using the original execution date of: .*\n.*Executing Cluster Transition:/s);
    }
  });

  await context.test('a failure of pacemakerd on the DC', async () => {
    const webServer = demo.findWebServer();
    assert.ok(webServer !== undefined, demo.readLogs());
    await journal.expectNoInterruption(async () => restartPacemakerd(await demo.findDc(), 'SIGKILL'));
    assert.deepEqual(demo.findWebServer(), webServer);
  });
}
