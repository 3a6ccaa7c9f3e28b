/** The other tests start the bundles. In a fresh clone, `npm start` has none. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTestFolder } from '../support/hosts/test-folder.ts';
import { copySource } from './installation.ts';
import { RunningDemo } from './running-demo.ts';

test('the demo cluster runs without a build', async context => {
  const folder = createTestFolder(context);
  copySource(folder);
  const demo = await RunningDemo.start({ programs: join(folder, 'bin'), timeoutSeconds: 300 });
  try {
    assert.ok(await demo.isPageServed());
  } finally {
    await demo.stop('close-terminal');
    demo.remove();
  }
});
