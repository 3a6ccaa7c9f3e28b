import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diskOf, waitForDisks } from './blocking-queue.ts';
import { LineWriter } from './line-writer.ts';

function createWriter(useDisk: () => Promise<void>) {
  const written: string[] = [];
  const writer = new LineWriter({
    subject: diskOf('/log'),
    formatWarning: text => text,
    write: async takeLines => {
      const lines = takeLines();
      await useDisk();
      written.push(...lines.map(line => line.trim()));
    },
  });
  return { writer, written };
}

test('4 MiB wait for a stalled output, and further lines are counted', async () => {
  const disk = Promise.withResolvers<void>();
  const { writer, written } = createWriter(() => disk.promise);
  for (const letter of 'abcdefg') writer.append(letter.padEnd(1024 * 1024));
  disk.resolve();
  await waitForDisks();
  assert.deepEqual(written, [
    ...'abcde',
    'dropped 2 lines of this log: the disk of /log did not accept them',
  ]);
});

test('the lines of failed writes are counted until one succeeds', async () => {
  let failures = 2;
  const { writer, written } = createWriter(async () => assert.ok(failures-- <= 0));
  for (const line of 'abc') {
    writer.append(line);
    await waitForDisks();
  }
  assert.match(written.join(), /^c,dropped 2 lines/);
});
