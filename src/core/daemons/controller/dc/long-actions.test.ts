import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type LoneController,
  parseAction,
  startDc,
} from '../../../../../test/support/machines/lone-controller.ts';

const ORDERS = /lrm_invoke_all/;
const countRuns = (dc: LoneController) => dc.take(/^compute/).length;

const RESOURCES = '<primitive id="r"/><primitive id="s"/><primitive id="t"/>';
const ORDERED = { resources: RESOURCES, constraints: '<rsc_order id="o" first="r" then="s"/>' };

/** A start of `r` has run for more than a second when the next transition begins. */
const carry = (actions: string[], first = 'start r b') =>
  startDc(ORDERED).plan([first]).advance(1000).clear().plan(actions).advance(1000);

test('a long action holds its family, and the scheduler runs again after it', () => {
  const dc = carry(['start r b', 'start s c', 'start t c']);
  assert.match(dc.list(/^publish/)[0], /incomplete/);
  assert.deepEqual(dc.take(/waiting for|lrm_invoke/), [
    'log notice: waiting for the start of r on b: s',
    'to c: lrm_invoke_all t_start_0',
  ]);
  assert.deepEqual(
    dc
      .plan(['start s c'])
      .advance(1000)
      .take(/waiting for/),
    ['log info: waiting for the start of r on b: s'],
  );
  assert.equal(countRuns(dc.record('start r b')), 1);
  assert.deepEqual(carry(['start r b']).take(/waiting for/), []);
});

test('the log names a held shutdown or unfencing, and a fencing that holds a resource', () => {
  const read = (...values) =>
    carry(...values)
      .take(/waiting for/)
      .map(line => line.replace(/.*waiting for /, ''));
  assert.deepEqual(read(['do_shutdown - b', 'stonith - b stonith_action=on']), [
    'the start of r on b: the shutdown of b, the unfencing of b',
  ]);
  assert.deepEqual(read(['stop s c'], 'stonith - c'), ['the fencing of c: s']);
});

test('the result of a carried fencing ends it', () => {
  const dc = startDc().plan(['stonith - c', 'start r b after=1']);
  const { request } = dc.effects.find(({ kind }) => kind === 'send-to-fencer').body;
  dc.advance(1000).plan([]).feed({ kind: 'fence-outcome', request, target: 'c', ok: true });
  assert.equal(dc.state.dcState.activeTransition, undefined);
});

test('the return of a carried action requests a transition', () => {
  const dc = carry([]).clear();
  dc.receive('b', { kind: 'lrm_returned', transitionKeys: [dc.orders[0].transitionKey], isRecalled: false });
  assert.deepEqual(dc.take(/requested/), [
    'log info: new transition requested: b has returned carried actions',
  ]);
});

test('beside a carried action, the end of a family is followed by at most two early runs', () => {
  const dc = carry(['clear_failcount t c']);
  assert.equal(countRuns(dc), 2);
  const synapses = [{ id: 0, priority: 0, actions: [parseAction('clear_failcount t c')], inputs: [] }];
  dc.graphs.push(...new Array(9).fill({ synapses }));
  assert.equal(countRuns(dc.setOptions({ change: 'again' }).advance(5000)), 3);
  assert.equal(countRuns(startDc(ORDERED).plan(['start r b', 'clear_failcount t c']).advance(5000)), 1);
});

test('a carried action leaves room for one more under the batch limit of a high load', () => {
  const dc = startDc(ORDERED).receive('b', { kind: 'throttle', level: 'extreme', actionLimit: 8 });
  dc.plan(['start r b']).advance(1000).clear().plan(['start t c', 'start u c']).advance(1000);
  assert.deepEqual(dc.take(ORDERS), ['to c: lrm_invoke_all t_start_0']);
});

test('the pending migration of a node whose pacemakerd restarts is adopted with both its ends', () => {
  const dc = startDc().setMembers(['a', 'b', 'c'], { peers: ['a', 'c'] });
  dc.record('migrate_to r b migrate_source=b migrate_target=c', 'pending').plan(['do_shutdown - c']);
  assert.deepEqual(dc.take(/still running|waiting for/), [
    'log info: still running on b: r_migrate_to_0',
    'log notice: waiting for the migration of r on b: the shutdown of c',
  ]);
});

test('a carried action stays awaited, although a later graph has nothing that waits for it', () => {
  const dc = carry(['start s c', 'start t c']).record('start t c').advance(2000);
  assert.ok(countRuns(dc) > 1);
  assert.equal(countRuns(dc.record('start r b', 'pending').advance(2000)), 0);
  assert.match(
    dc
      .record('start r b')
      .take(/requested/)
      .join(),
    /the long actions have ended/,
  );
});

test('a held pseudo event is not logged as waiting', () =>
  assert.deepEqual(carry(['start r b', 'running s b kind=pseudo_event after=1']).take(/waiting for/), []));
