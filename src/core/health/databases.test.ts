import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { describeCopyProblems, readCopies } from '../../../test/support/clusters/paper-copies.ts';
import { instant } from '../base/time.ts';
import { rehearseLoss } from '../healing/node-losses.ts';
import { withoutDatabaseRecords } from '../rehearsal/agent-attributes.ts';
import { PRODUCTS } from '../replication/products.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { assessProblems } from './assessment.ts';
import { findDatabaseProblems } from './database-problems.ts';
import { isUnfitForReads } from './databases.ts';
import { createOverview } from './overview.ts';
import { listRows } from './rows.ts';
import { listLineProblems } from './warning-line.ts';

const now = instant(Date.UTC(2026, 0, 1));

test('the state of another agent is no problem', () =>
  assert.equal(describeCopyProblems(readCopies('Stateful', 'db-state="conflict: of another agent"')), ''));

for (const product of PRODUCTS)
  describe(product, () => {
    const script = product.toLowerCase();
    const readStatus = (attributes: string, primaryState?: string) =>
      readCopies(product, attributes, primaryState);

    for (const [attributes, expected] of [
      ['db-state="synchronous standby"', /^$/],
      ['db-state="standby: over 32 MB behind"', /^attention shop on n2 is a standby: over 32 MB behind/],
      ['db-state="repairing: copy from n1, 40 %"', /^attention .* repaired: copy from n1, 40 %/],
      [
        'db-state="hindered: the repair from n1 has failed: this host lacks the password for the replication"',
        new RegExp(`"crm script run ${script} id=shop" stores it`),
      ],
      [
        'db-state="waiting: only n3"',
        new RegExp(`not promoted: only n3.*${script}-takeover id=shop primary=n2 --plan`),
      ],
      [
        'db-state="waiting: n2 lacks commits that were confirmed on n1"',
        new RegExp(`${script} id=shop replace=n1`),
      ],
      [
        'db-state="waiting: n2 lacks commits that were confirmed on n1; its server accepts no connections"',
        /replace=n1" sets/,
      ],
      ['db-state="conflict: newer"', new RegExp(`^failed .*${script} id=shop replace=n2`)],
      ['db-state="primary: commits wait for a standby"', /^failed /],
      ['db-state=standby db-kept=/kept', /^note .* has kept \/kept/],
      ['db-state="waiting: n1 was promoted by hand"', /hand Decide about that copy first.$/],
    ] as const)
      test(`the health of a copy with ${attributes}`, () =>
        assert.match(describeCopyProblems(readStatus(attributes)), expected));

    const readWarnings = status =>
      listLineProblems(createOverview(status)).others.filter(text => /^shop on/.test(text));

    test('a hindered standby is not ready to take over, although it has its score', () => {
      const status = readStatus('db-state="hindered: no password supplied"');
      assert.deepEqual(readWarnings(status), [
        'shop on n2 is not ready to take over',
        'shop on n2: no password supplied',
      ]);
      assert.deepEqual(
        assessProblems(status).present.map(({ text }) => text),
        ['shop on n2: no password supplied', 'shop on n2 is not ready to take over'],
      );
    });

    test('the line for monitoring warns of a hindered primary, but not of a repair', () => {
      assert.deepEqual(readWarnings(readStatus('', '"hindered: no login"')), ['shop on n1: no login']);
      assert.deepEqual(readWarnings(readStatus('db-state="repairing: copy"')), []);
    });

    const startWithReportingNode = (standby: string) =>
      startOnPaper(
        `node 1: n1 attributes master-db=1000\nnode 2: n2 attributes master-db=10\nnode 3: n3 attributes master-db=10
primitive power stonith:fence_xvm\nprimitive db ocf:pacemaker:${product}\nclone shop db meta promotable=true
location reports shop role=Promoted -inf: n3\nproperty db_REPL_INFO="system=7 generation=2 primary=n1${standby}"\n`,
        now,
      );

    test('the forecast of a failover counts only on the recorded standby, but not after a planned change', () => {
      const failsOver = status => rehearseLoss(status, ['n1']).exposed.length === 0;
      assert.equal(failsOver(startWithReportingNode(' standby=n2')), true);
      assert.equal(failsOver(startWithReportingNode(' standby=n3')), false);
      assert.equal(failsOver(startWithReportingNode('')), false);
      assert.equal(failsOver(withoutDatabaseRecords(startWithReportingNode(' standby=n3'))), true);
    });

    test('a repair that keeps failing is one problem through all its attempts', () => {
      const states = [
        'hindered: the repair from n1 has failed: no entry',
        'repairing: copy from n1; an earlier repair has failed',
        'starting: an earlier repair has failed',
      ];
      for (const state of states) {
        const [problem] = findDatabaseProblems(readStatus(`db-state="${state}"`));
        assert.equal(problem.cause, 'hindered', state);
        assert.equal(problem.noAlert, undefined, state);
      }
    });

    test('the rows of the database have the state of each copy', () =>
      assert.deepEqual(
        listRows(readStatus('db-state=standby')).map(({ remark }) => remark),
        ['n1 primary; n2 standby', 'n1 primary; n2 standby'],
      ));

    test('commits that wait are an outage for the line and for the alerts', () => {
      const status = readStatus('db-state="primary: commits wait for a standby"');
      assert.equal(listLineProblems(createOverview(status)).outage, 'shop is down for writes');
      assert.match(assessProblems(status).present[0].text, /^shop is down for writes: /);
      assert.deepEqual(assessProblems(readStatus('db-state=standby')).present, []);
    });

    for (const [state, besidePrimary, withoutPrimary] of [
      ['synchronous standby', true, true],
      ['standby: over 32 MB behind', true, true],
      ['standby: not connected to n1', false, true],
      ['waiting: only n1 is known to have all commits', false, true],
      ['waiting: only n1 is known to have all commits; its server accepts no connections', false, false],
      ['starting', false, false],
      ['repairing: copy from n1, 40 %', false, false],
      ['hindered: there is no room for a copy', false, false],
      ['conflict: it was promoted by hand', false, false],
    ] as const)
      test(`the reads of a copy that is "${state}"`, () => {
        const getsReads = (role: string, resource: string): boolean => {
          const text = `node 1: n1 attributes master-db=1000\nnode 2: n2 attributes db-state="${state}"
property stonith-enabled=false\nprimitive db ocf:pacemaker:${product}\nclone shop db meta promotable=true target-role=${role}\n`;
          return !isUnfitForReads(
            readClusterStatus({ cib: startOnPaper(text, now).cib, now }),
            resource,
            'n2',
          );
        };
        assert.equal(getsReads('Promoted', 'shop'), besidePrimary);
        assert.equal(getsReads('Promoted', 'db'), besidePrimary);
        assert.equal(getsReads('Unpromoted', 'shop'), withoutPrimary);
        assert.equal(getsReads('Promoted', 'other'), true);
      });
  });
