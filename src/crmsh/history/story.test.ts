import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../core/base/time.ts';
import { listEvents } from './events.ts';
import { parseLogLine } from './log-line.ts';
import { listIncidents } from './story.ts';
import { formatIncident } from './story-text.ts';

const END = instant(new Date('2026-12-17T14:00:00').getTime());

function tellStory(log: string): string {
  const lines = log.split('\n').flatMap(line => parseLogLine(line, END) ?? []);
  return listIncidents(listEvents(lines)).map(formatIncident).join('\n');
}

test('a failed service: the cause, the recovery and the downtime', () => {
  const story = tellStory(`
Dec 17 13:00:01.000 a pacemaker-execd     [1] (main) 	warning: monitor of web: not running (exit status 7) after 20 ms
Dec 17 13:00:01.100 b pacemakerd          [2] (controller) 	info: new transition requested: web failed on a
Dec 17 13:00:01.200 b pacemakerd          [2] (controller) 	notice: transition 7 starts: 4 actions
Dec 17 13:00:01.700 a pacemaker-execd     [1] (main) 	notice: stop of web: ok (exit status 0) after 400 ms
Dec 17 13:00:02.500 a pacemaker-execd     [1] (main) 	notice: start of web: ok (exit status 0) after 700 ms
Dec 17 13:00:02.600 b pacemakerd          [2] (controller) 	info: transition 7 is complete
Dec 17 13:00:03.600 b pacemakerd          [2] (main) 	notice: Calculated transition 7, saving inputs in /x/pe-input-5.bz2`);
  assert.equal(
    story,
    `Thu Dec 17 13:00:00, 2.6 s
  what     monitor of web: not running (exit status 7) after 20 ms (a)
  done     13:00:01 a: stop of web: ok (exit status 0) after 400 ms
           13:00:02 a: start of web: ok (exit status 0) after 700 ms
  away     web: 1.5 s, until 13:00:02
  why      history transition b/pe-input-5.bz2
`,
  );
});

test('the log of Pacemaker is understood, and events that all nodes log count once', () => {
  const story = tellStory(`
Dec 16 23:59:59 a pacemaker-controld  [1] (handle) 	notice: Node c state is now lost | nodeid=3
Dec 16 23:59:59 b pacemaker-controld  [2] (handle) 	notice: Node c state is now lost | nodeid=3
Dec 17 00:00:00 a pacemaker-schedulerd[3] (log) 	notice: Calculated transition 12, saving inputs in /var/lib/pacemaker/pengine/pe-input-9.bz2
Dec 17 00:00:02 b pacemaker-controld  [2] (log) 	notice: Result of start operation for db on b: ok
Dec 17 00:00:03 a pacemaker-controld  [1] (run) 	notice: Transition 12 (Complete=3, Pending=0, Incomplete=0, Source=x): Complete`);
  assert.match(story, /what {5}Node c state is now lost \| nodeid=3 \(a\)\n {2}done/);
  assert.match(
    story,
    /b: Result of start operation for db on b: ok\n {2}why {6}history transition a\/pe-input-9.bz2/,
  );
});

test('a transition without actions is no incident', () => {
  const line = 'Dec 17 13:00:01.000 b pacemakerd [2] (controller) 	info: transition 7 is complete';
  assert.equal(tellStory(line), '');
});

test('the absence of a service that returns in a later transition is known', () => {
  const story = tellStory(`
Dec 17 13:00:01.000 a pacemaker-execd [1] (main) 	notice: stop of web: ok (exit status 0) after 0 ms
Dec 17 13:00:02.000 b pacemakerd [2] (controller) 	info: transition 7 is complete
Dec 17 13:00:31.000 c pacemaker-execd [1] (main) 	notice: start of web: ok (exit status 0) after 700 ms
Dec 17 13:00:32.000 b pacemakerd [2] (controller) 	info: transition 8 is complete`);
  assert.equal(story.match(/away .*/g)?.join('; '), 'away     web: 30.0 s, until 13:00:31');
});

test('the results in the logs of Pacemaker 2 and 3 tell a failed monitor from a healthy one', () => {
  const formatResult = (second, operation, outcome) =>
    `Dec 17 00:00:0${second} a pacemaker-controld [2] (log) \tnotice: Result of ${operation} operation for db on a: ${outcome} | call=1\n`;
  for (const [ok, promoted, stopped] of [
    ['ok', 'promoted', 'not running'],
    ['OK', 'Promoted', 'Not running'],
  ]) {
    const healthy = [
      ['probe', stopped],
      ['monitor', ok],
      ['monitor', promoted],
      ['monitor', 'Cancelled'],
    ];
    assert.equal(tellStory(healthy.map(result => formatResult(0, ...result)).join('')), '');
    const story = tellStory(
      formatResult(1, 'monitor', stopped) + formatResult(2, 'stop', ok) + formatResult(5, 'start', ok),
    );
    assert.match(story, /what {5}Result of monitor .*away {5}db: 4.0 s/s);
  }
});

test('a probe that finds a running service is no failure', () => {
  const log =
    'Dec 17 13:00:01.000 a pacemaker-execd [1] (main) \twarning: monitor of web: ok (exit status 0) after 18 ms';
  assert.equal(tellStory(log), '');
});

for (const [title, steps, expected] of [
  ['a live migration', 'migrate_to a, migrate_from b, stop a', undefined],
  ['a live migration without the log of its target', 'migrate_to a, stop a', undefined],
  ['a failed migration', 'migrate_to a, migrate_from b error, stop b, stop a, start b', 'r: 3.0 s'],
  ['a restart after a migration', 'migrate_to a, migrate_from b, stop a, stop b, start b', 'r: 1.0 s'],
  ['the stop of one instance', 'start a, start b, stop a', undefined],
  ['a restart of each instance in turn', 'stop a, start a, stop b, start b', undefined],
  ['the stop of all instances', 'stop a, stop b, start a', 'r: 1.0 s'],
  ['a restart after the loss of a node', 'start a, lost a, start b, stop b, start b', 'r: 1.0 s'],
  ['a stop without a start', 'stop a', 'r: possibly since 13:00:00'],
])
  test(`the downtime of ${title}`, () => {
    const lines = steps.split(', ').map((step, second) => {
      const [operation, node, outcome = 'ok'] = step.split(' ');
      const text =
        operation === 'lost'
          ? `node ${node} has left the cluster`
          : `${operation} of r: ${outcome} after 0 ms`;
      return `Dec 17 13:00:0${second}.000 ${node} pacemakerd [1] (main) \tnotice: ${text}`;
    });
    assert.equal(/away +([^,\n]*)/.exec(tellStory(lines.join('\n')))?.[1], expected);
  });
