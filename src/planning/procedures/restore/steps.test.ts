/** The guards of a restore at each step, also after an interruption. All transitions run on paper. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startWithDc } from '../../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../../core/base/time.ts';
import { addDeletionRequest } from '../../../core/cib/deletion-request.ts';
import { settle } from '../../../core/rehearsal/settle.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { attribute, withAttribute, type XmlElement } from '../../../core/xml/element.ts';
import { takeCensus } from '../census.ts';
import { listServices } from '../copies.ts';
import { OK } from '../decision.ts';
import { createRestoredCib, decideRestore, giveRestoreBack } from './steps.ts';

const now = instant(Date.UTC(2026, 0, 1));
const NODES = 'node 1: a\nnode 2: b';
const SERVICES = `primitive power stonith:fence_x params pcmk_host_list="a b"
primitive web ocf:pacemaker:Dummy\nlocation home web rule -inf: #uname ne a`;
const DATABASE = 'primitive store ocf:pacemaker:Stateful\nclone db store meta promotable=true';

const run = (cib: XmlElement): XmlElement => settle({ cib, now }).status.cib;
const report = (cib: XmlElement, operation: string) => inject(cib, { operations: [operation] }, now);

const EMPTY = startWithDc(NODES, now);
const SAVED = startWithDc(`${NODES}\n${SERVICES}`, now);
/** A database and its volume are newer than the backup. */
const NEWER = run(
  load(
    SAVED,
    `primitive volume Dummy; primitive database Dummy op stop on-fail=block
    group archive volume database; location there archive inf: b`,
  ),
);
const STOPPING = addDeletionRequest(NEWER, {
  key: 'restore',
  stopped: ['volume', 'database'],
  shielded: [],
  affected: [],
});

/** Unless `goal` has another one, the administrator has confirmed the plan for `cib`. */
function continueRestore(
  cib: XmlElement,
  { saved = SAVED, attempts = [], waitedMs = {}, ...goal } = {},
  decide = decideRestore,
): string {
  const census = takeCensus(listServices(readClusterStatus({ cib: saved, now })));
  const next = decide(
    { cib, now },
    { saved, census, confirmed: { cib, now }, outdatedNodes: [], unreadNodes: [], timeoutMs: 0, ...goal },
    {
      attempts: attempts.map(kind => ({ action: { kind }, result: OK })),
      waitedMs: new Map(Object.entries(waitedMs)),
    },
  );
  return next.kind === 'act' ? next.action.kind : `${next.kind}: ${next.activity ?? next.lines.join('\n')}`;
}

test('a repeated restore does not delete the resources that the interrupted one was stopping', () =>
  assert.equal(continueRestore(STOPPING), 'stop-newer'));

test('a restore deletes newer resources only after their stop', () => {
  const past = { attempts: ['stop-newer'], confirmed: { cib: NEWER, now } };
  assert.equal(continueRestore(STOPPING, past), 'wait: stop database on b');
  assert.equal(continueRestore(run(STOPPING), past), 'restore');
});

test('the secrets are written on each node before a service can start, and on none after a change of the plan', () => {
  const goal = { outdatedNodes: ['a', 'b'] };
  assert.equal(continueRestore(EMPTY, { ...goal, attempts: ['secrets'] }), 'secrets');
  assert.equal(continueRestore(EMPTY, { ...goal, attempts: ['secrets', 'secrets'] }), 'restore');
  assert.match(
    continueRestore(NEWER, { ...goal, confirmed: { cib: SAVED, now } }),
    /^stop: the configuration has changed/,
  );
});

test('only an empty cluster gets the schema of the backup, and before its configuration', () => {
  const saved = withAttribute(SAVED, 'validate-with', 'pacemaker-3.7');
  const readSchema = (cib: XmlElement) => attribute(createRestoredCib(cib, saved).cib, 'validate-with');
  assert.equal(readSchema(EMPTY), 'pacemaker-3.7');
  assert.equal(readSchema(NEWER), attribute(NEWER, 'validate-with'));
  assert.equal(continueRestore(EMPTY, { saved }), 'write');
});

test('a restore is not done while an action is due, or while a service of the backup is down', () => {
  const past = { attempts: ['restore'] };
  const down = run(load(SAVED, 'location away web -inf: a'));
  assert.match(continueRestore(SAVED, past), /^done: /);
  assert.equal(continueRestore(STOPPING, past), 'wait: stop database on b');
  assert.equal(continueRestore(down, past), 'wait: web');
  assert.match(continueRestore(down, { ...past, waitedMs: { web: 120_000 } }), /^stop: .*services run: web$/);
});

test('a new failure ends the wait for a service, and one from before the restore does not', () => {
  const failed = run(report(SAVED, 'web_start_0@a=1'));
  const past = { attempts: ['restore'] };
  assert.match(
    continueRestore(failed, { ...past, confirmed: undefined }),
    /^stop: .*start of web has failed/s,
  );
  assert.equal(continueRestore(failed, past), 'wait: web');
});

test('a restore that has stopped withdraws its stops', () =>
  assert.equal(continueRestore(STOPPING, {}, giveRestoreBack), 'write'));

test('a restore advises an undo only if the last change is its own', () => {
  const advisesUndo = (action: object, result: object, goal = {}): boolean => {
    const past = { attempts: [{ action, result }], waitedMs: new Map() };
    const giveBack = (input, fullGoal) => giveRestoreBack(input, fullGoal, past);
    return continueRestore(SAVED, goal, giveBack).includes('crm configure undo');
  };
  const write = { kind: 'restore', request: {} };
  assert.equal(advisesUndo(write, OK), true);
  assert.equal(advisesUndo(write, { kind: 'refused' }), false);
  assert.equal(advisesUndo({ ...write, kind: 'stop-newer' }, OK), false);
  assert.equal(advisesUndo({ ...write, request: undefined }, OK), false);
  assert.equal(advisesUndo(write, OK, { confirmed: undefined }), false);
});

test('a restore names the primary of the backup, with a warning, only if the agent has given no score', () => {
  const scores = 'node 1: a attributes master-store=5\nnode 2: b attributes master-store=9';
  const saved = startWithDc(`${scores}\n${SERVICES}\n${DATABASE}`, now);
  const unscored = run(load(SAVED, DATABASE));
  const advise = (cib: XmlElement) => continueRestore(cib, { saved }, giveRestoreBack);
  assert.match(advise(unscored), /b can lack confirmed changes.*"crm node attribute b set master-store 1"/s);
  const barred = 'node 1: a attributes master-store=5; location never db role=Promoted -inf: a';
  assert.match(advise(run(load(unscored, barred))), /db has no primary/);
  assert.doesNotMatch(advise(run(load(unscored, barred))), /crm node attribute/);
});

test('a restore deletes no volume under a database whose stop has failed', () =>
  assert.equal(
    continueRestore(run(report(STOPPING, 'database_stop_0@b=1')), { attempts: ['stop-newer'] }),
    'stop: the cluster cannot stop volume, database',
  ));

test('a restore does not delete a single newer resource if its stop has failed', () => {
  const cib = run(load(SAVED, 'primitive last Dummy op stop on-fail=block; location there last inf: b'));
  const stopping = addDeletionRequest(cib, { key: 'restore', stopped: ['last'], shielded: [], affected: [] });
  assert.equal(
    continueRestore(run(report(stopping, 'last_stop_0@b=1')), { attempts: ['stop-newer'] }),
    'stop: the cluster cannot stop last',
  );
});
