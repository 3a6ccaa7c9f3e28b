import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../../base/time.ts';
import type { LoadReport } from '../../../cluster/load.ts';
import { nodeId, nodeName } from '../../../model/names.ts';
import {
  type ActiveTransition,
  beginTransition,
  recordResult,
  selectActions,
} from '../../../transition/active-transition.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { element } from '../../../xml/element.ts';
import { type ControllerState, INITIAL_STATE } from '../state.ts';
import { createDcState } from './dc-state.ts';
import { limitsFor } from './limits.ts';

const NODES = ['a', 'b'].map(nodeName);

/** State of the DC `a` after both nodes have joined and reported their load. */
function dc(change: Partial<ControllerState> = {}, reports: readonly LoadReport[] = []): ControllerState {
  const unlimited: LoadReport = { level: 'normal', actionLimit: 16 };
  const loads = new Map(NODES.map((name, index) => [name, reports[index] ?? unlimited]));
  const joins = new Map(NODES.map(name => [name, { id: 1, phase: 'confirmed' as const }]));
  const view = {
    ...INITIAL_STATE.view,
    members: new Map(NODES.map((name, index) => [name, nodeId(String(index + 1))])),
    peers: new Set(NODES),
    quorate: true,
  };
  return {
    ...INITIAL_STATE,
    view,
    dcState: { ...createDcState('run', instant(0)), joins, loads },
    ...change,
  };
}

function action(id: number, node: string, operation: string, more: Partial<GraphAction> = {}): GraphAction {
  return {
    kind: 'rsc_op',
    id,
    operation,
    operationKey: `db_${operation}_0`,
    node: { name: node, uuid: node === 'a' ? '1' : '2' },
    resource: { id: 'db', class: 'ocf', provider: 'heartbeat', type: 'Stateful' },
    attributes: [],
    ...more,
  };
}

/** A transition without any ordering. */
const transitionOf = (...actions: readonly GraphAction[]): ActiveTransition => createTransition(actions, {});

const createTransition = (
  actions: readonly GraphAction[],
  settings: Readonly<Record<string, string>>,
): ActiveTransition =>
  beginTransition({
    id: 1,
    settings,
    synapses: actions.map((action, index) => ({ id: index, priority: 0, actions: [action], inputs: [] })),
  });

/** Starts the actions that may start now. Returns their ids and the changed transition. */
function startActions(activeTransition: ActiveTransition, state = dc()) {
  const selection = selectActions(activeTransition, limitsFor(state, activeTransition, true));
  return { activeTransition: selection.activeTransition, ids: selection.actions.map(({ id }) => id) };
}

test('a promotion waits for the probes of the other instances', () => {
  const first = startActions(transitionOf(action(1, 'a', 'promote'), action(2, 'b', 'monitor')));
  assert.deepEqual(first.ids, [2]);
  assert.deepEqual(startActions(first.activeTransition).ids, []);
  assert.deepEqual(startActions(recordResult(first.activeTransition, 2, { failed: false })).ids, [1]);
});

test('a promotion waits neither for probes on remote nodes that are down nor for monitors or other resources', () => {
  const recurring = action(2, 'b', 'monitor', { attributes: [['CRM_meta_interval', '10000']] });
  const remote = action(3, 'r', 'monitor', { routerNode: 'b' });
  const otherResource = action(4, 'b', 'monitor', {
    resource: { id: 'web', class: 'ocf', provider: 'heartbeat', type: 'Dummy' },
  });
  const activeTransition = transitionOf(action(1, 'a', 'promote'), recurring, remote, otherResource);
  assert.deepEqual(startActions(activeTransition).ids, [1, 2, 4]);
});

test('an action on a remote node waits until its present holder has joined', () => {
  const remote = element('node_state', { id: 'r', uname: 'r', remote_node: 'true', holder: 'b' });
  const state = dc({ cib: element('cib', {}, [element('status', {}, [remote])]) });
  const transition = transitionOf(action(1, 'r', 'stop', { routerNode: 'a' }));
  assert.deepEqual(startActions(transition, state).ids, [1]);
  state.dcState.joins.set('b', { id: 2, phase: 'integrated' });
  assert.deepEqual(startActions(transition, state).ids, []);
});

test('a node shuts down only after its outstanding actions', () => {
  const shutdown = action(1, 'b', 'do_shutdown', { kind: 'crm_event' });
  const first = startActions(transitionOf(shutdown, action(2, 'b', 'monitor'), action(3, 'a', 'monitor')));
  assert.deepEqual(first.ids, [2, 3]);
  assert.deepEqual(startActions(recordResult(first.activeTransition, 2, { failed: false })).ids, [1]);
});

