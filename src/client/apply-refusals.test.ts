import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cib, createClient, WRITE } from '../../test/support/clusters/answering-client.ts';
import { createEmptyPlan } from '../planning/empty-plan.ts';
import { createFinding } from '../planning/risks/finding.ts';
import { applyFile, listRefusedKinds } from './apply.ts';

async function apply(cause, request, { write } = { write: WRITE }) {
  const { client, writes } = createClient();
  const findings = [createFinding(cause, { object: 'db', message: 'the finding' })];
  const prepare = async () => ({ plan: createEmptyPlan(cib), findings, inspect: async () => [], write });

  const outcome = await applyFile(client, { prepare, isCheck: false, ...request });
  assert.equal(outcome.failure, undefined);
  return { writes, missing: listRefusedKinds(outcome) };
}

const WRITTEN = { writes: [WRITE], missing: '' };
const lacking = missing => ({ writes: [], missing });

for (const [title, cause, request, expected] of [
  ['a file with an allowed risk is written once', 'interruption', { allowed: ['interruption'] }, WRITTEN],
  [
    'a file with another risk is not written',
    'interruption',
    { allowed: ['protection'] },
    lacking('interruption'),
  ],
  [
    'the check of a file writes nothing',
    'interruption',
    { allowed: ['interruption'], isCheck: true },
    lacking(''),
  ],
  [
    '--allow protection passes no refusal of that kind',
    'untied-writer',
    { allowed: ['protection'] },
    lacking('harm'),
  ],
  [
    '--allow rejection passes no refusal of that kind',
    'rejected-parameters',
    { allowed: ['rejection'] },
    lacking('harm'),
  ],
  ['--allow harm passes a refusal', 'untied-writer', { allowed: ['harm'] }, WRITTEN],
  ['--allow harm passes no question', 'lost-protection', { allowed: ['harm'] }, lacking('protection')],
  ['a warning needs no --allow', 'doubtful-setting', { allowed: [] }, WRITTEN],
] as const)
  test(title, async () => assert.deepEqual(await apply(cause, request), expected));

test('a file without a difference writes nothing', async () =>
  assert.deepEqual(
    await apply('interruption', { allowed: ['interruption'] }, { write: undefined }),
    lacking(''),
  ));
