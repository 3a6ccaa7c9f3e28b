import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { judgeServices } from './service-states.ts';

test('in maintenance, a service is down when its guest is disconnected and runs on no host', () => {
  const judge = (isConnected: boolean, history: readonly string[]) => {
    const { cib, now } = readStatedCluster({
      resources: formatPrimitive('vm', { 'remote-node': 'guest' }) + formatPrimitive('web'),
      options: { 'maintenance-mode': 'true', 'stonith-enabled': 'true' },
      guests: ['guest'],
      history: ['guest web start', ...history],
    });
    const text = formatXml(cib).replace('remote_node="true"', `$& in_ccm="${isConnected}"`);
    return judgeServices(readClusterStatus({ cib: parseXml(text).root, now })).get('web')?.state;
  };
  assert.equal(judge(false, []), 'down');
  assert.equal(judge(true, []), 'running', 'during a refresh');
  assert.equal(judge(false, ['n1 vm start']), 'running', 'only the connection has ended');
});

test('in maintenance, the resource of a bundle is unknown only while a guest runs and has not probed it', () => {
  const judge = (history: readonly string[]) => {
    const status = readStatedCluster({
      resources: `<bundle id="box"><podman image="web"/><network control-port="3121"/>${formatPrimitive('web')}</bundle>`,
      options: { 'maintenance-mode': 'true' },
      guests: ['box-0'],
      history,
    });
    return judgeServices(status).get('box')?.state;
  };
  const started = ['n1 box-podman-0 start', 'n1 box-0 start'];
  assert.equal(judge([]), 'down');
  assert.equal(judge(started), 'unknown');
  assert.equal(judge([...started, 'box-0 web stop']), 'down');
});
