/** At the largest supported size, the operation histories alone exceed the limit for the rest of the CIB. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fingerprintOf } from '../core/cib/digest.ts';
import { element, type XmlElement } from '../core/xml/element.ts';
import { estimateLength } from '../core/xml/length.ts';
import { LargeCluster } from './large-cluster.ts';
import { readCib } from './steered-cluster.ts';

const LIMIT = 32 * 2 ** 20;

/** It takes some minutes, so only the tests of a release use it. */
function startLargestCluster(): LargeCluster {
  const cluster = new LargeCluster({ nodes: 25, nameLength: 40 });
  cluster.measureStart(2000);
  return cluster;
}

/** A small cluster with equally long histories. They belong to a stopped node, because a peer rewrites its own at a join. */
function startPaddedCluster(): LargeCluster {
  const cluster = new LargeCluster({ nodes: 3, nameLength: 40 });
  cluster.measureStart(6);
  const node = { id: 9, uname: 'stopped' };
  const state = { ...node, in_ccm: 'false', crmd: 'offline', join: 'down', expected: 'down' };
  const write = (section: string, part: XmlElement): void =>
    assert.ok(
      cluster.request(cluster.dc, {
        kind: 'cib',
        operation: 'modify',
        section,
        input: element(section, {}, [part]),
      }).ok,
    );
  for (let i = 1; i <= 6; i += 1) {
    const history = element('lrm_resource', {
      id: `old${i}`,
      class: 'lsb',
      type: 'old',
      padding: 'x'.repeat(5.7e6),
    });
    write(
      'status',
      element('node_state', state, [element('lrm', { id: 9 }, [element('lrm_resources', {}, [history])])]),
    );
  }
  write('nodes', element('node', node));
  return cluster;
}

test('with a CIB above 32 Mi characters, a cluster fails over, lets the node rejoin, and takes a standby', () => {
  const cluster = process.env.FULL_SWEEP === '1' ? startLargestCluster() : startPaddedCluster();
  assert.ok(estimateLength(readCib(cluster.dc)) > LIMIT);
  assert.ok(cluster.measureFailover().actions > 0);
  assert.ok(cluster.measureRejoin().bytes > LIMIT);
  assert.ok(estimateLength(readCib(cluster.dc)) > LIMIT);
  assert.ok(cluster.measureStandby().actions > 0);
  cluster.run(1000);
  assert.equal(new Set(cluster.world.nodes.map(node => fingerprintOf(readCib(node)))).size, 1);
  assert.equal(cluster.fenced.length, 1);
});
