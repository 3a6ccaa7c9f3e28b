import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatDevice, formatPrimitive, readStatedCluster } from '../../testing/stated-cluster.ts';
import { predictFailovers } from './failover-times.ts';

const corosync = { nodeCount: 3, tokenMs: 3000, consensusMs: 4000, quorumDeviceMs: 0, isTwoNode: false };

const predict = (device: Record<string, string>, constraints = '') =>
  predictFailovers(
    readStatedCluster({
      options: { 'stonith-enabled': 'true', 'enable-startup-probes': 'false' },
      resources: `${formatDevice('f', device)}<group id="g">${formatPrimitive('disk')}${formatPrimitive('web')}</group>`,
      history: ['n1 disk start 0 2000', 'n1 web start 0 500'],
      constraints,
    }),
    { corosync },
  );

test('a failover takes the detection, the fencing and the starts in their order', () => {
  assert.deepEqual(predict({ pcmk_delay_max: '5s', pcmk_reboot_timeout: '30s' }), [
    { resource: 'disk', node: 'n1', times: { expectedMs: 9000, slowestMs: 62_000 } },
    { resource: 'web', node: 'n1', times: { expectedMs: 9500, slowestMs: 82_000 } },
  ]);
});

test('a service has no failover time if its node cannot be fenced, or no other node may run it', () => {
  const bans = ['n2', 'n3'].map(
    node => `<rsc_location id="l-${node}" rsc="g" node="${node}" score="-INFINITY"/>`,
  );
  for (const failovers of [predict({ pcmk_host_list: 'n2 n3' }), predict({}, bans.join(''))])
    assert.deepEqual(failovers, [
      { resource: 'disk', node: 'n1' },
      { resource: 'web', node: 'n1' },
    ]);
});
