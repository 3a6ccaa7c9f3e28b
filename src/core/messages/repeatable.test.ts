import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../xml/element.ts';
import { isRepeatable } from './repeatable.ts';

const pairs = (value: string) =>
  element('meta_attributes', { id: 'm' }, [element('nvpair', { id: 'p', value })]);
const call = (operation: string, input = pairs('1'), fields = {}) => ({
  kind: 'cib',
  operation,
  input,
  ...fields,
});
const update = (value: string) => ({ kind: 'attribute', operation: 'update', name: 'n', value });

test('queries, and writes that set or delete a named thing, are repeatable', () => {
  const requests = [
    call('query', undefined, { xpath: '//node' }),
    call('modify'),
    call('delete'),
    update('5'),
    { kind: 'controller', operation: 'who-am-i' },
    { kind: 'fencer', operation: 'history' },
    { kind: 'events', operation: 'query' },
  ];
  assert.deepEqual(requests.filter(isRepeatable), requests);
});

test('requests whose second run has another effect or reply are not repeatable', () => {
  const requests = [
    ...['create', 'replace', 'erase', 'bump', 'patch', 'upgrade'].map(operation => call(operation)),
    ...['value++', 'value+=-2'].map(value => call('modify', pairs(value))),
    ...['++', '+=2', 'value++'].map(update),
    call('modify', element('cib', { epoch: 7 })),
    call('delete', element('rsc_location')),
    call('delete', undefined, { xpath: '//rsc_location' }),
    { kind: 'controller', operation: 'fail' },
    { kind: 'fencer', operation: 'fence' },
    { kind: 'events', operation: 'add-request' },
  ];
  assert.deepEqual(requests.filter(isRepeatable), []);
});
