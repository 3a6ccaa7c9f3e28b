/** `crm script run postgresql` on hosts that differ from the guide's. */
import assert from 'node:assert/strict';
import { POSTGRESQL_VERSION } from './hosts-root.ts';
import { testOnHosts } from './lab-test.ts';
import { BINDIR, CREATE_RUN_FOLDER, DATA, MAIN_CLUSTER, MAIN_UNIT, SETTINGS } from './postgresql.ts';
import { AS_POSTGRES, createSite, type DatabaseSite } from './postgresql-site.ts';

const SET_UP = 'crm script run postgresql ip=10.77.0.100 primary=node1 replace=node2';
const ARCHIVING = `archive_mode = on\narchive_command = 'test -n "$ARCHIVE" && cp %p "$ARCHIVE/%f"'\n`;

async function expectArchiving(site: DatabaseSite, node: string): Promise<void> {
  await site.query(node, 'SELECT txid_current()');
  const file = await site.query(node, 'SELECT pg_walfile_name(pg_switch_wal())');
  await site.run(node, `timeout 60 sh -c 'until [ -e /var/tmp/${file} ]; do sleep 1; done'`);
}

testOnHosts(
  "the set-up finds Debian's moved data, variables and unlogged tables, and reports a closed port",
  3,
  async hosts => {
    const site = await createSite(hosts);
    await hosts.writeFile(`${SETTINGS}/conf.d/site.conf`, `data_directory = '/srv/data'\n${ARCHIVING}`);
    await hosts.writeFile(`${SETTINGS}/environment`, "ARCHIVE = '/var/tmp'\n");
    await hosts.writeFile(
      '/etc/hosts',
      '127.0.0.1 localhost\n10.77.0.1 node1.example.test node1\n10.77.0.2 node2.example.test node2\n',
    );
    for (const node of site.nodes)
      await site.run(
        node,
        `mkdir -p /srv; cp -a ${DATA} /srv/data; sed -i 's/addr: 10.77.0./addr: node/' /etc/corosync/corosync.conf`,
      );
    await site.run('node1', `pg_ctlcluster -o --archive_timeout=60 ${MAIN_CLUSTER} start`);
    assert.match(await site.run('node1', SET_UP, 1), /archive_timeout from its command line/);
    await site.run(
      'node1',
      `set -e; pg_ctlcluster ${MAIN_CLUSTER} stop; systemctl start ${MAIN_UNIT}
      ${AS_POSTGRES} createdb "Ann's shop"; ${AS_POSTGRES} psql "Ann's shop" -c 'CREATE UNLOGGED TABLE baskets AS SELECT 1'
      nft 'add table inet site; add chain inet site input { type filter hook input priority 0; }; add rule inet site input tcp dport 5432 drop'`,
    );
    assert.match(await site.run('node1', `${SET_UP} pgdata=${DATA}`, 1), /is \/srv\/data, but pgdata is/);
    assert.match(await site.run('node1', SET_UP, 1), /baskets.*--may-empty/);
    assert.match(
      await site.run('node1', `${SET_UP} --may-empty`, 2),
      /unlogged tables: "Ann's shop".public.baskets.*node2 cannot connect to node1: .*port 5432/s,
    );
    await site.run('node1', `nft delete table inet site && ${SET_UP}`);
    await expectArchiving(site, 'node1');
    assert.doesNotMatch(await site.run('node1', 'crm cluster health || true'), /WARNING: postgresql/);
  },
  [DATA],
);

