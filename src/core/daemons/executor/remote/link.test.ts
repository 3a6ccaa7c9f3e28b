import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConnectionBench, openConnection } from '../../../../../test/support/machines/connection-fixture.ts';
import * as executor from '../executor.ts';

const KEEPS_RESULTS = { version: '1.1', keepsResults: true };
const listLog = ({ messages }: ConnectionBench) =>
  messages.filter(line => line.includes(' remote node far: '));
const readPhase = (bench: ConnectionBench) => bench.list().connections[0]?.phase;

function openOldConnection(daemon = KEEPS_RESULTS) {
  const bench = openConnection(daemon);
  bench.advanceTo(5000);
  return bench;
}

test('the log has each new problem of the attempts, the connection, its return and its loss', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start');
  for (const [i, reason] of ['refused', 'refused', 'no route'].entries()) {
    bench.closeLink(reason);
    bench.advanceTo((i + 1) * 1000);
  }
  bench.accept(KEEPS_RESULTS);
  bench.advanceTo(10_000);
  bench.closeLink();
  bench.accept(KEEPS_RESULTS);
  bench.receive({ kind: 'shutdown-request' });
  bench.receive({ kind: 'unreadable-request', channel: 'a' });
  bench.closeLink();
  assert.deepEqual(
    listLog(bench).map(line =>
      line.replace(' remote node far:', '').replace('10.0.0.9:3121', 'X').slice(0, 70),
    ),
    [
      'notice cannot connect to X yet: refused',
      'notice cannot connect to X yet: no route',
      'notice connected to X',
      'warning the link to X broke, connecting again: connection reset',
      'notice connected to X again',
      'notice pacemaker-remoted requests a shutdown',
      'warning refused the request of a tool: Pacemaker 2.1 cannot send <, & ',
      'warning lost the connection to X: connection reset',
    ],
  );
});

test('an attempt without an answer ends after 10 s, before the next one opens a link', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start');
  const first = bench.link;
  bench.advanceTo(11_000);
  assert.deepEqual(bench.takeLog(), [`open-link ${first}`, `close-link ${first}`, `open-link ${first + 1}`]);
});

test('no link is opened at the end of the timeout, and a failed start leaves no connection', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start', { timeout: 500 });
  bench.closeLink('refused');
  bench.advanceTo(500);
  assert.equal(bench.takeLog().filter(line => line.startsWith('open-link')).length, 1);
  assert.equal(readPhase(bench), undefined);
});

test('a reply without the version of the daemon refuses the connection', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start');
  bench.feed({ kind: 'link-opened', link: bench.link });
  bench.answer('register');
  assert.match(bench.takeResults().join(), /start 4\/1 .*protocol unknown/);
});

test('messages before the registration are ignored', () => {
  const bench = new ConnectionBench();
  bench.orderConnection(1, 'start');
  bench.receive({ kind: 'new-client' });
  bench.accept();
  assert.deepEqual(bench.takeResults(), ['result 1 start 0/0']);
});

test('a second start closes the old link, and fails its actions', () => {
  const bench = openConnection();
  const first = bench.link;
  bench.orderService(1, 'start');
  bench.acceptCall();
  bench.takeLog();
  bench.orderConnection(3, 'start');
  assert.deepEqual(bench.takeLog(), [
    `close-link ${first}`,
    'result 1 start 8/1 No connection to the remote node far',
    `open-link ${bench.link}`,
  ]);
});

for (const [title, daemon, change] of [
  ['to a daemon that keeps no results', { version: '1.1' }, () => {}],
  ['after migrate_to', KEEPS_RESULTS, bench => bench.orderConnection(3, 'migrate_to')],
  ['after a request for a shutdown', KEEPS_RESULTS, bench => bench.receive({ kind: 'shutdown-request' })],
])
  test(`a broken link ${title} is a loss`, () => {
    const bench = openOldConnection(daemon);
    change(bench);
    bench.closeLink();
    assert.equal(readPhase(bench), 'lost');
  });

test('a monitor without a reply is ordered again on the next link', () => {
  const bench = openOldConnection();
  bench.orderService(1, 'monitor');
  bench.takeRequest('execute');
  bench.closeLink();
  bench.accept(KEEPS_RESULTS);
  bench.acceptCall()(0);
  assert.deepEqual(bench.takeResults(), ['result 1 monitor 0/0']);
});

test('a monitor of the connection, and migrate_to, wait for the next link', () => {
  for (const [operation, properties] of [
    ['monitor', { interval: 1000 }],
    ['migrate_to', {}],
  ]) {
    const bench = openOldConnection();
    bench.closeLink();
    bench.orderConnection(3, operation, properties);
    assert.deepEqual(bench.requests, []);
    assert.deepEqual(bench.takeResults(), []);
    bench.accept(KEEPS_RESULTS);
    if (operation === 'monitor') bench.answer('poke');
    assert.deepEqual(bench.takeResults(), [`result 3 ${operation} 0/0`]);
  }
});

test('the listing has the data that the next executor needs to resume, and only a daemon that keeps results is asked for that', () => {
  for (const daemon of [KEEPS_RESULTS, { version: '1.1' }]) {
    const old = openConnection(daemon);
    old.acknowledgeAll();
    const listing = old.list();
    assert.deepEqual(listing.connections[0].daemon, daemon);
    const successor = new ConnectionBench();
    successor.request({ kind: 'take-over', listing });
    assert.equal(successor.accept(daemon).resumes, daemon.keepsResults && `client${old.link}`);
  }
});

test('a lost connection stays lost after an upgrade, and a closed one is not opened', () => {
  const old = openConnection();
  old.orderService(1, 'start');
  old.closeLink();
  const lost = new ConnectionBench();
  lost.request({ kind: 'take-over', listing: old.list() });
  lost.orderConnection(3, 'migrate_to');
  assert.match(lost.takeLog().join(), /^result 3 migrate_to .*it ended before the upgrade/);
  old.orderConnection(3, 'stop');
  const closed = new ConnectionBench();
  closed.request({ kind: 'take-over', listing: old.list() });
  assert.equal(executor.deadline(closed.state), undefined);
});

test('the late end of an old link changes nothing', () => {
  const bench = openConnection();
  bench.feed({ kind: 'link-closed', link: bench.link + 1, reason: 'late' });
  assert.equal(readPhase(bench), 'open');
});
