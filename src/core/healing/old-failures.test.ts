/** A failure keeps a service from a bad node. It is cleared only after an hour of work, and if that moves nothing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { formatPlace } from '../cib/note-fields.ts';
import { settle } from '../rehearsal/settle.ts';
import { schedule } from '../scheduler/schedule.ts';
import type { XmlElement } from '../xml/element.ts';
import { clearOldFailures } from './old-failures.ts';

const after = (minutes: number) => instant(Date.UTC(2026, 0, 1) + minutes * 60_000);

/** `web` and `mail` run on a. */
const RUNNING = startOnPaper(
  `node 1: a\nnode 2: b\nprimitive power stonith:fence_x params pcmk_host_list="a b"
primitive web ocf:heartbeat:nginx op monitor interval=10s\nprimitive mail ocf:heartbeat:nginx
location home mail 5: a\nlocation web-home web 5: a\nrsc_defaults resource-stickiness=10 self-heal=true`,
  after(0),
).cib;

const run = (cib: XmlElement, minutes = 0): XmlElement => settle({ cib, now: after(minutes) }).status.cib;
const report = (cib: XmlElement, ...operations: string[]): XmlElement =>
  inject(cib, { operations }, after(0));

function clearAfter(minutes: number, cib: XmlElement, notes = { kept: [] }) {
  const result = clearOldFailures(schedule({ cib, now: after(minutes) }), notes, { mayRehearse: true });
  return { ...result, cleared: result.clearings.map(formatPlace) };
}

const NOTHING = { clearings: [], cleared: [], kept: [], due: undefined };
const CLONED = run(load(RUNNING, 'clone webs web'));

test('the hour of an instance begins with its own restart, not with the start of another one', () => {
  const restarted = run(report(load(CLONED, 'property start-failure-is-fatal=false'), 'web_start_0@a=1'), 30);
  assert.deepEqual(clearAfter(89, restarted), { ...NOTHING, due: after(90) });
  assert.deepEqual(clearAfter(90, restarted).cleared, ['web a']);
});

for (const [title, cib] of [
  ['a probe that still fails', run(report(RUNNING, 'web_monitor_0@b=5'))],
  ['a failure that keeps an instance down', run(report(CLONED, 'web_start_0@a=1'))],
  [
    'the failure of a stopped service',
    run(load(report(RUNNING, 'web_start_0@a=1'), 'rsc_defaults self-heal=true target-role=Stopped')),
  ],
] as const)
  test(`${title} is no old failure`, () => assert.deepEqual(clearAfter(600, cib), NOTHING));

const BOTH_MOVED = run(report(RUNNING, 'web_start_0@a=1', 'mail_start_0@a=1'));

test('of two old failures, only the one is cleared whose service stays', () => {
  assert.deepEqual(clearAfter(60, BOTH_MOVED).cleared, ['web a', 'mail a']);
  assert.deepEqual(clearAfter(60, load(BOTH_MOVED, 'location back mail 100: a')).cleared, ['web a']);
});

test('a failure that must stay is rehearsed again after 15 minutes, and does not hold the others back', () => {
  const cib = load(BOTH_MOVED, 'location back web 100: a');
  const first = clearAfter(60, cib);
  assert.deepEqual(first, { ...NOTHING, kept: [{ resource: 'web', node: 'a', due: after(75) }] });
  const { cleared, kept, due } = clearAfter(61, cib, first);
  assert.deepEqual({ cleared, kept, due }, { cleared: ['mail a'], kept: first.kept, due: after(75) });
});
