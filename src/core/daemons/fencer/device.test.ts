import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../base/random.ts';
import { instant } from '../../base/time.ts';
import { nodeName } from '../../model/names.ts';
import {
  type AgentMetadata,
  canFence,
  chooseDelay,
  createAgentParameters,
  type Device,
  getActionLimit,
  getAgentAction,
  getDelayRange,
  getHostCheck,
  getTimeout,
  isSameDefinition,
  type Parameters,
  staysOff,
} from './device.ts';
import { parseTargetList } from './target-list.ts';

const [a, b] = [nodeName('a'), nodeName('b')];
const NOW = instant(1000);

function createDevice(parameters: Parameters = {}, metadata: Partial<AgentMetadata> = {}): Device {
  const defaults = { actions: ['on', 'off', 'reboot', 'list', 'status'], parameters: ['port', 'plug'] };
  const flags = { actionsOnTarget: [], unfencesAutomatically: false };
  return { id: 'd', agent: 'fence_x', parameters, metadata: { ...defaults, ...flags, ...metadata } };
}

test('without pcmk_host_check, a list or map of hosts counts, then the actions of the agent', () => {
  assert.equal(getHostCheck(createDevice({ pcmk_host_list: 'a', pcmk_host_check: 'None' })), 'none');
  assert.equal(getHostCheck(createDevice({ pcmk_host_list: 'a' })), 'static-list');
  assert.equal(getHostCheck(createDevice({ pcmk_host_map: 'a:1' })), 'static-list');
  assert.equal(getHostCheck(createDevice()), 'dynamic-list');
  assert.equal(getHostCheck(createDevice({}, { actions: ['off', 'status'] })), 'status');
  assert.equal(getHostCheck(createDevice({}, { actions: ['off'] })), 'none');
});

test('a device fences the nodes of its list and of its map, in any case, and no others', () => {
  const device = createDevice({ pcmk_host_list: 'x A,y;z\\nw', pcmk_host_map: 'B:1;c=2;d:' });
  const names = ['a', 'b', 'C', 'd', 'e', 'w', 'x', 'y', 'z'].map(nodeName);
  assert.deepEqual(
    names.filter(name => canFence(device, name, NOW)),
    ['a', 'b', 'C', 'w', 'x', 'y', 'z'],
  );
});

test('the output of the action list is used while it is valid, and pcmk_host_map translates its names', () => {
  const device = createDevice({ pcmk_host_check: 'dynamic-list', pcmk_host_map: 'a:port-1' });
  assert.equal(canFence(device, a, NOW), 'unknown');
  const targets = parseTargetList('port-1,alias,on\n\nport-2\n');
  const listed = { ...device, targetList: { definition: device, targets, validUntil: instant(61_000) } };
  assert.equal(canFence(listed, a, instant(60_999)), true);
  assert.equal(canFence(listed, b, instant(60_999)), false);
  assert.equal(canFence(listed, a, instant(61_000)), 'unknown');
});

test('the agent gets the name of the target on the device, unless its parameter is configured', () => {
  const parametersFor = (parameters: Parameters, supported: readonly string[] = ['port', 'plug']) =>
    createAgentParameters(createDevice(parameters, { parameters: supported }), a);
  assert.deepEqual(parametersFor({}), { nodename: 'a', port: 'a' });
  assert.deepEqual(parametersFor({}, ['plug']), { nodename: 'a', plug: 'a' });
  assert.deepEqual(parametersFor({}, []), { nodename: 'a', port: 'a' });
  assert.equal(parametersFor({ pcmk_host_map: 'b:1;a:2\\;3' }).port, '2;3');
  assert.equal(parametersFor({ pcmk_host_map: 'A:4' }).port, '4');
  assert.deepEqual(parametersFor({ port: '7' }), { nodename: 'a', port: '7' });
  assert.deepEqual(parametersFor({ plug: '7' }), { nodename: 'a', plug: '7' });
  assert.deepEqual(parametersFor({ plug: '7' }, ['port']), { nodename: 'a', plug: '7' });
  assert.equal(parametersFor({ port: '7', pcmk_host_argument: 'plug' }).plug, undefined);
  assert.deepEqual(parametersFor({ port: '443' }, ['plug']), { nodename: 'a', plug: 'a', port: '443' });
  assert.deepEqual(parametersFor({ plug: 'Dynamic' }), { nodename: 'a', port: 'a' });
  assert.equal(parametersFor({ nodename: '10.0.0.1' }).nodename, '10.0.0.1');
  assert.equal(parametersFor({ pcmk_host_argument: 'uuid' }).uuid, 'a');
  assert.equal(parametersFor({ pcmk_host_argument: 'none' }).port, undefined);
});

