import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCluster, OPTIONS, SPARE } from '../../test/support/hosts/checked-spare.ts';
import { Inquiry } from './inquiry.ts';

test('a question that hangs is named, and each other one gets its own answer', OPTIONS, async context => {
  const { session } = createCluster(
    context,
    '',
    `script bin/systemctl '[ "$5" != frozen ] || tail -f /dev/null; echo "$5"'`,
  );
  const inquiry = new Inquiry(session, SPARE, { storage: [] });
  const names = Array.from({ length: 25 }, (_, i) => `it's "$${i}"`).with(13, 'frozen');
  const answers = await Promise.all([
    inquiry.ask('uid', 'root'),
    ...names.map(name => inquiry.ask('unit', name, 'Id')),
  ]);
  assert.deepEqual(answers, ['0', ...names.with(13, '')]);
  assert.deepEqual([...inquiry.failures], ['no answer about frozen within 20 s']);
});
