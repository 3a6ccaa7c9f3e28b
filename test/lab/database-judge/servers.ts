/** A replicated PostgreSQL as its clients see it. Nothing here asks the manager, so each manager gets the same judgement. */
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from '../hosts.ts';
import { POSTGRESQL_VERSION } from '../hosts-root.ts';
import { BINDIR } from '../postgresql.ts';
import { AS_POSTGRES } from '../postgresql-site.ts';

export const HEAL_MS = 180_000;
export const SECOND_DISK = '/srv/second';

export interface Roles {
  readonly primary: string;
  /** Those that stream, the synchronous one first. */
  readonly standbys: readonly string[];
}

export class Servers {
  readonly hosts: Hosts;
  readonly nodes: readonly string[];
  /** The last host. */
  readonly client: string;
  readonly #mounts: string[] = [];

  constructor(hosts: Hosts) {
    this.hosts = hosts;
    this.nodes = hosts.names.slice(0, -1);
    this.client = hosts.names.at(-1);
    chmodSync(hosts.sharedFolder, 0o755);
  }

  locate(name: string): string {
    return join(this.hosts.sharedFolder, name);
  }

  async executeOnNodes(format: (node: string) => string): Promise<void> {
    await Promise.all(this.nodes.map(node => this.hosts.execute(node, `set -e; ${format(node)}`)));
  }

  /** Gives each server two small disks, which outlast a power cut. */
  async addDisks(): Promise<void> {
    for (const disk of this.nodes.flatMap(node => [this.locate(node), this.locate(`${node}-second`)])) {
      execFileSync('mount', ['--mkdir', '-t', 'tmpfs', '-o', 'size=900m,mode=755', 'disk', disk]);
      this.#mounts.push(disk);
    }
    // A host sees the mounts that exist at its boot.
    await this.hosts.control('kill', ...this.nodes);
    await this.hosts.control('boot', ...this.nodes);
    await this.executeOnNodes(
      node => `disk=${this.locate(node)}; mountpoint $disk; chown postgres: $disk-second; ln -s $disk-second ${SECOND_DISK}
      cd /var/lib/postgresql; cp -a ${POSTGRESQL_VERSION}/. $disk; rm -r ${POSTGRESQL_VERSION}; ln -s $disk ${POSTGRESQL_VERSION}`,
    );
  }

  removeDisks(): void {
    for (const disk of this.#mounts.splice(0)) execFileSync('umount', ['--lazy', disk]);
  }

  async query(host: string, sql: string): Promise<readonly string[]> {
    const output = await this.hosts.execute(host, `${AS_POSTGRES} timeout -s KILL 20 psql -XAtq -c "${sql}"`);
    return output.match(/.+/g) ?? [];
  }

  async listPrimaries(): Promise<readonly string[]> {
    const answers = this.nodes.map(node =>
      this.query(node, `SELECT '${node}' WHERE NOT pg_is_in_recovery()`).catch(() => []),
    );
    return (await Promise.all(answers)).flat();
  }

  /** Waits for one primary, from which all others stream. */
  async waitForRoles(isServing = () => true): Promise<Roles> {
    let roles: Roles;
    const isWhole = async (): Promise<boolean> => {
      const [primary, ...rivals] = await this.listPrimaries();
      if (primary === undefined || rivals.length > 0) return false;
      const standbys = await this.query(
        primary,
        "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming' AND application_name LIKE 'node_' ORDER BY sync_state DESC",
      ).catch(() => []);
      roles = { primary, standbys };
      return standbys.length === this.nodes.length - 1 && isServing();
    };
    await waitUntil('the database is whole', async () => (await isWhole()) || wait(1000, false), HEAL_MS);
    return roles;
  }

  /** Also waits for a synchronous standby, and gives the manager the time to record it. */
  async waitForSuccessor(): Promise<Roles> {
    const hasSuccessor = async (): Promise<boolean> => {
      const { primary } = await this.waitForRoles();
      const names = await this.query(primary, "SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'");
      await wait(3000);
      return names.length > 0;
    };
    await waitUntil('a standby is synchronous', hasSuccessor, HEAL_MS);
    return this.waitForRoles();
  }

  /** One for each server, so that the rows of a second primary show as lost. A cancelled commit would look confirmed, hence KILL. */
  async startWriters(): Promise<void> {
    writeFileSync(this.locate('confirmed'), '');
    writeFileSync(
      this.locate('writer'),
      `export PGPASSWORD=secret PGSSLMODE=disable
      for ((id = $2; ; id += ${this.nodes.length})); do
        timeout -s KILL 2 ${BINDIR}/psql -Xq -h $1 -U shop postgres -c "INSERT INTO orders VALUES ($id)" &&
          echo "$id $EPOCHREALTIME" >>${this.locate('confirmed')}
        sleep 0.25
      done >/dev/null 2>&1`,
    );
    for (const [i, node] of this.nodes.entries())
      await this.hosts.execute(this.client, `systemd-run -q bash ${this.locate('writer')} ${node} ${i}`);
  }

  readConfirmed(): readonly { readonly id: string; readonly time: number }[] {
    const lines = readFileSync(this.locate('confirmed'), 'utf8').matchAll(/^(\d+) ([\d.]+)\n/gm);
    return [...lines].map(([, id, seconds]) => ({ id, time: 1000 * Number(seconds) }));
  }

  async countMissing(host: string, confirmed = this.readConfirmed()): Promise<number> {
    const present = new Set(await this.query(host, 'SELECT id FROM orders'));
    return confirmed.filter(({ id }) => !present.has(id)).length;
  }
}
