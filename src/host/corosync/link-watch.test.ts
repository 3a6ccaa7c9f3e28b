import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { formatDownLinks } from '../../core/model/down-links.ts';
import { LASTING_MS, LinkWatch } from './link-watch.ts';

const toNode2 = (...states: boolean[]) =>
  states.map((isConnected, link) => ({ peer: '2', link, isConnected }));

/** `states` are those of the links to node 2. `wait` returns the reports since its last call. */
function startWatch({ mock }: TestContext, ...states: boolean[]) {
  mock.timers.enable({ apis: ['setTimeout'] });
  const reports: string[] = [];
  const watch = new LinkWatch(links => reports.push(formatDownLinks(links)));
  watch.replace(toNode2(...states));

  const set = (link: number, isConnected: boolean) => watch.update({ peer: '2', link, isConnected });
  const wait = (ms: number) => {
    mock.timers.tick(ms);
    return reports.splice(0);
  };
  return { watch, set, wait };
}

function loseLink(context: TestContext) {
  const { watch, set, wait } = startWatch(context, true, true);
  assert.deepEqual(wait(0), ['']);
  set(1, false);
  return { watch, set, wait };
}

test('a link that stays down is reported, and so is its repair', context => {
  const { set, wait } = loseLink(context);
  assert.deepEqual(wait(LASTING_MS - 1), []);
  assert.deepEqual(wait(1), ['2:1']);
  set(1, true);
  assert.deepEqual(wait(0), ['']);
});

test('a short loss is not reported', context => {
  const { set, wait } = loseLink(context);
  wait(LASTING_MS - 1);
  set(1, true);
  assert.deepEqual(wait(LASTING_MS), []);
});

test('the links to a lost host are not reported, nor one that returns a moment after the other', context => {
  const { set, wait } = loseLink(context);
  set(0, false);
  assert.deepEqual(wait(10 * LASTING_MS), []);
  set(0, true);
  assert.deepEqual(wait(2000), []);
  set(1, true);
  assert.deepEqual(wait(LASTING_MS), []);
});

test('a reported link stays through the reboot of its peer, and a reload', context => {
  const { watch, set, wait } = loseLink(context);
  assert.deepEqual(wait(LASTING_MS), ['2:1']);
  set(0, false);
  watch.replace(toNode2(false, false));
  set(0, true);
  assert.deepEqual(wait(LASTING_MS), []);
});

test('a link that is removed from the configuration is no longer reported', context => {
  const { watch, wait } = loseLink(context);
  wait(LASTING_MS);
  watch.replace([]);
  assert.deepEqual(wait(0), ['']);
});

test('a link that has never been connected is undecided at first', context => {
  const { wait } = startWatch(context, true, false);
  assert.deepEqual(wait(0), ['2:1?']);
  assert.deepEqual(wait(LASTING_MS), ['2:1']);
});

test('no link is reported while Corosync is absent', context => {
  const { watch, wait } = loseLink(context);
  watch.pause();
  assert.deepEqual(wait(LASTING_MS), []);
});
