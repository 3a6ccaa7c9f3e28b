import assert from 'node:assert/strict';
import { test } from 'node:test';
import { emptyCib } from '../cib/empty.ts';
import { formatXml } from '../xml/format.ts';
import { Draft } from './draft.ts';

function listMessages(text: string): string {
  const draft = new Draft(emptyCib());
  assert.deepEqual(draft.load(`primitive a Dummy\n${text}`, 'update'), []);
  return draft
    .check({ isCommit: true })
    .map(({ message }) => message)
    .join('\n');
}

test('a value that the cluster cannot read gets a message', () => {
  const operation = 'primitive b Dummy op monitor';
  const rule = 'location l a rule 1: date';
  for (const [text, expected] of [
    [`${rule} lt 24.12.2026`, 'end="24.12.2026" is not a date'],
    [`${rule} gt 12/24/2026`, 'is not a date'],
    [`${rule} gt 2026-02-30`, 'is not a date'],
    [`${rule} in start=2026-01-01 hours=two`, 'is not a whole number'],
    [`${rule} spec weekdays=Mon-Fri`, '1 (Monday) to 7 (Sunday)'],
    [`${rule} spec weekdays=0`, 'never matches'],
    [`${rule} spec hours=22-6`, 'never matches'],
    [`${rule} spec hours=9,17`, 'never matches'],
    [`${rule} spec days=1`, 'has no effect'],
    [`${operation} interval=ten`, 'interval="ten" is not a duration'],
    [`${operation} timeout=1h30m`, 'is not a duration'],
    [`${operation} timeout=1.5`, 'is not a duration'],
    [`${operation} interval=-5`, 'is negative'],
    [`${operation} interval-origin=noon`, 'is not a date'],
    [`${operation} intervall=10`, 'did you mean interval?'],
    [`${operation} on_fail=stop`, 'did you mean on-fail?'],
    [`${operation} Timeout=5`, 'did you mean timeout?'],
    ['node n attributes rack=left side', 'side has no value'],
    ['op_defaults timout=5', 'unknown attribute of operations timout'],
    ['op_defaults timeout=1d', 'invalid value timeout="1d"'],
    ['rsc_defaults resource-stickiness=1,000', 'invalid value'],
    ['rsc_defaults failure-timeout=1.5h', 'is not a duration'],
    ['primitive b Dummy params ip=“10.0.0.1”', 'ip begins with the typographic quote'],
  ])
    assert.ok(listMessages(text).includes(expected), `${text}: ${listMessages(text)}`);
});

test('a valid value gets none', () => {
  const text = `property last-lrm-refresh=1700000000 stonith-watchdog-timeout=-1 cluster-recheck-interval=PT5M
op_defaults timeout="2 min" record-pending=true
primitive b Dummy meta provides=unfencing resource-stickiness=INFINITY op monitor interval=10 timeout=500ms OCF_CHECK_LEVEL=10 depth=0
primitive c Dummy op monitor interval=24h interval-origin=02:00
location l a rule 1: date spec hours=9-24 weekdays=1-5 years=2026- or date lt "2026-12-24 18:00:00 +01:00" or date gt 2026-W10-1`;
  assert.equal(listMessages(text), '');
});

test('a refused or undone text leaves neither objects nor ids', () => {
  const draft = new Draft(emptyCib());
  const text = 'primitive b Dummy params x=1';
  assert.notDeepEqual(draft.load(`${text}\n${text}`, 'create'), []);
  assert.deepEqual(draft.load(text, 'create'), []);
  draft.undoLoad();
  assert.equal(draft.isChanged, false);
  assert.deepEqual(draft.load(text, 'create'), []);
  assert.match(formatXml(draft.cib), /id="b-instance_attributes-x"/);
});

test('a statement does not read the objects that it is not connected with', () => {
  const earlier = new Draft(emptyCib());
  earlier.load('primitive other Dummy\nlocation elsewhere other 1: n', 'create');
  let reads = 0;
  for (const section of earlier.cib.children[0]?.children ?? []) {
    for (const object of section.children) {
      const { attributes } = object;
      const get = () => {
        reads += 1;
        return attributes;
      };
      Object.defineProperty(object, 'attributes', { get });
    }
  }
  const draft = new Draft(earlier.cib);
  draft.load('primitive a Dummy', 'create');
  assert.ok(reads > 0);
  reads = 0;
  for (const text of [
    'primitive b Dummy',
    'monitor b 10',
    'order o a b',
    'group g a b',
    'clone c g',
    'property x=1',
  ]) {
    assert.deepEqual(draft.load(text, 'create'), []);
    draft.getLoadedPrimitives();
    assert.ok('notes' in draft.adjustConstraints());
  }
  assert.equal(reads, 0);
});

test('a pattern that the cluster would ignore is an error', () => {
  assert.match(
    listMessages(`location ban /${'a'.repeat(1001)}/ rule -inf: defined x`),
    /has 1001 characters; the limit is 1000/,
  );
  assert.match(listMessages('location ban /!(a/ rule -inf: defined x'), /no valid regular expression/);
  assert.match(listMessages('fencing_topology pattern:(n a'), /no valid regular expression/);
  assert.equal(listMessages(`location ban /!${'a'.repeat(1000)}/ rule -inf: defined x`), '');
});

test('a stored invalid pattern fails verify, and blocks no other commit', () => {
  const stored = new Draft(emptyCib());
  stored.load('location ban /(a/ rule -inf: defined x', 'update');
  const draft = new Draft(stored.cib);
  draft.load('primitive a Dummy', 'update');
  assert.deepEqual(draft.check({ isCommit: true }), []);
  assert.partialDeepStrictEqual(draft.check({ isCommit: false }), [{ severity: 'error', object: 'ban' }]);
});

test('a log gets 50 errors and a hint', () => {
  const problems = new Draft(emptyCib()).load('Dec 28 node1 started\n'.repeat(5000), 'update');
  assert.equal(problems.length, 51);
  assert.equal(problems.at(-1).line, 51);
  assert.match(problems.at(-1).message, /more than 50 errors/);
});
