/** Real servers of PostgreSQL on loopback under the real agent. The test plays the cluster: it has the CIB and the attributes, and calls the actions. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { awaitAs, findAccount, isRoot } from '../../src/agents/account.ts';
import { listFolder, readText } from '../../src/agents/files.ts';
import { sectionOf } from '../../src/core/cib/sections.ts';
import { createRecordWrite, listRecordedNodes, readRecord } from '../../src/core/replication/record.ts';
import { runAction } from '../../src/postgresql/agent.ts';
import { findInstance, type Instance } from '../../src/postgresql/instance.ts';
import { listKept } from '../../src/postgresql/kept-folders.ts';
import { runProgram } from '../../src/postgresql/programs.ts';
import { PSQL } from '../../src/postgresql/queries.ts';
import { listServerProcesses } from '../../src/postgresql/server.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import { killAll } from '../../src/system/kill-all.ts';
import { AgentCluster } from '../support/clusters/agent-cluster.ts';

const BINDIR =
  process.env.POSTGRESQL_BINDIR ?? `/usr/lib/postgresql/${listFolder('/usr/lib/postgresql').at(-1)}/bin`;
const USER = isRoot() ? 'postgres' : userInfo().username;

export const REQUIRES_POSTGRESQL = {
  skip: !existsSync(join(BINDIR, 'postgres')) && 'PostgreSQL is not installed',
};

export const REQUIRES_POSTGRESQL_17 = {
  skip:
    !existsSync(join(BINDIR, 'pg_createsubscriber')) && 'POSTGRESQL_BINDIR names no PostgreSQL 17 or newer',
};

export async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

export class Host {
  readonly attributes = new Map<string, string>();
  readonly site: Site;
  readonly name: string;
  readonly folder: string;
  readonly port: number;
  readonly parameters: { pgdata: string; bindir: string; user: string };
  readonly instance: Instance;
  isStarted = false;

  constructor(site: Site, name: string, port: number) {
    this.site = site;
    this.name = name;
    this.port = port;
    this.folder = join(site.folder, name);
    const { uid, gid } = findAccount(USER) ?? assert.fail(USER);
    mkdirSync(this.folder);
    chownSync(this.folder, uid, gid);
    this.parameters = { pgdata: join(this.folder, 'data'), bindir: BINDIR, user: USER };
    this.instance = findInstance(this.parameters) as Instance;
  }

  /** All servers share one host, so each keeps its port in a file beside its data. */
  async install({ hasData }: { readonly hasData: boolean }): Promise<void> {
    const settings = `port = ${this.port}\nlisten_addresses = '127.0.0.1'\nunix_socket_directories = '${this.folder}'\nshared_buffers = 2MB\nwal_keep_size = 8MB\nmin_wal_size = 2MB\nwal_sender_timeout = 10min\n${this.site.settings}\n`;
    writeFileSync(join(this.folder, 'host.conf'), settings);
    if (hasData) {
      runProgram(
        this.instance,
        [
          'initdb',
          '--no-sync',
          '--wal-segsize=1',
          '--auth-local=peer',
          '--auth-host=reject',
          this.instance.data,
        ],
        { timeoutMs: 0 },
      );
      appendFileSync(join(this.instance.data, 'postgresql.conf'), "include '../host.conf'\n");
    }
    await performSetup({
      ...this.parameters,
      access: { password: 'secret', address: '127.0.0.1', peers: ['127.0.0.1'] },
    });
  }

  get state(): string {
    return this.attributes.get('db-state') ?? '';
  }

  get score(): string | undefined {
    return this.attributes.get('master-db');
  }

  run(action: string, meta: Record<string, string> = {}, onSettled?: (pids?: readonly number[]) => void) {
    const allMeta = { on_node: this.name, notify: 'true', promoted_max: '1', timeout: '240000', ...meta };
    const environment = Object.fromEntries([
      ...Object.entries({ ...this.parameters, strict: String(this.site.isStrict) }).map(([name, value]) => [
        `OCF_RESKEY_${name}`,
        value,
      ]),
      ...Object.entries(allMeta).map(([name, value]) => [`OCF_RESKEY_CRM_meta_${name}`, value]),
    ]);
    return runAction(
      action,
      { ...environment, OCF_RESOURCE_INSTANCE: 'db', HA_RSCTMP: join(this.folder, 'run') },
      async request => this.site.answer(this, request),
      onSettled,
    );
  }

  async perform(action: string, meta?: Record<string, string>): Promise<void> {
    assert.equal(await this.run(action, meta), 0, `${action} on ${this.name}`);
    this.isStarted = action !== 'stop';
  }

  monitor() {
    return this.run('monitor', { interval: '2000' });
  }

  sql(input: string, timeoutMs = 120_000): string {
    return runProgram(this.instance, [...PSQL, `host=${this.folder} port=${this.port} dbname=postgres`], {
      input,
      timeoutMs,
    }).trim();
  }

  /** Runs pg_ctl as a person would. */
  control(action: 'start' | 'stop' | 'promote'): void {
    const { data, log } = this.instance;
    runProgram(this.instance, ['pg_ctl', action, '-t', '180', '-D', data, '-l', log], { timeoutMs: 0 });
  }

  /** Runs a script in the folder of the host, under the account of the database. */
  shell(script: string): string {
    return runProgram(
      this.instance,
      ['/bin/sh', '-ec', `cd ${this.folder}; PATH=${BINDIR}:$PATH; ${script}`],
      { timeoutMs: 0 },
    ).trim();
  }

  /** The options with which a program of PostgreSQL connects to this server. */
  get address(): string {
    return `-h ${this.folder} -p ${this.port}`;
  }

  /** Stores a person's decision, as the scripts of the shell do. */
  decide(store: (instance: Instance) => void): Promise<void> {
    return awaitAs(this.instance.account, () => store(this.instance));
  }

  async crash(): Promise<void> {
    await awaitAs(this.instance.account, () => killAll(() => listServerProcesses(this.instance)));
    // The first process of a container can be slow to reap the owner of this lock.
    rmSync(join(this.folder, `.s.PGSQL.${this.port}.lock`), { force: true });
  }

  async losePower(): Promise<void> {
    await this.crash();
    rmSync(join(this.folder, 'run'), { recursive: true });
    this.attributes.clear();
    this.isStarted = false;
  }
}

