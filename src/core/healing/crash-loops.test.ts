import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import {
  failStarts,
  healAfter,
  RUNNING,
  reportCrash,
  run,
  step,
} from '../../../test/support/clusters/paper-healing.ts';
import { readHealingNotes } from '../cib/healing-notes.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { rewrite } from '../scheduler/explain/edit-parts.ts';
import { withAttribute } from '../xml/element.ts';
import { judgeFailovers } from './node-losses.ts';
import { clearOnPaper } from './rehearse.ts';

const start = (text = '', agent = 'ocf:heartbeat:anything', meta = 'meta self-heal=true') =>
  run(
    load(
      RUNNING,
      `primitive shop ${agent} ${meta} op monitor interval=10s ${text}\nlocation first shop 100: a; location second shop 50: b`,
    ),
  );
const locate = cib => healAfter(cib).plan.status.resourceById.get('shop').activeOn[0]?.name;

/** Returns the node after each recovery. All starts are at `now`. */
function crash(cib, lifetimesMs, traits = []) {
  let nodes = '';
  for (const [i, lifeMs] of lifetimesMs.entries()) {
    const mark = xml => (xml.name === 'lrm_rsc_op' ? withAttribute(xml, 'unit-trait', traits[i]) : xml);
    const failed = rewrite(reportCrash(cib, { resource: 'shop', node: locate(cib) }, lifeMs), mark);
    // The scheduler can run twice for one failure.
    cib = step(run(step(step(failed))));
    nodes += locate(cib);
  }
  return { cib, nodes };
}

const THREE = [1000, 1000, 60_000];
const MOVED = crash(start(), THREE).cib;

test('three early failures move a service, each node has one turn, and then it stays on the first', () =>
  assert.equal(crash(start(), Array(15).fill(1000)).nodes, 'aabbbcccaaaaaaa'));

test('a failure after more than a minute begins the count again', () =>
  assert.equal(crash(start(), [1000, 1000, 61_000, 1000, 1000, 1000]).nodes, 'aaaaab'));

for (const [text, nodes] of [
  [
    '; primitive ip ocf:heartbeat:IPaddr2; primitive files ocf:heartbeat:Filesystem; group all ip files shop',
    'aab',
  ],
  ['; primitive ip ocf:heartbeat:IPaddr2; group all ip shop', 'aab'],
  ['; primitive db ocf:heartbeat:mysql; group all db shop', 'aaa'],
  ['; colocation near inf: mail shop', 'aaa'],
  ['; primitive ip ocf:heartbeat:IPaddr2; group others ip; colocation near inf: others shop', 'aaa'],
  ['; primitive job systemd:job; group all shop job; location only job rule -inf: #uname ne a', 'aaa'],
  ['op start on-fail=block', 'aaa'],
  ['; property start-failure-is-fatal=false', 'aaa'],
  ['meta migration-threshold=0', 'aaa'],
  ['meta migration-threshold=50', 'aaa'],
])
  test(`a dying service ${nodes === 'aab' ? 'moves' : 'stays'} with "${text}"`, () =>
    assert.equal(crash(start(text), THREE).nodes, nodes));

test('a service returns to the node that it has left if no other can run it, and stays there', () => {
  const returned = step(failStarts(MOVED, 'shop', ['b', 'c']));
  assert.equal(locate(returned), 'a');
  assert.deepEqual(readHealingNotes(returned).loops[0].avoided, []);
});

test('a node that the service has left is no spare', () => {
  const listWarned = cib =>
    judgeFailovers(healAfter(cib).plan.status)
      .filter(({ kind }) => kind === 'last-resort')
      .map(({ subject }) => subject);
  assert.deepEqual(listWarned(MOVED), []);
  assert.deepEqual(listWarned(load(MOVED, 'location never shop -inf: c')), ['b']);
});

test('a cleanup lets the service return to its preferred node', () => {
  assert.equal(locate(MOVED), 'b');
  assert.equal(locate(run(clearOnPaper(MOVED, [{ resource: 'shop', node: 'a' }]))), 'a');
});

