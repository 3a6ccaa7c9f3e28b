import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';
import { instant, milliseconds, seconds } from '../../base/time.ts';
import type { AlertCall, ExecutorRequest } from '../../messages/executor.ts';

const createAlert = (recipient: string): AlertCall => ({
  id: 'mail',
  key: 'mail-1',
  path: '/alert',
  timeout: seconds(5),
  time: instant(0),
  timestampFormat: '%H',
  environment: { CRM_alert_recipient: recipient },
});
const alert = (recipient = 'ann'): ExecutorRequest => ({ kind: 'alert', alert: createAlert(recipient) });

test('alert agents run in parallel with each other and with actions, numbered in the order of the events', () => {
  const bench = new ExecutorBench();
  bench.request(alert());
  bench.request(alert('bob'));
  bench.request({ kind: 'execute', action: createAction(1, 'start') });
  assert.deepEqual(bench.takeLog(), ['spawn 1 /alert 1', 'spawn 2 /alert 2', 'spawn 3 web start']);
});

test('the end of an alert agent is logged, with its standard error', () => {
  const bench = new ExecutorBench();
  bench.request(alert());
  bench.request(alert('bob'));
  bench.advanceTo(30);
  bench.exit(1, 0);
  bench.exit(2, 3, 'cannot connect\n\nto bob');
  bench.request(alert(''));
  bench.feed({ kind: 'spawn-failed', effect: 3, reason: 'failed', error: 'no such file' });
  assert.deepEqual(bench.messages, [
    'debug alert mail to ann: exit status 0 after 30 ms',
    'warning alert mail to bob: exit status 3 after 30 ms',
    'info alert mail to bob printed: cannot connect',
    'info alert mail to bob printed: to bob',
    'warning alert mail: no such file after 0 ms',
  ]);
});

test('an alert agent that exceeds its timeout is killed', () => {
  const bench = new ExecutorBench();
  bench.request(alert());
  bench.advanceTo(5000);
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['spawn 1 /alert 1', 'TERM 1', 'alert-ended']);
  assert.deepEqual(bench.messages, ['warning alert mail to ann: timed out after 5000 ms']);
});

test('at most 50 alert agents run at the same time, and 10000 wait', () => {
  const bench = new ExecutorBench();
  for (let i = 0; i < 10_052; i += 1) bench.request(alert());
  assert.deepEqual(bench.messages, ['err dropping alerts: 10000 are waiting for slow agents']);
  assert.equal(bench.takeLog().filter(line => line.startsWith('spawn')).length, 50);
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['alert-ended', 'spawn 51 /alert 51', 'log err']);
  assert.equal(bench.messages.at(-1), 'err dropped 2 alerts');
});

test('the executor exits when its alert agents have ended, or after 30 s', () => {
  const bench = new ExecutorBench();
  bench.request(alert());
  bench.feed({ kind: 'shut-down' });
  assert.deepEqual(bench.takeLog(), ['spawn 1 /alert 1']);
  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['alert-ended', 'exit']);

  const slow = new ExecutorBench();
  slow.request({ kind: 'alert', alert: { ...createAlert('ann'), timeout: seconds(60) } });
  slow.feed({ kind: 'shut-down' });
  slow.advanceTo(29_999);
  assert.deepEqual(slow.takeLog(), ['spawn 1 /alert 1']);
  slow.advanceTo(30_000);
  assert.equal(slow.takeLog().at(-1), 'exit');
});

test('each result of an action is logged, and the output of its agent', () => {
  const bench = new ExecutorBench();
  const probe = createAction(1, 'monitor', { userData: '1:2:7:dc' });
  bench.request({ kind: 'execute', action: probe });
  bench.exit(1, 7);
  bench.request({ kind: 'execute', action: createAction(2, 'start') });
  bench.advanceTo(120);
  bench.exit(2, 1, 'ocf-exit-reason:port in use\n');
  assert.deepEqual(bench.messages, [
    'info monitor of web: not running (exit status 7) after 0 ms',
    'warning start of web: error (exit status 1): port in use after 120 ms',
    'info start of web printed: ocf-exit-reason:port in use',
  ]);
});

test('a recurring operation is logged again only if its result or output changes', () => {
  const bench = new ExecutorBench();
  bench.request({ kind: 'execute', action: createAction(1, 'monitor', { interval: milliseconds(1000) }) });
  bench.exit(1, 0, 'slow disk');
  for (const [run, output] of [
    [2, 'slow disk'],
    [3, 'very slow disk'],
  ] as const) {
    bench.advanceTo(run * 1000);
    bench.exit(run, 0, output);
  }
  assert.deepEqual(
    bench.messages.filter(message => message.includes('printed')),
    ['info monitor of web printed: slow disk', 'info monitor of web printed: very slow disk'],
  );
});

test('an alert agent that survives SIGKILL is given up', () => {
  const bench = new ExecutorBench();
  bench.request(alert());
  bench.advanceTo(9000);
  assert.equal(bench.messages.at(-1), 'warning alert mail to ann: timed out after 9000 ms');
});

test('the log says once that alerts are dropped, and later how many', () => {
  const bench = new ExecutorBench();
  for (let i = 0; i < 50; i += 1) bench.request(alert());
  bench.state = { ...bench.state, waitingAlerts: new Array(10_000).fill(createAlert('ann')) };
  for (const _ of [1, 2, 3]) bench.request(alert());
  bench.exit(1, 0);
  assert.deepEqual(
    bench.messages.filter(line => line.startsWith('err')),
    ['err dropping alerts: 10000 are waiting for slow agents', 'err dropped 3 alerts'],
  );
});

test('the second alert of an incident waits for the first one to that recipient, and for no other', () => {
  const bench = new ExecutorBench();
  const send = (path: string, key: string, incident: string): void => {
    const environment = { CRM_alert_incident: incident };
    bench.request({ kind: 'alert', alert: { ...createAlert('ann'), path, key, environment } });
  };

  send('/open', 'ann', 'first');
  send('/resolved', 'ann', 'first');
  send('/other-recipient', 'bob', 'first');
  send('/other-incident', 'ann', 'second');
  assert.deepEqual(bench.takeLog(), [
    'spawn 1 /open 1',
    'spawn 2 /other-recipient 2',
    'spawn 3 /other-incident 3',
  ]);

  bench.exit(1, 0);
  assert.deepEqual(bench.takeLog(), ['alert-ended', 'spawn 4 /resolved 4']);
});
