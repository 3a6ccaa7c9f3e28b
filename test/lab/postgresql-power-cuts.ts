/** Cuts the power in each step of a promotion, a rewind and a copy, on two nodes with pgbench running. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { formatBreakpoint, formatWaitForBreakpoint, installBreakpoints } from './breakpoints.ts';
import { waitUntil } from './hosts.ts';
import { DATA, formatClient, SLOW_MS } from './postgresql.ts';
import { AS_POSTGRES, type DatabaseSite } from './postgresql-site.ts';

const STEPS = {
  'promotion: the record has changed': 'pg_ctl exec promote',
  'promotion: the new timeline has a WAL file': 'postgres unlink standby.signal',
  'promotion: the new timeline has a history': 'postgres unlink pg_wal/RECOVERYHISTORY',
  'promotion: the server accepts writes': '* unlink */PostgreSQL-*/stamp',
  'rewind: the WAL is copied': '* rename */kept-*-wal',
  'rewind: the server has stopped': '* rename */unusable',
  'rewind: the files are half changed': 'pg_rewind unlink *',
  'rewind: the recovery begins': 'postgres rename backup_label.old',
  'copy: the files arrive': 'pg_basebackup mkdir */base/5',
  'copy: all files have arrived': '* rename */kept-*-data',
  'copy: the old folder has moved': `* rename ${DATA}`,
  'copy: the recovery begins': 'postgres rename backup_label.old',
} as const;

type Step = keyof typeof STEPS;

/** After a crash of the primary, its successor loses the power at each step of `promotion`, and then the old primary at each of `repair`. */
interface Failover {
  readonly promotion?: readonly Step[];
  readonly repair?: readonly Step[];
}

export const listSteps = (kind: 'promotion' | 'rewind' | 'copy'): readonly Step[] =>
  (Object.keys(STEPS) as Step[]).filter(step => step.startsWith(kind));

export class PowerCuts {
  readonly #site: DatabaseSite;
  readonly #cutPower: (host: string) => Promise<unknown>;

  /** The fencing switches a host on again. */
  constructor(site: DatabaseSite, cutPower: (host: string) => Promise<unknown>) {
    this.#site = site;
    this.#cutPower = cutPower;
  }

  installLibrary(): Promise<void> {
    return installBreakpoints(this.#site.hosts, this.#site.nodes);
  }

  /** A unit of `scale` has 15 MB. `rate` counts transactions per second. */
  async startLoad({ scale, rate }: { readonly scale: number; readonly rate: number }): Promise<void> {
    const { client, hosts } = this.#site;
    await client.start();
    await this.#site.run(hosts.names.at(-1) ?? '', formatClient(`pgbench -i -I dtGp -s ${scale}`, 60));
    await client.repeat('pgbench', `${formatClient(`pgbench -n -c 2 -R ${rate} -T 3600`, 10)}; sleep 1`);
    await this.#site.run('node1', `${AS_POSTGRES} psql -c CHECKPOINT; du -sh ${DATA}/base`);
  }

  async failOver({ promotion = [], repair = [] }: Failover): Promise<void> {
    const [primary, standby] = await this.#site.expectWhole();
    await this.#setBreakpoint(standby, promotion[0]);
    await this.#setBreakpoint(primary, repair[0]);
    // The standby lacks the last WAL, so the primary will need a rewind.
    await this.#site.run(
      primary,
      `pid=$(head -n 1 ${DATA}/postmaster.pid); kill -STOP $(pgrep -P $pid -f 'walsender pacemaker')
      ${AS_POSTGRES} psql -qc 'SET synchronous_commit = local' -c 'CREATE TABLE t (); DROP TABLE t'
      kill -KILL $pid $(pgrep -P $pid) || true`,
    );
    await this.#cutAtEach(standby, promotion);
    await this.#cutAtEach(primary, repair);
    await this.#site.expectWhole();
  }

  /** Each transaction of pgbench adds one amount to two tables. */
  async expectConsistentCopies(): Promise<void> {
    const sql =
      'SELECT (SELECT sum(abalance) FROM pgbench_accounts) = sum(delta), count(*) FROM pgbench_history';
    for (const node of this.#site.nodes)
      assert.match(await this.#site.run(node, `${AS_POSTGRES} psql shop -Atc '${sql}'`), /^t\|/);
    console.log(`${this.#site.client.readWrites().length} confirmed writes`);
  }

  #setBreakpoint(host: string, step: Step | undefined): Promise<string> {
    return this.#site.hosts.execute(host, `${formatBreakpoint(step && STEPS[step])}; sync /var/lib /tmp`);
  }

  async #cutAtEach(host: string, steps: readonly Step[]): Promise<void> {
    const { hosts, pauseMs } = this.#site;
    for (const [i, step] of steps.entries()) {
      const isReached = () =>
        hosts.execute(host, formatWaitForBreakpoint({ pauseSeconds: 1 })).then(
          () => true,
          () => wait(pauseMs, false),
        );
      await waitUntil(`${host} is at "${step}"`, isReached, 3 * SLOW_MS);
      await this.#setBreakpoint(host, steps[i + 1]);
      await this.#cutPower(host);
      console.log(`${new Date().toISOString()} ${host} has lost its power at "${step}"`);
    }
  }
}
