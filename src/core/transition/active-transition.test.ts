import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  type ActiveTransition,
  abortActions,
  beginTransition,
  getRunningActions,
  type Limits,
  recordResult,
  returnActions,
  selectActions,
} from './active-transition.ts';
import { addRunningActions } from './continuation.ts';
import type { ActionKind, TransitionGraph } from './graph.ts';
import { getPhase } from './progress.ts';

/**
 * A graph from lines of an action's number, its inputs, and flags: `p` for a pseudo event, `f` for fencing, `!` for
 * priority 100.
 */
function graph(script: string): TransitionGraph {
  const synapses = script
    .trim()
    .split('\n')
    .map((line, index) => {
      const [id = '', inputs = '', flags = ''] = line.trim().split(' ');
      const isFencing = flags.includes('f');
      const kind: ActionKind = flags.includes('p') ? 'pseudo_event' : isFencing ? 'crm_event' : 'rsc_op';
      const operation = isFencing ? 'stonith' : 'start';
      return {
        id: index,
        priority: flags.includes('!') ? 100 : 0,
        actions: [{ kind, id: Number(id), operation, operationKey: `r${id}_start_0`, attributes: [] }],
        inputs: inputs
          .split(',')
          .filter(input => /\d/.test(input))
          .map(input => ({ kind: 'rsc_op' as const, id: Number(input), attributes: {} })),
      };
    });
  return { id: 1, settings: {}, synapses };
}

const UNLIMITED: Limits = { batch: 0, hasRoom: () => true };

/** The ids of the actions to start, the verdict, and the transition after that. */
function select(activeTransition: ActiveTransition, limits: Limits = UNLIMITED) {
  const selection = selectActions(activeTransition, limits);
  const started = selection.actions.map(({ id }) => id).join();
  return { started, verdict: selection.verdict, next: selection.activeTransition };
}

const succeed = (activeTransition: ActiveTransition, id: number) =>
  recordResult(activeTransition, id, { failed: false });

test('an action starts when all its inputs have succeeded, and pseudo events are confirmed at once', () => {
  const first = select(beginTransition(graph('1 -\n2 1 p\n3 2,4\n4 -')));
  assert.equal(first.started, '1,4');
  const second = select(succeed(first.next, 1));
  assert.deepEqual([second.started, second.verdict], ['', 'active']);
  const third = select(succeed(second.next, 4));
  assert.equal(third.started, '3');
  assert.equal(select(succeed(third.next, 3)).verdict, 'complete');
});

test('an action with a failed input never starts', () => {
  const { next } = select(beginTransition(graph('1 -\n2 1')));
  const { started, verdict } = select(recordResult(next, 1, { failed: true }));
  assert.deepEqual([started, verdict], ['', 'incomplete']);
});

test('an input that is missing from the graph prevents starts, but not stops', () => {
  const { next } = select(beginTransition(graph('1 -\n2 1,9\n3 2')));
  const { started, verdict } = select(succeed(next, 1));
  assert.deepEqual([started, verdict], ['', 'incomplete']);
  const { synapses, ...settings } = graph('1 9');
  const stops = synapses.map(synapse => ({
    ...synapse,
    actions: synapse.actions.map(action => ({ ...action, operation: 'stop' })),
  }));
  assert.equal(select(beginTransition({ ...settings, synapses: stops })).started, '1');
});

test('an instance that is started but not promoted gets no monitor for the Promoted role', () => {
  const resource = { id: 'db', class: 'ocf', provider: 'heartbeat', type: 'Stateful' };
  const node = { name: 'a', uuid: '1' };
  const forPromoted = ['CRM_meta_op_target_rc', '8'] as const;
  const startedOf = (...operations: readonly string[]): string => {
    const synapses = operations.map((operation, index) => {
      const attributes = operation === 'monitor' ? [forPromoted] : [];
      const action = {
        kind: 'rsc_op' as const,
        id: index + 1,
        operation,
        operationKey: `db_${operation}`,
        node,
        resource,
        attributes,
      };
      return { id: index, priority: 0, actions: [action], inputs: [] };
    });
    return select(beginTransition({ id: 1, settings: {}, synapses })).started;
  };
  assert.equal(startedOf('start', 'monitor'), '1');
  assert.equal(startedOf('start', 'promote', 'monitor'), '1,2,3');
  assert.equal(startedOf('monitor'), '1');
});

