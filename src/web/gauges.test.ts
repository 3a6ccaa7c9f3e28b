import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { instant } from '../core/base/time.ts';
import { createOverview } from '../core/health/overview.ts';
import { PRODUCTS } from '../core/replication/products.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { listGauges } from './gauges.ts';

const now = instant(Date.UTC(2026, 0, 1));

for (const product of PRODUCTS)
  for (const [state, isDown, firstProblem] of [
    ['primary', false, /not ready to take over/],
    ['primary: commits wait for a standby', true, /commits wait/],
  ])
    test(`a ${product} with the state "${state}" is ${isDown ? '' : 'not '}down`, () => {
      const text = `node 1: n1 attributes master-db=1000 db-state="${state}"\nnode 2: n2 attributes master-db=-1
property stonith-enabled=false\nprimitive db ocf:pacemaker:${product}\nclone shop db meta promotable=true\n`;
      const status = readClusterStatus({ cib: startOnPaper(text, now).cib, now: now + 600_000 });
      const overview = createOverview(status);
      const { samples } = listGauges({ status, overview }, []).find(
        ({ name }) => name === 'pacemaker_resource_down',
      );
      assert.deepEqual(samples, [[{ resource: 'db' }, isDown]]);
      assert.match(overview.problems[0].text, firstProblem);
    });
