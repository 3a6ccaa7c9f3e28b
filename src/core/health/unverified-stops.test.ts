import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { NO_PARTS_REASON } from '../model/executor-options.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { createOverview } from './overview.ts';

function listNotes(option, startReason, monitorReason = startReason) {
  const resources = formatPrimitive('db', { 'verify-stop': option });
  const monitor = `<lrm_rsc_op id="db_monitor_1000" operation="monitor" interval="1000" call-id="9" rc-code="0" op-status="0" exit-reason="${monitorReason}"/>`;
  const text = formatXml(readStatedCluster({ resources, history: ['n1 db start'] }).cib);
  const { root } = parseXml(text.replace('<lrm_rsc_op', `${monitor}$& exit-reason="${startReason}"`));
  const { problems } = createOverview(readClusterStatus({ cib: root, now: 1_700_000_100_000 }));
  return problems.filter(({ kind }) => kind === 'unverified-stop').map(problem => problem.text);
}

test('the health names a service with verify-stop whose last result has found no parts', () => {
  const note = 'verify-stop finds no process, address or mount of db on n1';
  assert.deepEqual(listNotes('true', '', NO_PARTS_REASON), [note]);
  assert.deepEqual(listNotes('true', NO_PARTS_REASON, ''), []);
  assert.deepEqual(listNotes('false', NO_PARTS_REASON), []);
});
