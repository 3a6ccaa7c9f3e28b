import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../../test/support/clusters/recorded-cluster.ts';
import { runScenario } from '../../../test/support/clusters/scheduler-scenario.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { encodeEvents } from '../../core/messages/recorder.ts';

const cluster = new RecordedCluster();
const events = encodeEvents(cluster.readEvents('node1'));

for (const [line, running, ok, output, errors] of [
  [
    'resource stroe',
    'primitive store Dummy',
    false,
    /^$/,
    /no resource has the name stroe.*did you mean store\?/,
  ],
  ['node n9', 'primitive store Dummy', false, /^$/, /no node has the name n9/],
  ['resource', 'primitive store Dummy', false, /^$/, /usage: resource RSC/],
  ['resource store', 'primitive store Dummy', true, /^$/, /INFO: this period has no event of store/],
  ['resource db', 'primitive store Dummy', true, /db started/, /^(?!.*db)/s],
  ['resource shop', 'primitive db Dummy; group shop db', true, /db started/, /^(?!.*shop)/s],
] as const)
  test(`history ${line}, with: ${running}`, async context => {
    context.mock.timers.enable({ apis: ['Date'], now: cluster.node('node1').clock() });
    const replies = { events, cib: runScenario({ running }).status.cib };
    const request = async ({ kind }) => ({ ok: true, output: replies[kind] });
    const { crm, takeOutput, takeErrors } = createBench(context, { connect: async () => ({ request }) });
    assert.equal(await crm('history', ...line.split(' ')), ok);
    assert.match(takeOutput(), output);
    assert.match(takeErrors(), errors);
  });
