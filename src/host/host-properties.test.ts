import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readHostProperties } from './host-properties.ts';

function read(environment: Record<string, string>) {
  const { startState, actionLimit } = readHostProperties(environment);
  return { startState, actionLimit };
}

test('the environment of pacemakerd can have a start state and a limit of actions', () => {
  assert.deepEqual(read({}), { startState: undefined, actionLimit: undefined });
  assert.deepEqual(read({ PCMK_node_start_state: 'standby', PCMK_node_action_limit: '7' }), {
    startState: 'standby',
    actionLimit: 7,
  });
  assert.deepEqual(read({ PCMK_node_start_state: 'Online', PCMK_node_action_limit: '0' }), {
    startState: 'online',
    actionLimit: 0,
  });
  assert.deepEqual(read({ PCMK_node_start_state: 'default', PCMK_node_action_limit: '-1' }), {
    startState: undefined,
    actionLimit: undefined,
  });
});

test('the load of the daemon is its processor time since the last measurement, without the time that it waits', () => {
  const { measureLoad, processors } = readHostProperties({});
  assert.ok(processors >= 1);
  const start = process.threadCpuUsage();
  while (process.threadCpuUsage(start).user < 20_000);
  const { loadAverage, daemonLoad } = measureLoad();
  assert.ok(loadAverage >= 0 && daemonLoad > 0 && daemonLoad <= 1);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  assert.ok(measureLoad().daemonLoad < 0.5);
});
