import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { openSyslog } from './syslog.ts';

test('lines wait in their order for a system log that does not read, and reach one that has restarted', async context => {
  const path = `${createTestFolder(context)}/log`;
  const write = openSyslog('daemon', 3, path);
  const entry = { time: new Date(2026, 0, 2, 3, 4, 5), level: 'notice', fields: {} } as const;
  write({ ...entry, text: 'without a system log' });
  const server = createServer().listen(path);
  context.after(() => void server.close());
  // The receiver is in this thread, and so reads nothing during the writes.
  for (const count of [2000, 1]) {
    const texts = Array.from({ length: count }, (_, i) => `line ${i}`);
    for (const text of texts) write({ ...entry, text });
    const expected = texts.map(text => `<29>Jan  2 03:04:05 daemon[${process.pid}]: ${text}\0`).join('');
    const [socket] = await once(server, 'connection');
    let received = '';
    for await (const data of socket) {
      received += data;
      if (received.length >= expected.length) break;
    }
    assert.equal(received, expected);
  }
});
