/** The harms that only a host can show. Each is refused in the shell and the API alike, and the named command ends it. No ssh runs. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { type Hosts, SHARED_DISK, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const SHOP = `[Service]
ExecStart=/bin/sleep infinity
[Install]
WantedBy=multi-user.target
`;

const JOB = '[Unit]\nWants=wiki.service\n[Service]\nExecStart=/bin/true\n';

const MIRROR = `resource r0 {
  device /dev/drbd0; disk ${SHARED_DISK}; meta-disk internal;
  on node1 { address 10.77.0.1:7788; }
  on node2 { address 10.77.0.2:7788; }
}
`;
const FENCING_POLICY =
  'common { disk { fencing resource-and-stonith; } handlers { fence-peer /usr/lib/drbd/crm-fence-peer.sh; } }\n';

const CURL = 'curl -sS --noproxy "*" -b /tmp/cookies -c /tmp/cookies';
const API = 'http://127.0.0.1:7630/api/v1';

const readConfiguration = (hosts: Hosts) => hosts.execute('node1', 'cibadmin --query --scope configuration');

/** Returns the reasons, one in each line. */
async function expectRefusal(hosts: Hosts, command: string): Promise<string> {
  const before = await readConfiguration(hosts);
  const output = await hosts.execute('node1', `! ${command} 2>&1`);
  assert.equal(await readConfiguration(hosts), before);
  return output.match(/(?<=^ERROR: )(?!nothing was changed).*/gm)?.join('\n') ?? output;
}

/** Types the last quoted command of a refusal on the hosts that it names. */
async function followAdvice(hosts: Hosts, refusal: string): Promise<void> {
  const command = refusal.split('"').at(-2);
  for (const host of refusal.split(':')[0].split(', ')) await hosts.execute(host, command);
}

const remove = (hosts: Hosts, ids: string) =>
  hosts.execute('node1', `crm --force --wait configure delete ${ids} && crm_resource --wait`);

