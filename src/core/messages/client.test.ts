import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failWith } from '../base/failure.ts';
import { element } from '../xml/element.ts';
import { parseClientRequest } from './client.ts';

const VALID: readonly object[] = [
  { kind: 'cib', operation: 'query', section: 'status', noChildren: true },
  { kind: 'cib', operation: 'modify', input: element('nvpair', { id: 'a' }), allowCreate: true },
  { kind: 'attribute', operation: 'update', name: 'ping', value: 'ä\n', node: 'all', dampening: 5000 },
  { kind: 'controller', operation: 'refresh' },
  { kind: 'controller', operation: 'fail', resource: 'web:1', node: 'a' },
  { kind: 'fencer', operation: 'fence', target: 'b', action: 'off', delay: -1000 },
  { kind: 'fencer', operation: 'register-device', device: element('primitive', { id: 'f' }) },
  { kind: 'subscribe', topics: ['cib', 'fencing'] },
];

const INVALID: readonly (readonly [request: unknown, problem: string])[] = [
  [undefined, 'is not an object'],
  [{}, 'kind is unknown: undefined'],
  [{ kind: 'toString', operation: 'query' }, 'kind is unknown: toString'],
  [{ kind: 'cib', operation: 'drop' }, 'operation is unknown: drop'],
  [{ kind: 'cib', operation: 'modify', input: '<a/>' }, 'input is not an XML element'],
  [{ kind: 'cib', operation: 'query', sektion: 'a' }, 'sektion is not a known field'],
  [{ kind: 'fencer', operation: 'register-device', device: 'x' }, 'device is not an XML element'],
  [{ kind: 'fencer', operation: 'fence', target: 'b' }, 'action is missing'],
  [
    { kind: 'fencer', operation: 'fence', target: 'b', action: 'on', timeout: -1 },
    'timeout is out of range: -1',
  ],
  [{ kind: 'controller', operation: 'ping', node: 'a b' }, 'node contains white space'],
  [
    { kind: 'controller', operation: 'ping', node: 'a'.repeat(300) },
    'node has 300 characters; the limit is 255',
  ],
  [
    { kind: 'attribute', operation: 'update', name: 'a', value: '\u0001' },
    'value contains a control character, which XML does not allow',
  ],
  [
    { kind: 'attribute', operation: 'update', name: 'a', value: 'x'.repeat(11_000_000) },
    'value has 11000000 characters; the limit is 1048576',
  ],
  [{ kind: 'subscribe', topics: ['cib', 'weather'] }, 'topics[1] is unknown: weather'],
];

for (const request of VALID) {
  test(`valid: ${JSON.stringify(request).slice(0, 80)}`, () => {
    assert.deepEqual(parseClientRequest(request), { ok: true, request });
  });
}

for (const [request, problem] of INVALID) {
  test(`invalid: ${problem}`, () => {
    assert.deepEqual(parseClientRequest(request), failWith(`the request is invalid: ${problem}`));
  });
}
