import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Systemd } from './systemd.ts';
import { SystemdConnection } from './systemd-connection.ts';
import { UnitTraits } from './systemd-traits.ts';

/** Each action ends with the status that the test names. */
function createHost(context) {
  const folder = mkdtempSync(join(tmpdir(), 'watched-units-'));
  context.after(() => rmSync(folder, { recursive: true }));
  let [listeners, status] = [[], 0];
  let systemd: Systemd;
  context.mock.method(SystemdConnection.prototype, 'listen', listener => listeners.push(listener));
  context.mock.method(SystemdConnection.prototype, 'use', async () => ({ status }));
  context.mock.method(UnitTraits.prototype, 'recallTrait', () => 'endless');
  const replaceExecutor = () => {
    listeners = [];
    systemd = new Systemd({ address: 'unused', overrideFolder: folder });
    systemd.resumeWatches(folder);
  };
  const stopByHand = () => {
    for (const listener of listeners)
      listener({ member: 'JobRemoved', body: [1, '/job/1', 'web.service', 'done'] });
  };
  const run = async (action, result) => {
    status = result;
    return (await systemd.run({ agent: 'web', action, watchesStops: true }, new AbortController().signal))
      .haltedAt;
  };
  replaceExecutor();
  return { replaceExecutor, stopByHand, run };
}

test('a stop by hand is reported until a start after a probe has succeeded', async context => {
  const { stopByHand, run } = createHost(context);
  await run('start', 1);
  stopByHand();
  await run('start', 0);
  assert.ok(await run('status', 3));
  await run('start', 1);
  assert.ok(await run('stop', 0));
  assert.ok(await run('status', 3));
  await run('start', 0);
  assert.equal(await run('status', 3), undefined);
});

test('the next executor continues the watch, and keeps its stop', async context => {
  const { replaceExecutor, stopByHand, run } = createHost(context);
  await run('start', 1);
  replaceExecutor();
  stopByHand();
  replaceExecutor();
  assert.ok(await run('status', 3));
  await run('status', 0);
  replaceExecutor();
  assert.equal(await run('status', 3), undefined);
});
