/** The first screen during an outage names the services that are down, the cause and the next step. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../support/clusters/healing-cluster.ts';
import { photograph, skip } from './browsing.ts';
import { openSimulatedPage } from './simulated-page.ts';

const UNITS = ['shop', 'once', 'jobs'];
const SERVICES = ['web', ...UNITS];
const CONFIGURATION = `${[...SERVICES, 'site-ip', 'address', 'db'].map(id => `primitive ${id} Dummy meta self-heal=true op monitor interval=10s`).join('\n')}
${['n1', 'n2', 'n3'].map(node => `primitive fence-${node} stonith:fence_sim params pcmk_host_list=${node} op monitor interval=60s`).join('\n')}
group site site-ip web
clone database db meta promotable=true
colocation with-primary inf: address database:Promoted
order after-primary Mandatory: database:promote address:start
node 3: n3 attributes master-db=10
node 2: n2 attributes master-db=5
node 1: n1 attributes master-db=5
location home { site ${UNITS.join(' ')} } 50: n2`;

/** In the words of nginx, systemd and the fence agents. */
function formatError(resource: string, node: string): string {
  const number = node.at(-1);
  if (resource === 'web')
    return `ERROR: 2026/01/01 03:00:0${number} [emerg] 81${number}#81${number}: open() "/etc/nginx/site.conf" failed (2: No such file or directory)`;
  return UNITS.includes(resource)
    ? `ocf-exit-reason:app@${resource}.service has failed (exit-code)`
    : 'Unable to connect/login to fencing device';
}

async function expectOnFirstScreen(page, texts) {
  for (const viewport of [
    { width: 390, height: 700 },
    { width: 1440, height: 900 },
  ]) {
    await page.setViewportSize(viewport);
    for (const text of texts) {
      const { y, height } = await page
        .getByRole('region', { name: 'Problems' })
        .getByText(text)
        .first()
        .boundingBox();
      assert.ok(y + height < viewport.height, `${text} at ${viewport.width} pixels`);
    }
  }
}

test('the page shows the services that are down, each cause once, and the next step', {
  skip,
  timeout: 900_000,
}, async context => {
  const cluster = new HealingCluster('');
  cluster.change(CONFIGURATION);
  cluster.run(60_000);
  const { world } = cluster;
  world.fencingBehaviour = ({ action }) => ({
    ...world.settings.fencing,
    failureShare: action.startsWith('meta') ? 0 : 1,
  });
  cluster.printErrors(formatError);
  const repair = cluster.inject({ service: new RegExp(SERVICES.join('|')) });
  for (const id of SERVICES) cluster.kill(id);
  cluster.run(110_000);
  const page = await openSimulatedPage(context, cluster);

  await expectOnFirstScreen(page, [
    /^(?=.*web)(?=.*shop, once, jobs).* are down since/,
    /web failed on .*site.conf" failed.* Attempt \d follows at/,
    /service has failed.* Attempt \d follows at/,
    'Try now',
  ]);
  await photograph(page, 'many-failures');
  assert.equal(
    await page.getByRole('button', { name: 'Undo…' }).count(),
    0,
    'the services have run since their creation',
  );
  const problems = page.getByRole('region', { name: 'Problems' });
  const causes = problems.locator('li.failed');
  assert.equal(await causes.count(), 3, 'the units, the web server and the fence devices');
  repair();
  const button = causes.filter({ hasText: 'service has failed' }).getByRole('button', { name: 'Try now' });
  const [response] = await Promise.all([page.waitForResponse(/v1\/changes/), button.click()]);
  assert.equal(response.status(), 200);
  cluster.run(6000);
  for (const id of UNITS) assert.equal(cluster.locate(id).length, 1, id);
  cluster.change('cleanup web');
  cluster.run(10_000);

  cluster.destroy('n3');
  cluster.run(60_000);
  await expectOnFirstScreen(page, [
    /database.* may be down since/,
    /n3 is lost.*The last attempt failed.*Unable to connect/,
    'Fence…',
  ]);
  assert.equal(await causes.count(), 2, 'the lost node and the fence devices');
  assert.equal(await problems.getByText('database has no instance').count(), 0);
  await photograph(page, 'primary-lost');
});
