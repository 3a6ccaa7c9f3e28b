import assert from 'node:assert/strict';
import { test } from 'node:test';
import { initial } from '../core/daemons/controller/controller.ts';
import { describeWait, WaitReport } from './wait-report.ts';

test('each step of a start and of a shutdown names what it waits for', () => {
  let state = initial;
  for (const [change, subject] of [
    [{}, /the quorum from the cluster layer/],
    [{ view: { ...initial.view, peers: new Set(['a']) } }, /agree on a configuration/],
    [{ cibAgreed: true }, /^pacemaker-execd/],
    [{ local: { ...initial.local, history: new Map() } }, /election/],
    [{ dc: 'b' }, /the DC b to accept/],
    [{ join: { phase: 'joined' } }, /^nothing$/],
    [{ shutdown: { deadline: 0 } }, /the DC b to stop the services/],
  ] as const) {
    state = { ...state, ...change };
    assert.match(describeWait(state) ?? 'nothing', subject);
  }
});

test('a wait is logged after ten seconds, and then every five minutes', () => {
  const lines: string[] = [];
  let second = 0;
  const report = new WaitReport({ write: (_, text) => void lines.push(`${second}: ${text}`) });
  for (const [subject, end] of [
    ['a short step', 9],
    ['a long step', 400],
    [undefined, 1000],
  ] as const)
    for (; second < end; second += 1) report.update(subject, second * 1000);
  assert.deepEqual(lines, ['19: waiting for a long step', '319: waiting for a long step']);
});
