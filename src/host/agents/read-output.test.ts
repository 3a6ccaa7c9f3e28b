import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readOutput } from './read-output.ts';

const read = (path, ...words) => readOutput(path, words, AbortSignal.timeout(60_000));

test('the output of a program counts with any exit status', async () =>
  assert.equal((await read('sh', '-c', 'echo text; exit 1')).stdout, 'text\n'));

test('a program that is missing or killed has no output', async () => {
  await assert.rejects(read('no-such-program'), { code: 'ENOENT' });
  await assert.rejects(read('sh', '-c', 'echo text; kill -9 $$'), /ended by the signal/);
  await assert.rejects(readOutput('echo', [], AbortSignal.abort()), { name: 'AbortError' });
});
