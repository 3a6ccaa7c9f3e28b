/** The set-up of a replicated MariaDB on lab hosts or guests. node1 has the data. */
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import type { Computers } from './postgresql.ts';

export const NEEDED_FILES = ['/usr/sbin/mariadbd', '/usr/bin/mariadb-backup'];
export const ADDRESS = '10.77.0.100';
export const DATA = '/var/lib/mysql';
export const ERROR_LOG = '/var/log/mysql/error.log';

export const toAddress = (node: string): string => `10.77.0.${node.slice('node'.length)}`;

export const SMALL_SERVER = ['innodb-log-file-size=8M', 'innodb-buffer-pool-size=32M'];

/** The command that writes a file of options. */
export const formatOptionFile = (name: string, options: readonly string[]): string =>
  `printf '%s\\n' '[mysqld]' ${options.join(' ')} >/etc/mysql/mariadb.conf.d/${name}.cnf`;

/** All hosts of a lab share the kernel's limit for asynchronous IO. */
export const formatServerOptions = (sizes: readonly string[]): string =>
  formatOptionFile('90-test', [
    'bind-address=0.0.0.0',
    'skip-name-resolve',
    'innodb-use-native-aio=0',
    ...sizes,
  ]);

/** The command that runs statements as root. */
export const formatSql = (sql: string): string => `mariadb -BN <<'SQL'\n${sql}\nSQL`;

/** The table and the accounts of `mariadb-judge/judge.ts`. */
export const CREATE_SHOP = formatSql(`CREATE DATABASE shop;
CREATE TABLE shop.orders (id INT PRIMARY KEY, token CHAR(36));
CREATE USER shop IDENTIFIED BY 'secret', judge IDENTIFIED BY 'secret';
GRANT ALL ON shop.* TO shop;
GRANT SELECT, SLAVE MONITOR ON *.* TO judge;`);

/** Root passes `read_only`. No other server has this row, so the replica needs a new copy. */
export const STRAY_WRITE = formatSql(
  "SET SESSION TRANSACTION READ WRITE; INSERT INTO shop.orders VALUES (-UNIX_TIMESTAMP(), 'stray')",
);

/** As a dump does. The replica still receives and confirms, so its relay log grows. The command returns at once. */
export const formatHeldApplier = (seconds: number): string =>
  `systemd-run -q mariadb -e 'LOCK TABLES shop.orders READ; DO SLEEP(${seconds})'`;

/** A cluster with fencing on all these hosts. */
export async function createCluster(servers: Hosts): Promise<void> {
  await servers.allowSsh();
  await servers.executeOnAll(`dpkg --force-unsafe-io -i ${buildPresentPackage(servers)}`);
  await servers.execute('node1', `crm cluster init -y -N ${servers.names.join(' -N ')}`);
  await new Cluster(servers).enableFencing();
  // The load average is that of all hosts together.
  await servers.execute('node1', 'crm_attribute -n load-threshold -v 10000%');
}

export const formatSetUp = ([primary, ...others]: readonly string[]): string =>
  `crm script run mariadb primary=${primary} replace=${others} ip=${ADDRESS} </dev/null`;

/**
 * The promise holds only while the record names the standby, and no server shows that entry. So a test waits for it before a fault that
 * needs a failover. No verdict depends on it.
 */
export async function waitForRecord(
  hosts: Pick<Computers, 'execute'>,
  { primary, standby }: { readonly primary: string; readonly standby: string },
  timeoutMs = 60_000,
): Promise<void> {
  const command = `crm_attribute -qG -n mariadb-server_REPL_INFO | grep -q 'primary=${primary} standby=${standby}$'`;
  const isRecorded = (): Promise<boolean> =>
    hosts.execute(primary, command).then(
      () => true,
      () => wait(timeoutMs / 100, false),
    );
  await waitUntil(`the record names ${standby}`, isRecorded, timeoutMs);
}
