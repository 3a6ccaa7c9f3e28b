import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../../test/support/clusters/healing-cluster.ts';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { formatStep } from '../../planning/base/steps.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { toAcceptedNote } from './acceptance.ts';
import { CORRECTION_VERBS, offerStep } from './corrections.ts';
import { createOverview } from './overview.ts';
import type { Problem } from './problems.ts';
import { listCauses } from './summary.ts';

const TWO_UNITS = 'primitive web nginx op monitor interval=10s\nprimitive shop nginx op monitor interval=10s';

const findCause = (status: ClusterStatus, kind: Problem['kind']) =>
  listCauses(createOverview(status)).find(cause => cause.kind === kind) ?? assert.fail(`no ${kind}`);

const listSteps = (status: ClusterStatus) =>
  findCause(status, 'failed-operation')
    .corrections.map(({ step }) => step)
    .toSorted((left, right) => (left.subject < right.subject ? -1 : 1));

for (const verb of CORRECTION_VERBS)
  test(`the printed command for ${verb} is the command of its step`, () => {
    for (const step of [
      { verb, subject: 'web' },
      { verb, subject: 'web', node: 'n1' },
    ])
      assert.equal(offerStep(step).command, formatStep(step));
  });

test('the correction of the maintenance mode is an update', () => {
  const status = readStatedCluster({ options: { 'maintenance-mode': 'true' } });
  assert.partialDeepStrictEqual(findCause(status, 'maintenance'), {
    commands: ['crm configure property maintenance-mode=false'],
    corrections: [{ kind: 'update', update: 'property maintenance-mode=false' }],
  });
});

const stateLocation = (target: string) =>
  readStatedCluster({
    resources: formatPrimitive('web'),
    constraints: `<rsc_location id="cli-prefer-web" ${target} node="n1" score="INFINITY"/>`,
  });

test('the correction for the constraint of a move clears its resource', () => {
  assert.deepEqual(findCause(stateLocation('rsc="web"'), 'move-constraint').corrections, [
    { kind: 'step', step: { verb: 'clear', subject: 'web' } },
  ]);
});

test('a constraint with a pattern is not from a move, although its id says so', () => {
  const { problems } = createOverview(stateLocation('rsc-pattern="w.*"'));
  assert.deepEqual(
    problems.filter(({ kind }) => kind === 'move-constraint'),
    [],
  );
});

test('one failure is cleared on its node, and several with one cause on all nodes', () => {
  const cluster = new HealingCluster(TWO_UNITS);
  const [node] = cluster.locate('web');
  cluster.kill('web');
  cluster.run(15_000);
  assert.deepEqual(listSteps(cluster.status), [{ verb: 'cleanup', subject: 'web', node }]);

  cluster.kill('shop');
  cluster.run(15_000);
  assert.deepEqual(listSteps(cluster.status), [
    { verb: 'cleanup', subject: 'shop' },
    { verb: 'cleanup', subject: 'web' },
  ]);
});

test('services that wait for an attempt get a retry in the place of a cleanup', () => {
  const cluster = new HealingCluster(TWO_UNITS);
  for (const id of ['web', 'shop']) cluster.bringDown(id);
  cluster.run(15_000);
  assert.deepEqual(listSteps(cluster.status), [
    { verb: 'retry', subject: 'shop' },
    { verb: 'retry', subject: 'web' },
  ]);
});

test('an accepted finding has no correction', () => {
  const cleanup = offerStep({ verb: 'cleanup', subject: 'web' });
  const note = toAcceptedNote({ kind: 'last-resort', severity: 'attention', text: '', ...cleanup }, 'a test');
  assert.equal(note.correction, undefined);
});
