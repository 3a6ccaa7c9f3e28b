/** The notes and traits that earlier releases have written. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readHealingNotes, withFencedFailures, withHealingNotes } from '../cib/healing-notes.ts';
import { getHoldKind } from '../cib/retry-note.ts';
import { executeWithFailures } from '../rehearsal/paper-transition.ts';
import { toPlace } from '../transition/actions.ts';
import { parseXml } from '../xml/parse.ts';
import { heal } from './heal.ts';
import { listExecutedActions } from './services.ts';

const readSample = path =>
  parseXml(readFileSync(`${import.meta.dirname}/../../../test/releases/${path}`, 'utf8')).root;

/** A CIB of 0.5.0: `route` has had two nodes fenced, and `shop` and `mail` are in their second attempt. Only `mail` has its own setting. */
const CIB = readSample('0.5.0/attempts.xml');
const WRITTEN_AT = Date.UTC(2026, 11, 31, 14, 10, 36);

const listStarts = ({ plan }) =>
  listExecutedActions(plan).flatMap(action => (action.operation === 'start' ? toPlace(action).resource : []));

test('a resource that 0.5.0 has braked starts on no third node until a cleanup', () => {
  const first = heal({ cib: CIB, now: WRITTEN_AT });
  const next = heal({ cib: withHealingNotes(CIB, first.notes), now: WRITTEN_AT + 86_400_000 });
  for (const step of [first, next]) {
    assert.equal(listStarts(step).includes('route'), false);
    assert.equal(getHoldKind(step.notes.retries.find(({ id }) => id === 'route')), 'braked');
  }
  const cleaned = withFencedFailures(CIB, readHealingNotes(CIB).fenced.slice(1));
  assert.ok(listStarts(heal({ cib: cleaned, now: WRITTEN_AT })).includes('route'));
});

test('after the attempts of 0.5.0 have failed, only the resource with its own setting is tried again', () => {
  let cib = CIB;
  for (let round = 0; round < 6; round += 1) {
    const { plan, notes } = heal({ cib, now: WRITTEN_AT + round * 1000 });
    cib = withHealingNotes(
      executeWithFailures(plan, ({ operation }) => operation === 'start'),
      notes,
    );
  }
  assert.deepEqual(
    readHealingNotes(cib).retries.map(retry => `${retry.id} ${getHoldKind(retry) ?? retry.state}`),
    ['route braked', 'shop no-setting', 'mail waiting'],
  );
});

test('the attempts of 0.6.0 continue for a declared unit and a web server, but not for the trait of "Restart="', () => {
  const { notes } = heal({ cib: readSample('0.6.0/units.xml'), now: Date.UTC(2027, 0, 3, 12, 48, 30) });
  assert.deepEqual(
    notes.retries.map(retry => `${retry.id} ${getHoldKind(retry) ?? retry.state} ${retry.attempts}`),
    ['wiki no-setting 2', 'shop probing 3', 'web probing 3'],
  );
});
