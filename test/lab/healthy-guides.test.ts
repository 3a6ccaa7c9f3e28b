/** `crm cluster health` on the hosts of the guides. `test/manual/healthy-guides.test.ts` has their configurations alone. */
import { chmodSync } from 'node:fs';
import { assertQuietMaintenance } from './health.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { LIBVIRT_FILES, prepareMachine } from './libvirt.ts';
import { readCommands, readPage, readParts, useLabPower } from './manual.ts';
import { AGENT, CREATE_RUN_FOLDER, DATA, setUpPgsqlms } from './postgresql.ts';
import { createSite } from './postgresql-site.ts';
import { installDaemon, installKey } from './remote-daemons.ts';
import {
  configureServices,
  createCluster,
  NEEDED_FILES,
  NODES,
  prepareHosts,
  waitForServices,
} from './shop.ts';
import { SLEEP, writeUnit } from './spare-services.ts';

testOnHosts(
  'the guides for Galera, Redis and the gateway give no warning',
  4,
  async hosts => {
    await prepareHosts(hosts);
    await createCluster(hosts);
    await configureServices(hosts);
    await waitForServices(hosts);
    await assertQuietMaintenance(hosts.selectFirst(3));
  },
  NEEDED_FILES,
);

testOnHosts(
  'the example for pgsqlms gives no warning',
  3,
  async hosts => {
    await hosts.allowSsh();
    await hosts.executeOnAll(`${CREATE_RUN_FOLDER}; dpkg -i ${buildPresentPackage(hosts)}`);
    await createCluster(hosts);
    await setUpPgsqlms(hosts, NODES);
    await assertQuietMaintenance(hosts);
  },
  [AGENT],
);

testOnHosts(
  'the guide for PostgreSQL gives no warning on two nodes',
  3,
  async hosts => {
    const site = await createSite(hosts);
    await site.run('node1', 'crm resource param power set pcmk_delay_max 2');
    await site.follow('operating/replicated-database.md', 'crm_mon');
    // Debian's empty database, which the guide says to delete.
    await site.run('node2', `rm -r ${DATA}.cluster/kept-00001-replaced`);
    await assertQuietMaintenance(hosts.selectFirst(2));
  },
  [DATA],
);

testOnHosts(
  'the guides for PostgreSQL give no warning with backups and a node for reports',
  4,
  async hosts => {
    const site = await createSite(hosts);
    const nodes = hosts.selectFirst(3);
    chmodSync(hosts.sharedFolder, 0o755);
    await site.run('node1', `install -d -o postgres ${hosts.sharedFolder}/backup`);
    await nodes.executeOnAll(`mkdir -p /mnt; ln -s ${hosts.sharedFolder}/backup /mnt`);
    await site.follow('operating/replicated-database.md', 'crm_mon');
    await nodes.executeOnAll(`rm -rf ${DATA}.cluster/kept-00001-replaced`);
    await site.follow('operating/postgresql-backups.md', 'postgresql-restore');
    await site.follow('operating/postgresql-changes.md', 'pg_upgrade');
    await assertQuietMaintenance(nodes);
  },
  [DATA, '/usr/bin/pgbackrest'],
);

const selectCommands = (page: string, pattern: RegExp): string =>
  readCommands(page)
    .filter(command => pattern.test(command))
    .join('\n');

testOnHosts(
  'the guides for virtual machines, units, agents, fencing levels and remote nodes give no warning',
  3,
  async hosts => {
    const [prepare, configure] = readParts('operating/recipes.md#virtual-machines', hosts.names).map(
      ({ commands }) => commands.join('\n'),
    );
    await prepareMachine(hosts);
    await installKey(hosts);
    await installDaemon(hosts, 'node3', 'ours');
    await hosts.selectFirst(2).executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await hosts.writeFile('/usr/lib/ocf/resource.d/local/Files', readPage('examples/Files'));
    await hosts.executeOnAll(`set -e; chmod +x /usr/lib/ocf/resource.d/local/Files; mkdir /srv/files
${writeUnit('shop', SLEEP)}
${prepare}; virsh capabilities`);
    await hosts.execute('node3', 'rm -f /etc/corosync/corosync.conf');
    await hosts.execute(
      'node1',
      [
        'set -e; crm cluster init -y -i eth0 -N node2; crm_attribute -n load-threshold -v 10000%',
        ...readCommands('operating/fencing.md')
          .filter(command => command.includes('stonith:'))
          .map(useLabPower),
        'crm node add-remote node3',
        selectCommands('operating/fencing.md', /fencing_topology|delay/),
        selectCommands('operating/agents.md#systemd-units', /primitive shop/),
        selectCommands('operating/agents.md#your-own-agent', /primitive files/),
        configure,
      ].join('\n'),
    );
    await assertQuietMaintenance(hosts);
  },
  LIBVIRT_FILES,
);
