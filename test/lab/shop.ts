/** A cluster with Galera, Redis and a web server, set up by the commands of the manual. The fourth host is the client and the gateway. */
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import { readParts } from './manual.ts';

export const NODES = ['node1', 'node2', 'node3'];
export const CLIENT = 'node4';
export const NEEDED_FILES = [
  '/usr/lib/galera/libgalera_smm.so',
  '/usr/sbin/mariadbd',
  '/usr/bin/redis-server',
  '/usr/sbin/nginx',
  '/usr/bin/mariadb-backup',
  '/usr/bin/ping',
];
export const SLOW_MS = 600_000;

const PARTS = [
  'operating/recipes.md#galera',
  'operating/recipes.md#redis',
  'operating/recipes.md#follow-the-gateway',
].flatMap(page => readParts(page, NODES));

/** The steps that the pages have for all nodes. */
export async function prepareHosts(hosts: Hosts): Promise<void> {
  await hosts.allowSsh();
  const commands = PARTS.filter(part => part.hosts.length > 1).flatMap(part => part.commands);
  const script = ['set -e', `dpkg -i ${buildPresentPackage(hosts)}`, ...commands].join('\n');
  await Promise.all(NODES.map(node => hosts.execute(node, script)));
}

export async function createCluster(hosts: Hosts): Promise<void> {
  await hosts.execute('node1', 'crm cluster init -y -n shop -N node2 -N node3');
  await new Cluster(hosts, 3).enableFencing();
  // The load average is that of all hosts together.
  await hosts.execute('node1', 'crm_attribute -n load-threshold -v 10000%');
}

export async function configureServices(hosts: Hosts): Promise<void> {
  await hosts.execute('node1', 'crm script run nginx id=site ip=10.77.0.100');
  for (const command of PARTS.filter(part => part.hosts.length === 1).flatMap(part => part.commands))
    await hosts.execute('node1', command.replace('10.77.0.254', '10.77.0.4'));
}

export const SQL = 'mariadb -u shop -psecret -N --connect-timeout=1 --skip-reconnect shop';
export const REDIS = 'redis-cli -h 10.77.0.101 -a secret --no-auth-warning';

/** Waits until the client can use each service, and each server of Galera. */
export async function waitForServices(hosts: Hosts): Promise<void> {
  const checks = [
    ...NODES.map(node => `${SQL} -h ${node} -e 'CREATE TABLE IF NOT EXISTS orders (id uuid PRIMARY KEY)'`),
    `timeout 2 ${REDIS} info replication | grep -q connected_slaves:2`,
    'curl -sf -m 2 http://10.77.0.100/',
  ];
  const areReady = async () => (await hosts.succeeds(CLIENT, checks.join(' && '))) || wait(3000, false);
  await waitUntil('all services answer', areReady, SLOW_MS);
  await hosts.execute('node1', 'crm_resource --wait');
}

/** The exit status and the output of a command that may fail. */
export async function runCommand(hosts: Hosts, node: string, command: string) {
  const text = await hosts.execute(node, `${command} 2>&1; echo "status $?"`);
  const [, output = '', status] = /^(.*)status (\d+)\n$/s.exec(text) ?? [];
  return { status: Number(status), output, transcript: `${node}$ ${command}\n${text}` };
}
