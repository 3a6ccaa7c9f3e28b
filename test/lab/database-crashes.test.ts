/** The main job of a cluster: a database with its file system and its address, under a writing client. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { waitForService } from './matrix/cells.ts';
import { ADDRESS, defineMount, formatPrimitive, IP_ADDRESS, MARIADB } from './matrix/services.ts';
import { Site } from './matrix/site.ts';

const POWER_CUTS = 5;
const CRASHES = ['main process killed', 'all killed', 'main process killed', 'main process killed'];
const database = { ...MARIADB, intervalSeconds: 10, disk: 'managed', client: `mariadb ${ADDRESS} 3306` };

const CONFIGURATION = `primitive power stonith:fence_lab
${formatPrimitive(IP_ADDRESS)}
${formatPrimitive({ id: 'disk', definition: defineMount('mariadb'), intervalSeconds: 10 })}
${formatPrimitive(database)}
group shop address disk mariadb meta verify-stop=true
property stonith-enabled=true load-threshold=10000%
`;

testOnHosts(
  `MariaDB has one server and all acknowledged rows through ${POWER_CUTS * CRASHES.length} crashes and ${POWER_CUTS} power cuts`,
  3,
  async (hosts, context) => {
    const site = new Site(hosts);
    await site.nodes.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await hosts.allowSsh();
    await hosts.execute('node1', 'crm cluster init -y -N node2');
    await site.prepare([database]);
    await site.nodes.writeFile('/root/shop.crm', CONFIGURATION);
    await hosts.execute('node1', 'crm configure load update /root/shop.crm && crm_resource --wait');
    await site.startClient(database);

    const begin = Date.now();
    async function survive(name, inject) {
      // A recovery by the cluster can follow that by mysqld_safe, and interrupt this work.
      await waitUntil(
        'the table is changed',
        async () => hosts.succeeds(await site.findNode(database), `crm_resource --wait && ${database.dirty}`),
        180_000,
      );
      const start = Date.now();
      await inject(await site.findNode(database));
      assert.ok(await waitForService(site, database), `no answer after: ${name}`);
      console.log(`${name}: gap ${(site.measureGap(database, start) / 1000).toFixed(1)} s`);
    }
    const cutHosts = [];
    for (let round = 0; round < POWER_CUTS; round += 1) {
      for (const name of CRASHES)
        await survive(name, node => hosts.execute(node, database.faults[name].onHost));
      await survive('power cut', node => {
        cutHosts.push(node);
        return hosts.control('kill', node);
      });
      await new Cluster(site.nodes).waitUntilOnline();
    }

    for (const sign of ['mariadbd', 'address', '/srv/mariadb'])
      assert.ok(!site.hasSecondCopy({ sign }, begin), `two copies of ${sign}`);
    assert.equal(await site.countLostWrites(database, 0), 0);
    assert.deepEqual(hosts.readFencedHosts(), cutHosts);
    context.diagnostic(`${site.readAnswers(database).length} acknowledged rows`);
  },
  ['/usr/sbin/mariadbd'],
);
