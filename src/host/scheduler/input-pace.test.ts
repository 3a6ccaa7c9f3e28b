import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InputPace } from './input-pace.ts';

const withAction = (kind: string) => ({ graph: { synapses: [{ actions: [{ kind }] }] } });
const IDLE = { graph: { synapses: [] }, decisions: [], problems: [] };

/** Transitions on a CIB of a megabyte, at 0 s, 10 s and 20 s, and the seconds at which their inputs are saved. */
const CASES = [
  ['inputs without news wait a minute, and the last one is saved', [{}, {}, {}], [1, undefined, 61]],
  ['pseudo events are no actions', [{}, withAction('pseudo_event')], [1, 61]],
  [
    'an input with actions is saved at once, and their outcome soon',
    [{}, withAction('rsc_op'), {}],
    [1, 10, 21],
  ],
  ['an input with a new decision does not wait', [{}, { decisions: [{ isBlocked: true }] }, {}], [1, 11, 21]],
  ['an input with a new problem does not wait', [{}, { problems: ['error'] }], [1, 11]],
];

for (const [title, transitions, expected] of CASES) {
  test(title, ({ mock: { timers } }) => {
    timers.enable({ apis: ['setTimeout', 'Date'] });
    const pace = new InputPace(() => Date.now());
    const saved = transitions.map(() => undefined);
    for (let second = 0; second < 200; second += 1) {
      const i = second / 10;
      if (i in transitions)
        pace.add({ ...IDLE, ...transitions[i] }, 1e6, () => saved.splice(i, 1, Date.now() / 1000));
      timers.tick(1000);
    }
    assert.deepEqual(saved, expected);
  });
}
