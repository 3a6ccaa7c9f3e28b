/** Each fault at each step of each procedure, from each state. Without `FULL_SWEEP=1`, a share of these runs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { PROCEDURES, STATES, sweep } from './scenarios.ts';
import { isInShare } from './share.ts';

/** The exit status without a fault, where it is not 0. A procedure that refused everything would break no rule. */
const STATUS: Readonly<Record<string, Readonly<Record<number, RegExp>>>> = {
  'one of three hosts off': { 1: /drain|roll|fencing|cut|new hosts/ },
  'no ssh': { 1: /roll|service|cut|new hosts/, 2: /^restore$/ },
  maintenance: { 1: /switchover|drain|roll|drill/, 2: /new hosts/ },
  'a quorum device, and no start at boot': { 2: /fencing|cut/ },
  'a dead quorum device': { 1: /drain|roll|fencing|cut/ },
  'a failed replica': { 1: /primary|drain|roll|fencing|cut/ },
  'a bad patch': { 2: /^switchover$|drain|roll|drill/ },
  'a host that fails after a crash': { 2: /roll|fencing|cut/ },
};

/** With these, each reboot and each overwrite meets a timeout of every step before it. */
const isAlwaysTried = (state: string, name: string): boolean =>
  state === 'a healthy pair' && name.startsWith('timeout at');

const SPACING = 50;

for (const procedure of Object.keys(PROCEDURES))
  for (const state of Object.keys(STATES))
    test(`${procedure}, from ${state}`, async context => {
      // The runner needs the event loop for its output and its signals.
      await setImmediate();
      // The real clock would renew a mark at moments that depend on the load of the host.
      context.mock.timers.enable({ apis: ['setInterval'] });
      const select = (name: string) =>
        isAlwaysTried(state, name) || isInShare(procedure + state + name, SPACING);
      const { result, trials, violations } = await sweep(procedure, state, select);
      context.diagnostic(`${trials} runs`);
      assert.deepEqual(violations, []);
      const [status = 0] =
        Object.entries(STATUS[state] ?? {}).find(([, names]) => names.test(procedure)) ?? [];
      assert.equal(result.status, Number(status), result.errors);
    });

for (const [procedure, state, fault] of [
  ['drill of a service', 'an old constraint', /^maintenance mode at \d+ controller refresh/],
  ['switchover of a primary', 'a bad patch', /^a lost host at 1 waiting for demote/],
  ['roll', 'one of three in standby', /^a lost host at \d+ reboot a/],
  ['roll', 'three nodes', /^a lost host at \d+ reboot a/],
] as const)
  test(`${procedure}, from ${state}, with ${fault.source}`, async context => {
    context.mock.timers.enable({ apis: ['setInterval'] });
    assert.deepEqual((await sweep(procedure, state, name => fault.test(name))).violations, []);
  });
