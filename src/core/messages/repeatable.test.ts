import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../xml/element.ts';
import { classifyRepetition } from './repeatable.ts';

const pairs = (value: string) =>
  element('meta_attributes', { id: 'm' }, [element('nvpair', { id: 'p', value })]);
const call = (operation: string, input = pairs('1'), fields = {}) => ({
  kind: 'cib',
  operation,
  input,
  ...fields,
});
const update = (value: string) => ({ kind: 'attribute', operation: 'update', name: 'n', value });

const listOthers = (requests, repetition) =>
  requests.filter(request => classifyRepetition(request) !== repetition);

test('queries have no effect', () => {
  const requests = [
    call('query', undefined, { xpath: '//node' }),
    { kind: 'attribute', operation: 'query', name: 'n' },
    { kind: 'controller', operation: 'who-am-i' },
    { kind: 'fencer', operation: 'history' },
    { kind: 'events', operation: 'query' },
  ];
  assert.deepEqual(listOthers(requests, 'query'), []);
});

test('writes that set or delete a named thing are repeatable', () => {
  assert.deepEqual(listOthers([call('modify'), call('delete'), update('5')], 'repeatable'), []);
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
  assert.deepEqual(listOthers(requests, 'once'), []);
});
