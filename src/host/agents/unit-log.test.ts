/** test/lab/resource-log.test.ts has the real journal. Here a script prints entries in the JSON of `journalctl`. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { findJournalSource } from './systemd-journal.ts';
import { UnitLogReader } from './unit-log.ts';

const SHOP = { unit: 'shop.service', namespace: '' };
const folder = mkdtempSync(join(tmpdir(), 'unit-log-'));
after(() => rmSync(folder, { recursive: true }));

function createReader(script: string): UnitLogReader {
  writeFileSync(join(folder, 'journalctl'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return new UnitLogReader(join(folder, 'journalctl'));
}

/** `entries` has the oldest first. */
async function readEntries(entries: readonly object[], secrets: readonly string[]) {
  const rows = entries.map(entry => `${JSON.stringify({ __REALTIME_TIMESTAMP: '5000', ...entry })}\n`);
  writeFileSync(join(folder, 'entries'), rows.reverse().join(''));
  const reader = createReader(`cat '${folder}/entries'`);
  const answer = await reader.readJournal(SHOP, secrets, AbortSignal.timeout(60_000));
  assert.ok(answer.kind === 'log');
  return { texts: answer.lines.map(({ text }) => text), isCut: answer.isCut };
}

test('a secret is masked across colors and entries, and the rest of a split line is left out', async () => {
  const entries = [
    { MESSAGE: [...Buffer.from('with \x1b[1mtulip\x1b[0m-garden')] },
    { MESSAGE: 'Qx' },
    { MESSAGE: 'bluebell' },
    { MESSAGE: null, _STREAM_ID: 'a', _LINE_BREAK: 'line-max' },
    { MESSAGE: 'another stream', _STREAM_ID: 'b' },
    { MESSAGE: 'ip-garden', _STREAM_ID: 'a' },
    { MESSAGE: 'two\nlines', _STREAM_ID: 'a' },
  ];
  assert.deepEqual(await readEntries(entries, ['tulip-garden', 'Qx\nbluebell']), {
    texts: [
      'with ******',
      '******',
      '******',
      '[a line of more than 4 KB is left out]',
      'another stream',
      'two',
      'lines',
    ],
    isCut: false,
  });
});

test('the cut of a huge journal leaves no part of a secret, wherever it falls', async () => {
  for (const repetitions of [13, 70, 299]) {
    const MESSAGE = 'tulip-garden '.repeat(repetitions);
    const entries = [...Array(200).fill({ MESSAGE }), { MESSAGE: 'the end' }];
    const { texts, isCut } = await readEntries(entries, ['tulip-garden']);
    assert.equal(isCut, true);
    assert.deepEqual([...new Set(texts)], ['****** '.repeat(repetitions), 'the end']);
    assert.ok((texts.length - 1) * MESSAGE.length <= 32_000, 'the lines were cut before the masking');
  }
});

test('a journalctl that hangs is killed, and no second one starts beside it', async () => {
  const reader = createReader('exec sleep 600');
  const end = new AbortController();
  const first = reader.readJournal(SHOP, [], end.signal);
  assert.partialDeepStrictEqual(await reader.readJournal(SHOP, [], end.signal), {
    refusal: 'timeout',
  });

  end.abort();
  assert.equal((await first).kind, 'refused');
});

test('the error of journalctl is the reason of the refusal', async () => {
  const reader = createReader('echo "Failed to open journal" >&2; exit 1');
  assert.partialDeepStrictEqual(await reader.readJournal(SHOP, [], AbortSignal.timeout(60_000)), {
    reason: 'journalctl has failed: Failed to open journal',
  });
});

test('the journal is read under the main name of the unit, and in its namespace', async () => {
  const properties = { 'Unit.Id': 'mariadb.service', 'Service.LogNamespace': 'db' };
  const unit = {
    name: 'mysql.service',
    readState: async () => ({}),
    readProperty: async (_state, name) => properties[name],
  };
  const reader = createReader(`printf '{"MESSAGE":"%s","__REALTIME_TIMESTAMP":"0"}' "$1 $2 $3"`);
  const answer = await reader.readJournal(await findJournalSource(unit), [], AbortSignal.timeout(60_000));
  assert.partialDeepStrictEqual(answer, {
    unit: 'mariadb.service',
    lines: [{ text: '-u mariadb.service --namespace=+db' }],
  });
});
