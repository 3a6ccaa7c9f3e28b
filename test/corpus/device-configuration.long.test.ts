import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listClusterNodes } from '../../src/core/cib/cluster-nodes.ts';
import { selectDeviceConfiguration } from '../../src/core/scheduler/device-configuration.ts';
import { placeDevicesByNode } from '../../src/core/scheduler/device-placement.ts';
import { readCases, readInput, skipWithoutCases } from './cases.ts';

test('fence devices have the same placement without the other resources', { skip: skipWithoutCases }, () => {
  let devices = 0;
  for (const testCase of readCases()) {
    const input = readInput(testCase);
    const whole = placeDevicesByNode(input);
    const part = placeDevicesByNode({ ...input, cib: selectDeviceConfiguration(input.cib) });
    for (const { name } of listClusterNodes(input.cib)) {
      assert.deepEqual(part(name), whole(name), `${testCase.name} on ${name}`);
      devices += whole(name).length;
    }
  }
  assert.ok(devices > 500, `${devices} devices were compared`);
});
