import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runScenario } from '../../../test/support/clusters/scheduler-scenario.ts';
import { compareExplanations, compareHealth } from './statements.ts';

const WEB = 'primitive web Dummy op monitor interval=10s; location home web 100: n1';

/** `active` are the nodes of `web`, and `runs` its operations, such as `start n2`. */
function listContradictions(compare, scenario, { active = ['n1'], runs = [], ...others } = {}) {
  const nodes = ['n1', 'n2'];
  const facts = {
    ...{ serviceOf: id => id, peers: nodes, members: nodes, nodes, isQuorate: true },
    roleOn: (_service, node) => (active.includes(node) ? 'started' : 'stopped'),
    nodesOf: (_service, operation) => nodes.filter(node => runs.includes(`${operation} ${node}`)),
    ...others,
  };
  return compare(runScenario(scenario), facts).flatMap(({ contradiction }) => contradiction ?? []);
}

test('"is running" needs an active service that stays', () => {
  const check = facts => listContradictions(compareExplanations, { running: WEB }, facts);
  assert.deepEqual(check({}), []);
  assert.deepEqual(check({ active: [] }), ['it is stopped on n1']);
  assert.deepEqual(check({ active: ['n1', 'n2'] }), ['it is started on n2']);
  assert.deepEqual(check({ runs: ['stop n1'] }), ['a stop followed']);
  assert.deepEqual(check({ runs: ['stop n2'] }), []);
  assert.deepEqual(check({ roleOn: () => 'unknown' }), []);
});

test('"will move" needs a start on that node', () => {
  const check = runs =>
    listContradictions(compareExplanations, { running: WEB, change: 'location away web -inf: n1' }, { runs });
  assert.deepEqual(check(['stop n1', 'start n2']), []);
  assert.deepEqual(check(['stop n1', 'start n1']), ['no start followed']);
});

const BANNED = { running: `${WEB}; location nowhere web rule -inf: defined #uname` };

test('"is not running and will not be started" needs a service that stays stopped', () => {
  const check = facts => listContradictions(compareExplanations, BANNED, facts);
  assert.deepEqual(check({ active: [] }), []);
  assert.deepEqual(check({}), ['it is started on n1']);
  assert.deepEqual(check({ active: [], runs: ['start n2'] }), ['a start followed']);
  assert.deepEqual(check({ peers: ['n2'], isQuorate: false }), ['it is active on n1']);
});

test('cells, problems, nodes and the quorum of health are compared', () => {
  const check = (scenario, facts) => listContradictions(compareHealth, scenario, facts);
  assert.deepEqual(check({ running: WEB }, {}), []);
  assert.deepEqual(check({ running: WEB }, { active: [] }), [
    'its cell for n1 is running, but the service is stopped',
  ]);
  assert.deepEqual(check(BANNED, {}), [
    'its cell for n1 is empty, but the service is started',
    'it is active on n1',
  ]);
  assert.deepEqual(check({ running: WEB }, { members: ['n1'], isQuorate: false }), [
    'it is no member',
    'Corosync reports the opposite',
  ]);
});
