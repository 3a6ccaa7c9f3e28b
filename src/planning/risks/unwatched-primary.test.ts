import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import { DatabaseHosts, NOW } from '../../../test/support/hosts/database-hosts.ts';
import { judgeChange } from './check.ts';

const { cib: RUNNING } = new DatabaseHosts();

for (const setting of [
  'property maintenance-mode',
  'clone postgresql postgresql-server meta promotable=true maintenance',
  'node 1: a attributes maintenance',
])
  test(`the end of "${setting}" is a risk only without the primary`, () => {
    const isRisk = (lost: string, value: boolean) => {
      const cib = inject(load(RUNNING, `${setting}=true`), { nodesDown: [lost] }, NOW);
      const risks = judgeChange({ cib, now: NOW }, load(cib, `${setting}=${value}; property batch-limit=9`), {
        interruptions: [],
      });
      return risks.some(({ message }) => message.includes('was lost during the maintenance'));
    };
    assert.deepEqual([isRisk('a', false), isRisk('a', true), isRisk('b', false)], [true, false, false]);
  });
