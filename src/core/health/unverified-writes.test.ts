import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { UNVERIFIED_WRITES_REASON } from '../model/executor-options.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { createOverview } from './overview.ts';

const STALL = `${UNVERIFIED_WRITES_REASON}no answer`;

function listWarnings(reason, meta = {}) {
  const resources = formatPrimitive('files', { 'verify-writes': 'true', ...meta });
  const text = formatXml(readStatedCluster({ resources, history: ['n1 files start'] }).cib)
    .replaceAll('provider="pacemaker" type="Dummy"', 'provider="heartbeat" type="Filesystem"')
    .replace('<lrm_rsc_op', `$& exit-reason="${reason}"`);
  const { problems } = createOverview(
    readClusterStatus({ cib: parseXml(text).root, now: 1_700_000_100_000 }),
  );
  return problems
    .filter(({ kind, warns }) => kind === 'unverified-writes' && warns)
    .map(problem => problem.text);
}

test('the health warns of a file system whose test gets no answer', () => {
  assert.deepEqual(listWarnings(STALL), ['files on n1 may take no writes: its test gets no answer']);
  assert.deepEqual(listWarnings(''), []);
});

test('an old result gives no warning while no test runs', () => {
  assert.deepEqual(listWarnings(STALL, { 'verify-writes': 'false' }), []);
  assert.deepEqual(listWarnings(STALL, { maintenance: 'true' }), []);
});
