import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../base/time.ts';
import { MISSING_VOTE } from '../model/quorum-device-attribute.ts';
import { QUORUM_RULES } from '../model/quorum-rules.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { createOverview } from './overview.ts';
import { selectWarnings } from './problems.ts';

const now = instant(Date.UTC(2026, 0, 1));

/** The problems that give `CLUSTER WARN`, in a cluster whose nodes have these attributes. */
function listWarnings(attributes: readonly string[], text = ''): readonly string[] {
  const nodes = attributes
    .map((pairs, i) => `node ${i + 1}: n${i + 1} attributes site=a ${pairs}\n`)
    .join('');
  const { cib } = startOnPaper(`${nodes}property stonith-enabled=false\n${text}\n`, now);
  return selectWarnings(createOverview(readClusterStatus({ cib, now })).problems)
    .filter(({ kind }) => kind !== 'fencing-disabled')
    .map(({ severity, text }) => `${severity}: ${text}`);
}

const DATABASE =
  'primitive db ocf:pacemaker:Stateful op monitor interval=9s op monitor interval=8s role=Promoted\nclone store db meta promotable=true\n';
const UNREADY = 'store on n2 is not ready to take over';

for (const [title, scores, expected, more = ''] of [
  ['a replica with a positive score is ready', [1001, 1], []],
  ['the only replica has a negative score', [1001, -1000], [`failed: ${UNREADY}`]],
  ['the only replica has the score 0', [1001, 0], [`failed: ${UNREADY}`]],
  ['one of two replicas is not ready', [1001, -1, 990], [`attention: ${UNREADY}`]],
  [
    'a replica that may never be the primary needs no score',
    [1001, -1],
    [],
    'location l store role=Promoted -inf: n2',
  ],
  [
    'a ban from another node excuses no replica',
    [1001, -1, 990],
    [`failed: ${UNREADY}`],
    'location l store role=Promoted -inf: n3',
  ],
  [
    'a finite score excuses no replica',
    [1001, -1],
    [`failed: ${UNREADY}`],
    'location l store role=Promoted -5: n2',
  ],
  [
    'a ban of another resource excuses no replica',
    [1001, -1],
    [`failed: ${UNREADY}`],
    'primitive web Dummy op monitor interval=9s\nlocation l web role=Promoted -inf: n2',
  ],
  ['without a primary, the replicas are no further problem', [-1, -1], ['failed: store has no primary']],
])
  test(title, () =>
    assert.deepEqual(
      listWarnings(
        scores.map(score => `master-db=${score}`),
        `${DATABASE}${more}`,
      ),
      expected,
    ),
  );

test('a missing vote is a failure if the next loss of a node would cost the quorum', () => {
  const [missing, text] = [`"${MISSING_VOTE}"=true`, 'n1 has no vote from the quorum device'];
  const withRules = (rules: string): string => `${missing} "${QUORUM_RULES}"="${rules} device=1"`;
  assert.deepEqual(listWarnings([withRules('votes=1:1,2:1 expected=3'), '']), [`failed: ${text}`]);
  assert.deepEqual(listWarnings([withRules('votes=1:1,2:1,3:1,4:1 expected=5'), '', '', '']), [
    `attention: ${text}`,
  ]);
});

test('the constraints of a killed drain are an unfinished procedure', () => {
  const text = 'primitive web ocf:pacemaker:Dummy op monitor interval=9s\nlocation cli-drain-web web inf: n1';
  assert.deepEqual(listWarnings(['', ''], text), ['attention: "crm node drain" is unfinished']);
});
