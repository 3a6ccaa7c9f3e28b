import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertSequence,
  listChanges,
  runScenario,
} from '../../../test/support/clusters/scheduler-scenario.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { HELP_TOPICS } from '../session/help-topics.ts';

test('the help names its topics, and finds them in each level', async context => {
  const { crm, takeOutput } = createBench(context);
  assert.ok(await crm('help'));
  assert.match(takeOutput(), /"help rules" explains .*\n.*"help sets" explains /);
  for (const [line, begin] of [
    ['help rules', 'rules: '],
    ['help rule', 'rules: '],
    ['configure help sets', 'sets: '],
    ['help configure rules', 'rules: '],
    ['help undo', 'configure undo: take a committed change back'],
    ['help modgroup', 'configure modgroup: '],
    ['configure help set', 'set: change the value'],
  ]) {
    assert.ok(await crm(...line.split(' ')), line);
    assert.ok(takeOutput().startsWith(begin), line);
  }
});

const findExample = (id: string): string =>
  new RegExp(`^  (\\w+ ${id}:? .*)$`, 'm').exec(HELP_TOPICS.rules.text + HELP_TOPICS.sets.text)[1];

const RESOURCES = ['disk', 'db', 'cache', 'web', 'mail', 'address']
  .map(id => `primitive ${id} Dummy`)
  .join(';');
const run = (id: string, change: string) =>
  runScenario({ running: `${RESOURCES}; ${findExample(id)}`, change });
const stop = (id: string): string => `primitive ${id} Dummy meta target-role=Stopped`;

for (const [example, stopped, result] of [
  ['with-address', 'address', ['address', 'mail', 'web']],
  ['with-address', 'web', ['web']],
  ['together', 'db', ['db', 'web']],
  ['together', 'web', ['web']],
  ['start-shop', 'db', ['db', 'web']],
] as const)
  test(`with the example ${example}, a stop of ${stopped} stops ${result.join(', ')}`, () =>
    assert.deepEqual(listChanges(run(example, stop(stopped))).match(/(?<=Stop )\w+/g), result));

test('the example of an order stops its sets from the last to the first', () =>
  assertSequence(
    runScenario({
      running: `${RESOURCES}; ${findExample('start-shop')}; node 2: n2 attributes standby=on`,
      change: stop('disk'),
    }),
    'web_stop@n1 < cache_stop@n1 < disk_stop@n1',
  ));

test('the examples of rules and locations choose the nodes that the help names', () => {
  assert.match(listChanges(run('db-on-ssd', 'node 2: n2 attributes disk=ssd')), /Start db n2/);
  assert.doesNotMatch(listChanges(run('db-on-ssd', 'node 2: n2 attributes disk=hdd')), /db/);
  for (const node of ['1: n1', '2: n2'])
    assert.equal(
      run('db-by-rank', `node ${node} attributes rank=5`).cluster.resources.find(({ id }) => id === 'db')
        .assignedNode.name,
      node.slice(3),
    );
  for (const id of ['office-hours', 'not-on-node1']) assert.equal(listChanges(run(id, '')), '');
});
