/** The PostgreSQL of the manual on lab hosts, and a client that writes to it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';

export const AGENT = '/usr/lib/ocf/resource.d/heartbeat/pgsqlms';
export const DATA = '/var/lib/postgresql/15/main';
export const SLOW_MS = 300_000;

const CONNECTION =
  'host=10.77.0.100 user=shop connect_timeout=2 tcp_user_timeout=1000 keepalives_idle=1 keepalives_interval=1';
const PSQL = `env PGPASSWORD=secret /usr/lib/postgresql/15/bin/psql -qAt '${CONNECTION}'`;
/** Prints the id and the time of each confirmed write, and connects again after an error. */
const WRITER = `while sleep 0.25; do
  echo 'INSERT INTO orders VALUES (gen_random_uuid()) RETURNING id \\watch 0.1' | ${PSQL} 2>/dev/null
done | while read -r id; do echo "$id $EPOCHREALTIME"; done`;
/** On a lab host, the service that does this at boot sometimes fails. */
export const CREATE_RUN_FOLDER =
  'systemctl show -P Version && systemd-tmpfiles --create postgresql-common.conf';

export const findPrimary = async (cluster: Cluster, host?: string): Promise<string | undefined> =>
  /<resource id="postgres"[^>]* role="Promoted"[^>]*>\s*<node name="(\w+)"/.exec(
    await cluster.readStatus(host),
  )?.[1];

interface Write {
  readonly id: string;
  readonly time: number;
}

export class DatabaseClient {
  readonly #hosts: Hosts;
  readonly #host: string;
  readonly #file: string;

  constructor(hosts: Hosts, host: string) {
    this.#hosts = hosts;
    this.#host = host;
    this.#file = join(hosts.sharedFolder, 'writes');
  }

  async start(): Promise<void> {
    const createTable = () =>
      this.#hosts.succeeds(this.#host, `${PSQL} -c 'CREATE TABLE IF NOT EXISTS orders (id uuid)'`);
    await waitUntil(
      'the database accepts writes',
      async () => (await createTable()) || wait(1000, false),
      SLOW_MS,
    );
    await this.#hosts.writeFile('/root/writer', WRITER);
    await this.#hosts.execute(
      this.#host,
      `touch ${this.#file}; systemd-run -p StandardOutput=append:${this.#file} bash /root/writer`,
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
    const stored = new Set(
      (await this.#hosts.execute(this.#host, `${PSQL} -c 'SELECT id FROM orders'`)).split('\n'),
    );
    return confirmed.filter(({ id }) => !stored.has(id));
  }
}