testOnHosts(
  'the set-up takes the server and its variables from a unit, and the health watches that unit',
  3,
  async hosts => {
    const site = await createSite(hosts);
    const data = '/var/lib/pgsql/data';
    const unit = `[Service]\nUser=postgres\nEnvironmentFile=/etc/sysconfig/postgresql\nKillSignal=SIGINT\nKillMode=mixed
ExecStart=${BINDIR}/postgres -D $FOLDER\n[Install]\nWantedBy=multi-user.target\n`;
    await hosts.writeFile('/etc/sysconfig/postgresql', `FOLDER="${data}"\nARCHIVE="/var/tmp"\n`);
    await hosts.writeFile('/root/archiving', ARCHIVING);
    for (const name of ['postgresql', 'spare'])
      await hosts.writeFile(`/etc/systemd/system/${name}.service`, unit);
    for (const node of site.nodes)
      await site.run(
        node,
        `${CREATE_RUN_FOLDER}; rm -r /etc/postgresql/${POSTGRESQL_VERSION}; install -d -o postgres /var/lib/pgsql; systemctl daemon-reload`,
      );
    await site.run(
      'node1',
      `set -e; ${AS_POSTGRES} initdb -N ${data} >/dev/null; cat /root/archiving >>${data}/postgresql.conf
      systemctl enable --now postgresql; systemctl enable spare; until pg_isready; do sleep 1; done`,
    );
    assert.match(await site.run('node1', SET_UP, 1), /"systemctl disable spare.service"/);
    await site.run('node1', `systemctl disable spare && ${SET_UP}`);
    assert.match(await site.run('node1', 'systemctl is-enabled postgresql', 1), /disabled/);
    await expectArchiving(site, 'node1');
    await site.run('node1', 'crm resource switchover postgresql node2');
    await expectArchiving(site, 'node2');
    assert.match(
      await site.run('node1', 'systemctl enable postgresql; crm cluster health || true'),
      /on node1: postgresql.service starts PostgreSQL at boot/,
    );
  },
  [DATA],
);

const HBA = `${SETTINGS}/pg_hba.conf`;

testOnHosts(
  'the set-up names a refused login, and the database follows a cloned address file and new addresses',
  3,
  async (hosts, context) => {
    const site = await createSite(hosts);
    const waitForStandby = (node: string) =>
      site.waitForStates(states => states[node] === 'synchronous standby');

    await context.test('the printed remedy lets the agent log in', async () => {
      await site.run('node1', `sed -i '1i local all all scram-sha-256' ${HBA}; systemctl start ${MAIN_UNIT}`);
      assert.match(await site.run('node1', SET_UP, 1), /node1: PostgreSQL refuses the login of the agent/);

      await site.run('node1', `systemctl stop ${MAIN_UNIT}`);
      const output = await site.run('node1', `timeout 90 ${SET_UP}`, 2);
      const [, rule, file, reload] = /add "(.*?)" as the first line of (\S+), .* "(.*?)"/.exec(output);
      await site.run('node1', `sed -i '1i ${rule}' ${file} && ${reload}`);
      await waitForStandby('node2');
    });

    await context.test('a primary with the address file of its peer announces its own address', async () => {
      await site.run(
        'node2',
        `echo 10.77.0.1 >${DATA}.cluster/address; crm resource switchover postgresql node2`,
      );
      await waitForStandby('node1');
      assert.equal(await site.query('node1', 'SELECT sender_host FROM pg_stat_wal_receiver'), '10.77.0.2');
    });

    await context.test('after new addresses, the state and the health name the missing rule', async () => {
      await site.run('node1', 'crm cluster stop --all');
      for (const i of [1, 2])
        await site.run(
          `node${i}`,
          `ip addr del 10.77.0.${i}/24 dev eth0; ip addr add 10.77.0.1${i}/24 dev eth0
          sed -Ei 's/10.77.0.([12])\\b/10.77.0.1\\1/' /etc/hosts /etc/corosync/corosync.conf`,
        );
      await site.run('node1', 'crm cluster start --all');
      await site.waitForStates(states =>
        /at 10.77.0.1[12]: .*no pg_hba.conf entry/.test(Object.values(states).join()),
      );
      assert.match(
        await site.run('node1', 'crm cluster health; true'),
        /lacks the line .* node2 \(10.77.0.12\)/,
      );

      await site.run('node1', 'crm script run postgresql');
      await site.waitForStates(states => Object.values(states).includes('synchronous standby'));
    });
  },
  [DATA],
);
