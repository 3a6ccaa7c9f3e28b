import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRecord, LoneRecorder } from '../../../../test/support/machines/lone-recorder.ts';
import { listRecordedIncidents } from '../../events/incidents.ts';
import { element } from '../../xml/element.ts';
import { deadline } from './recorder.ts';

type Answer = 'present' | 'absent' | 'unknown' | 'paused';

/** A DC whose health gives the answers that a test sets. Each problem has a delay of 30 s, unless it is named `slow`. */
class AssessedRecorder extends LoneRecorder {
  answers: Readonly<Record<string, Answer>> = {};
  requests = 0;

  constructor() {
    super();
    this.step({ effects: [{ kind: 'compute-transition', cib: this.state.cib }] });
    this.state = { ...this.state, isSettled: true };
  }

  override step(parts = {}) {
    const events = super.step(parts);
    if (!this.effects.some(({ kind }) => kind === 'assess-problems')) return events;

    this.requests += 1;
    const entries = Object.entries(this.answers).map(([id, answer]) => {
      const delayMs = id === 'slow' ? 300_000 : 30_000;
      return {
        id,
        answer,
        text: id,
        subjects: [id],
        advice: '',
        delayMs,
        isIntermittent: answer === 'paused',
      };
    });
    const assessment = {
      remedies: [],
      present: entries.filter(({ answer }) => answer === 'present'),
      absent: entries.filter(({ answer }) => answer === 'absent' || answer === 'paused'),
    };
    return [...events, ...super.step({ input: { kind: 'problems-assessed', assessment } })];
  }

  /** Changes the CIB, and returns the begins and ends in that time. */
  answer(answers: Readonly<Record<string, Answer>>, seconds: number): readonly string[] {
    this.answers = answers;
    const events = [...this.setStatus('note', element('note')), ...this.wait(seconds * 1000)];
    return events.flatMap(({ kind, weakness, isOver }) =>
      kind === 'weakness' ? `${isOver ? 'end' : 'begin'} ${weakness}` : [],
    );
  }
}

function openLink(): AssessedRecorder {
  const recorder = new AssessedRecorder();
  assert.deepEqual(recorder.answer({ link: 'present' }, 35), ['begin link']);
  return recorder;
}

test('a problem is recorded once, and only after it has lasted for its delay', () => {
  const recorder = new AssessedRecorder();
  assert.deepEqual(recorder.answer({ link: 'present' }, 25), []);
  assert.deepEqual(recorder.answer({}, 5), []);
  assert.deepEqual(recorder.answer({ link: 'present' }, 25), []);
  assert.deepEqual(recorder.answer({ link: 'present' }, 600), ['begin link']);
});

test('a repair ends the weakness at once', () =>
  assert.deepEqual(openLink().answer({ link: 'absent' }, 3), ['end link']));

test('a weakness stays while it is unknown, and must then be absent for its delay', () => {
  const recorder = openLink();
  assert.deepEqual(recorder.answer({ link: 'unknown' }, 3600), []);
  assert.deepEqual(recorder.answer({ link: 'absent' }, 25), []);
  assert.deepEqual(recorder.answer({ link: 'present' }, 60), []);
  assert.deepEqual(recorder.answer({ link: 'unknown' }, 5), []);
  assert.deepEqual(recorder.answer({ link: 'absent' }, 35), ['end link']);
});

test('a report that is missing after a quick restart of a daemon ends nothing', () => {
  const recorder = openLink();
  recorder.setMembers(['n1', 'n2']);
  recorder.setMembers(['n1', 'n2', 'n3']);
  assert.deepEqual(recorder.answer({ link: 'absent' }, 25), []);
});

test('the pause of an intermittent report ends nothing', () => {
  const recorder = openLink();
  assert.deepEqual(recorder.answer({ link: 'paused' }, 25), []);
  assert.deepEqual(recorder.answer({ link: 'paused' }, 10), ['end link']);
});

