import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { withJob } from '../../../test/support/data/job-states.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { findPlaces } from '../base/places.ts';
import { describeTargetCluster } from '../base/recipe-cluster.ts';
import { createPlan } from '../plan.ts';
import { findJobToRun } from './jobs.ts';
import { formatServiceLines, summarizeServices } from './service-list.ts';

const now = Date.UTC(2026, 0, 1, 12);
const SERVICES = startOnPaper(
  `node 1: n1 attributes master-server=1\nnode 2: n2 attributes master-server=9\nnode 3: n3
property stonith-enabled=false\nrsc_defaults resource-stickiness=1
primitive shop systemd:shop\nlocation home shop 1: n1
primitive server ocf:pacemaker:Stateful\nclone db server meta promotable=true
primitive worker systemd:worker\nclone workers worker meta clone-max=2`,
  now,
);

function addJob(service: string, more = '') {
  const values = { id: 'report', timer: 'report', with: service };
  const { text } = fillNamedTemplate('job', values, describeTargetCluster(SERVICES));
  return settle({ cib: load(SERVICES.cib, `${text}${more}`), now }).status;
}

const locate = (status, id: string): string =>
  status.resourceById
    .get(id)
    .activeOn.map(({ name }) => name)
    .join();

test('a job runs beside its service, or beside the primary', () => {
  assert.equal(locate(addJob('shop'), 'report'), 'n1');
  for (const id of ['db', 'server']) assert.equal(locate(addJob(id), 'report'), 'n2');
});

test('a job that cannot run beside its service does not move it', () => {
  const status = addJob('shop', 'location never report -inf: n1');
  assert.deepEqual([locate(status, 'shop'), locate(status, 'report')], ['n1', '']);
});

test('a further copy of its service does not restart the job', () => {
  const { cib } = addJob('workers');
  const { actions } = createPlan({ cib, now }, load(cib, 'clone workers worker meta clone-max=3'));
  assert.deepEqual(
    actions.filter(({ resource }) => resource === 'report'),
    [],
  );
  assert.ok(actions.some(({ operation }) => operation === 'start'));
});

const { cib: BESIDE_SHOP } = addJob('shop');
const FAILED = { result: 'failed', time: Date.UTC(2026, 0, 1, 2), node: 'n1' };
const IDLE = { node: 'n1', last: FAILED, next: Date.UTC(2026, 0, 2, 2) };

test('only a job that is running is an interruption', () => {
  const listInterrupted = (state: object): readonly string[] => {
    const cib = withJob(BESIDE_SHOP, 'report', state);
    const plan = createPlan({ cib, now }, load(cib, 'location home shop inf: n3'));
    return plan.interruptions.map(({ resource }) => resource).toSorted();
  };
  assert.deepEqual(listInterrupted(IDLE), ['shop']);
  assert.deepEqual(listInterrupted({ ...IDLE, runningSince: now }), ['report', 'shop']);
});

test('the list has the last run, its result and the next time', () => {
  const { status, cluster } = schedule({ cib: withJob(BESIDE_SHOP, 'report', IDLE), now });
  assert.match(
    formatServiceLines(summarizeServices(status, findPlaces(cluster))).join('\n'),
    /^report +scheduled on n1 .*last run 2026-01-01 02:00:00Z failed; next 2026-01-02 02:00:00Z$/m,
  );
});

for (const [id, state, refusal] of [
  ['none', IDLE, /^service none does not exist/],
  ['shop', IDLE, /^shop is no job/],
  ['report', { ...IDLE, runningSince: now }, /^report is running on n1 already/],
  ['report', { ...IDLE, node: 'n2' }, /^n1 has not reported the job/],
] as const)
  test(`no run begins: ${refusal.source}`, () => {
    const { status } = schedule({ cib: withJob(BESIDE_SHOP, 'report', state), now });
    assert.match(findJobToRun(status, id).message, refusal);
  });