testOnHosts(
  'refusals on a new cluster',
  2,
  async (hosts, context) => {
    const cluster = new Cluster(hosts);
    await hosts.writeFile('/etc/systemd/system/shop.service', SHOP);
    await hosts.addSharedDisk(SHARED_DISK, '400M');
    await cluster.start(buildPresentPackage(hosts));
    await cluster.enableFencing();
    await hosts.executeOnAll('systemctl stop ssh; systemctl daemon-reload');
    await hosts.execute('node1', 'crm_attribute -n load-threshold -v 10000%');

    await context.test(
      'an enabled unit is refused in the shell and the API, until it is disabled',
      async () => {
        const recipe = 'crm script run application id=shop unit=shop ip=10.77.0.130';
        await hosts.execute('node2', 'systemctl enable shop');
        const refusal = await expectRefusal(hosts, recipe);
        assert.match(refusal, /^node2: shop.service is enabled/);

        await hosts.execute(
          'node1',
          'useradd -G haclient alice; echo alice:a-long-password | chpasswd; systemctl start pacemaker-web',
        );
        const login = `${CURL} -f ${API}/login -d '{"user":"alice","password":"a-long-password"}'`;
        await waitUntil('the login succeeds', () => hosts.succeeds('node1', login));
        const reply = await hosts.execute(
          'node1',
          `${CURL} ${API}/changes -d '{"update":"primitive shop-unit systemd:shop"}'`,
        );
        assert.deepEqual(JSON.parse(reply).problems, [{ object: 'shop-unit', message: refusal }]);
        await hosts.execute('node1', 'systemctl stop pacemaker-web');

        await followAdvice(hosts, refusal);
        await hosts.execute('node1', `${recipe} && crm_resource --wait`);
        assert.ok(await cluster.findNodeOf('shop-unit'));
      },
    );

    await context.test('an old harm blocks neither another change nor an unchanged file', async () => {
      await hosts.execute('node2', 'systemctl enable shop');
      await hosts.execute('node1', 'crm resource meta shop-unit set migration-threshold 3');
      await hosts.execute('node1', 'crm export /root/cluster.crm && crm apply /root/cluster.crm');
      await hosts.execute('node2', 'systemctl disable shop');
    });

    await context.test(
      'a unit that the job of a timer pulls in is refused, and named by the health',
      async () => {
        await hosts.writeFile('/etc/systemd/system/wiki.service', SHOP);
        await hosts.writeFile('/etc/systemd/system/wiki-job.service', JOB);
        await hosts.execute('node2', 'systemd-run --unit=wiki-job --on-calendar=yearly');
        const add = 'configure primitive wiki systemd:wiki meta target-role=Stopped';
        const finding = /node2: wiki-job.service, which wiki-job.timer starts, pulls in wiki.service/;
        assert.match(await expectRefusal(hosts, `crm ${add}`), finding);

        await hosts.execute('node1', `crm --force ${add}`);
        assert.match(await hosts.execute('node2', 'crm cluster health --local 2>&1 || true'), finding);
        await remove(hosts, 'wiki');
      },
    );

    await context.test('a disk with noauto is refused while an enabled unit needs it', async () => {
      const add = `crm configure primitive files Filesystem device=${SHARED_DISK} directory=/srv/my-data fstype=ext4 meta target-role=Stopped`;
      await hosts.writeFile(
        '/etc/systemd/system/reader.service',
        `[Unit]\nRequiresMountsFor=/srv/my-data/a\n${SHOP}`,
      );
      await hosts.execute(
        'node2',
        `ln -s ${SHARED_DISK} /disk; echo '/disk /srv/my-data ext4 noauto' >/etc/fstab; systemctl enable reader`,
      );
      assert.match(
        await expectRefusal(hosts, add),
        /^node2: reader.service makes systemd mount \/srv\/my-data/,
      );

      await hosts.execute('node2', 'systemctl disable reader');
      await hosts.execute('node1', add);
      await remove(hosts, 'files');
      await hosts.execute('node2', ': >/etc/fstab; systemctl daemon-reload');
    });

    await context.test(
      'a unit whose files would stay behind is refused, unless that is declared',
      async () => {
        const recipe = 'crm script run application id=notes unit=notes ip=10.77.0.133';
        await hosts.writeFile(
          '/etc/systemd/system/notes.service',
          `[Service]\nStateDirectory=notes\n${SHOP}`,
        );
        assert.match(
          await expectRefusal(hosts, recipe),
          /^node1, node2: notes.service keeps its files in \/var\/lib\/notes/,
        );
        assert.match(
          await expectRefusal(hosts, 'crm configure primitive db systemd:mysql'),
          /the recipe database/,
        );

        await hosts.execute('node1', `${recipe} storage=external`);
        assert.match(
          await expectRefusal(hosts, 'crm resource meta notes-unit delete storage'),
          /keeps its files/,
        );
        await remove(hosts, 'notes-unit notes-ip notes-carrier-watch');
      },
    );

    await context.test('the agent on the node rejects a wrong parameter', async () => {
      const refusal = await expectRefusal(
        hosts,
        'crm configure primitive net Route destination=192.0.2.0/24 device=eht0',
      );
      assert.match(refusal, /^net is new, .* on node\d, its agent rejects the parameters/);
    });

    await context.test('a new gateway does not stop the service', async () => {
      const readStart = async () =>
        hosts.execute(await cluster.findNodeOf('shop-unit'), 'systemctl show -P InvocationID shop');
      const before = await readStart();
      await hosts.execute(
        'node1',
        'crm script run gateway host_list=10.77.0.2 resource=shop && crm_resource --wait',
      );
      assert.equal(await readStart(), before);
      await remove(hosts, 'shop-needs-gateway gateway-ping');
    });

    await context.test('the address of a host is refused', async () => {
      assert.match(
        await expectRefusal(hosts, 'crm script run virtual-ip ip=10.77.0.2'),
        /^node2: .*10\.77\.0\.2/m,
      );

      await hosts.execute('node2', 'ip address add 10.77.0.131/24 dev eth0');
      await followAdvice(hosts, await expectRefusal(hosts, 'crm script run virtual-ip ip=10.77.0.131'));
      await hosts.execute('node1', 'crm script run virtual-ip ip=10.77.0.131');
    });

    await context.test(
      'the address of a neighbour that drops all packets is refused, until it is free',
      async () => {
        const inNeighbour = 'ip netns exec neighbour';
        await hosts.execute(
          'node2',
          `set -e; ip netns add neighbour; ip link add guest link eth0 netns neighbour type macvlan
${inNeighbour} ip address add 10.77.0.135/24 dev guest; ${inNeighbour} ip link set guest up
${inNeighbour} nft 'add table inet closed; add chain inet closed input { type filter hook input priority 0; policy drop; }'`,
        );
        const recipe = 'crm script run virtual-ip id=taken ip=10.77.0.135';
        assert.match(
          await expectRefusal(hosts, recipe),
          /^node1: another host \(\S+\) answers for 10.77.0.135/,
        );

        // node1 still has the neighbour in its cache.
        await hosts.execute('node2', `${inNeighbour} ip link delete guest`);
        await hosts.execute('node1', `${recipe} && crm_resource --wait`);
      },
    );

    await context.test(
      'a unit that no host has is refused, and a removed one does not stay failed',
      async () => {
        const add = 'crm configure primitive rude systemd:rude';
        assert.match(await expectRefusal(hosts, add), /rude.service is not installed on node1, node2/);

        const program = `sh -c 'trap "exit 3" TERM; sleep infinity & wait'`;
        await hosts.writeFile('/etc/systemd/system/rude.service', `[Service]\nExecStart=${program}\n`);
        await hosts.execute('node1', `${add} && crm_resource --wait`);
        const node = await cluster.findNodeOf('rude');
        await remove(hosts, 'rude');
        assert.match(await hosts.execute(node, 'journalctl -u rude'), /Failed with result/);
        assert.equal(await hosts.succeeds(node, 'systemctl is-failed rude'), false);
      },
    );

    await context.test(
      'DRBD is refused without a fencing policy, and accepted with one in the section common',
      async () => {
        const plan = 'crm --force configure primitive mirror ocf:linbit:drbd drbd_resource=r0 --plan 2>&1';
        await hosts.writeFile('/etc/drbd.conf', MIRROR);
        assert.match(
          await expectRefusal(hosts, 'crm script run drbd drbd_resource=r0'),
          /^node1, node2: .* no fencing policy/,
        );

        await hosts.writeFile('/etc/drbd.conf', FENCING_POLICY + MIRROR);
        assert.doesNotMatch(await hosts.execute('node1', plan), /no fencing policy/);
      },
    );

    await context.test('a host that does not answer causes a refusal', async () => {
      const signal = (name: string) =>
        hosts.execute('node2', `systemctl kill --kill-who=main -s ${name} pacemaker-execd`);
      await signal('STOP');
      const refusal = await expectRefusal(hosts, 'crm script run virtual-ip id=late ip=10.77.0.132').finally(
        () => signal('CONT'),
      );
      assert.match(refusal, /^node2: the check for late has no result/);
    });

    for (const owner of hosts.names)
      await context.test(`an application with a disk gets the files of ${owner}, or is refused`, async () => {
        const recipe = `crm script run application id=store unit=store ip=10.77.0.141 device=${SHARED_DISK} directory=/srv/${owner} fstype=ext4`;
        await hosts.writeFile('/etc/systemd/system/store.service', SHOP);
        await hosts.executeOnAll('systemctl daemon-reload');
        await hosts.execute(
          owner,
          `mkfs.ext4 -qF ${SHARED_DISK} && mkdir /srv/${owner} && echo paid >/srv/${owner}/orders`,
        );

        const refusal = await expectRefusal(hosts, recipe);
        assert.match(refusal, new RegExp(`^${owner}: store-files would hide the files`));
        await hosts.execute(owner, `mount ${SHARED_DISK} /mnt && cp -a /srv/${owner}/. /mnt`);
        await followAdvice(hosts, refusal);

        const forgottenMount = await expectRefusal(hosts, recipe);
        assert.match(forgottenMount, new RegExp(`^${owner}: the disk of store-files is mounted on /mnt`));
        await followAdvice(hosts, forgottenMount);

        await hosts.execute('node1', `${recipe} && crm_resource --wait`);
        const orders = await hosts.execute(
          await cluster.findNodeOf('store-unit'),
          `cat /srv/${owner}/orders`,
        );
        assert.equal(orders, 'paid\n');

        await hosts.executeOnAll(`ln -sf ${SHARED_DISK} /dev/second-name`);
        const second = 'crm script run filesystem device=/dev/second-name directory=/srv/second fstype=ext4';
        assert.match(await expectRefusal(hosts, second), /is the disk that store-files mounts/);
        await remove(hosts, 'store-unit store-ip store-files store-carrier-watch');
      });

    for (const owner of hosts.names)
      await context.test(
        `the recipe database serves the tables of ${owner}, or refuses and leaves them alone`,
        async () => {
          const recipe = `crm script run database id=db ip=10.77.0.140 device=${SHARED_DISK} directory=/var/lib/mysql fstype=ext4`;
          await hosts.execute(
            owner,
            `mkfs.ext4 -qF ${SHARED_DISK} && systemctl enable --now mariadb &&
          mariadb -e "CREATE DATABASE shop; CREATE TABLE shop.orders SELECT '${owner}' AS origin;
            GRANT ALL ON shop.* TO shop IDENTIFIED BY 'secret'"`,
          );
          await hosts.executeOnAll(`echo '${SHARED_DISK} /var/lib/mysql ext4 defaults' >/etc/fstab`);

          assert.match(
            await expectRefusal(hosts, 'crm script run database ip=10.77.0.140'),
            /replicates nothing/,
          );
          const refusals = (await expectRefusal(hosts, recipe)).split('\n');
          const find = (text: string) =>
            refusals.find(refusal => refusal.includes(text)) ?? assert.fail(refusals.join('\n'));

          assert.match(find('fstab mounts'), /^node1, node2: /);
          await hosts.executeOnAll(': >/etc/fstab');
          await followAdvice(hosts, find('mariadb.service is enabled'));
          await followAdvice(hosts, find('mariadb.service runs'));
          if (owner === 'node1') await followAdvice(hosts, find('would listen only on 127.0.0.1'));
          await hosts.execute(
            owner,
            `mount ${SHARED_DISK} /mnt && cp -a /var/lib/mysql/. /mnt && umount /mnt`,
          );
          await followAdvice(hosts, find('would hide the databases in /var/lib/mysql (shop)'));

          await hosts.execute('node1', `${recipe} && crm_resource --wait`);
          for (const command of ['true', 'crm resource switchover db']) {
            await hosts.execute('node1', command);
            const rows = await hosts.execute(
              'node1',
              'mariadb -h 10.77.0.140 -u shop -psecret -Ne "SELECT * FROM shop.orders"',
            );
            assert.equal(rows.trim(), owner);
          }

          assert.match(
            await expectRefusal(hosts, 'crm configure delete --force db-files'),
            /no longer tie .*db-server/,
          );
          await remove(hosts, 'db-server db-ip db-files');
        },
      );

    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  ['/usr/sbin/mariadbd', '/usr/sbin/drbdadm'],
);
