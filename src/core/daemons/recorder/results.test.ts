import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRecord, LoneRecorder } from '../../../../test/support/machines/lone-recorder.ts';
import { describeEvent } from '../../events/sentences.ts';

const [START, PROMOTE, MONITOR] = [
  createRecord(1, 'start'),
  createRecord(2, 'promote'),
  createRecord(3, 'monitor'),
];
const CRASH = createRecord(3, 'monitor', { rc: 7 });
const at = seconds => ({ 'last-rc-change': seconds });

/** The outcome of the last record on n2, and its meaning for the service. `others` are the records on n3. */
function judge(resource, records, others = []) {
  const recorder = new LoneRecorder({
    n2: { history: { [resource]: records.slice(0, -1) } },
    n3: { history: { [resource]: others } },
  });
  return recorder
    .setNode('n2', { history: { [resource]: records } })
    .flatMap(({ outcome, isAvailable, isAlone, awaySince, isHinted }) => [
      outcome,
      isAvailable && 'available',
      isAlone && 'alone',
      awaySince && `down for ${recorder.now - awaySince}`,
      isHinted && 'hinted',
    ])
    .filter(Boolean)
    .join(', ');
}

for (const [title, input, expected] of [
  ['a start', ['web', [START]], 'ok, available, alone'],
  ['a pending start', ['web', [createRecord(-1, 'start')]], ''],
  ['a failed start', ['web', [createRecord(1, 'start', { rc: 1 })]], 'failed'],
  ['a stop', ['web', [START, createRecord(4, 'stop')]], 'ok, down for 200'],
  ['a good monitor', ['web', [START, MONITOR]], ''],
  ['a cancelled monitor', ['web', [START, createRecord(3, 'monitor', { 'op-status': 1 })]], ''],
  [
    'a failed monitor',
    ['web', [createRecord(1, 'start', at(900)), MONITOR, createRecord(3, 'monitor', { rc: 7, ...at(1000) })]],
    'failed, down for 10200',
  ],
  [
    'a failed first monitor',
    ['web', [createRecord(1, 'start', at(900)), createRecord(3, 'monitor', { rc: 7, ...at(1000) })]],
    'failed, down for 99800',
  ],
  [
    'a failed early monitor',
    ['web', [START, createRecord(3, 'monitor', { rc: 7, 'hint-age': 50 })]],
    'failed, down for 50, hinted',
  ],
  ['a monitor that succeeds again', ['web', [START, CRASH, MONITOR]], 'active, available, alone'],
  ['a probe that finds nothing', ['web', [createRecord(1, 'probe', { rc: 7, expected: 7 })]], ''],
  [
    'a probe that finds the service',
    ['web', [createRecord(1, 'probe', { expected: 7 })]],
    'active, available, alone',
  ],
  [
    'a failed probe of a stopped service',
    ['web', [createRecord(1, 'probe', { rc: 1, expected: 7 })]],
    'failed',
  ],
  [
    'a failed probe of a running service',
    ['web', [createRecord(1, 'probe', { 'op-status': 2 })]],
    'failed, down for 200',
  ],
  ['a failed migration', ['web', [createRecord(1, 'migrate_from', { rc: 1 })]], 'failed, down for 200'],
  ['the start of a replica', ['db', [START]], 'ok'],
  ['the failure of a replica', ['db', [START, CRASH]], 'failed'],
  ['a probe that finds a replica', ['db', [createRecord(1, 'probe')]], 'active'],
  ['a probe that finds a primary', ['db', [createRecord(1, 'probe', { rc: 8 })]], 'active, available, alone'],
  ['a promotion', ['db', [START, PROMOTE], [START]], 'ok, available, alone'],
  ['a demotion', ['db', [PROMOTE, createRecord(4, 'demote')], [START]], 'ok, down for 200'],
  [
    'the failure of a primary',
    ['db', [PROMOTE, createRecord(3, 'monitor', { rc: 7, expected: 8 })]],
    'failed, down for 10200',
  ],
  ['the start of a second instance', ['cache', [START], [START]], 'ok, available'],
  ['the failure of one of two instances', ['cache', [START, CRASH], [START, MONITOR]], 'failed'],
  [
    'the failure of the second instance',
    ['cache', [START, CRASH], [START, CRASH, MONITOR]],
    'failed, down for 10200',
  ],
  [
    'a failure after the other instance has recovered',
    ['cache', [START, CRASH], [START, createRecord(3, 'monitor', at(900)), CRASH]],
    'failed',
  ],
  ['the start of a fence device', ['power', [START]], 'ok'],
])
  test(`the result of ${title}`, () => assert.equal(judge(...input), expected));

for (const [title, prepare, expected] of [
  ['at once has the time of its arrival', () => {}, 1_000_000],
  [
    'with the return of its node keeps its own time',
    recorder =>
      [
        ['n1', 'n3'],
        ['n1', 'n2', 'n3'],
      ].map(names => recorder.setMembers(names)),
    998_200,
  ],
  ['with a new membership keeps its own time', recorder => recorder.setMembers(['n1', 'n2']), 998_200],
  [
    'during a fencing keeps its own time',
    recorder => recorder.receive('fencer', { kind: 'request', target: 'n3' }),
    998_200,
  ],
])
  test(`a result that arrives ${title}`, () => {
    const recorder = new LoneRecorder();
    recorder.wait(60_000);
    prepare(recorder);
    const [{ time }] = recorder.setNode('n2', { history: { web: [createRecord(1, 'start', at(1057))] } });
    assert.equal(time - 60_000, expected);
  });

test('the results of nodes that have joined count from their arrival, whatever their clocks say', () => {
  const recorder = new LoneRecorder();
  for (const node of ['n1', 'n2'])
    assert.equal(
      recorder.setNode(node, { history: { web: [createRecord(1, 'start', at(500))] } })[0].time,
      recorder.now,
    );
});

