import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { CLONED, reportCrash, run } from '../../../test/support/clusters/paper-healing.ts';
import {
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { instant } from '../base/time.ts';
import { NO_INJECTIONS } from '../injection/inject.ts';
import { applyAssumptions } from '../rehearsal/node-loss.ts';
import { settle } from '../rehearsal/settle.ts';
import { injectChanges } from '../rehearsal/simulate.ts';
import { applyEdit } from '../scheduler/explain/edit.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { createOverview } from './overview.ts';

const now = instant(Date.UTC(2026, 0, 1));
const listTexts = (status, kind) =>
  createOverview(status).problems.flatMap(problem =>
    problem.kind === kind ? `${problem.text}. ${problem.details}` : [],
  );

const clone = (meta = {}) =>
  `<clone id="c">${formatSet('meta_attributes', 'c', meta)}${formatPrimitive('db')}</clone>`;
const TWO = { resources: clone(), history: ['n1 db start', 'n2 db start'] };
const OFFLINE = { ...TWO, nodes: { n1: 'online', n2: 'online', n3: 'offline' } };

for (const [title, facts, expected] of [
  ['a clone lacks the instance of an offline node', OFFLINE, ['c has no instance on n3. n3 is offline.']],
  ['a clone with all its instances lacks none', { ...OFFLINE, resources: clone({ 'clone-max': '2' }) }, []],
  [
    'a clone lacks no instance on a node from which it is banned',
    { ...OFFLINE, constraints: '<rsc_location id="l" rsc="c" node="n3" score="-INFINITY"/>' },
    [],
  ],
  ['a clone lacks no instance on an online node without a failure', TWO, []],
  [
    'the last instance of a clone is named',
    { resources: clone(), history: ['n1 db start'], nodes: { n1: 'online', n2: 'offline' } },
    ['c has no instance on n2. n2 is offline. Only one instance of c is left.'],
  ],
])
  test(title, () => assert.deepEqual(listTexts(readStatedCluster(facts), 'lost-redundancy'), expected));

test('a clone lacks the instances of a node in standby, and of a node on which it has failed', () => {
  const started = startOnPaper(
    `node 1: n1\nnode 2: n2\nproperty stonith-enabled=false
primitive db Dummy meta migration-threshold=1 op monitor interval=10s\nclone c db`,
    now,
  );
  const listAfter = cib => listTexts(settle({ cib, now }).status, 'lost-redundancy').join();
  assert.match(
    listAfter(applyAssumptions(started, { standbyNodes: ['n2'] })),
    /^c .* on n2. n2 is in standby/,
  );
  const injections = { ...NO_INJECTIONS, operations: ['db_monitor_10000@n2=1'] };
  const failed = injectChanges(started, {
    cib: started.cib,
    injections,
    currentTime: now,
    hasParameters: true,
  });
  assert.match(listAfter(failed.cib), /^c has no instance on n2. It has failed there/);
});

test('a node whose ping misses a target has lost a connection', () => {
  const { cib } = startOnPaper(
    `node 1: n1\nproperty stonith-enabled=false
primitive gateway ocf:pacemaker:ping params host_list="192.0.2.1 192.0.2.2" multiplier=100`,
    now,
  );
  const report = value => {
    const edit = { kind: 'restore-connection', node: 'n1', attribute: 'pingd', value };
    return listTexts(readClusterStatus({ cib: applyEdit(cib, edit) ?? cib, now }), 'lost-connection');
  };
  assert.deepEqual(report('200'), []);
  assert.match(report('100').join(), /^n1 reaches only some of its gateways/);
  assert.deepEqual(report('0'), [
    'n1 reaches none of its gateways. gateway reports pingd=0 there, in the place of 200.',
  ]);
});

test('a recovered failure is not given as the cause of a missing instance', () => {
  const recovered = run(reportCrash(CLONED, { resource: 'web', node: 'a' }));
  const cib = run(load(recovered, 'location away webs -inf: a'));
  assert.deepEqual(listTexts(readClusterStatus({ cib, now }), 'lost-redundancy'), [
    'webs has no instance on a. "crm_resource --why -r webs" shows the reason.',
  ]);
});
