import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { now } from '../../../test/support/clusters/planning-fixture.ts';
import { createPlan, type Plan } from '../plan.ts';

function plan(present: string, added: string): Plan {
  const { cib } = startOnPaper(`node 1: a\nnode 2: b\nproperty stonith-enabled=false\n${present}`, now);
  return createPlan({ cib, now }, load(cib, added));
}

const listRefusals = (present: string, added: string): readonly string[] =>
  plan(present, added).risks.flatMap(({ isRefused, message }) => (isRefused ? message : []));

for (const [definition, refusal] of [
  ['systemd:app params DB_PASS="lrm://"', /never get the parameter DB_PASS; name it env-DB_PASS$/],
  ['systemd:app params env-DB-PASS=x', /never get the parameter env-DB-PASS; name it env-DB_PASS$/],
  ['systemd:app.socket params env-MODE=x', /app.socket has no program that could get env-MODE/],
  [`systemd:app params env-KEY=${'x'.repeat(128 * 1024)}`, /env-KEY is too long for a variable/],
] as const)
  test(`${definition.slice(0, 40)} is refused`, () =>
    assert.match(listRefusals('', `primitive app ${definition}`).join(), refusal));

for (const definition of [
  'systemd:app params env-DB_PASS="lrm://" env-MODE=live',
  'systemd:app.timer params env-MODE=live',
  'ocf:pacemaker:Dummy params passwd="lrm://"',
])
  test(`${definition} is accepted`, () =>
    assert.deepEqual(listRefusals('', `primitive app ${definition}`), []));

test('a unit that has an unread secret already can still be changed', () => {
  const unit = 'primitive app systemd:app params DB_PASS="lrm://"';
  assert.deepEqual(listRefusals(unit, `${unit} env-MODE=live`), []);
});

test('a changed variable interrupts all copies, and the plan hides both values', () => {
  const define = (mode: string): string =>
    `primitive app systemd:app params env-MODE=${mode}\nclone apps app`;
  const changed = plan(define('rehearsal'), define('premiere'));

  assert.deepEqual(
    changed.risks.map(({ kind, message }) => [kind, message]),
    [['interruption', 'this interrupts app']],
  );
  assert.doesNotMatch(JSON.stringify(changed), /rehearsal|premiere/);
});