test('after an abort, running actions complete and only actions with a higher priority start', () => {
  const { next } = select(beginTransition(graph('1 -\n2 1\n3 1 !')));
  const aborted = abortActions(next, { priority: 50, completion: 'restart', reason: 'test' });
  assert.equal(select(aborted).verdict, 'active');
  assert.equal(select(succeed(aborted, 1)).started, '3');
});

test('of two aborts, the higher priority and the stronger completion are in effect', () => {
  const transition = beginTransition(graph('1 -'));
  const once = abortActions(transition, { priority: 100, completion: 'wait', reason: 'first' });
  const twice = abortActions(once, { priority: 10, completion: 'restart', reason: 'second' });
  assert.deepEqual([twice.abortPriority, twice.completion, twice.reason], [100, 'restart', 'first']);
});

test('a transition that waits for a limit is still active', () => {
  const limits = { ...UNLIMITED, batch: 2 };
  const { next, started } = select(beginTransition(graph('1 -\n2 -\n3 -')), limits);
  assert.equal(started, '1,2');
  assert.equal(select(succeed(next, 1), limits).started, '3');
  const full = select(beginTransition(graph('1 -')), { ...UNLIMITED, hasRoom: () => false });
  assert.deepEqual([full.started, full.verdict], ['', 'active']);
});

test('fencing does not wait for the limit of parallel actions, and does not count for it', () => {
  const limits = { ...UNLIMITED, batch: 1 };
  const { next, started } = select(beginTransition(graph('1 -\n2 - f\n3 -')), limits);
  assert.equal(started, '1,2');
  assert.equal(select(succeed(next, 1), limits).started, '3');
});

test('a graph without a cycle is completed, with each action run once and after its inputs', () => {
  const inputLists = fc.array(fc.array(fc.nat(30), { maxLength: 3 }), { minLength: 1, maxLength: 30 });
  fc.assert(
    fc.property(inputLists, fc.integer({ min: 0, max: 4 }), (drawn, batch) => {
      const inputsOf = (id: number) => (drawn[id - 1] ?? []).filter(input => input > 0 && input < id);
      const ids = drawn.map((_, index) => index + 1);
      let transition = beginTransition(graph(ids.map(id => `${id} ${inputsOf(id).join()}`).join('\n')));
      const completed: number[] = [];
      const running: number[] = [];
      for (let turn = 0; turn < 100; turn += 1) {
        const { activeTransition, actions, verdict } = selectActions(transition, { ...UNLIMITED, batch });
        for (const { id } of actions) {
          assert.ok(inputsOf(id).every(input => completed.includes(input)));
          running.push(id);
        }
        assert.ok(batch === 0 || running.length <= batch);
        if (verdict === 'complete') break;
        const id = running.shift();
        assert.ok(id !== undefined, 'an action is running until the transition is complete');
        completed.push(id);
        transition = succeed(activeTransition, id);
      }
      assert.deepEqual(
        [...completed].sort((left, right) => left - right),
        ids,
      );
    }),
  );
});

test('a stop before an unfencing does not wait for a probe after it', () => {
  const changes = [
    { operation: 'stop' },
    { attributes: [['CRM_meta_stonith_action', 'on']] },
    { operation: 'monitor' },
  ] as const;
  const loop = graph('1 3\n2 1 f\n3 2');
  const synapses = loop.synapses.map((synapse, index) => ({
    ...synapse,
    actions: synapse.actions.map(action => ({ ...action, ...changes[index] })),
  }));
  let transition = beginTransition({ ...loop, synapses });
  for (const id of [1, 2, 3]) {
    const { started, next } = select(transition);
    assert.equal(started, String(id));
    transition = succeed(next, id);
  }
});

/** Gives the actions of a graph these operations, by their numbers. A notification is one after the other actions. */
const withOperations = (source: TransitionGraph, operations: Record<number, string>): TransitionGraph => ({
  ...source,
  synapses: source.synapses.map(synapse => ({
    ...synapse,
    actions: synapse.actions.map(action => ({
      ...action,
      operation: operations[action.id] ?? action.operation,
      attributes: [['CRM_meta_notify_type', 'post']],
    })),
  })),
});

