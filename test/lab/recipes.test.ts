/** The recipes that no guide runs, with Debian's agents and servers. Those for DRBD, LVM and NFS need test/guests. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { downloadWithDependencies } from './debian-packages.ts';
import { assertQuietMaintenance } from './health.ts';
import { type Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { LIBVIRT_FILES, prepareMachine } from './libvirt.ts';

interface Recipe {
  readonly values: string;
  /** A command that succeeds only on the host that has the service. */
  readonly check: string;
  readonly checkAfterMove?: string;
}

const RECIPES: Readonly<Record<string, Recipe>> = {
  'virtual-ip': { values: 'ip=10.77.0.130', check: 'ip address | grep 10.77.0.130/24' },
  mailto: {
    values: 'email=anna subject="The shop"',
    check: 'grep "^Subject: The shop" /var/mail/anna | tail -n 1 | grep Takeover',
  },
  filesystem: {
    values: `device=${SHARED_DISK} directory=/srv/files fstype=ext4`,
    check: 'test -d /srv/files/lost+found',
  },
  apache: { values: 'ip=10.77.0.131', check: 'curl -sf -m 5 http://10.77.0.131/ | grep -x $(hostname)' },
  haproxy: { values: 'ip=10.77.0.132', check: 'curl -sf -m 5 http://10.77.0.132:81/ | grep -x $(hostname)' },
  database: {
    values: 'ip=10.77.0.133 storage=external',
    check: 'ip address | grep 10.77.0.133/ && mariadb -e "SELECT 1" && ss -Hltn | grep 0.0.0.0:3306',
  },
  libvirt: {
    values: 'config=/etc/pacemaker/vm1.xml',
    check: 'virsh domstate vm1 | grep running',
    checkAfterMove: 'virsh domstate --reason vm1 | grep migrated',
  },
};

const PREPARATION = `set -e
useradd anna
systemctl disable --now apache2 haproxy mariadb libvirt-guests
systemctl start libvirtd
virsh capabilities
printf '[mysqld]\\nbind-address=0.0.0.0\\n' >>/etc/mysql/my.cnf
hostname >/var/www/html/index.html
cat >>/etc/haproxy/haproxy.cfg <<END
frontend name
  bind 10.77.0.132:81
  http-request return content-type text/plain string $(hostname)
END`;

/** Returns the node of the service. */
async function expectOneCopy(hosts: Hosts, name: string): Promise<string> {
  const status = await hosts.execute('node1', 'crm_resource --wait && crm_mon -1r');
  assert.doesNotMatch(status, new RegExp(`\\* ${name}\\S*(?:_\\d+| .*) on node`));
  let nodes: readonly string[] = [];
  await waitUntil(`one host has ${name}`, async () => {
    const results = await Promise.all(hosts.names.map(host => hosts.succeeds(host, RECIPES[name].check)));
    nodes = hosts.names.filter((_, i) => results[i]);
    return nodes.length === 1;
  });
  return nodes[0];
}

testOnHosts(
  'recipes on a new cluster',
  2,
  async (hosts, context) => {
    const mailPackages = downloadWithDependencies(['dma', 'bsd-mailx'], hosts.sharedFolder);
    await hosts.executeOnAll(`DEBIAN_FRONTEND=noninteractive dpkg -i ${mailPackages.join(' ')}`);
    await prepareMachine(hosts);
    await hosts.executeOnAll(PREPARATION);
    await hosts.addSharedDisk();
    await hosts.execute('node1', `mkfs.ext4 -q ${SHARED_DISK}`);
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await hosts.execute('node1', 'crm cluster init -y -i eth0 -N node2');
    await new Cluster(hosts).enableFencing();
    await hosts.execute(
      'node1',
      'crm resource param power set pcmk_delay_max 2; crm_attribute -n load-threshold -v 10000%',
    );

    for (const [name, { values, checkAfterMove }] of Object.entries(RECIPES))
      await context.test(`${name} starts, and moves to the other node`, async () => {
        const output = await hosts.execute('node1', `crm script run ${name} ${values} 2>&1`);
        const target = (await expectOneCopy(hosts, name)) === 'node1' ? 'node2' : 'node1';
        await hosts.execute('node1', `crm resource move ${name} ${target}`);
        assert.equal(await expectOneCopy(hosts, name), target);
        if (checkAfterMove !== undefined) await hosts.execute(target, checkAfterMove);
        assert.doesNotMatch(output, /WARNING/);
      });
    for (const name of Object.keys(RECIPES)) await hosts.execute('node1', `crm resource clear ${name}`);
    await assertQuietMaintenance(hosts);
    assert.doesNotMatch(await hosts.execute('node1', 'crm_mon -1r'), /Failed|Stopped/);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/sbin/apache2', '/usr/sbin/haproxy', '/usr/sbin/mariadbd', ...LIBVIRT_FILES],
);
