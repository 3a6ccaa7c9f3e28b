import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { createOverview } from './overview.ts';
import { listRows } from './rows.ts';

const now = instant(Date.UTC(2026, 0, 1));

function readStatus(attributes: string, agent = 'PostgreSQL') {
  const text = `node 1: n1 attributes master-db=1000 db-state=primary\nnode 2: n2 attributes master-db=1 ${attributes}
property stonith-enabled=false\nprimitive db ocf:pacemaker:${agent}\nclone shop db meta promotable=true\n`;
  return readClusterStatus({ cib: startOnPaper(text, now).cib, now });
}

for (const [attributes, expected, agent] of [
  ['db-state="synchronous standby"', /^$/],
  ['db-state="standby: over 32 MB behind"', /^attention shop on n2 is a standby: over 32 MB behind/],
  ['db-state="repairing: copy from n1, 40 %"', /^attention .* repaired: copy from n1, 40 %/],
  ['db-state="waiting: only n3"', /not promoted: only n3.*postgresql-takeover id=shop primary=n2 --plan/],
  ['db-state="conflict: newer"', /^failed .*postgresql id=shop replace=n2/],
  ['db-state="primary: commits wait for a standby"', /^failed /],
  ['db-state=standby db-kept=/kept', /^note .* has kept \/kept/],
  ['db-state="conflict: of another agent"', /^$/, 'Stateful'],
] as const)
  test(`the health of a copy with ${attributes}`, () => {
    const problems = createOverview(readStatus(attributes, agent)).problems.filter(
      ({ kind }) => kind === 'database-copy',
    );
    assert.match(
      problems.map(({ severity, text, details }) => `${severity} ${text} ${details}`).join(),
      expected,
    );
  });

test('the rows of the database have the state of each copy', () =>
  assert.deepEqual(
    listRows(readStatus('db-state=standby')).map(({ remark }) => remark),
    ['n1 primary; n2 standby', 'n1 primary; n2 standby'],
  ));
