import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRemotePort } from './remote-port.ts';

test('PCMK_remote_port replaces the default port; an invalid value is logged and ignored', () => {
  const lines: string[] = [];
  const read = (text?: string) =>
    readRemotePort({ PCMK_remote_port: text }, { write: (_level, line) => void lines.push(line) });
  assert.deepEqual([read(), read(''), read('3200')], [3121, 3121, 3200]);
  assert.deepEqual(lines, []);
  assert.deepEqual([read('65536'), read('0'), read('high')], [3121, 3121, 3121]);
  assert.equal(lines.at(-1), 'PCMK_remote_port is no number from 1 to 65535: high; using 3121');
});
