import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load } from '../../../test/support/clusters/paper-cluster.ts';
import { createDatabase } from '../../../test/support/clusters/paper-database.ts';
import { PRODUCTS } from '../../core/replication/products.ts';

import { judgeChange } from './check.ts';

for (const product of PRODUCTS)
  for (const setting of [
    'property maintenance-mode',
    'clone shop db meta promotable=true maintenance',
    'node 1: n1 attributes maintenance',
  ])
    test(`the end of "${setting}" is a risk only without the primary of ${product}`, () => {
      const { cib: running, now } = createDatabase({ product });
      const isRisk = (lost: string, value: boolean) => {
        const cib = inject(load(running, `${setting}=true`), { nodesDown: [lost] }, now);
        const risks = judgeChange({ cib, now }, load(cib, `${setting}=${value}; property batch-limit=9`), {
          interruptions: [],
        });
        return risks.some(({ message }) => message.includes('was lost during the maintenance'));
      };
      assert.deepEqual([isRisk('n1', false), isRisk('n1', true), isRisk('n2', false)], [true, false, false]);
    });
