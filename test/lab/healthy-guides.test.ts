/** `crm cluster health` on the hosts of the guides. `test/manual/healthy-guides.test.ts` has their configurations alone. */
import { assertNoWarning } from './health.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';
import { AGENT, CREATE_RUN_FOLDER } from './postgresql.ts';
import {
  configureServices,
  createCluster,
  NEEDED_FILES,
  NODES,
  prepareHosts,
  waitForServices,
} from './shop.ts';

testOnHosts(
  'the guides for Galera, Redis and the gateway give no warning',
  4,
  async hosts => {
    await prepareHosts(hosts);
    await createCluster(hosts);
    await configureServices(hosts);
    await waitForServices(hosts);
    await assertNoWarning(hosts);
  },
  NEEDED_FILES,
);

testOnHosts(
  'the page on pgsqlms gives no warning',
  3,
  async hosts => {
    await hosts.allowSsh();
    await hosts.executeOnAll(`${CREATE_RUN_FOLDER}; dpkg -i ${buildPresentPackage(hosts)}`);
    await createCluster(hosts);
    for (const { hosts: names, commands } of readParts('operating/pgsqlms.md', NODES)) {
      if (commands.some(command => command.includes('resource switchover'))) break;
      for (const command of commands) await Promise.all(names.map(host => hosts.execute(host, command)));
    }
    await assertNoWarning(hosts);
  },
  [AGENT],
);