test('a plugin of cluster-glue gets the target as nodename, and keeps its TCP port', () => {
  const parameters = { port: '161', pcmk_host_map: 'a:outlet' };
  const plugin = { ...createDevice(parameters), agent: 'apcmastersnmp' };
  assert.deepEqual(createAgentParameters(plugin, a), { ...parameters, nodename: 'outlet' });
});

test('an agent that cannot reboot switches the target off', () => {
  const actions = ['on', 'off'];
  assert.equal(getAgentAction(createDevice(), 'reboot'), 'reboot');
  assert.equal(getAgentAction(createDevice({}, { actions }), 'reboot'), 'off');
  assert.equal(getAgentAction(createDevice({ pcmk_off_action: 'cut' }, { actions }), 'reboot'), 'cut');
  assert.equal(getAgentAction(createDevice({ pcmk_reboot_action: 'off' }), 'reboot'), 'off');
  assert.equal(
    getAgentAction(createDevice({ action: 'off', pcmk_reboot_action: 'cycle' }), 'reboot'),
    'cycle',
  );
  const timeouts = { pcmk_off_timeout: '2min', pcmk_reboot_timeout: '5' };
  assert.equal(getTimeout(createDevice(timeouts), 'reboot'), 5000);
  assert.equal(getTimeout(createDevice(timeouts, { actions }), 'reboot'), 120_000);
});

test('a device that switches on only on the target stays off in a reboot; pcmk_on_action replaces a missing on', () => {
  assert.ok(staysOff(createDevice({}, { actionsOnTarget: ['on'] })));
  assert.ok(!staysOff(createDevice({ pcmk_on_action: 'enable' }, { actions: ['off'] })));
});

test('by default, a device runs one action at a time', () => {
  const [unset, three, negative, zero, invalid] = [undefined, '3', '-1', '0', 'x'].map(value =>
    getActionLimit(createDevice(value === undefined ? {} : { pcmk_action_limit: value })),
  );
  assert.deepEqual(
    { unset, three, negative, zero, invalid },
    { unset: 1, three: 3, negative: Number.POSITIVE_INFINITY, zero: 1, invalid: 1 },
  );
});

test('the delay is between pcmk_delay_base, which can differ for each node, and pcmk_delay_max', () => {
  const byNode = createDevice({ pcmk_delay_base: 'a:5s;B:1', pcmk_delay_max: '3s' });
  assert.deepEqual(getDelayRange(byNode, a), { base: 3000, max: 3000 });
  assert.deepEqual(getDelayRange(byNode, b), { base: 1000, max: 3000 });
  assert.deepEqual(getDelayRange(byNode, nodeName('c')), { base: 0, max: 3000 });
  assert.deepEqual(getDelayRange(createDevice({ pcmk_delay_base: '2s' }), a), { base: 2000, max: 2000 });
  const random = new Random(1);
  const delays = Array.from({ length: 100 }, () => chooseDelay(byNode, b, random));
  assert.ok(delays.every(delay => delay >= 1000 && delay <= 3000));
  assert.ok(new Set(delays).size > 50);
});

test('only a reboot becomes off', () => {
  for (const device of [createDevice({ action: 'off' }), createDevice({}, { actions: ['on', 'off'] })])
    assert.deepEqual(
      ['reboot', 'on', 'monitor'].map(action => getAgentAction(device, action)),
      ['off', 'on', 'monitor'],
    );
});

test('the value dynamic is replaced only in the parameter for the target', () =>
  assert.equal(createAgentParameters(createDevice({ mode: 'dynamic' }), a).mode, 'dynamic'));

test('fence_legacy gets the target as nodename', () =>
  assert.deepEqual(createAgentParameters({ ...createDevice(), agent: 'fence_legacy' }, a), {
    nodename: 'a',
  }));

test('a device with another agent has another definition', () =>
  assert.ok(!isSameDefinition(createDevice(), { ...createDevice(), agent: 'fence_other' })));
