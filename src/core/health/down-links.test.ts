import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN_LINKS } from '../model/down-links.ts';
import { findDownLinks, listNodesWithLateLinks } from './down-links.ts';

/** Each text is the attribute of one node, from node1 on. */
const createStatus = (texts: readonly string[], lastNode = {}) => ({
  nodes: texts.map((text, i) => ({
    id: String(i + 1),
    name: `node${i + 1}`,
    kind: 'cluster',
    online: true,
    attributes: new Map([[DOWN_LINKS, text]]),
    ...(i === texts.length - 1 && lastNode),
  })),
});
const list = (texts: readonly string[], lastNode = {}) =>
  findDownLinks(createStatus(texts, lastNode)).map(({ text }) => text);

const FIRST = 'Link 1 of Corosync between node1 and node2 is down';

test('a link is one problem, whether one of its ends or both have recorded it', () => {
  assert.deepEqual(list(['2:1', '1:1']), [FIRST]);
  assert.deepEqual(findDownLinks(createStatus(['', '1:1'])), findDownLinks(createStatus(['2:1', ''])));
});

test('each link and each peer has its own problem', () =>
  assert.deepEqual(list(['2:1 2:2 3:1', '', '']), [
    FIRST,
    'Link 2 of Corosync between node1 and node2 is down',
    'Link 1 of Corosync between node1 and node3 is down',
  ]));

for (const [title, peer] of [
  ['offline', { online: false }],
  ['lost', { unclean: true }],
] as const)
  test(`a link to a node that is ${title} is no problem`, () =>
    assert.deepEqual(list(['2:1', '1:1'], peer), []));

test('an undecided link is no problem, and its node is unknown', () => {
  assert.deepEqual(list(['2:1?', '']), []);
  assert.deepEqual(listNodesWithLateLinks(createStatus(['2:1?', '1:1'])), ['node1']);
});
