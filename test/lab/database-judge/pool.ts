/** The lasting connections of an application, with short and with slow transactions. Each client connects again after an error. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import { readPage } from '../manual.ts';
import { POOLER_SECTION } from '../pooler.ts';
import { BINDIR } from '../postgresql.ts';
import { AS_POSTGRES } from '../postgresql-site.ts';
import { HEAL_MS, type Servers } from './servers.ts';

export const PGBOUNCER = '/usr/sbin/pgbouncer';

/** Only a lost host should need this time: it says no farewell. */
const KEEPALIVE_SECONDS = 60;
/** A client hangs if it has had neither an answer nor an error for this time, while others have committed. */
const HANG_MS = 10_000;

/** A slow client nearly always awaits an answer, and sends nothing that could fail. */
const PACES = [
  { workSeconds: 0, pauseSeconds: 0.1 },
  { workSeconds: 0, pauseSeconds: 0.1 },
  { workSeconds: 1, pauseSeconds: 0.01 },
  { workSeconds: 1, pauseSeconds: 0.01 },
];

/** Its arguments are the name, the connection, and the two times of a pace. */
const CLIENT = `export PGPASSWORD=secret PGSSLMODE=disable PGCONNECT_TIMEOUT=5
while true; do
  printf '%s\\n' '\\echo connected' "INSERT INTO pooled SELECT gen_random_uuid() FROM pg_sleep($3) RETURNING id \\\\watch $4" |
    ${BINDIR}/psql -XqAt -v ON_ERROR_STOP=1 "$2" 2>/dev/null | {
    ending=refused
    while read -r line; do
      if [ "$line" = connected ]; then ending=failed; elif [ -n "$line" ]; then echo "$1 $EPOCHREALTIME committed $line"; fi
    done
    echo "$1 $EPOCHREALTIME $ending"
  }
  sleep 0.25
done`;

/** The settings of the guide, with the places and the database of the judge. */
function formatPooler(address: string): string {
  const guide = /pgbouncer.ini <<'END'\n(.*?)^END/ms.exec(readPage(POOLER_SECTION))?.[1];
  assert.ok(guide, 'the guide has no settings of PgBouncer');

  const settings = guide
    .replace(/^shop = .*/m, `postgres = host=${address}`)
    .replace(/^listen_addr = .*/m, 'listen_addr = 127.0.0.1')
    .replace(/^auth_file = .*/m, 'auth_file = /etc/judge-users');
  return `${settings}unix_socket_dir =\n`;
}

interface Outcome {
  readonly client: string;
  readonly time: number;
  /** `failed` is a transaction, `refused` a connection. */
  readonly kind: 'committed' | 'failed' | 'refused';
  readonly id: string | undefined;
}

export interface Verdict {
  readonly route: string;
  readonly failed: number;
  readonly hanging: number;
  /** The longest time without a commit of any client. */
  readonly waitMs: number;
}

export const formatVerdicts = (verdicts: readonly Verdict[]): string =>
  verdicts
    .map(
      ({ route, failed, hanging, waitMs }) =>
        `${route}: ${failed} failed, ${hanging} hanging, ${(waitMs / 1000).toFixed(1)} s without a commit`,
    )
    .join('; ');

/** The pairs of neighbours among rising times. */
const listGaps = (times: readonly number[]) => times.slice(1).map((end, i) => ({ begin: times[i], end }));

export class Pool {
  readonly #servers: Servers;
  readonly #file: string;
  /** The names of the clients, by their route. */
  readonly #routes = new Map<string, readonly string[]>();

  constructor(servers: Servers) {
    this.#servers = servers;
    this.#file = servers.locate('pool');
  }

