import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  define,
  HOUR_MS,
  listStates,
  NODES,
  now,
  replaceInStatus,
  report,
  WAITING,
} from '../../../test/support/clusters/paper-healing.ts';
import { formatMark } from '../cib/procedure-records.ts';

const markProcedure = (command: string) => replaceInStatus(WAITING, [formatMark(command, now + HOUR_MS)]);

for (const [title, cib, states] of [
  ['is held while a lost node is not fenced', inject(WAITING, { nodesFailed: ['c'] }, now), ['fencing']],
  ['is held during a drain', markProcedure('crm node drain c'), ['procedure']],
  [
    'is held while all nodes are in maintenance',
    load(WAITING, NODES.map((name, i) => `node ${i + 1}: ${name} attributes maintenance=on`).join('\n')),
    ['maintenance'],
  ],
  [
    'is held after a failed stop',
    report(load(WAITING, 'property fencing-enabled=false'), 'web_stop_0@c=1'),
    ['failed-stop'],
  ],
  ['is dropped without self-heal', load(WAITING, define('web', 'meta self-heal=false')), []],
  ['is dropped for a stopped service', load(WAITING, define('web', 'meta target-role=Stopped')), []],
] as const)
  test(`an attempt ${title}`, () => assert.deepEqual(listStates(cib), states));
