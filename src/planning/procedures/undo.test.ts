import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IDLE } from '../../../test/support/clusters/decision-fixture.ts';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { instant } from '../../core/base/time.ts';
import { describeWrite } from '../../core/daemons/recorder/configuration.ts';
import { createCib } from '../../playground/example.ts';
import { applyChange, formatText } from '../change.ts';
import { undoDifferences } from './undo.ts';

const toLines = (text: string) => text.replaceAll(';', '\n');

/** Each text is the whole configuration: before the change, after it, and now. */
function reverse(before: string, after: string, present = after) {
  const replace = (cib, text) => applyChange(cib, { text: toLines(text) }, instant(0)).cib;
  const first = createCib(toLines(before));
  const second = replace(first, after);
  const { differences } = describeWrite({
    before: first,
    after: second,
    identity: { user: 'root' },
    origin: 'a',
  });
  return undoDifferences(replace(second, present), differences);
}

function undo(...texts: Parameters<typeof reverse>): string {
  const result = reverse(...texts);
  return isExpectedFailure(result) ? result.message : formatText(result.cib);
}

const A = 'primitive a Dummy';
const ABC = `${A}; primitive b Dummy; primitive c Dummy`;

for (const [title, before, after, present, expected] of [
  [
    'a later parameter stays',
    `${A} params x=1`,
    `${A} params x=2`,
    `${A} params x=2 y=3`,
    `${A} params x=1 y=3`,
  ],
  ['a later parameter stays in a new set', A, `${A} params x=2`, `${A} params x=2 y=3`, `${A} params y=3`],
  [
    'a deleted parameter returns',
    `${A} params x=1 y=2`,
    `${A} params y=2`,
    `${A} params y=3`,
    `${A} params x=1 y=3`,
  ],
  [
    'a later timeout stays',
    `${A} op monitor interval=5`,
    `${A} op monitor interval=9`,
    `${A} op monitor interval=9 timeout=7`,
    `${A} op monitor interval=5 timeout=7`,
  ],
  [
    'a deleted group returns with its constraint',
    `${ABC}; group g a b; colocation l inf: c g`,
    'primitive c Dummy',
    'primitive c Dummy params x=1',
    `${A}; primitive b Dummy; primitive c Dummy params x=1; group g a b; colocation l inf: c g`,
  ],
  ['a new group goes, and its members stay', ABC, `${ABC}; group g a b`, `${ABC}; group g a b`, ABC],
  [
    'a member returns to its place',
    `${ABC}; group g a b c`,
    `${ABC}; group g a c`,
    `${ABC}; group g a c meta priority=1`,
    `${ABC}; group g a b c meta priority=1`,
  ],
  [
    'the old order returns before a later member',
    `${ABC}; group g a b`,
    `${ABC}; group g b a`,
    `${ABC}; group g b a c`,
    `${ABC}; group g a b c`,
  ],
  [
    'a new set of defaults keeps a later value',
    A,
    `${A}; rsc_defaults priority=1`,
    `${A}; rsc_defaults priority=1 is-managed=true`,
    `${A}; rsc_defaults is-managed=true`,
  ],
  ['a new set of defaults goes', A, `${A}; rsc_defaults priority=1`, `${A}; rsc_defaults priority=1`, A],
  [
    'a standby ends, and the score stays',
    'node 1: n attributes master-a=1',
    'node 1: n attributes master-a=2 standby=on',
    'node 1: n attributes master-a=3 standby=on',
    'node 1: n attributes master-a=3',
  ],
  [
    'a note of an agent stays',
    `${A}; property r: a_REPL_INFO=n1`,
    `${A} params x=1; property r: a_REPL_INFO=n2`,
    `${A} params x=1; property r: a_REPL_INFO=n2`,
    `${A}; property r: a_REPL_INFO=n2`,
  ],
  [
    'a password stays',
    `${A} params passwd=p x=1`,
    `${A} params passwd=p x=2`,
    `${A} params passwd=q x=2`,
    `${A} params passwd=q x=1`,
  ],
])
  test(`undo: ${title}`, () => {
    const sort = (text: string) => text.split(/\n(?!\s)|\n$/).sort();
    assert.deepEqual(sort(undo(before, after, present)), sort(formatText(createCib(toLines(expected)))));
  });

test('undo refuses a change that it cannot take back without the loss of a later change', () => {
  assert.equal(
    undo(`${A} params x=1`, `${A} params x=2`, `${A} params x=3`),
    'a later change has changed x of a, too',
  );
  assert.equal(undo('', A, `${A} params x=3`), 'a later change has changed a, too');
  assert.equal(undo(A, `${A} params x=3`, 'primitive b Dummy'), 'a later change has changed a, too');
  assert.match(
    undo('primitive b Dummy', `${A}; primitive b Dummy`, `${A}; primitive b Dummy; order o Mandatory: a b`),
    /^a later change depends on it: o: /,
  );
  assert.match(undo(`${A} params passwd=p`, 'primitive b Dummy'), /passwd: the value is hidden/);
  assert.match(undo(`${A} params passwd=p`, `${A} params passwd=q`), /has set a password/);
  assert.match(undoDifferences(createCib(A), []).message, /too large/);
});

const CHAT = 'alert chat /bin/chat to "https://chat.example/one"';

test('the undo of a deleted recipient does not store the other URL of its host twice', () =>
  assert.match(undo(`${CHAT} to "https://chat.example/two"`, CHAT), /recipient: the value is hidden/));

for (const [title, before, after, count] of [
  ['another parameter', `${A} params passwd=p x=1`, `${A} params passwd=p x=2`, 0],
  ['a first password', `${A} params x=1`, `${A} params x=1 passwd=p`, 0],
  ['a further password', `${A} params passwd=p`, `${A} params passwd=p token=t`, 0],
  ['a recipient on another host', CHAT, `${CHAT} to "https://pager.example/two"`, 0],
  ['a password and another parameter', `${A} params passwd=p x=1`, `${A} params passwd=q x=2`, 1],
] as const)
  test(`the undo of ${title} ${count === 0 ? 'does not warn' : 'warns'} that a password stays`, () => {
    const result = reverse(before, after);
    assert.ok(!isExpectedFailure(result));
    assert.equal(result.warnings?.length ?? 0, count);
  });

test('an undo warns of a password if the record does not say whether it has changed', () => {
  const [before, after] = [1, 2].map(x => `${A} params passwd=****** x=${x}`);
  const { warnings } = undoDifferences(createCib(`${A} params passwd=p x=2`), [{ id: 'a', before, after }]);
  assert.match(warnings[0], /passwords of a stay/);
});

test("an undo leaves an agent's constraint, which keeps old data from a promotion", () => {
  const id = 'drbd-fence-by-handler-r0-db';
  const after = `location ${id} db role=Promoted -inf: c`;
  const cib = load(IDLE, after);
  assert.deepEqual(undoDifferences(cib, [{ id, before: '', after }]), { cib });
});

for (const [title, difference, reason] of [
  [
    'deletes no object whose old text is damaged',
    { id: 'home', before: 'lo', after: 'location home web 50: b' },
    /cannot be read/,
  ],
  [
    'changes no object whose new text is damaged',
    { id: 'home', before: 'location home web 9: b', after: 'lo' },
    /cannot be read/,
  ],
  [
    'adds no removed node, which the cluster would fence',
    { id: 'd', before: 'node 4: d', after: '' },
    /has been removed/,
  ],
] as const)
  test(`an undo ${title}`, () => assert.match(undoDifferences(IDLE, [difference]).message, reason));
