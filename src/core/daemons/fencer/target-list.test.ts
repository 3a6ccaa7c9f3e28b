import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isListed, parseTargetList } from './target-list.ts';

test('a target is found in all forms in which agents print it', () => {
  const outputs = [
    'db1,',
    '7,DB1',
    'a b db1',
    'a;db1;b',
    'a\r\ndb1\r\n',
    'a\\ndb1',
    '  db1\t1234 on',
    'db1:running',
  ];
  for (const output of outputs) assert.ok(isListed(parseTargetList(output), 'Db1'), output);
  assert.ok(isListed(parseTargetList('my machine,1234'), 'my machine'));
  assert.ok(isListed(parseTargetList('/dc/vm/db1,'), '/dc/vm/db1'));
  assert.ok(isListed(parseTargetList('db1.invalid,'), 'db1.invalid'));
});

test('longer names, complaints and power states are no targets', () => {
  for (const output of [
    'db10,',
    'db1.example.org',
    'old-db1',
    'invalid parameter db1',
    'unknown variable: db1',
  ])
    assert.ok(!isListed(parseTargetList(output), 'db1'), output);
  assert.deepEqual(parseTargetList('1,db1,ON\n2,,off\n').names, ['1', 'db1', '2']);
});
