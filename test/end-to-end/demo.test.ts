import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { RunningDemo } from './running-demo.ts';

/** The steps use the same cluster, because starting one takes several seconds. */
test('a cluster of three nodes recovers from failures', { timeout: 170_000 }, async context => {
  const demo = await RunningDemo.start();
  try {
    await testFailures(context, demo);
  } catch (error) {
    context.diagnostic(demo.readLogs());
    throw error;
  } finally {
    const leftovers = await demo.stop('close-terminal');
    demo.remove();
    assert.deepEqual(leftovers, [], 'no process or socket is left after the stop');
  }
});

async function testFailures(context: TestContext, demo: RunningDemo): Promise<void> {
  await context.test('the page is served', async () => assert.ok(await demo.isPageServed()));

  await context.test('a killed service is restarted', async () => {
    const webServer = demo.findWebServer();
    assert.ok(webServer !== undefined);
    process.kill(webServer.pid, 'SIGKILL');
    await demo.waitUntil(
      'another web server runs',
      () => demo.findWebServer()?.pid !== webServer.pid && demo.findWebServer() !== undefined,
    );
    await demo.waitUntil('the page is served', () => demo.isPageServed());
  });

  await context.test('a restart with a node stops only that copy of a clone', async () => {
    await demo.waitUntil('the cluster is idle', () => demo.isSettled());
    const readStart = (node: string): Promise<string> =>
      demo.runTool('cibadmin', [
        '--query',
        '--xpath',
        `//node_state[@uname='${node}']//lrm_resource[@id='res-Ping']/lrm_rsc_op[@operation='start']`,
      ]);
    const [own, other] = [await readStart('pannier'), await readStart('punnet')];

    await demo.runTool('crm', ['resource', 'restart', 'clo-Ping', 'pannier']);
    assert.notEqual(await readStart('pannier'), own);
    assert.equal(await readStart('punnet'), other);
  });

  await context.test('a killed pacemakerd is restarted without touching services', async () => {
    await demo.waitUntil('the cluster is idle', () => demo.isSettled());
    const webServer = demo.findWebServer();
    assert.ok(webServer !== undefined);
    const daemon = demo.findDaemon(webServer.node, 'pacemakerd');
    assert.ok(daemon !== undefined);
    process.kill(daemon, 'SIGKILL');
    await demo.waitUntil(
      'pacemakerd is restarted',
      () => (demo.findDaemon(webServer.node, 'pacemakerd') ?? daemon) !== daemon,
    );
    await demo.waitUntil('the cluster is idle', () => demo.isSettled());
    assert.deepEqual(demo.findWebServer(), webServer);
  });

  await context.test('a failed node is fenced, and its services move to another node', async () => {
    const webServer = demo.findWebServer();
    assert.ok(webServer !== undefined);
    await demo.runDemoCommand('power', webServer.node, 'off');
    await demo.waitUntil('the page is served', () => demo.isPageServed());
    assert.notEqual(demo.findWebServer()?.node, webServer.node);
    await demo.waitUntil('the fenced node is online', () => demo.isSettled());
    const survivor = demo.nodes.find(node => node !== webServer.node);
    const history = await demo.runTool('crm_mon', ['-1', '--fence-history=2', '--inactive'], survivor);
    assert.match(history, new RegExp(`reboot of ${webServer.node} successful`));
  });
}
