import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addNode, createConfiguration, removeNode } from './configuration.ts';
import { formatDocument, parseDocument, type Section } from './document.ts';
import { changeLink, listLinks, readLinkOptions } from './links.ts';
import { addPings, adjustPings, findSlowLinks } from './pings.ts';

const createNode = (id: number) => ({
  id,
  name: `node${id}`,
  addresses: new Map([0, 1].map(link => [link, `10.0.${link}.${id}`])),
});
const createPlain = (count: number): Section =>
  createConfiguration({ name: 'shop', nodes: Array.from({ length: count }, (_, i) => createNode(i + 1)) });
const createCluster = (count: number): Section => addPings(createPlain(count));

/** The interval and the timeout of each link. */
const listPings = (document: Section): readonly string[] =>
  listLinks(document).map(link => [...readLinkOptions(document, link).values()].join('/'));

const edit = (document: Section, from: string, to: string): Section =>
  parseDocument(formatDocument(document).replace(from, to)).document;

function addLink(before: Section, options: Readonly<Record<string, string>> = {}): Section {
  const addresses = new Map([0, 1].map(i => [i, `10.0.2.${i + 1}`]));
  return adjustPings(changeLink(before, 2, { addresses, options: new Map(Object.entries(options)) }), {
    before,
  });
}

test('each link of a new cluster has pings, whose interval grows with the nodes', () => {
  assert.deepEqual(listPings(createCluster(2)), ['200/1500', '200/1500']);
  assert.deepEqual(
    [1, 3, 5, 6, 16, 32].map(count => listPings(createCluster(count))[0]),
    ['200/1500', '200/1825', '200/2475', '400/2800', '800/3446', '1600/3450'],
  );
});

test('a node that joins or leaves gives the file of a new cluster of that size', () => {
  const [five, six] = [createCluster(5), createCluster(6)];
  assert.equal(
    formatDocument(adjustPings(addNode(five, createNode(6)), { before: five })),
    formatDocument(six),
  );
  assert.equal(formatDocument(adjustPings(removeNode(six, 5), { before: six })), formatDocument(five));
});

test('the pings follow the token, and are never slower than the default', () => {
  const before = createCluster(2);
  const changeToken = (token: number) =>
    adjustPings(edit(before, 'token: 3000', `token: ${token}`), { before });
  assert.deepEqual(listPings(changeToken(10_000)), ['200/5000', '200/5000']);
  assert.deepEqual(listPings(changeToken(600)), ['150/300', '150/300']);
});

test('the pings of an administrator stay, also those from the same change', () => {
  const cluster = createCluster(2);
  const edited = edit(cluster, 'knet_ping_interval: 200', 'knet_ping_interval: 500');
  const extended = addNode(edited, createNode(3));
  for (const before of [cluster, edited])
    assert.deepEqual(listPings(adjustPings(extended, { before })), ['500/1500', '200/1825']);
});

test('a new link gets the pings of the others, unless it has its own', () => {
  assert.equal(listPings(addLink(createCluster(2)))[2], '200/1500');
  const own = { knet_ping_interval: '700', knet_ping_timeout: '2000' };
  assert.equal(listPings(addLink(createCluster(2), own))[2], '700/2000');
});

test('a cluster without these pings gets none', () => {
  const before = createPlain(2);
  assert.deepEqual(listPings(adjustPings(addNode(before, createNode(3)), { before })), ['', '']);
  assert.deepEqual(listPings(addLink(before)), ['', '', '']);
});

test('a token that was shortened below the timeout of the pings is reported', () => {
  assert.deepEqual(findSlowLinks(createCluster(2)), []);
  assert.deepEqual(findSlowLinks(createPlain(2)), []);
  const [first, second] = findSlowLinks(edit(createCluster(2), 'token: 3000', 'token: 1000'));
  assert.match(first, /link update 0 options knet_ping_interval=200 knet_ping_timeout=500"$/);
  assert.match(second, /of link 1/);
});
