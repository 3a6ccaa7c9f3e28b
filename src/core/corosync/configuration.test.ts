import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addNode, createConfiguration, getNextNodeId, readNodes, removeNode } from './configuration.ts';
import { findValue, findValues, formatDocument, parseDocument } from './document.ts';
import { readCorosyncTimes } from './times.ts';

const createNode = (id: number) => ({
  id,
  name: `node${id}`,
  addresses: new Map([
    [0, `10.0.0.${id}`],
    [1, `10.0.1.${id}`],
  ]),
});

test('two_node is set while exactly two nodes share the votes', () => {
  const readTwoNode = (document: Parameters<typeof findValue>[0]) => findValue(document, 'quorum.two_node');
  const one = createConfiguration({ name: 'shop', nodes: [createNode(1)] });
  assert.equal(readTwoNode(one), undefined);
  const two = addNode(one, createNode(2));
  assert.equal(readTwoNode(two), '1');
  const three = addNode(two, createNode(3));
  assert.equal(readTwoNode(three), undefined);
  assert.equal(formatDocument(removeNode(three, 2)), formatDocument(two));
});

const createCluster = (count: number) =>
  createConfiguration({ name: 'shop', nodes: Array.from({ length: count }, (_, i) => createNode(i + 1)) });
const readTuning = document =>
  ['token_coefficient', 'join', 'seqno_unchanged_const']
    .map(key => findValue(document, `totem.${key}`))
    .join(' ');

test('the settings of the ring follow the number of nodes, and the token timeout stays below 7 s', () => {
  assert.deepEqual([3, 8, 16, 32].map(createCluster).map(readTuning), [
    '650 50 6',
    '650 80 6',
    '278 160 6',
    '130 320 6',
  ]);
  for (let count = 1; count <= 32; count += 1)
    assert.ok(readCorosyncTimes(createCluster(count)).tokenMs <= 6900);
  assert.equal(formatDocument(removeNode(createCluster(17), 16)), formatDocument(createCluster(16)));
});

test('a setting of the ring that an administrator has changed or deleted stays so', () => {
  const text = formatDocument(createCluster(9))
    .replace('join: 90', 'join: 200')
    .replace(/ +token_coefficient:.*\n/, '');
  assert.equal(readTuning(addNode(parseDocument(text).document, createNode(10))), ' 200 6');
});

test('a quorum device replaces two_node', () => {
  const text = 'nodelist {\n}\nquorum {\n  expected_votes: 3\n  device {\n    model: net\n  }\n}\n';
  const document = [createNode(1), createNode(2)].reduce(addNode, parseDocument(text).document);
  assert.equal(findValue(document, 'quorum.two_node'), undefined);
  assert.equal(findValue(document, 'quorum.expected_votes'), undefined, 'the node list has the votes');
});

test('a new node gets an id above all others and the layout of its neighbours', () => {
  const text = 'nodelist {\n\tnode {\n\t\tring0_addr: a.example\n\t\tnodeid: 7\n\t}\n}\n';
  const { document } = parseDocument(text);
  assert.deepEqual(
    readNodes(document).map(node => node.name),
    ['a.example'],
    'as for Pacemaker, the first address is the name of a node without one',
  );
  assert.equal(getNextNodeId(document), 8);
  assert.equal(
    formatDocument(addNode(document, { id: 8, name: 'b', addresses: new Map([[0, 'b.example']]) })),
    text.replace(/\}\n$/, '\tnode {\n\t\tname: b\n\t\tnodeid: 8\n\t\tring0_addr: b.example\n\t}\n}\n'),
  );
});

test('a new cluster encrypts its messages and lists all links of all nodes', () => {
  const document = createConfiguration({
    name: 'shop',
    nodes: [createNode(1), createNode(2), createNode(3)],
  });
  assert.equal(findValue(document, 'totem.cluster_name'), 'shop');
  assert.equal(findValue(document, 'totem.crypto_cipher'), 'aes256');
  assert.deepEqual(findValues(document, 'nodelist.node.ring1_addr'), ['10.0.1.1', '10.0.1.2', '10.0.1.3']);
  assert.deepEqual(parseDocument(formatDocument(document)), { document, problems: [] });
});

test('entries without nodeid and name are different nodes', () => {
  const entries = ['10.0.0.1', '10.0.0.2', 'db3'].map(address => `node {\nring0_addr: ${address}\n}\n`);
  const { document } = parseDocument(`nodelist {\n${entries.join('')}}\n`);
  assert.deepEqual(
    readNodes(document).map(({ id }) => id),
    [167_772_161, 167_772_162, undefined],
  );
  assert.deepEqual(
    readNodes(removeNode(document, 2)).map(({ name }) => name),
    ['10.0.0.1', '10.0.0.2'],
  );
  assert.equal(getNextNodeId(document), 1, 'the next address keeps its id');
});
