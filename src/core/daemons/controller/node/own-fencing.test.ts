import assert from 'node:assert/strict';
import { test } from 'node:test';
import { b, createDcTurn } from '../../../../../test/support/machines/dc-turn.ts';
import {
  formatPairs,
  LoneController,
  startMember,
} from '../../../../../test/support/machines/lone-controller.ts';
import { updateLocal } from '../turn.ts';
import { addPendingRecord } from './orders.ts';
import { handleOwnFencing } from './own-fencing.ts';

for (const operation of ['start', 'migrate_from']) {
  test(`a node that is fenced during ${operation} stops the resource with the parameters of that action`, () => {
    const turn = createDcTurn();
    const agent = { standard: 'ocf', provider: 'heartbeat', type: 'IPaddr2' };
    const parameters = { ip: '192.0.2.1' };
    const action = {
      asker: 'controller',
      call: 1,
      resource: 'ip',
      agent,
      operation,
      interval: 0,
      timeout: 1000,
      parameters,
    };
    updateLocal(turn, { history: new Map(), running: new Map([[1, action]]) });
    addPendingRecord(turn, action);
    handleOwnFencing(turn, b);
    const stops = turn.effects.flatMap(({ request }) => (request?.kind === 'execute' ? request.action : []));
    assert.deepEqual(
      stops.map(stop => [stop.operation, stop.parameters]),
      [['stop', parameters]],
    );
  });
}

test('a fenced node stops its active services only, and then handles no event', () => {
  const node = startMember().run('start r').run('stop s').run('start device class=stonith').clear();
  node.feed({
    kind: 'fencing-ended',
    target: 'a',
    action: 'off',
    ok: true,
    origin: 'b',
    targetIncarnation: 'boot/0',
  });
  assert.deepEqual(node.order('start t').take(/^(log|execute|exit)/), [
    'log crit: this node was fenced by b but is still running',
    'execute stop r',
    'exit fatal this node was fenced',
  ]);
});

test('the loss of the quorum resets the host only with no-quorum-policy=fence, fencing and a watchdog', () => {
  const isReset = (options, watchdogTimeout?: number, members = ['a']) =>
    startMember({ options: { 'no-quorum-policy': 'fence', ...options }, host: { watchdogTimeout } })
      .setMembers(members)
      .take(/^panic/).length > 0;
  assert.ok(isReset({}, 5000));
  assert.ok(!isReset({}, 5000, ['a', 'b']));
  assert.ok(!isReset({}));
  assert.ok(!isReset({ 'no-quorum-policy': 'stop' }, 5000));
  assert.ok(!isReset({ 'stonith-enabled': false }, 5000));
});

const formatWatchdog = (hosts: string) =>
  `<primitive id="w" class="stonith" type="fence_watchdog">${formatPairs('instance_attributes', 'i', { pcmk_host_list: hosts })}</primitive>`;
const PROBLEM = 'fencing-watchdog-timeout is 10s, but';
const LEAVES = [
  `log crit: ${PROBLEM} sbd does not run on this node: leaving the cluster`,
  'to b: req_shutdown',
];

for (const [title, { options, ...settings }, expected] of [
  ['a watchdog within the timeout is enough', { host: { watchdogTimeout: 10_000 } }, []],
  [
    'a node without sbd leaves a cluster that relies on watchdogs',
    { options: { 'have-watchdog': true } },
    LEAVES,
  ],
  ['a node without sbd leaves if fence_watchdog lists it', { resources: formatWatchdog('a b') }, LEAVES],
  ['a node needs no watchdog if fence_watchdog leaves it out', { resources: formatWatchdog('b') }, []],
  [
    'a slow watchdog is only an error while the DC has found no sbd',
    { host: { watchdogTimeout: 20_000 }, options: { 'have-watchdog': false, other: true } },
    [
      `log err: ${PROBLEM} it is shorter than the watchdog timeout of this node (20s): no node can be fenced by its watchdog`,
    ],
  ],
])
  test(title, () => {
    const node = startMember(settings).setOptions({ 'stonith-watchdog-timeout': '10s', ...options });
    assert.deepEqual(node.take(/^(log (crit|err)|to)/), expected);
  });

test('the watchdog is checked again after a change of the resources, but not of the status', () => {
  const options = { 'stonith-watchdog-timeout': '10s' };
  assert.deepEqual(startMember({ options }).setAttributes('b', { x: 1 }).take(/^log/), []);
  assert.equal(
    startMember({ options })
      .merge('resources', formatWatchdog('a'))
      .take(/^log crit/).length,
    1,
  );
  assert.deepEqual(new LoneController().start('b').take(/watchdog/), []);
});
