import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_HOST } from '../../../../test/support/machines/host-properties.ts';
import { Random } from '../../base/random.ts';
import { instant } from '../../base/time.ts';
import { nodeId, nodeName } from '../../model/names.ts';
import { element } from '../../xml/element.ts';
import type { SupervisorEnv } from '../contract.ts';
import { routeEffect, routeEvent } from './route.ts';
import { initial, step } from './supervisor.ts';

const env: SupervisorEnv = {
  now: instant(0),
  node: { id: nodeId('1'), name: nodeName('a') },
  random: new Random(1),
  host: TEST_HOST,
  validate: () => [],
};

const identity = { user: 'root', groups: [] };

test('a client gets a reply to its subscription and then only notifications for its topics', () => {
  const [connected] = step(initial, { kind: 'client-connected', client: 7, identity }, env);
  const [state, effects] = step(
    connected,
    { kind: 'client-request', client: 7, request: 1, body: { kind: 'subscribe', topics: ['cib'] } },
    env,
  );
  assert.deepEqual(effects, [{ kind: 'reply', client: 7, request: 1, reply: { ok: true } }]);
  const body = element('diff');
  const publish = (topic: 'cib' | 'fencing') =>
    routeEffect({ kind: 'publish', topic, body }, 'cib', state).worldEffects;
  assert.deepEqual(publish('cib'), [{ kind: 'notify', client: 7, notification: { topic: 'cib', body } }]);
  assert.deepEqual(publish('fencing'), []);
});

test('replies to a disconnected client are dropped', () => {
  const [connected] = step(initial, { kind: 'client-connected', client: 7, identity }, env);
  const [disconnected] = step(connected, { kind: 'client-disconnected', client: 7 }, env);
  const reply = { kind: 'reply', client: 7, request: 1, reply: { ok: true } } as const;
  assert.deepEqual(routeEffect(reply, 'cib', disconnected).worldEffects, []);
});

test('an announcement reaches all daemons except the sender', () => {
  const { deliveries } = routeEffect(
    { kind: 'announce', body: { kind: 'cib-agreed', agreed: true, hasTerm: true } },
    'cib',
    initial,
  );
  assert.deepEqual(
    deliveries.map(({ to }) => to),
    ['attributes', 'fencer', 'controller'],
  );
});

test('an event goes to the daemons in a fixed order', () => {
  const daemons = routeEvent({ kind: 'tick' }, initial).map(({ to }) => to);
  assert.deepEqual(daemons, ['cib', 'attributes', 'fencer', 'controller', 'tasks']);
});

test('messages between daemons are delivered within the step, and effects keep their order', () => {
  const [state, effects] = step(initial, { kind: 'started', problems: ['first', 'second'] }, env);
  assert.equal(state.controller.cib, state.cib.cib);
  const steps = effects.map(effect => effect.text ?? effect.message?.body.kind ?? effect.kind);
  assert.deepEqual(steps, ['first', 'second', 'compute-device-placement', 'join_announce']);
});
