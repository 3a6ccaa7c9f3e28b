/** The cluster of each recipe and guide, started on paper, has no warning, and its set-up takes no protection away. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../src/core/base/time.ts';
import { fillTemplate } from '../../src/core/crm-language/recipes/templates.ts';
import { judgeFailovers } from '../../src/core/healing/node-losses.ts';
import { createOverview } from '../../src/core/health/overview.ts';
import { readClusterStatus } from '../../src/core/status/read-cluster-status.ts';
import { assumeStarted } from '../../src/planning/base/paper-start.ts';
import { applyChange } from '../../src/planning/change.ts';
import { createPlan } from '../../src/planning/plan.ts';
import { createCib } from '../../src/playground/example.ts';
import { createSafeValues } from '../support/data/recipe-values.ts';
import { formatNodes, RECIPES, readGuide } from './guides.ts';
import { readFile } from './pages.ts';

const now = instant(Date.UTC(2030, 0, 1));
const POWER = 'primitive power stonith:fence_apc';

function setUp(nodeCount: number, changes: readonly string[]): void {
  let input = assumeStarted({ cib: createCib(formatNodes(nodeCount)), now });
  for (const update of changes.join().includes('stonith:') ? changes : [POWER, ...changes]) {
    const { cib, problems } = applyChange(input.cib, { update }, now);
    const plan = createPlan(input, cib, { effort: 'thorough' });
    assert.deepEqual(
      [...problems, ...plan.problems, ...plan.risks.filter(({ kind }) => kind !== 'interruption')],
      [],
      update,
    );
    input = assumeStarted({ cib, now });
  }
  const status = readClusterStatus(input);
  const { problems } = createOverview(status, [], { failovers: judgeFailovers(status) });
  assert.deepEqual(
    problems.filter(({ cause }) => cause !== 'accepted'),
    [],
  );
}

for (const [name, template] of Object.entries(RECIPES))
  test(`the recipe ${name} gives a healthy cluster`, () => {
    const filled = fillTemplate(name, template, createSafeValues(template));
    assert.ok(filled.ok);
    for (const count of [2, 3]) setUp(count, ['primitive site Dummy op monitor interval=10s', filled.text]);
  });

/** The other guides run one recipe. */
const GUIDES = {
  'start/three-servers.md': 3,
  'operating/agents.md#systemd-units': 2,
  'operating/drbd.md': 2,
  'operating/fencing.md': 3,
  'operating/own-application.md': 2,
  'operating/recipes.md#virtual-machines': 2,
  'operating/shared-storage.md#a-web-server-on-a-shared-disk': 2,
  'operating/shared-storage.md#nfs-on-lvm': 2,
  'operating/two-sites.md': 2,
};

for (const [page, count] of Object.entries(GUIDES))
  test(`the guide ${page} gives a healthy cluster`, () => {
    const changes = readGuide(page);
    assert.notEqual(changes.length, 0);
    setUp(count, changes);
  });

test('the example for pgsqlms gives a healthy cluster', () =>
  setUp(3, [readFile('docs/examples/postgresql.crm')]));