test('no weakness ends while the cluster has work to do', () => {
  const recorder = openLink();
  recorder.state = { ...recorder.state, isSettled: false };
  assert.deepEqual(recorder.answer({ link: 'absent' }, 120), []);
  recorder.state = { ...recorder.state, isSettled: true };
  assert.deepEqual(recorder.answer({ link: 'absent' }, 3), ['end link']);
});

test('problems that begin together are one incident, and a later one is another', () => {
  const recorder = new AssessedRecorder();
  recorder.answer({ link: 'present' }, 5);
  const both = { link: 'present', slow: 'present' } as const;
  assert.deepEqual(recorder.answer(both, 30), ['begin link', 'begin slow']);
  assert.deepEqual(recorder.answer({ ...both, vote: 'present' }, 40), ['begin vote']);

  const incidents = listRecordedIncidents(recorder.state.record.events).map(({ events }) =>
    events.flatMap(({ weakness }) => weakness ?? []),
  );
  assert.deepEqual(
    incidents.filter(ids => ids.length > 0),
    [['link', 'slow'], ['vote']],
  );
});

test('a DC at rest requests no assessment and has no deadline, also with an open weakness', () => {
  const recorder = openLink();
  const { requests } = recorder;
  recorder.wait(86_400_000);
  assert.equal(recorder.requests, requests);
  assert.equal(deadline(recorder.state), undefined);
});

test('a busy cluster is assessed every five seconds, and only by its DC', () => {
  const recorder = new AssessedRecorder();
  for (let i = 0; i < 120; i += 1) recorder.answer({}, 0.5);
  assert.ok(recorder.requests >= 10 && recorder.requests <= 12, `${recorder.requests} requests`);

  recorder.dc = 'n2';
  assert.deepEqual(recorder.answer({ link: 'present' }, 60), []);
});

/** A DC with a CIB of 10 MB, in a long transition that changes it twice a second. */
function startLargeCluster() {
  const recorder = new AssessedRecorder();
  recorder.setStatus('padding', element('padding', { text: 'x'.repeat(10_000_000) }));
  recorder.setNode('n2', { history: { web: [createRecord(1, 'start')] } });
  recorder.wait(10_000);
  recorder.state = { ...recorder.state, isSettled: false };

  const countRequests = (seconds: number): number => {
    const before = recorder.requests;
    for (let i = 0; i < 2 * seconds; i += 1) recorder.answer({}, 0.5);
    return recorder.requests - before;
  };
  return { recorder, countRequests };
}

test('a busy cluster with a CIB of 10 MB is assessed every 40 seconds, and when it has settled', () => {
  const { recorder, countRequests } = startLargeCluster();
  assert.equal(countRequests(130), 3);

  const { requests } = recorder;
  recorder.state = { ...recorder.state, isSettled: true };
  recorder.answer({}, 1);
  assert.equal(recorder.requests, requests + 1);
});

for (const [title, raise] of Object.entries<(recorder: AssessedRecorder) => unknown>({
  'a failed monitor': recorder =>
    recorder.setNode('n2', {
      history: { web: [createRecord(1, 'start'), createRecord(2, 'monitor', { rc: 7 })] },
    }),
  'a URL that no longer answers': recorder => {
    const event = { kind: 'check', id: 'n2/1', order: 1, time: recorder.now, author: 'n2' };
    const check = { ...event, resource: 'web', node: 'n2', state: 'not-serving', awayMs: 0 };
    recorder.step({ input: { kind: 'started', events: [check] } });
  },
  'a lost node': recorder => recorder.setMembers(['n1', 'n3']),
}))
  test(`a busy cluster with a CIB of 10 MB is assessed at once after ${title}`, () => {
    const { recorder, countRequests } = startLargeCluster();
    assert.equal(countRequests(10), 0);

    const { requests } = recorder;
    raise(recorder);
    countRequests(2);
    assert.ok(recorder.requests > requests);
  });
