import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_HOST } from '../../../../test/support/machines/host-properties.ts';
import { Random } from '../../base/random.ts';
import { instant } from '../../base/time.ts';
import { nodeId, nodeName } from '../../model/names.ts';
import type { SupervisorEnv, SupervisorEvent } from '../contract.ts';
import { stepContainingErrors } from './contain-errors.ts';
import { initial } from './supervisor.ts';

const env: SupervisorEnv = {
  now: instant(0),
  node: { id: nodeId('1'), name: nodeName('a') },
  random: new Random(1),
  host: TEST_HOST,
  validate: () => [],
};

/** The kinds of their contents are unknown, which fails an assertion. */
const REQUEST = {
  kind: 'client-request',
  client: 1,
  request: 5,
  body: { kind: 'x' },
} as unknown as SupervisorEvent;
const MESSAGE = {
  kind: 'message',
  from: 'b',
  message: { to: 'cib', body: { kind: 'x' } },
} as unknown as SupervisorEvent;

test('a request that causes an exception is refused, and the state stays the same', () => {
  const [state, effects] = stepContainingErrors(initial, REQUEST, env);
  assert.equal(state, initial);
  assert.deepEqual(
    effects.map(effect => (effect.kind === 'reply' ? `${effect.request} ${effect.reply.ok}` : effect.kind)),
    ['log', '5 false'],
  );
});

test('a message that causes an exception is dropped', () => {
  const [state, effects] = stepContainingErrors(initial, MESSAGE, env);
  assert.equal(state, initial);
  assert.match(JSON.stringify(effects), /crit.*dropped the message x of b to cib/);
});

test('after a dropped message to the fencer, a process restarts unless it has just started', () => {
  const state = { ...initial, controller: { ...initial.controller, startedAt: instant(0) } };
  const restarts = (to: string, now: number) =>
    stepContainingErrors(
      state,
      { ...MESSAGE, message: { to, body: { kind: 'x' } } },
      { ...env, now },
    )[1].some(effect => effect.kind === 'exit' && effect.outcome === 'restart');
  assert.equal(restarts('fencer', 60_000), true);
  assert.equal(restarts('fencer', 59_000), false);
  assert.equal(restarts('cib', 60_000), false);
});

test('an exception after another event is not contained', () => {
  const event = { kind: 'x' } as unknown as SupervisorEvent;
  assert.throws(() => stepContainingErrors(initial, event, env));
});

test('a DC ends on an exception after a message, but not after a request', () => {
  const state = { ...initial, controller: { ...initial.controller, dcState: {} } };
  assert.throws(() => stepContainingErrors(state, MESSAGE, env));
  assert.equal(stepContainingErrors(state, REQUEST, env)[0], state);
});
