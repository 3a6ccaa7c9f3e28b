/** The PostgreSQL of the manual on lab hosts, and a client that writes to it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { POSTGRESQL_VERSION } from './hosts-root.ts';
import { splitParts } from './manual.ts';

export const AGENT = '/usr/lib/ocf/resource.d/heartbeat/pgsqlms';
export const DATA = `/var/lib/postgresql/${POSTGRESQL_VERSION}/main`;
export const SETTINGS = `/etc/postgresql/${POSTGRESQL_VERSION}/main`;
export const BINDIR = `/usr/lib/postgresql/${POSTGRESQL_VERSION}/bin`;
/** The database of the distribution, as the arguments of `pg_ctlcluster` and as a unit. */
export const MAIN_CLUSTER = `${POSTGRESQL_VERSION} main`;
export const MAIN_UNIT = `postgresql@${POSTGRESQL_VERSION}-main`;
export const SLOW_MS = 300_000;

/** Lab hosts or guests. Only the client's host has to see the shared folder. */
export type Computers = Pick<Hosts, 'names' | 'execute' | 'sharedFolder'>;

/** The command of a client that leaves a server after so many seconds of silence. */
export const formatClient = (program: string, seconds: number): string =>
  `env PGPASSWORD=secret ${BINDIR}/${program} 'host=10.77.0.100 user=shop sslmode=disable connect_timeout=${2 * seconds} tcp_user_timeout=${1000 * seconds} keepalives_idle=1 keepalives_interval=1'`;

/** On a lab host, the service that does this at boot sometimes fails. */
export const CREATE_RUN_FOLDER =
  'systemctl show -P Version && systemd-tmpfiles --create postgresql-common.conf';

/** The commands in a file of this folder, in which `$version` is that of the hosts' PostgreSQL. */
export function readPgsqlmsParts(file: string, nodes: readonly string[]): ReturnType<typeof splitParts> {
  const text = readFileSync(new URL(file, import.meta.url), 'utf8');
  return splitParts(text.replaceAll('$version', POSTGRESQL_VERSION).trim().split('\n'), nodes);
}

/** Creates the cluster that `docs/operating/pgsqlms.md` assumes. */
export async function setUpPgsqlms(hosts: Computers, nodes: readonly string[]): Promise<void> {
  for (const part of readPgsqlmsParts('pgsqlms-set-up.txt', nodes)) {
    const names = part.hosts.filter(name => nodes.includes(name));
    await Promise.all(names.map(name => hosts.execute(name, ['set -e', ...part.commands].join('\n'))));
  }
}

export const findPrimary = async (cluster: Cluster, host?: string): Promise<string | undefined> =>
  /<resource id="postgres"[^>]* role="Promoted"[^>]*>\s*<node name="(\w+)"/.exec(
    await cluster.readStatus(host),
  )?.[1];

interface Write {
  readonly id: string;
  readonly time: number;
}

export class DatabaseClient {
  readonly #hosts: Computers;
  readonly #host: string;
  readonly #file: string;
  readonly #psql: string;

  constructor(hosts: Computers, host: string, patienceSeconds = 1) {
    this.#hosts = hosts;
    this.#host = host;
    this.#file = join(hosts.sharedFolder, 'writes');
    this.#psql = formatClient('psql -qAt', patienceSeconds);
  }

  query(sql: string): Promise<string> {
    return this.#hosts.execute(this.#host, `${formatClient('psql -qAt', 30)} -c "${sql}"`);
  }

  /** Repeats a command in the background, until the shared folder is deleted. */
  async repeat(name: string, command: string): Promise<void> {
    const script = join(this.#hosts.sharedFolder, name);
    writeFileSync(script, `while [ -e $0 ]; do ${command}; sleep 0.25; done`);
    await this.#hosts.execute(this.#host, `setsid -f bash ${script} </dev/null >/dev/null 2>&1`);
  }

  /** Records the id and the time of each confirmed write, and connects again after an error. */
  async start(): Promise<void> {
    const createTable = () =>
      this.query('CREATE TABLE IF NOT EXISTS orders (id uuid)').then(
        () => true,
        () => wait(1000, false),
      );
    await waitUntil('the database accepts writes', createTable, SLOW_MS);
    writeFileSync(this.#file, '');
    await this.repeat(
      'writer',
      `echo 'INSERT INTO orders VALUES (gen_random_uuid()) RETURNING id \\watch 0.1' | ${this.#psql} |
        while read -r id; do echo "$id $EPOCHREALTIME"; done >>${this.#file}`,
    );
  }

  /** The writes that the database has confirmed. */
  readWrites(): readonly Write[] {
    return [...readFileSync(this.#file, 'utf8').matchAll(/^([\w-]{36}) ([\d.]+)\n/gm)].map(
      ([, id, time]) => ({
        id,
        time: Math.round(Number(time) * 1000),
      }),
    );
  }

  async listLostWrites(): Promise<readonly Write[]> {
    const confirmed = this.readWrites();
    const stored = new Set((await this.query('SELECT id FROM orders')).split('\n'));
    return confirmed.filter(({ id }) => !stored.has(id));
  }
}
