import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordedCluster } from '../../../test/support/clusters/recorded-cluster.ts';
import { findCreationTime } from '../../core/events/coverage.ts';
import { createChronicle } from './chronicle.ts';
import { parseLogLine } from './log-line.ts';

const at = clock => new Date(`2025-12-17T${clock}`).getTime();
const event = (clock, fact) => ({
  id: clock,
  order: at(clock) * 1000,
  time: at(clock),
  author: 'a',
  ...fact,
});

const OURS = '"2.1.5 (pacemaker-ts 0.3.0)"';
const formatProperty = version => `property cib-bootstrap-options: ${version && `dc-version=${version}`}`;
const start = (clock, previousVersion) =>
  event(clock, {
    ...{ kind: 'configuration', user: 'hacluster', client: 'crmd', node: 'a', isByCluster: true },
    ...{ subjects: [], verb: 'changed', summaries: [] },
    differences: [{ id: 'p', before: formatProperty(previousVersion), after: formatProperty(OURS) }],
  });
const failure = clock =>
  event(clock, {
    ...{ kind: 'result', resource: 'web', operation: 'monitor', node: 'a', outcome: 'failed' },
    ...{ executionStatus: 0, exitStatus: 7, durationMs: 5 },
  });
const settled = (clock, hasQuorum = true) => event(clock, { kind: 'settled', hasQuorum });

const PACEMAKER_LOG = `
Dec 17 03:00:00 a pacemaker-controld  [1] (handle) 	notice: Node c state is now lost | nodeid=3
Dec 17 03:00:02 b pacemaker-controld  [2] (log) 	notice: Result of start operation for db on b: ok
Dec 17 03:00:03 a pacemaker-controld  [1] (run) 	notice: Transition 12 (Complete=3, Pending=0, Source=x): Complete`;

async function read(events, log, from, to, options) {
  let hasReadLogs = false;
  const chronicle = await createChronicle(
    events,
    { from: at(from), ...(to && { to: at(to) }) },
    async period => {
      hasReadLogs = true;
      const lines = log.split('\n').flatMap(line => parseLogLine(line, at('23:00')) ?? []);
      return lines.filter(({ time }) => time >= period.from && time <= period.to);
    },
    options,
  );
  const resources = chronicle.lines.flatMap(({ subjects }) => subjects.filter(name => /db|web/.test(name)));
  return { ...chronicle, resources, hasReadLogs };
}

const ADOPTED = [start('08:00', '2.1.5-a3f44794f94'), failure('09:00'), settled('09:01')];

test('the incidents before the record are from the logs', async () => {
  const { resources, incidents, notes } = await read(ADOPTED, PACEMAKER_LOG, '00:00');
  assert.deepEqual(resources, ['db', 'web']);
  assert.match(incidents[0].causes[0], /Node c state is now lost/);
  assert.match(notes.join(), /no events before Dec 17 08:00:00; those are from the logs, .* Dec 17 03:00:00/);
});

test('a period within the record needs no log, and has no note', async () => {
  const { hasReadLogs, notes, incidents } = await read(ADOPTED, PACEMAKER_LOG, '10:00');
  assert.deepEqual({ hasReadLogs, notes, incidents }, { hasReadLogs: false, notes: [], incidents: [] });
});

test('a period without a record and without logs has a note', async () => {
  for (const events of [ADOPTED, []]) {
    const { notes, incidents } = await read(events, PACEMAKER_LOG, '01:00', '02:00');
    assert.deepEqual(incidents, []);
    assert.match(notes.join(), /the logs have no lines/);
  }
});

test('the time between a return to Pacemaker and the next adopt is from the logs', async () => {
  const joined = event('07:59', { kind: 'joined', node: 'a', how: 'start' });
  const events = [start('01:00', ''), settled('01:01'), joined, ...ADOPTED];
  const { resources, notes } = await read(events, PACEMAKER_LOG, '02:00');
  assert.deepEqual(resources, ['db', 'web']);
  assert.match(notes.join(), /from Dec 17 01:01:00 to Dec 17 08:00:00/);
  const upgraded = events.with(3, start('08:00', '"2.1.5 (pacemaker-ts 0.2.0)"'));
  assert.equal((await read(upgraded, PACEMAKER_LOG, '02:00')).hasReadLogs, false);
});

test('a new cluster does not get the history in the logs of a destroyed one', async () => {
  const created = await read([start('08:00', '')], PACEMAKER_LOG, '00:00', '04:00');
  assert.deepEqual(
    [created.hasReadLogs, created.notes],
    [false, ['the cluster was created later, on Dec 17 08:00:00']],
  );
  for (const message of [
    'Continuing with an empty configuration.',
    'this node has no CIB, so its history begins again',
  ]) {
    const begins = ['a', 'b'].map(
      node => `\nDec 17 05:00:00 ${node} pacemaker-based [1] (read) \twarning: ${message}`,
    );
    assert.deepEqual((await read(ADOPTED, PACEMAKER_LOG + begins.join(''), '00:00', '04:00')).lines, []);
  }
});

test('a failure that is the first event of the record is not repeated from the log', async () => {
  const log =
    'Dec 17 08:59:59.900 a pacemaker-execd [1] (main) \twarning: monitor of web: not running after 5 ms';
  assert.deepEqual((await read([failure('09:00')], log, '00:00')).resources, ['web']);
});

test('a node without quorum may lack the events since the cluster has last settled with quorum', async () => {
  const events = [...ADOPTED, settled('09:30', false), settled('11:00', false)];
  const readNotes = async to => (await read(events, '', '08:30', to, { lacksQuorum: true })).notes.join();
  assert.match(await readNotes(undefined), /no quorum/);
  assert.match(await readNotes('10:00'), /no quorum/);
  assert.equal(await readNotes('09:00'), '');
});

test('a node with quorum has no note, although the last event is of a partition without quorum', async () => {
  const boot = event('09:30', { kind: 'quorum', hasQuorum: false, members: ['c'], missing: ['a', 'b'] });
  for (const last of [boot, settled('09:30', false)])
    assert.deepEqual((await read([...ADOPTED, { ...last, author: 'c' }], '', '10:00')).notes, []);
});

test('the record of a simulated cluster shows its creation', () => {
  const events = new RecordedCluster().readEvents('node2');
  assert.equal(findCreationTime(events), events[0].time);
  assert.equal(findCreationTime(events.slice(1)), undefined);
});
