import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isConfigured } from '../../../cib/resource-index.ts';
import { element } from '../../../xml/element.ts';
import { hasMonitor, isProbeCertain } from './discovery.ts';

const createCib = (resources, constraints = []) =>
  element('cib', {}, [
    element('configuration', {}, [
      element('resources', {}, resources),
      element('constraints', {}, constraints),
    ]),
  ]);
const locate = (rsc, discovery) =>
  element('rsc_location', { id: `${rsc}-home`, rsc, node: 'far', 'resource-discovery': discovery });

test('the questions about all services of a node search the resources only once', () => {
  let searches = 0;
  const first = new Proxy(element('primitive', { id: 'first' }), {
    get: (xml, key) => {
      if (key === 'children') searches += 1;
      return xml[key];
    },
  });
  const ids = ['a', 'b', 'c'];
  const cib = createCib(
    [first, ...ids.map(id => element('primitive', { id }))],
    ids.map(id => locate(id, 'exclusive')),
  );
  for (const id of ids)
    assert.deepEqual(
      [isProbeCertain(cib, id, 'far'), hasMonitor(cib, id), isConfigured(cib, id)],
      [true, false, true],
    );
  assert.equal(searches, 1);
});

test('a constraint of a group or a template makes the probe of a member uncertain', () => {
  const resources = [
    element('template', { id: 'pattern' }),
    element('group', { id: 'shop' }, [element('primitive', { id: 'web', template: 'pattern' })]),
  ];
  assert.equal(isProbeCertain(createCib(resources), 'web:0', 'far'), true);
  for (const id of ['shop', 'pattern'])
    assert.equal(isProbeCertain(createCib(resources, [locate(id, 'never')]), 'web', 'far'), false, id);
});
