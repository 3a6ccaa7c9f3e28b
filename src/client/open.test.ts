import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConnection } from './open.ts';

test('a request for a remote cluster is not sent to the local one', async () => {
  const opened = await openConnection({
    environment: { CIB_server: 'other', CIB_port: '1234' },
    name: 'cibadmin',
    loadWriteContext: async () => ({ validate: () => [] }),
  });
  assert.ok(!opened.ok);
  assert.match(opened.message, /CIB_port are not supported/);
});
