import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SUCCESSOR } from '../../../test/support/hosts/fake-postgresql.ts';
import { belongsInArchive } from '../postgresql/archive.ts';
import { holds, isManualTimeline, listTimelines, parseHistory } from './position.ts';

const read = (id: number, ...lines: readonly string[]) => ({
  system: '7',
  lsn: 400,
  ...parseHistory(id, lines.join('\n')),
});
const BY_AGENT = read(2, '# next promotion x', '1 0/100');
const BY_PERSON = read(2, '1 0/100');

test('each stamp belongs to one timeline, also beside those of 0.5.0', () => {
  const position = read(4, '1 0/10', '# promotion old', '# next promotion new', '', '2 0/20', '3 0/30');
  assert.deepEqual(
    listTimelines(position).map(({ stamp }) => stamp),
    [undefined, 'old', 'new', undefined],
  );
});

for (const [title, { timeline }, accepted, expected] of [
  ['of initdb', read(1), [], false],
  ['with a stamp', BY_AGENT, [], false],
  ['that was accepted', BY_PERSON, [BY_PERSON.timeline], false],
  ['with the number and the byte of a stamped one', BY_PERSON, [BY_AGENT.timeline], true],
  ['with only the number of an accepted one', BY_PERSON, [{ id: 2, begin: 255 }], true],
  ['with only the byte of an accepted one', BY_PERSON, [{ id: 3, begin: 256 }], true],
] as const)
  test(`a timeline ${title} is ${expected ? "a person's" : "the agent's"}`, () =>
    assert.equal(isManualTimeline(timeline, accepted), expected));

test("a primary from a person's timeline lacks the WAL of its twin", () => {
  const primary = read(3, '1 0/100', '# next promotion y', '2 0/200');
  assert.ok(holds(primary, BY_PERSON));
  assert.ok(!holds(primary, BY_AGENT));
});

for (const [title, end, primary, expected] of [
  ['ends at the fork', { ...read(1), lsn: 256 }, BY_AGENT, true],
  ['ends after the fork', { ...read(1), lsn: 257 }, BY_AGENT, false],
  ["is of a person's twin of the timeline", BY_PERSON, BY_AGENT, false],
  [
    'has a stamp that a primary of 0.5.0 does not report',
    BY_AGENT,
    read(3, '1 0/100', '2 0/200', '# promotion y'),
    true,
  ],
] as const)
  test(`a file that ${title} is ${expected ? '' : 'not '}archived`, () =>
    assert.equal(belongsInArchive({ name: '', end }, primary), expected));

for (const change of [
  { system: '8' },
  { timeline: { id: 3, begin: 200 } },
  { timeline: { id: 2, begin: 199 } },
])
  test(`a copy lacks a mark at its own byte with ${JSON.stringify(change)}`, () =>
    assert.equal(holds(SUCCESSOR.position, { ...SUCCESSOR.position, ...change }), false));

test('a restore that ends before the latest timeline of the archive lacks the WAL up to that timeline', () => {
  const restored = { system: '7', ...parseHistory(3, '1 0/70\n2 0/60'), lsn: 500 };
  const mark = { system: '7', timeline: { id: 1, begin: 0 } };
  assert.equal(holds(restored, { ...mark, lsn: 0x60 }), true);
  assert.equal(holds(restored, { ...mark, lsn: 0x61 }), false);
});