const WITH_FILES = '; primitive files ocf:heartbeat:Filesystem; group all files shop';

for (const [trait, node, text = ''] of [
  ['plain', 'b'],
  [undefined, 'b'],
  // Release 0.6.0 has kept these on their node.
  ['storage', 'b'],
  ['lingering', 'b'],
  ['halted', 'b'],
  ['beside-used-storage', 'b', WITH_FILES],
  ['short-lived', 'b', WITH_FILES],
  ['short-lived', 'a', WITH_FILES.replace('Filesystem', 'Filesystem params force_unmount=false')],
  [
    'short-lived',
    'a',
    `${WITH_FILES}; primitive db ocf:heartbeat:mysql meta maintenance=true; order late files db`,
  ],
])
  test(`a dying unit whose trait is ${trait} ${node === 'a' ? 'stays' : 'moves'}${text && ' with a file system'}`, () => {
    assert.equal(locate(crash(start(text, 'systemd:shop'), THREE, Array(3).fill(trait)).cib), node);
  });

const SHORT = 'short-lived';

for (const [traits, nodes, lifeMs = 10_000] of [
  [['endless', 'plain', 'plain'], 'aaa'],
  [['plain', SHORT, SHORT], 'aab'],
  [[SHORT, 'plain', SHORT], 'aaa'],
  [[SHORT, SHORT], 'ab', 120_000],
])
  test(`as a default, the crashes ${traits} with a monitor after ${lifeMs} ms lead to ${nodes}`, () =>
    assert.equal(
      crash(start('', 'systemd:shop', ''), Array(traits.length).fill(lifeMs), traits).nodes,
      nodes,
    ));

test('an agent moves only with a setting of its own or of its group', () =>
  assert.deepEqual(
    ['', 'meta self-heal=false', '; group all shop meta self-heal=true'].map(
      text => crash(start(text, undefined, ''), THREE).nodes,
    ),
    ['aaa', 'aaa', 'aab'],
  ));

test('as a default, a file system with verify-writes moves, and takes its group along', () => {
  const group =
    '; primitive ip ocf:heartbeat:IPaddr2; primitive db ocf:heartbeat:mysql; group all shop ip db';
  const failThrice = meta => crash(start(group, 'ocf:heartbeat:Filesystem', meta), THREE).nodes;
  assert.equal(failThrice('meta verify-writes=true'), 'aab');
  assert.equal(failThrice(''), 'aaa');
});

test('a dying init script stays, also in the class service', () => {
  assert.equal(crash(start('', 'lsb:shop'), THREE).nodes, 'aaa');
  assert.equal(crash(start('', 'service:shop'), THREE).nodes, 'aaa');
  assert.equal(crash(start('', 'service:shop'), THREE, Array(3).fill('plain')).nodes, 'aab');
});

test('a dying service neither moves to a node without its gateway, nor stays there', () => {
  const watch = id =>
    start(
      `; primitive ping ocf:pacemaker:ping params host_list=gateway; clone pings ping; location online ${id} rule -1: pingd eq 0`,
    );
  const watched = watch('shop');
  const cut = (cib, ...nodes) => {
    const draft = new CibDraft(cib);
    for (const node of nodes) draft.setTransientAttribute(node, 'pingd', '0');
    return draft.toCib();
  };
  assert.equal(crash(cut(watched, 'b', 'c'), THREE).nodes, 'aaa');
  assert.equal(crash(cut(watched, 'a', 'b', 'c'), THREE).nodes, 'aab');
  assert.equal(crash(cut(watch('mail'), 'b', 'c'), THREE).nodes, 'aab', 'only another service needs it');
  const moved = crash(watched, THREE).cib;
  assert.equal(locate(run(step(cut(moved, 'c')))), 'b');
  assert.equal(locate(run(step(cut(moved, 'b')))), 'a');
});
