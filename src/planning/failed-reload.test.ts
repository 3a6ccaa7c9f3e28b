import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeFailedReload, parseFailedReload } from './failed-reload.ts';

test('a failed reload leads to the log of the node where it has failed', () => {
  const failed = { resource: 'www', node: 'c' };
  const message = describeFailedReload(failed, 'Job for nginx.service failed.', [{ ...failed, node: 'a' }]);
  const text = 'c: Job for nginx.service failed; www is reloaded on a';

  assert.equal(message, `${text}; "crm resource log www c" shows the log`);
  assert.deepEqual(parseFailedReload(message), { ...failed, text });
});

test('a refusal has no log', () => assert.equal(parseFailedReload('www is not running'), undefined));
