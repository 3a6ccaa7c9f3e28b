/** Wrong parameters and their undo, the loss of all disks, and a restore: with Galera, Redis and a web server. */
import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { formatSecret, listRules } from '../../src/databases/redis/login.ts';
import { Cluster } from './cluster.ts';
import type { Hosts } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import {
  configureServices,
  createCluster,
  NEEDED_FILES,
  NODES,
  prepareHosts,
  runCommand,
  waitForServices,
} from './shop.ts';

/** The monitor of Galera logs in with a password that only `cibsecret` has. */
const CHECK_USER = "CREATE USER monitor@localhost IDENTIFIED BY 'swordfish'";
const SECRET = 'ab'.repeat(32);
/** The data and the settings that the services' own backups would bring back. The first recipes have made them. */
const RESTORE_SERVICES = `set -e; mv /etc/mysql/mariadb.conf.d/99-galera.cnf /root; systemctl start mariadb
  mariadb -e "CREATE DATABASE shop; CREATE USER shop IDENTIFIED BY 'secret'; GRANT ALL ON shop.* TO shop; ${CHECK_USER}"
  systemctl disable --now mariadb redis-server; mv /root/99-galera.cnf /etc/mysql/mariadb.conf.d
  install -d -o mysql -g mysql /var/log/mysql
  echo '${formatSecret(SECRET).trim()}' >/etc/redis/redis.conf.pacemaker
  printf '%s\\n' 'user pacemaker ${listRules(SECRET).join(' ')}' 'appendonly yes' >>/etc/redis/redis.conf`;
const LIST_FILES = `cd /; find etc/corosync/corosync.conf etc/corosync/authkey var/lib/pacemaker/lrm/secrets -type f | sort | xargs sha256sum
  stat -c '%a %U %n' etc/corosync/authkey var/lib/pacemaker/lrm/secrets/*/*`;

const folder = mkdtempSync(join(tmpdir(), 'backup-'));
after(() => rmSync(folder, { recursive: true }));
let before: { configuration: string; files: string } | undefined;

const describeCluster = async (hosts: Hosts, node: string) => ({
  configuration: (await hosts.execute(node, 'crm configure show')).replace(/REPL_INFO="[^"]*"/, ''),
  files: await hosts.execute(node, LIST_FILES),
});

const createShell =
  (hosts: Hosts) =>
  async (node: string, words: string, status = 0) => {
    const result = await runCommand(hosts, node, `crm ${words}`);
    console.log(result.transcript);
    assert.equal(result.status, status, result.transcript);
    return result.output;
  };

testOnHosts(
  'undo repairs a wrong address and a wrong password, and a backup has the secrets',
  4,
  async hosts => {
    const crm = createShell(hosts);
    await prepareHosts(hosts);
    await createCluster(hosts);
    await configureServices(hosts);
    await hosts.execute('node1', `mariadb -e "${CHECK_USER}"`);
    await crm('node1', 'configure property stop-all-resources=true');
    await hosts.execute('node1', 'crm_resource --wait');
    await crm('node1', 'resource param galera-server set check_user monitor');
    await crm('node1', 'resource secret galera-server set check_passwd swordfish');
    await crm('node1', 'configure primitive note ocf:pacemaker:Dummy params passwd=right');
    await crm('node1', 'configure property stop-all-resources=false');
    await waitForServices(hosts);

    await crm('node1', 'resource param note set passwd wrong');
    await crm('node2', 'resource param site-ip set ip 10.77.0.1000', 1);
    await crm('node2', '--force resource param site-ip set ip 10.77.0.1000');
    await crm('node3', 'resource meta site-server set migration-threshold 3');
    await hosts.execute('node1', 'crm_resource --wait');
    assert.equal(await new Cluster(hosts, 3).findNodeOf('site-server'), undefined);
    const ids = (await crm('node1', 'configure changes 3')).match(/^\w{6}/gm);
    await crm('node1', `configure undo ${ids[1]}`);
    await crm('node2', `configure undo ${ids[0]}`);
    await waitForServices(hosts);
    before = await describeCluster(hosts, 'node1');
    assert.match(before.configuration, /migration-threshold=3/);
    assert.equal(await hosts.execute('node1', 'crm_resource -r note -g passwd'), 'right\n');

    await crm('node1', 'cluster backup /root/shop.backup');
    assert.equal(
      await hosts.execute(
        'node1',
        `cp /root/shop.backup ${hosts.sharedFolder}; stat -c %a /root/shop.backup`,
      ),
      '600\n',
    );
    copyFileSync(join(hosts.sharedFolder, 'shop.backup'), join(folder, 'shop.backup'));

    await crm('node1', 'resource switchover redis');
    await crm('node1', 'resource clear redis');
    await crm('node1', 'configure delete site-needs-gateway');
    await hosts.execute('node1', 'crm_resource --wait');
    const primary = await new Cluster(hosts, 3).findNodeOf('redis-ip');
    await hosts.execute('node2', 'rm -r /var/lib/pacemaker/lrm/secrets/galera-server/check_passwd.sign');
    await crm('node1', 'cluster restore /root/shop.backup -y');
    assert.match(
      await hosts.execute('node1', 'crm_attribute -n redis-server_COPIES_REPL_INFO -Gq'),
      new RegExp(` primary=${primary} `),
    );
    assert.deepEqual(await describeCluster(hosts, 'node2'), before);
  },
  NEEDED_FILES,
);

testOnHosts(
  'on new hosts, the backup gives a cluster in which all services run, and a joining host gets the secret',
  4,
  async hosts => {
    const crm = createShell(hosts);
    await prepareHosts(hosts);
    await hosts.selectFirst(3).executeOnAll(RESTORE_SERVICES);
    const file = join(hosts.sharedFolder, 'shop.backup');
    copyFileSync(join(folder, 'shop.backup'), file);
    await crm('node2', `cluster restore ${file} --plan`);
    await crm('node2', `cluster restore ${file}`, 1);
    await crm('node2', `cluster restore ${file} -y`);
    await waitForServices(hosts);
    for (const node of NODES) assert.deepEqual(await describeCluster(hosts, node), before);
    assert.doesNotMatch(await new Cluster(hosts, 3).readStatus(), /<failure /);
    assert.deepEqual(hosts.readFencedHosts(), []);

    await crm('node1', 'configure property maintenance-mode=true');
    await hosts.execute('node4', `dpkg -i ${hosts.sharedFolder}/*.deb && crm cluster join -y -c node1`);
    assert.equal(await hosts.execute('node4', 'cibsecret get galera-server check_passwd'), 'swordfish\n');
  },
  NEEDED_FILES,
);