  /** Without an address that follows the primary, each client searches it. PgBouncer cannot do that. */
  async start(primary: string, address: string | undefined): Promise<void> {
    const { hosts, client, nodes } = this.#servers;
    await this.#servers.query(
      primary,
      'CREATE TABLE pooled (id uuid); GRANT INSERT, SELECT ON pooled TO shop',
    );
    writeFileSync(this.#file, '');
    writeFileSync(this.#servers.locate('pool-client'), `${CLIENT} >>${this.#file}`);

    const target = address ?? `${nodes.join()} target_session_attrs=primary`;
    const keepalives = `keepalives_idle=${KEEPALIVE_SECONDS} keepalives_interval=2 keepalives_count=3 tcp_user_timeout=${1000 * KEEPALIVE_SECONDS}`;
    await this.#startClients('direct', `host=${target} ${keepalives}`);
    if (address === undefined) return;

    await hosts.writeFile('/etc/judge-users', '"shop" "secret"\n');
    await hosts.writeFile('/etc/judge-pooler.ini', formatPooler(address));
    await hosts.execute(
      client,
      `systemd-run -q --slice=pool --uid=postgres ${PGBOUNCER} /etc/judge-pooler.ini`,
    );
    await this.#startClients('PgBouncer', 'host=127.0.0.1 port=6432');
  }

  async stop(): Promise<void> {
    await this.#servers.hosts.execute(this.#servers.client, 'systemctl stop pool.slice');
  }

  async #startClients(route: string, connection: string): Promise<void> {
    const { hosts, client } = this.#servers;
    const names = PACES.map((_, i) => `${route}-${i}`);
    for (const [i, { workSeconds, pauseSeconds }] of PACES.entries())
      await hosts.execute(
        client,
        `systemd-run -q --slice=pool bash ${this.#servers.locate('pool-client')} ${names[i]} 'user=shop dbname=postgres ${connection}' ${workSeconds} ${pauseSeconds}`,
      );
    this.#routes.set(route, names);
  }

  #readOutcomes(): readonly Outcome[] {
    const lines = readFileSync(this.#file, 'utf8').matchAll(/^(\S+) ([\d.]+) (\w+)(?: (\S+))?\n/gm);
    return [...lines]
      .map(([, client, seconds, kind, id]) => ({ client, time: 1000 * Number(seconds), kind, id }) as Outcome)
      .sort((left, right) => left.time - right.time);
  }

  /** Until each client has committed again. */
  async waitForAll(): Promise<void> {
    const begin = Date.now();
    const haveAllCommitted = async (): Promise<boolean> => {
      await wait(1500);
      const commits = this.#readOutcomes().filter(({ kind, time }) => kind === 'committed' && time > begin);
      return new Set(commits.map(({ client }) => client)).size === PACES.length * this.#routes.size;
    };
    await waitUntil('all clients of the pool commit', haveAllCommitted, HEAL_MS);
  }

  /** Judges the time since `begin`, when all clients were well. */
  async judge(begin: number): Promise<readonly Verdict[]> {
    await this.waitForAll();
    const outcomes = this.#readOutcomes().filter(({ time }) => time > begin);
    const commits = outcomes.filter(({ kind }) => kind === 'committed');
    const listSilences = (selected: readonly Outcome[]) =>
      listGaps([begin, ...selected.map(({ time }) => time)]);

    // While the database is down, no client can have an answer. So only the seconds with a commit of another client count.
    const countServedMs = ({ begin, end }: { begin: number; end: number }): number => {
      const during = commits.filter(({ time }) => begin < time && time < end);
      return 1000 * new Set(during.map(({ time }) => Math.floor(time / 1000))).size;
    };
    const hangs = (name: string): boolean =>
      listSilences(outcomes.filter(({ client }) => client === name)).some(
        silence => silence.end - silence.begin > HANG_MS && countServedMs(silence) > HANG_MS,
      );

    return [...this.#routes].map(([route, names]) => {
      const pauses = listSilences(commits.filter(({ client }) => names.includes(client)));
      return {
        route,
        failed: outcomes.filter(({ client, kind }) => kind === 'failed' && names.includes(client)).length,
        hanging: names.filter(hangs).length,
        waitMs: Math.max(...pauses.map(({ begin, end }) => end - begin)),
      };
    });
  }

  async countMissing(primary: string): Promise<number> {
    const confirmed = this.#readOutcomes().flatMap(({ id }) => id ?? []);

    // The rows of ten minutes are too many for the output of a command.
    const file = this.#servers.locate('pooled-rows');
    await this.#servers.hosts.execute(primary, `${AS_POSTGRES} psql -XAtc 'TABLE pooled' >${file}`);
    const present = new Set(readFileSync(file, 'utf8').split('\n'));
    return confirmed.filter(id => !present.has(id)).length;
  }
}
