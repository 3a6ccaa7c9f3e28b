/** What an administrator reads after a fencing. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineDevice, FencerCluster } from '../../../testing/fencer-cluster.ts';
import { nodeName } from '../../model/names.ts';

function createCluster(device) {
  const cluster = new FencerCluster({ devices: [device], nodes: ['n1'] });
  const warnings = [];
  cluster.holds = effect => {
    if (effect.kind === 'log' && effect.level === 'warning') warnings.push(effect.text);
    return false;
  };
  return { cluster, warnings };
}

for (const [fails, warning] of [
  ['nothing', /^$/],
  ['list', /list of the fence device a failed/],
  ['reboot', /reboot of n3 with device a failed/],
])
  test(`the log has a warning only for a failed call of an agent: ${fails} fails`, () => {
    const parameters = { pcmk_host_list: '', pcmk_host_check: 'dynamic-list', prints: 'n3', fails };
    const { cluster, warnings } = createCluster(defineDevice('a', parameters));
    cluster.requestFencing('n1', 'n3');
    cluster.finishAllAgents();
    assert.match(warnings.join('\n'), warning);
  });

for (const [action, verb] of [
  ['off', 'fence'],
  ['on', 'unfence'],
])
  test(`without a device, the reason of a failed ${action} names the missing ability`, () => {
    const cluster = new FencerCluster({ devices: [] });
    cluster.requestFencing('n1', 'n3', { action });
    assert.equal(cluster.lastResults.get('n1')?.failure?.reason, `no device can ${verb} n3`);
  });

test('a client gets a reply when it clears the history', () => {
  const cluster = new FencerCluster();
  cluster.sendRequest('n1', { operation: 'clear-history', target: nodeName('n3') });
  assert.deepEqual(cluster.takeAnswers(), ['ok']);
});