export class Site extends AgentCluster<Host> {
  readonly folder = mkdtempSync(join(tmpdir(), 'pg-'));
  /** Further lines for the postgresql.conf of each host. */
  settings = '';
  isStrict = false;

  constructor(names: readonly string[]) {
    super(names);
    chmodSync(this.folder, 0o755);
  }

  /** The primary and the standby of the record. */
  get recorded(): string {
    const record = readRecord(sectionOf(this.cib, 'crm_config') ?? this.cib, 'db');
    return record === undefined ? '' : listRecordedNodes(record).join(' ');
  }

  /** As a takeover does. */
  recordPrimary(host: Host): void {
    const properties = sectionOf(this.cib, 'crm_config') ?? this.cib;
    const { system, generation } = readRecord(properties, 'db') ?? assert.fail('no record');
    const record = { system, generation: generation + 1, primary: host.name };
    this.answer(host, { kind: 'cib', ...createRecordWrite(properties, 'db', record) });
  }

  /** Runs the monitors of the started hosts, none of which may fail. */
  async monitorUntil(condition: () => boolean): Promise<void> {
    const describe = () =>
      this.hosts
        .map(({ name, state, instance }) => `${name}: ${state}\n${readText(instance.log)?.slice(-1200)}`)
        .join('\n');
    for (const end = Date.now() + 180_000; Date.now() < end; await wait(400)) {
      for (const host of this.hosts)
        if (host.isStarted) assert.match(String(await host.monitor()), /^[08]$/, describe());
      if (condition()) return;
    }
    assert.fail(`never: ${condition}\n${describe()}`);
  }

  settle(): Promise<void> {
    return this.monitorUntil(() =>
      this.hosts.every(
        ({ isStarted, state, score }) =>
          !isStarted || (/^(?:primary|(?:synchronous )?standby)$/.test(state) && Number(score) > 0),
      ),
    );
  }

  async promote(host: Host): Promise<void> {
    await this.monitorUntil(() => Number(host.score) > 0);
    await host.perform('promote');
  }
}

/** The first host is the primary, with the table `t`, and the second its synchronous standby. */
export async function createSite(
  context: TestContext,
  names: readonly string[],
  prepare?: (site: Site) => void,
): Promise<Site> {
  const site = new Site(names);
  prepare?.(site);
  context.after(async () => {
    for (const host of site.hosts) await host.run('stop', { timeout: '1' });
    rmSync(site.folder, { recursive: true });
  });
  for (const name of names) {
    const host = new Host(site, name, await findFreePort());
    await host.install({ hasData: site.hosts.push(host) === 1 });
    assert.equal(await host.run('monitor'), 7);
  }
  const [first = assert.fail(), ...others] = site.hosts;
  await first.perform('start');
  await site.promote(first);
  first.sql('CREATE TABLE t (id int)');
  for (const host of others) {
    await host.perform('start');
    await site.settle();
  }
  return site;
}

export type Hosts = [Host, Host, Host];

export const readRows = (host: Host): string =>
  host.sql("SELECT string_agg(id::text, ' ' ORDER BY id) FROM t");
export const awaitRows = (host: Host, rows: string) => host.site.monitorUntil(() => readRows(host) === rows);
export const insert = (host: Host, id: number) => host.sql(`INSERT INTO t VALUES (${id})`);
export const listKinds = (host: Host) => listKept(host.instance).map(path => basename(path).split('-')[2]);
