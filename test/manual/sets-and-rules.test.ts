/** Each form of a set and of a rule in `docs/concepts/placement.md` has the meaning that the page gives it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../src/core/base/time.ts';
import { startOnPaper } from '../support/clusters/paper-cluster.ts';
import { readPage } from './pages.ts';

const PAGE = readPage('concepts/placement.md');
const MONDAY_NOON = instant(Date.UTC(2027, 0, 4, 12));
const CLUSTER = `node 1: node1 attributes disk=ssd cores=16
node 2: node2 attributes disk=hdd cores=8
node 3: node3 attributes cores=4
property stonith-enabled=false`;

function quote(form: string): string {
  assert.ok(PAGE.includes(form), `the page lacks ${form}`);
  return form;
}

/** The ids of the primitives that run. */
const listRunning = (text: string, now = MONDAY_NOON): string =>
  startOnPaper(`${CLUSTER}\n${text}`, now)
    .resources.filter(({ activeOn }) => activeOn.length > 0)
    .map(({ id }) => id)
    .join('');

/** The primitives that run while a is stopped, while b is, and while c is. */
const listSurvivors = (constraint: string): readonly string[] =>
  [...'abc'].map(stopped => {
    const primitives = [...'abc'].map(
      id => `primitive ${id} Dummy meta target-role=${id === stopped ? 'Stopped' : 'Started'}`,
    );
    return listRunning([...primitives, constraint].join('\n'));
  });

for (const [form, survivors] of Object.entries({
  'a b c': ['', 'a', 'ab'],
  '( a b ) c': ['b', 'a', 'ab'],
  'a ( b c )': ['', 'ac', 'ab'],
  '[ a b ] c': ['bc', 'ac', 'ab'],
}))
  test(`the order ${form}`, () =>
    assert.deepEqual(listSurvivors(`order o Mandatory: ${quote(form)}`), survivors));

test('in a colocation, a set in parentheses follows the resource after it', () =>
  assert.deepEqual(listSurvivors('colocation o inf: ( a b ) c'), ['bc', 'ac', '']));

test('in a colocation without parentheses, each resource follows the one before it', () =>
  assert.deepEqual(listSurvivors('colocation o inf: a b c'), ['', 'a', 'ab']));

for (const [expression, nodes] of Object.entries({
  'disk eq ssd': ['node1'],
  'disk ne ssd': ['node2', 'node3'],
  'cores number:gte 8': ['node1', 'node2'],
  'defined disk': ['node1', 'node2'],
  'not_defined disk': ['node3'],
  '#uname eq node1': ['node1'],
}))
  test(`the expression ${expression}`, () => {
    const isBanned = (node: string) =>
      listRunning(`primitive a Dummy
location only a rule -inf: #uname ne ${node}
location ban a rule -inf: ${quote(expression)}`) === '';
    assert.deepEqual(['node1', 'node2', 'node3'].filter(isBanned), nodes);
  });

test('the job is stopped during office hours only', () => {
  const [job] = /primitive billing .*/.exec(PAGE);
  const runsAt = (day: number, hour: number, minute: number) =>
    listRunning(job, instant(Date.UTC(2027, 0, day, hour, minute))) === 'billing';
  assert.deepEqual(
    [runsAt(4, 7, 59), runsAt(4, 8, 0), runsAt(4, 17, 59), runsAt(4, 18, 0)],
    [true, false, false, true],
  );
  assert.ok(runsAt(3, 12, 0), 'on a Sunday');
});