test('a node does not shut down while a resource is migrating to it', () => {
  const migration = (status: number) =>
    element('lrm_rsc_op', { id: 'r_migrate_to_0', 'op-status': status, migrate_target: 'b' });
  const cib = (status: number) =>
    element('cib', {}, [
      element('status', {}, [
        element('node_state', { id: 1, uname: 'a' }, [
          element('lrm', {}, [
            element('lrm_resources', {}, [element('lrm_resource', { id: 'r' }, [migration(status)])]),
          ]),
        ]),
      ]),
    ]);
  const shutdown = (node: string) => transitionOf(action(1, node, 'do_shutdown', { kind: 'crm_event' }));
  assert.deepEqual(startActions(shutdown('b'), dc({ cib: cib(-1) })).ids, []);
  assert.deepEqual(startActions(shutdown('b'), dc({ cib: cib(0) })).ids, [1]);
  assert.deepEqual(startActions(shutdown('c'), dc({ cib: cib(-1) })).ids, [1]);
});

test('without quorum nothing starts on a node that joined after the quorum was lost', () => {
  const { view, options } = dc();
  const withoutQuorum = { view: { ...view, quorate: false }, quorumMembers: new Set([nodeName('a')]) };
  const migration = action(4, 'a', 'migrate_to', { attributes: [['CRM_meta_migrate_target', 'b']] });
  const activeTransition = transitionOf(
    action(1, 'a', 'start'),
    action(2, 'b', 'start'),
    action(3, 'b', 'stop'),
    migration,
    action(5, 'b', 'monitor'),
  );
  assert.deepEqual(startActions(activeTransition, dc(withoutQuorum)).ids, [1, 3, 5]);
  const ignoringQuorum = { ...withoutQuorum, options: { ...options, ignoresQuorum: true } };
  assert.deepEqual(startActions(activeTransition, dc(ignoringQuorum)).ids, [1, 2, 3, 4, 5]);
});

const probes = (node: string, ...ids: readonly number[]) => ids.map(id => action(id, node, 'monitor'));

test('under a batch limit, a node gets as many actions at the same time as its load allows', () => {
  const { graph } = transitionOf(...probes('a', 1, 2, 3, 4, 5), ...probes('b', 6, 7));
  const activeTransition = beginTransition({ ...graph, settings: { 'batch-limit': '99' } });
  const reports: readonly LoadReport[] = [
    { level: 'low', actionLimit: 6 },
    { level: 'medium', actionLimit: 4 },
  ];
  const first = startActions(activeTransition, dc({}, reports));
  assert.deepEqual(first.ids, [1, 2, 3, 6]);
  const afterResult = recordResult(first.activeTransition, 2, { failed: false });
  assert.deepEqual(startActions(afterResult, dc({}, reports)).ids, [4]);
});

test('a high load of one node limits the actions of the whole cluster, unless batch-limit is -1', () => {
  const actions = [...probes('a', 1, 2), ...probes('b', 3)];
  const state = dc({}, [
    { level: 'normal', actionLimit: 4 },
    { level: 'high', actionLimit: 4 },
  ]);
  assert.deepEqual(startActions(transitionOf(...actions), state).ids, [1]);
  assert.deepEqual(startActions(createTransition(actions, { 'batch-limit': '-1' }), state).ids, [1, 2, 3]);
});

test('a migration counts as an action of both nodes', () => {
  const migration = (id: number) =>
    action(id, 'a', 'migrate_to', {
      attributes: [
        ['CRM_meta_migrate_source', 'a'],
        ['CRM_meta_migrate_target', 'b'],
      ],
    });
  const state = dc({}, [
    { level: 'normal', actionLimit: 4 },
    { level: 'normal', actionLimit: 1 },
  ]);
  assert.deepEqual(startActions(transitionOf(...probes('b', 1), migration(2)), state).ids, [1]);
  const migrations = [migration(1), migration(2), migration(3)];
  assert.deepEqual(startActions(createTransition(migrations, { 'migration-limit': '2' })).ids, [1, 2]);
});

test('a failure is cleared after the stop of its resource on that node', () => {
  const clear = action(1, 'a', 'clear_failcount', { kind: 'crm_event' });
  const hasRoom = (transition: ActiveTransition) =>
    limitsFor(dc(), transition, true).hasRoom(clear, transition);
  const stopping = transitionOf(clear, action(2, 'a', 'stop'));
  assert.equal(hasRoom(stopping), false);
  assert.equal(hasRoom(recordResult(stopping, 2, { failed: false })), true);
  assert.equal(hasRoom(transitionOf(clear, action(2, 'b', 'stop'))), true);
  const [first, stop] = stopping.graph.synapses;
  const synapses = [first, { ...stop, inputs: [clear] }];
  assert.equal(hasRoom(beginTransition({ ...stopping.graph, synapses })), true, 'the stop waits for it');
});
