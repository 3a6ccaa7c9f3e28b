/** The simulator has a disk of its own, so only this test covers the way from a real `pacemakerd` to its folder. */
import assert from 'node:assert/strict';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connectToCluster } from '../../src/client/open.ts';
import { pathsOf } from '../../src/core/model/node-paths.ts';
import { attribute } from '../../src/core/xml/element.ts';
import { RunningDemo } from './running-demo.ts';

test('pacemakerd confirms only a write that is in cib.xml', { timeout: 300_000 }, async context => {
  const demo = await RunningDemo.start({ nodes: 1 });
  context.after(() => demo.stop().then(() => demo.remove()));
  const { cibFolder } = pathsOf(demo.nodeFolder(demo.nodes[0]));
  const { connection } = await connectToCluster({
    environment: { PCMK_node_folder: demo.folder },
    name: 'test',
  });
  const write = async () => (await connection.request({ kind: 'cib', operation: 'bump' })).ok;
  const readStoredEpoch = () => / epoch="(\d+)"/.exec(readFileSync(join(cibFolder, 'cib.xml'), 'utf8'))[1];
  const assertStored = async () => {
    const stored = readStoredEpoch();
    const { output } = await connection.request({ kind: 'cib', operation: 'query' });
    assert.equal(stored, attribute(output, 'epoch'));
  };

  for (let count = 0; count < 10; count += 1) {
    assert.ok(await write());
    await assertStored();
  }

  // Unlike a mode, a file in the place of the folder also stops root.
  renameSync(cibFolder, `${cibFolder}.away`);
  writeFileSync(cibFolder, '');
  assert.equal(await write(), false);

  rmSync(cibFolder);
  await demo.waitUntil('a write succeeds again', write);
  await assertStored();
});
