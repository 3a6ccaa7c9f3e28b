import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../../test/support/clusters/stated-cluster.ts';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';
import { readClusterStatus } from '../read-cluster-status.ts';

for (const [state, expected] of [
  ['online', ['n1', 'n2']],
  ['offline', ['n1']],
])
  test(`until the stop after a failed migrate_to with an ${state} target, the resource may be active on ${expected.join(' and ')}`, () => {
    const { cib, now } = readStatedCluster({
      resources: formatPrimitive('vm'),
      nodes: { n1: 'online', n2: state },
      history: ['n1 vm migrate_to 1'],
    });
    const text = formatXml(cib).replace(
      '<lrm_rsc_op',
      '$& needs-stop="true" migrate_source="n1" migrate_target="n2"',
    );
    const { activeOn } = readClusterStatus({
      cib: parseXml(text).root,
      now,
      hasOwnStatus: true,
    }).resourceById.get('vm');
    assert.deepEqual(activeOn.map(({ name }) => name).sort(), expected);
  });
