/** Each leaves a primary with standbys that have these settings, and admit passwords from the lab's network. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { BINDIR, CREATE_RUN_FOLDER, DATA, SETTINGS } from '../postgresql.ts';
import { createSite } from '../postgresql-site.ts';
import { PGBOUNCER } from './pool.ts';
import type { Roles, Servers } from './servers.ts';

type Settings = Readonly<Record<string, string>>;

const getAddress = (node: string): string => node.replace('node', '10.77.0.');

async function startAgent({ hosts, nodes }: Servers, settings: Settings): Promise<void> {
  const site = await createSite(hosts);
  const lines = Object.entries(settings).map(([name, value]) => `${name} = '${value}'\n`);
  await hosts.writeFile(`${SETTINGS}/conf.d/judge.conf`, lines.join(''));
  // Of two nodes, one must win the race to fence the other.
  if (nodes.length === 2) await site.run('node1', 'crm_resource -r power -p pcmk_delay_base -v node1:5s');
  await site.follow('operating/replicated-database.md', 'crm_mon');
}

const configurePatroni = (nodes: readonly string[], name: string, settings: Settings) => ({
  scope: 'shop',
  name,
  restapi: { listen: `${getAddress(name)}:8008`, connect_address: `${getAddress(name)}:8008` },
  etcd3: { hosts: nodes.map(node => `${getAddress(node)}:2379`) },
  watchdog: { mode: 'off' },
  bootstrap: {
    dcs: {
      synchronous_mode: true,
      postgresql: { use_pg_rewind: true, parameters: { wal_keep_size: '128MB', ...settings } },
    },
    pg_hba: ['replication', 'all'].map(database => `host ${database} all 10.77.0.0/24 scram-sha-256`),
  },
  postgresql: {
    listen: '0.0.0.0:5432',
    connect_address: `${getAddress(name)}:5432`,
    data_dir: DATA,
    bin_dir: BINDIR,
    basebackup: { checkpoint: 'fast' },
    authentication: {
      replication: { username: 'replicator', password: 'secret' },
      superuser: { username: 'postgres', password: 'secret' },
    },
  },
});

/** The reference, with its default times. `PATRONI_SOURCE` names the source of a release, which replaces Debian's. */
async function startPatroni(servers: Servers, settings: Settings): Promise<void> {
  const { hosts, nodes } = servers;
  const source = process.env.PATRONI_SOURCE;
  if (source) cpSync(join(source, 'patroni'), servers.locate('python/patroni'), { recursive: true });
  await hosts.writeFile(
    '/etc/systemd/system/patroni.service.d/lab.conf',
    `[Service]\nEnvironment=PYTHONPATH=${servers.locate('python')}\nExecStartPre=+sh -c '${CREATE_RUN_FOLDER}'\n`,
  );
  await servers.executeOnNodes(
    node => `echo '${JSON.stringify(configurePatroni(nodes, node, settings))}' >/etc/patroni/config.yml
    url=http://${getAddress(node)}
    printf 'ETCD_%s\\n' NAME=${node} DATA_DIR=/var/lib/etcd/shop LISTEN_PEER_URLS=$url:2380 INITIAL_ADVERTISE_PEER_URLS=$url:2380 \\
      LISTEN_CLIENT_URLS=$url:2379 ADVERTISE_CLIENT_URLS=$url:2379 \\
      INITIAL_CLUSTER=${nodes.map(peer => `${peer}=http://${getAddress(peer)}:2380`)} >/etc/default/etcd
    rm -r ${DATA}; systemctl -q --no-block enable --now etcd patroni`,
  );
  await servers.query((await servers.waitForRoles()).primary, "CREATE ROLE shop LOGIN PASSWORD 'secret'");
}

/** Each returns when its command has ended. */
type Procedures = Readonly<
  Record<'switchover' | 'roll' | 'restart', (servers: Servers, roles: Roles) => Promise<unknown>>
>;

const AGENT_PROCEDURES: Procedures = {
  switchover: ({ hosts }, { primary, standbys }) =>
    hosts.execute(primary, `crm resource switchover postgresql ${standbys[0]}`),
  roll: ({ hosts }, { primary }) => hosts.execute(primary, 'crm --force cluster roll true'),
  restart: ({ hosts }, { primary }) => hosts.execute(primary, 'crm resource restart postgresql'),
};

const runPatronictl = (servers: Servers, host: string, words: string) =>
  servers.hosts.execute(
    host,
    `PYTHONPATH=${servers.locate('python')} python3 -c 'from patroni.ctl import ctl; ctl()' -c /etc/patroni/config.yml ${words} --force`,
  );

const PATRONI_PROCEDURES: Procedures = {
  switchover: (servers, { primary, standbys }) =>
    runPatronictl(servers, primary, `switchover shop --candidate ${standbys[0]}`),
  /** Patroni has no such command. Its standbys are first, so that the primary moves once. */
  async roll(servers, { primary, standbys }) {
    for (const node of [...standbys, primary]) {
      if (node === primary) await PATRONI_PROCEDURES.switchover(servers, await servers.waitForSuccessor());
      await servers.hosts.execute(node, 'systemctl restart patroni');
      await servers.waitForRoles();
    }
  },
  restart: (servers, { primary }) => runPatronictl(servers, primary, 'restart shop'),
};

export const MANAGERS = {
  agent: {
    start: startAgent,
    procedures: AGENT_PROCEDURES,
    address: '10.77.0.100',
    files: [DATA, PGBOUNCER],
  },
  patroni: {
    start: startPatroni,
    procedures: PATRONI_PROCEDURES,
    address: undefined,
    files: [DATA, '/usr/bin/patroni', '/usr/bin/etcd'],
  },
};
