import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startWithDc } from '../../test/support/clusters/paper-cluster.ts';
import { BASE, define, now } from '../../test/support/clusters/planning-fixture.ts';
import { adviseForUnit } from './agents/advice.ts';
import { Planner } from './planner.ts';

const STORAGE = `${BASE}primitive disk ocf:heartbeat:Filesystem\n${define('db')}`;
const STOPPED_GROUP = `${STORAGE}group all other db meta target-role=Stopped\n`;

for (const [title, before, after, risk] of [
  [
    'keeps a service beside its storage, but not after it',
    `${STORAGE}group all disk db`,
    `${STORAGE}colocation near inf: db disk`,
    /no longer tie db to the storage disk/,
  ],
  [
    'frees a member of a stopped group, and edits a property',
    `${STOPPED_GROUP}property batch-limit=1`,
    `${STOPPED_GROUP.replace('other db', 'other')}property batch-limit=2`,
    /ends the stop of db/,
  ],
  [
    'frees a member of a stopped group, and ends a standby',
    `${STOPPED_GROUP}node 2: b attributes standby=on`,
    `${STOPPED_GROUP.replace('other db', 'other')}node 2: b`,
    /ends the stop of db/,
  ],
  [
    "deletes an agent's note with the last service",
    `${BASE}property notes: db_REPL_INFO=a`,
    'node 1: a',
    /deletes the agent's note db_REPL_INFO/,
  ],
] as const)
  test(`a change has a risk if it ${title}`, () => {
    const { risks } = new Planner({ cib: startWithDc(before, now), now }).plan({ text: after });
    assert.match(risks.map(({ message }) => message).join(), risk);
  });

test("the text of the page's draft keeps a timeout advised, so a later ticket is refused", () => {
  const planner = new Planner({ cib: startWithDc(BASE, now), now });
  const completion = { origin: 'statement', advice: { 'systemd:ledger': adviseForUnit([]) } } as const;
  const created = planner.edit({ create: 'primitive ledger systemd:ledger', completion });
  const { text } = planner.edit({ text: created.text, create: 'rsc_ticket t site: ledger' });
  const listRefused = (draft: string) =>
    planner.plan({ text: draft }).risks.filter(({ isRefused }) => isRefused);

  assert.match(listRefused(text)[0]?.message ?? '', /ledger could run at two sites/);
  assert.deepEqual(listRefused(text.replace(/(op stop .*timeout=)100s/, '$130s')), []);
});
