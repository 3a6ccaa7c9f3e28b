/** Programs of the released commits, built from git, together with those of this tree. On the local bus, without root. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { killNodeProcesses } from '../../src/system/node-processes.ts';
import { waitUntil } from './hosts.ts';
import { buildRelease, RELEASES } from './releases.ts';

const PRESENT = join(import.meta.dirname, '..', '..');
const FIRST = buildRelease(RELEASES.first);
const PREVIOUS = buildRelease(RELEASES['0.1.0']);
const RESOURCE = `<primitive id="db" class="ocf" provider="pacemaker" type="Dummy">
  <operations><op id="db-monitor" name="monitor" interval="1s"/></operations></primitive>`;

/** A cluster of one node. Each program can be from another release. */
function createNode(context: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'old-programs-'));
  const folder = join(root, 'a');
  mkdirSync(folder);
  writeFileSync(join(root, 'bus.json'), '{"nodes": [{"name": "a"}]}');
  writeFileSync(join(folder, 'node.json'), '{"name": "a", "id": "1", "bus": "../bus.socket"}');
  const env = { ...process.env, PCMK_node_folder: folder };
  const children: ChildProcess[] = [];
  context.after(() => {
    for (const child of children) child.kill('SIGKILL');
    killNodeProcesses(folder);
    rmSync(root, { recursive: true, force: true, maxRetries: 5 });
  });
  const start = (release: string, program: string, ...words: readonly string[]) => {
    const child = spawn(join(release, 'bin', program), words, { env, stdio: 'ignore' });
    children.push(child);
    return child;
  };
  const run = async (release: string, tool: string, ...words: readonly string[]) =>
    (await promisify(execFile)(join(release, 'bin', tool), words, { env })).stdout;
  const read = (name: string) =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : '';
  const waitForStatus = (tools: string, pattern: RegExp) =>
    waitUntil(`crm_mon shows ${pattern}`, async () =>
      pattern.test(await run(tools, 'crm_mon', '-1').catch(() => '')),
    );
  /** Starts a resource, and lets its monitor find a failure. */
  const exercise = async (tools: string) => {
    await waitForStatus(tools, /Online: \[ a \]/);
    await run(tools, 'crm_attribute', '-n', 'stonith-enabled', '-v', 'false');
    await run(tools, 'cibadmin', '-C', '-o', 'resources', '-X', RESOURCE);
    await waitUntil('db is monitored', async () =>
      /db_monitor_1000[^>]*rc-code="0"/.test(await run(tools, 'cibadmin', '-Q')),
    );
    rmSync(join(folder, 'run/Dummy-db.state'));
    await waitForStatus(tools, /db.*Started a.*Failed Resource Actions/s);
    await run(tools, 'attrd_updater', '-n', 'pingd', '-U', '100');
    assert.match(await run(tools, 'attrd_updater', '-Q', '-n', 'pingd'), /value="100"/);
    await run(tools, 'crm_resource', '--cleanup', '-r', 'db');
  };
  return { root, start, run, read, exercise };
}

for (const [
  title,
  { bus = PRESENT, daemon = PRESENT, executor = PRESENT, tools = PRESENT },
] of Object.entries<Record<string, string>>({
  'the executor and the bus of 0.1.0': { executor: PREVIOUS, bus: PREVIOUS },
  'pacemakerd of 0.1.0': { daemon: PREVIOUS },
  'the tools of 0.1.0': { tools: PREVIOUS },
  'the tools of the first release': { tools: FIRST },
})) {
  test(`the present programs work with ${title}`, async context => {
    const node = createNode(context);
    node.start(bus, 'pacemaker-bus', node.root);
    const executorProcess = node.start(executor, 'pacemaker-execd');
    node.start(daemon, 'pacemakerd');
    await node.exercise(tools);
    assert.equal(executorProcess.signalCode, null, 'an executor of another installation is not replaced');
  });
}

test('the executor of the first release ends at the first ping, and the installed one continues', async context => {
  const node = createNode(context);
  node.start(PRESENT, 'pacemaker-bus', node.root);
  const executor = node.start(FIRST, 'pacemaker-execd');
  node.start(PRESENT, 'pacemakerd');
  await once(executor, 'exit');
  assert.match(node.read('log/pacemaker-execd.log'), /unreachable: \{"kind":"ping"\}/);
  // As its supervisor does.
  node.start(PRESENT, 'pacemaker-execd');
  await node.exercise(PRESENT);
});

test('pacemaker-web of 0.1.0 shows the cluster and records its changes', async context => {
  const node = createNode(context);
  node.start(PRESENT, 'pacemaker-bus', node.root);
  for (const daemon of ['pacemaker-execd', 'pacemakerd']) node.start(PRESENT, daemon);
  node.start(PREVIOUS, 'pacemaker-web', '--port', '0');
  await waitUntil('the server runs', async () => node.read('web-address') !== '');
  await node.exercise(PRESENT);
  const { origin } = new URL(node.read('web-address').trim());
  await waitUntil('the server has the resource', async () =>
    /"db"/.test(await (await fetch(`${origin}/metrics`)).text()),
  );
  await waitUntil('the journal has the resource', async () =>
    /db/.test(node.read('web/history/journal.jsonl')),
  );
});

test('on the bus of the first release, pacemakerd logs the reason and waits for another bus', async context => {
  const node = createNode(context);
  const bus = node.start(FIRST, 'pacemaker-bus', node.root);
  for (const daemon of ['pacemaker-execd', 'pacemakerd']) node.start(PRESENT, daemon);
  const readLog = () => node.read('log/pacemakerd.log');
  await waitUntil('the reason is logged', async () =>
    /pacemaker-bus is from another release/.test(readLog()),
  );
  await wait(3000);
  assert.doesNotMatch(readLog(), /\bDC\b|ready/);
  bus.kill();
  await once(bus, 'exit');
  node.start(PRESENT, 'pacemaker-bus', node.root);
  await node.exercise(PRESENT);
});
