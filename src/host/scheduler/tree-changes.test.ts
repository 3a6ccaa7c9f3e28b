import assert from 'node:assert/strict';
import { test } from 'node:test';
import { updateElementAt } from '../../core/xml/edit.ts';
import { element, withAttribute, withChildren } from '../../core/xml/element.ts';
import { applyTreeChanges, findTreeChanges } from './tree-changes.ts';

const createList = ids =>
  element(
    'list',
    {},
    ids.map(id => element('entry', { id }, [element('value', { n: `content-${id}` })])),
  );

test('a copy gets the changes of the tree, and the unchanged branches are not sent', () => {
  const first = element('cib', {}, [createList([1, 2, 3, 4, 4]), element('note', {}, [], 'text')]);
  const edits = [
    tree => withAttribute(tree, 'epoch', '2'),
    tree => updateElementAt(tree, [0], list => withChildren(list, list.children.slice(1))),
    tree => updateElementAt(tree, [0, 1, 0], value => withAttribute(value, 'n', 'changed')),
    tree =>
      updateElementAt(tree, [0], list =>
        withChildren(list, [...createList([9]).children, ...list.children.toReversed()]),
      ),
    tree => updateElementAt(tree, [0], list => withChildren(list, [])),
  ];
  let [tree, copy] = [first, applyTreeChanges(undefined, structuredClone(findTreeChanges(undefined, first)))];
  for (const edit of edits) {
    const changes = structuredClone(findTreeChanges(tree, edit(tree)));
    assert.doesNotMatch(JSON.stringify(changes), /content-2/);
    [tree, copy] = [edit(tree), applyTreeChanges(copy, changes)];
    assert.deepEqual(copy, tree);
  }
});
