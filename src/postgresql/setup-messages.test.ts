import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FACTS } from '../../test/support/hosts/database-hosts.ts';
import { isExpectedFailure } from '../core/base/failure.ts';
import { parseHostFacts, parseSetupJob } from './setup-messages.ts';

const formatFacts = (changes: object): string => JSON.stringify({ ...FACTS, ...changes });

test('the facts of a host may have unknown fields, and any character in a text', () => {
  const problems = ['\u0000\u001b[31m'];

  const facts = parseHostFacts('a', formatFacts({ problems, later: 1 }));

  assert.ok(!isExpectedFailure(facts));
  assert.deepEqual(facts.problems, problems);
});

for (const [title, output, message] of [
  ['no format', formatFacts({ format: undefined }), /a has an older release: upgrade it first/],
  ['a missing field', formatFacts({ isManual: undefined }), /answer of a \(facts.isManual is missing\)/],
  ['a greeting before them', 'Welcome\n{"password":"secret"}', /^the answer of a is not JSON: [a-z ]+$/],
] as const)
  test(`facts with ${title} are refused`, () => {
    const facts = parseHostFacts('a', output);

    assert.ok(isExpectedFailure(facts));
    assert.match(facts.message, message);
  });

test('a job may have any parameter of the resource, but no unknown change', () => {
  assert.equal(parseSetupJob('{"pgdata":"/data","strict":"true","accepts":true}').accepts, true);
  assert.throws(() => parseSetupJob('{"keepsWal":true}'), /job.keepsWal is not a known field/);
  assert.throws(() => parseSetupJob('{"givesUp":"all"}'), /job.givesUp is unknown/);
});