test('after a failed start, its notifications are sent, and no dependent resource starts despite its priority', () => {
  const script = '1 -\n2 1 p\n3 2 p!\n4 3 !\n5 3,4 p!\n6 2 !\n7 5 !';
  const clone = withOperations(graph(script), { 2: 'running', 3: 'notify', 4: 'notify', 5: 'notified' });
  const failed = recordResult(select(beginTransition(clone)).next, 1, { failed: true });
  const notifying = select(abortActions(failed, { priority: 1, completion: 'restart', reason: 'failure' }));
  assert.equal(notifying.started, '4');
  const end = select(succeed(notifying.next, 4));
  assert.deepEqual([end.started, end.verdict], ['', 'incomplete']);
});

test('a resource whose history is deleted for a new agent starts only in the next transition', () => {
  const deleting = select(beginTransition(withOperations(graph('1 -\n2 1'), { 1: 'delete' })));
  assert.equal(deleting.started, '1');
  assert.equal(select(succeed(deleting.next, 1)).started, '');
});

test('the ready list and the counts agree with the phases, after any results, returns and aborts', () => {
  const lines = fc.array(
    fc.tuple(fc.array(fc.nat(12), { maxLength: 2 }), fc.constantFrom('', 'p', 'f', '!')),
    { minLength: 12 },
  );
  const changes = fc.constantFrom<(transition: ActiveTransition, id: number) => ActiveTransition>(
    (transition, id) => select(transition, { ...UNLIMITED, batch: id % 4 }).next,
    succeed,
    (transition, id) => recordResult(transition, id, { failed: true }),
    (transition, id) => returnActions(transition, [id]),
    (transition, id) => abortActions(transition, { priority: 10 * id, completion: 'restart', reason: '' }),
    transition =>
      addRunningActions(transition, graph(`${100 + transition.index.actions.length} -`).synapses[0].actions),
  );
  fc.assert(
    fc.property(lines, fc.array(fc.tuple(changes, fc.nat(12))), (drawn, steps) => {
      const versions = [
        beginTransition(graph(drawn.map(([inputs, flag], id) => `${id} -,${inputs} ${flag}`).join('\n'))),
      ];
      for (const [change, id] of steps) versions.push(change(versions.at(-1), id));
      for (const transition of versions) {
        const { index, ready, abortPriority } = transition;
        const due = index.synapses.filter(
          ({ synapse, actions, inputs }) =>
            synapse.priority >= abortPriority &&
            getPhase(transition, actions[0]) === 'waiting' &&
            inputs.every(position => getPhase(transition, position) === 'confirmed'),
        );
        assert.deepEqual(new Set(ready.flatMap(list => list.listValues())), new Set(due));
        const running = index.actions.filter((_, position) => getPhase(transition, position) === 'running');
        assert.deepEqual(getRunningActions(transition), running);
        assert.equal(transition.runningCount, running.length);
        assert.equal(transition.batchSize, running.filter(({ kind }) => kind === 'rsc_op').length);
      }
    }),
  );
});

test('a result reads as many synapses in a large graph as in a small one', () => {
  const [small, large] = [20, 2000].map(length => {
    const pairs = Array.from({ length }, (_, i) => `${2 * i} -\n${2 * i + 1} ${2 * i}`);
    const limits = { ...UNLIMITED, batch: length / 2 };
    const { next } = select(beginTransition(graph(pairs.join('\n'))), limits);
    const reads: unknown[] = [];
    const synapses = new Proxy(next.index.synapses, { get: (list, key) => reads.push(key) && list[key] });
    assert.equal(select(succeed({ ...next, index: { ...next.index, synapses } }, 4), limits).started, '5');
    return reads.length;
  });
  assert.equal(large, small);
});

test('an action after a pseudo event keeps its place before the actions that were ready earlier', () =>
  assert.equal(select(beginTransition(graph('1 - p\n2 1\n3 -')), { ...UNLIMITED, batch: 1 }).started, '2'));
