import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explore, RULES } from './mariadb.ts';

/** `FULL_SWEEP=1` raises the bounds. */
const MORE = process.env.FULL_SWEEP ? 1 : 0;
const DETAILED = { nodes: 2, commits: 1, promotions: 1 + MORE, isDetailed: true };
const TWO = { nodes: 2, commits: 2, promotions: 2 + MORE };
const THREE = { nodes: 3, commits: 1, promotions: 1 + MORE };

for (const fault of [undefined, 'new installation', 'stray write'])
  for (const bounds of [DETAILED, TWO, THREE].map(size => ({ ...size, fault })))
    test(`MariaDB loses no confirmed commit: ${JSON.stringify(bounds)}`, context => {
      const { states, violation, trace } = explore(bounds);
      assert.equal(violation, undefined, `${violation}:\n${trace}`);
      assert.ok(states > 1000);
      context.diagnostic(`${states} states`);
    });

const LOSS = /lacks a confirmed commit/;

for (const [rule, bounds, change, violation] of [
  ['1, by which the server has no timeout', TWO, { waitsWithoutTimeout: false }, LOSS],
  ['2, by which only the standby confirms', THREE, { onlyStandbyConfirms: false }, LOSS],
  ['3, by which the relay log stays', TWO, { keepsRelayLog: false }, LOSS],
  ['4, by which only a primary with a running successor cuts', TWO, { mayCutLog: () => true }, LOSS],
  [
    '5, by which each promotion begins a timeline',
    { nodes: 3, commits: 2, promotions: 2 },
    { beginsTimeline: false },
    /replicates without an error/,
  ],
  [
    '6, by which a new installation is no copy',
    { ...TWO, fault: 'new installation' },
    { knowsNewInstallation: false },
    LOSS,
  ],
])
  test(`the model of MariaDB fails without rule ${rule}`, () => {
    assert.match(explore(bounds, { ...RULES, ...change }, violation).violation ?? '', violation);
  });
