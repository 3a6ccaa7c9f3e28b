import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findNodeByName,
  isSameNodeName,
  nodeName,
  nodeNameKey,
  resolveNodeName,
  stripInstanceNumber,
} from './names.ts';

test('an instance number is a number at the end of the id', () => {
  assert.deepEqual(['web:1', 'web', 'a:b', 'a:1:12'].map(stripInstanceNumber), ['web', 'web', 'a:b', 'a:1']);
});

test('node names are equal without regard to case, and an absent name equals none', () => {
  assert.ok(isSameNodeName('DB1', 'db1'));
  assert.equal(nodeNameKey('DB1'), nodeNameKey('db1'));
  assert.ok(!isSameNodeName('db1', 'db10'));
  assert.ok(!isSameNodeName(undefined, undefined));
});

test('a search for a node prefers the exact spelling', () => {
  const nodes = [{ name: 'DB1' }, { name: 'db1' }];
  assert.equal(findNodeByName(nodes, 'db1'), nodes[1]);
  assert.equal(findNodeByName(nodes, 'Db1'), nodes[0]);
  assert.equal(findNodeByName(nodes, 'db2'), undefined);
});

test('a name from outside gets the spelling of the cluster, and an unknown name stays', () => {
  const names = [nodeName('DB1')];
  assert.deepEqual([resolveNodeName(names, 'db1'), resolveNodeName(names, 'Db2')], ['DB1', 'Db2']);
});