const ACTION = {
  asker: 'controller',
  call: 1,
  resource: 'web',
  operation: 'start',
  interval: 0,
  timeout: 60_000,
  parameters: {},
  agent: { standard: 'ocf' },
};
const begin = (recorder, change = {}) =>
  recorder.step({
    effects: [{ kind: 'send-to-executor', request: { kind: 'execute', action: { ...ACTION, ...change } } }],
  });
const reply = (recorder, body) => recorder.step({ input: { kind: 'executor-reply', reply: body } });
const end = (recorder, change = {}, more = {}) =>
  reply(recorder, {
    kind: 'result',
    result: { action: { ...ACTION, ...change }, status: 0, exitStatus: 0, ...more },
  });
const describe = events => events.flatMap(event => describeEvent(event));

for (const [change, expected] of [
  [{}, [['start', false]]],
  [{ operation: 'monitor' }, [['probe', false]]],
  [{ operation: 'stop' }, [['stop', true]]],
  [{ operation: 'stop', resource: 'db' }, [['stop', false]]],
  [{ operation: 'demote', resource: 'db' }, [['demote', true]]],
  [{ operation: 'monitor', interval: 10_000 }, []],
  [{ asker: 'fencer' }, []],
])
  test(`an action is slow once, after half of its timeout: ${JSON.stringify(change)}`, () => {
    const recorder = new LoneRecorder();
    begin(recorder, change);
    assert.deepEqual(recorder.wait(29_000), []);
    assert.deepEqual(
      recorder.wait(31_000).map(({ operation, awaySince }) => [operation, awaySince === 1_000_000]),
      expected,
    );
  });

test('an action is slow after three times its last duration', () => {
  const recorder = new LoneRecorder();
  recorder.setNode('n1', { history: { web: [createRecord(1, 'start', { 'exec-time': 5000 })] } });
  begin(recorder);
  assert.deepEqual(describe(recorder.wait(16_000)), [
    'start of web on n1 is still running after 15 s (the last one took 5.0 s, the timeout is 60 s)',
  ]);
});

test('an action is not slow after its end, or that of the executor', () => {
  for (const finish of [end, recorder => recorder.step({ input: { kind: 'executor-disconnected' } })]) {
    const recorder = new LoneRecorder();
    begin(recorder);
    finish(recorder);
    assert.deepEqual(recorder.wait(60_000), []);
  }
});

test("an action is still slow after the end of a remote node's action with the same call", () => {
  const recorder = new LoneRecorder();
  begin(recorder);
  begin(recorder, { node: 'far', resource: 'db' });
  end(recorder, { node: 'far', resource: 'db' });
  assert.deepEqual(
    recorder.wait(60_000).map(({ kind, resource }) => [kind, resource]),
    [['slow', 'web']],
  );
});

test('the output of a failed agent follows its result once', () => {
  const recorder = new LoneRecorder();
  end(
    recorder,
    { userData: '1:1:0:dc' },
    { exitStatus: 1, output: 'a\n\n', errorOutput: 'ocf-exit-reason:full\nb' },
  );
  const fail = time =>
    describe(
      recorder.setNode('n1', {
        history: { web: [createRecord(1, 'start', { rc: 1, 'exit-reason': 'full', ...at(time) })] },
      }),
    );
  const [failure, ...lines] = fail(1000);
  assert.match(failure, /^start of web on n1 failed: .*: full$/);
  assert.deepEqual(lines, ['start of web on n1 printed: a', 'start of web on n1 printed: b']);
  assert.deepEqual(fail(1001), [failure]);
});

test('a near miss has its reason and its output', () => {
  const action = { ...ACTION, operation: 'monitor' };
  const events = reply(new LoneRecorder(), {
    kind: 'near-miss',
    action,
    status: 0,
    exitStatus: 1,
    exitReason: 'busy',
    errorOutput: 'x',
    duration: 5,
  });
  assert.match(
    describe(events).join('\n'),
    /^probe of web on n1 is repeated: .*: busy\nprobe of web on n1 printed: x$/,
  );
});

test('a quick notification is recorded only after a slow one', () => {
  const recorder = new LoneRecorder();
  const recorded = [100, 900, 200, 300].flatMap(endedAt => {
    recorder.wait(1000);
    return end(recorder, { operation: 'notify' }, { startedAt: 0, endedAt }).map(
      ({ durationMs }) => durationMs,
    );
  });
  assert.deepEqual(recorded, [900, 200]);
});

for (const [operation, sentence] of [
  ['stop', 'web stopped on n2 (0.2 s): a reason'],
  ['start', 'web started on n2 (0.2 s)'],
])
  test(`a successful ${operation} with an exit reason has the sentence "${sentence}"`, () => {
    const record = createRecord(4, operation, { 'exit-reason': 'a reason' });
    const recorder = new LoneRecorder({ n2: { history: { web: [] } } });
    const [event] = recorder.setNode('n2', { history: { web: [record] } });
    assert.deepEqual(describeEvent(event), [sentence]);
  });

for (const [rc, sentence] of [
  [0, /^web was reloaded on n2 \(0.2 s\)$/],
  [1, /^reload of web on n2 failed/],
])
  test(`a reload with the exit status ${rc} is no start, although the CIB records it as one`, () => {
    const result = createRecord(4, 'start', { rc });
    const pending = createRecord(-1, 'reload-agent', { 'transition-key': '4:1:0:dc' });
    const recorder = new LoneRecorder({ n2: { history: { web: [pending] } } });
    const [event] = recorder.setNode('n2', { history: { web: [result] } });
    assert.match(describeEvent(event).join(), sentence);
    assert.equal(event.isAvailable, undefined);
  });
