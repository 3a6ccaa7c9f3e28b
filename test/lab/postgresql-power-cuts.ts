/** Cuts the power in each step of a promotion, a rewind and a copy, on two nodes with pgbench running. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { waitUntil } from './hosts.ts';
import { DATA, formatClient, SLOW_MS } from './postgresql.ts';
import { AS_POSTGRES, type DatabaseSite } from './postgresql-site.ts';

/** A link whose target is a pattern for `PROGRAM CALL ARGUMENT`. */
const BREAKPOINT = '/var/lib/breakpoint';
const REACHED = '/tmp/breakpoint-reached';

/** Some steps last only microseconds. This library holds a process before the call of the breakpoint. */
const LIBRARY = `#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>
static void hold(const char *call, const char *argument) {
  char pattern[256] = "", program[16], event[1024];
  int saved = errno;
  prctl(PR_GET_NAME, program);
  snprintf(event, sizeof event, "%s %s %s", program, call, argument);
  if (readlink("${BREAKPOINT}", pattern, 255) > 0 && !fnmatch(pattern, event, 0))
    for (symlink(pattern, "${REACHED}");;) pause();
  errno = saved;
}
#define NEXT(name) ((typeof(&name))dlsym(RTLD_NEXT, #name))
__attribute__((constructor)) static void begin(int count, char **words) { if (count > 1) hold("exec", words[1]); }
int rename(const char *from, const char *to) { hold("rename", to); return NEXT(rename)(from, to); }
int unlink(const char *path) { hold("unlink", path); return NEXT(unlink)(path); }
int mkdir(const char *path, unsigned mode) { hold("mkdir", path); return NEXT(mkdir)(path, mode); }
`;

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

  /** Only later processes load the library. */
  async installLibrary(): Promise<void> {
    const { hosts, nodes } = this.#site;
    const [built, installed] = [join(hosts.sharedFolder, 'breakpoint.so'), '/usr/lib/breakpoint.so'];
    execFileSync('cc', ['-shared', '-fPIC', '-xc', '-o', built, '-'], { input: LIBRARY });
    const encoded = gzipSync(readFileSync(built)).toString('base64');
    for (const node of nodes)
      await hosts.execute(
        node,
        `echo ${encoded} | base64 -d | gunzip >${installed} && echo ${installed} >/etc/ld.so.preload`,
      );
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
    const pattern = step === undefined ? 'none' : STEPS[step];
    return this.#site.hosts.execute(
      host,
      `ln -sfn '${pattern}' ${BREAKPOINT}; rm -f ${REACHED}; sync /var/lib /tmp`,
    );
  }

  async #cutAtEach(host: string, steps: readonly Step[]): Promise<void> {
    const { hosts, pauseMs } = this.#site;
    for (const [i, step] of steps.entries()) {
      const isReached = () =>
        hosts.execute(host, `timeout 60 sh -c 'until [ -L ${REACHED} ]; do sleep 1; done'`).then(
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
