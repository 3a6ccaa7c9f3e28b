import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseXml } from '../../xml/parse.ts';
import { type Device, readMetadata } from './device.ts';
import { splitsReboot } from './split-agents.ts';

const ACTIONS = '<action name="on"/><action name="off"/><action name="reboot"/>';

function createBoard({ method = 'onoff', actions = ACTIONS } = {}): Device {
  const parsed = parseXml(`<resource-agent><parameters><parameter name="method"><content default="${method}"/>
    </parameter></parameters><actions>${actions}</actions></resource-agent>`);
  assert.ok(parsed.ok);
  return { id: 'board', agent: 'fence_ipmilan', parameters: {}, metadata: readMetadata(parsed.root) };
}

test('only the reboot of a listed agent is split', () => {
  assert.ok(splitsReboot(createBoard()));
  for (const agent of [
    'fence_aws',
    'fence_azure_arm',
    'fence_ovh',
    'fence_evacuate',
    'fence_sbd',
    'fence_ilo',
    'fence_own',
  ])
    assert.ok(!splitsReboot({ ...createBoard(), agent }), agent);
});

test('a reboot with the method cycle is not split, whether that is set or the default', () => {
  assert.ok(!splitsReboot({ ...createBoard(), parameters: { method: 'Cycle' } }));
  assert.ok(!splitsReboot(createBoard({ method: 'cycle' })));
  assert.ok(splitsReboot({ ...createBoard({ method: 'cycle' }), parameters: { method: 'OnOff' } }));
});

test('a reboot is not split if the device has an action of its own', () => {
  for (const name of ['action', 'pcmk_reboot_action', 'pcmk_off_action', 'pcmk_on_action'])
    assert.ok(!splitsReboot({ ...createBoard(), parameters: { [name]: 'reboot' } }), name);
});

test('a reboot is not split without metadata, without the action reboot, or for a device that unfences', () => {
  const { metadata: _, ...withoutMetadata } = createBoard();
  assert.ok(!splitsReboot(withoutMetadata));
  assert.ok(!splitsReboot(createBoard({ actions: '<action name="on"/><action name="off"/>' })));
  assert.ok(!splitsReboot({ ...createBoard(), providesUnfencing: true }));
});
