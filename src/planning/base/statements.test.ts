import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareTexts } from './statements.ts';

const base =
  'node 1: a\n# The first\nprimitive a Dummy \\\n\tparams x=1 \\\n\top start \\\n\top stop \\\n\tmeta y=1\nprimitive b Dummy\n';

test('a difference has whole statements with their comments', () => {
  const differences = compareTexts({
    base,
    text: `\n${base.replace('x=1', 'x=2').replace('primitive b Dummy\n', 'group g a')}`,
  });
  assert.deepEqual(
    differences.map(({ id, before, after }) => [id, before.slice(0, 5), after.slice(0, 5)]),
    [
      ['a', '# The', '# The'],
      ['b', 'primi', ''],
      ['g', '', 'group'],
    ],
  );
});

test('a user and a node have the key of their object, also with the name of a resource', () => {
  const statements = [
    'primitive web Dummy',
    'acl_target web view',
    'acl_target "AD\\ann b" view',
    'xml <acl_target id="db" name="x"/>',
    'xml <node id="1" uname="web"/>',
  ];
  assert.deepEqual(
    compareTexts({ base: '', text: statements.join('\n') }).map(({ id }) => id),
    ['web', 'acl_target web', 'acl_target AD\\ann b', 'acl_target db', 'node web'],
  );
});
