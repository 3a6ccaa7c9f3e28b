/** Real servers of MariaDB on loopback under the real agent. The test plays the cluster, and promotes by the scores. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { createConnection } from 'mariadb';
import { findAccount, isRoot } from '../../src/agents/account.ts';
import { readText } from '../../src/agents/files.ts';
import { sectionOf } from '../../src/core/cib/sections.ts';
import { createRecordWrite, findRecord } from '../../src/core/replication/record.ts';
import { MARIADB_AGENT } from '../../src/databases/mariadb/agent/agent.ts';
import { RunFolder } from '../../src/databases/mariadb/agent/context.ts';
import { killServer } from '../../src/databases/mariadb/agent/server-process.ts';
import { adoptData, readStamp, writeStamp } from '../../src/databases/mariadb/data-folder.ts';
import { findInstance } from '../../src/databases/mariadb/instance.ts';
import { spawnProgram } from '../../src/databases/mariadb/programs.ts';
import { writeSideFile } from '../../src/databases/mariadb/side-files.ts';
import { isInstalled } from '../../src/databases/programs.ts';
import { sendSignal } from '../../src/system/process-table.ts';
import { waitUntil } from '../../src/system/wait-until.ts';
import { findFreePort } from '../postgresql/site.ts';
import { AgentCluster } from '../support/clusters/agent-cluster.ts';

const USER = isRoot() ? 'nobody' : userInfo().username;

const SMALL_SERVER = `innodb-buffer-pool-size=16M
innodb-log-file-size=8M
innodb-log-buffer-size=2M
innodb-use-native-aio=0
innodb-buffer-pool-load-at-startup=0
key-buffer-size=1M
aria-pagecache-buffer-size=4M
skip-name-resolve`;

const missing = ['mariadbd', 'mariadb-backup'].find(program => !isInstalled(program));
export const needsMariaDb = missing !== undefined && `${missing} is not installed`;

function giveToServer(folder) {
  const { uid, gid } = findAccount(USER);
  execFileSync('chown', ['-R', `${uid}:${gid}`, folder]);
}

let installedFolder: string | undefined;

/** The data of a new host. They are created once, since that takes seconds. */
function installOnce() {
  if (installedFolder !== undefined) return join(installedFolder, 'data');
  installedFolder = mkdtempSync(join(tmpdir(), 'mariadb-new-'));
  process.on('exit', () => rmSync(installedFolder, { recursive: true }));

  writeFileSync(join(installedFolder, 'my.cnf'), `[mysqld]\n${SMALL_SERVER}\ntmpdir=${installedFolder}\n`);
  const words = [
    `--defaults-file=${installedFolder}/my.cnf`,
    `--datadir=${installedFolder}/data`,
    '--skip-test-db',
  ];
  execFileSync('mariadb-install-db', [...words, '--auth-root-authentication-method=normal'], {
    stdio: 'pipe',
  });
  return join(installedFolder, 'data');
}

export class Host {
  readonly attributes = new Map<string, string>();
  readonly site: Site;
  /** An address on loopback, since the replicas connect to the name of the node. */
  readonly name: string;
  readonly port: number;
  readonly folder: string;
  readonly parameters: Record<string, string>;
  isStarted = false;

  constructor(site, name, { port, copyPort, settings }) {
    const folder = join(site.folder, name);
    Object.assign(this, { site, name, port, folder });
    this.parameters = {
      config: join(folder, 'my.cnf'),
      datadir: join(folder, 'data'),
      socket: join(folder, 'socket'),
      log: join(folder, 'error.log'),
      user: USER,
      copy_port: String(copyPort),
    };

    mkdirSync(folder);
    const own = `bind-address=${name}\nport=${port}\ntmpdir=${folder}`;
    writeFileSync(this.parameters.config, `[mysqld]\n${SMALL_SERVER}\n${own}\n${settings}\n`);
    this.reinstall();
    giveToServer(folder);
    writeSideFile(this.instance, 'secret', 'ab'.repeat(32));
  }

  get instance() {
    return findInstance(this.parameters);
  }

  get state(): string {
    return this.attributes.get('db-state') ?? '';
  }

  get score(): number {
    return Number(this.attributes.get('master-db')) || 0;
  }

  get report() {
    return JSON.parse(this.attributes.get('db-report') ?? '{}');
  }

  get runFolder() {
    return new RunFolder(join(this.folder, 'run/MariaDB-db'));
  }

  get log(): string {
    return readText(this.parameters.log) ?? '';
  }

  /** Gives the host the data of a new installation. */
  reinstall() {
    rmSync(this.parameters.datadir, { recursive: true, force: true });
    cpSync(installOnce(), this.parameters.datadir, { recursive: true });
    this.giveFolder();
  }

  giveFolder() {
    giveToServer(this.parameters.datadir);
  }

  async run(action, meta = {}) {
    const allMeta = { on_node: this.name, notify: 'true', promoted_max: '1', timeout: '120000', ...meta };
    const environment = Object.fromEntries([
      ...Object.entries({ ...this.parameters, ...this.site.parameters }).map(([name, value]) => [
        `OCF_RESKEY_${name}`,
        value,
      ]),
      ...Object.entries(allMeta).map(([name, value]) => [`OCF_RESKEY_CRM_meta_${name}`, value]),
    ]);
    const variables = { ...environment, OCF_RESOURCE_INSTANCE: 'db', HA_RSCTMP: join(this.folder, 'run') };
    const answer = async request => this.site.answer(this, request);
    const result = await MARIADB_AGENT.runAction(action, variables, answer, () => {}).catch(error => [
      1,
      error.message,
    ]);
    const [status, reason] = [result].flat();
    this.exitReason = reason;
    return status;
  }

  async perform(action, meta = {}) {
    const status = await this.run(action, meta);
    assert.equal(status, 0, `${action} on ${this.name}: ${this.exitReason}\n${this.site.describe()}`);
    this.isStarted = action !== 'stop';
  }

  monitor() {
    return this.run('monitor', { interval: '2000' });
  }

  /** The application connects by TCP, and root by the socket. */
  async connect(user = 'shop') {
    const place =
      user === 'root' ? { socketPath: this.parameters.socket } : { host: this.name, port: this.port };
    const connection = await createConnection({
      ...place,
      user,
      multipleStatements: true,
      bigIntAsNumber: true,
      connectTimeout: 20_000,
    });
    connection.on('error', () => {});
    return connection;
  }

  async query(statements, user = 'root') {
    const connection = await this.connect(user);
    try {
      return await connection.query(statements);
    } finally {
      await connection.end().catch(() => {});
    }
  }

  async readValue(statement) {
    return Object.values((await this.query(statement))[0]).at(-1);
  }

  async listOrders(): Promise<number[]> {
    return (await this.query('SELECT id FROM shop.orders ORDER BY id')).map(({ id }) => id);
  }

  /** Each order is one commit, and the site records it when it is confirmed. */
  async order(count = 1) {
    const connection = await this.connect();
    try {
      for (let i = 0; i < count; i += 1) {
        const id = this.site.nextId++;
        await connection.query(`INSERT INTO shop.orders VALUES (${id})`);
        this.site.confirmed.push(id);
      }
    } finally {
      await connection.end().catch(() => {});
    }
  }

  /** Returns when the commit waits for a standby. The result has the outcome that its client gets. */
  async beginOrder() {
    const outcome = this.order().then(
      () => 'confirmed',
      () => 'failed',
    );
    const isWaiting = async () =>
      (await this.readValue("SHOW STATUS LIKE 'Rpl_semi_sync_master_wait_sessions'")) !== '0';
    for (const end = Date.now() + 20_000; !(await isWaiting()); await wait(20))
      assert.ok(Date.now() < end, 'the commit waits');
    return { outcome };
  }

  /** As a dump does. The replica still receives and confirms. */
  async holdApplier() {
    const connection = await this.connect('root');
    await connection.query('LOCK TABLES shop.orders READ');
    return () => connection.end().catch(() => {});
  }

  /** Starts the server as its unit would, for the time of `work`. */
  async runByHand(work) {
    const { config, datadir, socket } = this.parameters;
    const words = [`--defaults-file=${config}`, `--datadir=${datadir}`, `--socket=${socket}`];
    const server = spawnProgram(this.instance, ['mariadbd', ...words], { stdio: 'ignore' });
    const ended = once(server, 'exit');
    try {
      await waitUntil(() => this.query('DO 0').catch(() => false), 60_000);
      await work();
    } finally {
      server.kill();
      await ended;
    }
  }

  signal(name) {
    sendSignal(this.runFolder.state.server.pid, name);
  }

  /** The monitor notices the crash, and the cluster stops the resource. */
  async crash() {
    await killServer(this.runFolder.state.server);
    assert.equal(await this.monitor(), 7);
    await this.perform('stop');
  }

  /** As the cluster does after a failed monitor of the primary. */
  async recover() {
    for (const action of ['demote', 'stop', 'start']) await this.perform(action);
  }

  async losePower() {
    await killServer(this.runFolder.state.server);
    this.runFolder.clear();
    this.attributes.clear();
    this.isStarted = false;
  }

  /** It stays connected, and gets no actions, until the returned function is called. */
  freeze() {
    this.signal('SIGSTOP');
    this.isStarted = false;
    return () => {
      this.signal('SIGCONT');
      this.isStarted = true;
    };
  }

  get copyCount(): number {
    return this.log.match(/the copy from \S+ is complete/g)?.length ?? 0;
  }

  /** Lets a time of the agent lie further in the past. */
  backdate(key, seconds) {
    const value = this.runFolder.state[key];
    this.runFolder.update({
      [key]: typeof value === 'number' ? value - seconds : { ...value, since: value.since - seconds },
    });
  }
}

export class Site extends AgentCluster<Host> {
  readonly folder = mkdtempSync(join(tmpdir(), 'mariadb-'));
  /** For all hosts, such as `strict`. */
  parameters: Record<string, string> = {};
  readonly confirmed: number[] = [];
  nextId = 1;

  get record() {
    return findRecord(this, 'db');
  }

  get started(): readonly Host[] {
    return this.hosts.filter(({ isStarted }) => isStarted);
  }

  get primary(): Host {
    return this.hosts.find(({ name }) => name === this.record.primary);
  }

  get standby(): Host {
    return this.hosts.find(({ name }) => name === this.record.standby);
  }

  get third(): Host {
    return this.hosts.find(host => host !== this.primary && host !== this.standby);
  }

  describe() {
    return this.hosts.map(({ name, state, log }) => `== ${name}: ${state}\n${log.slice(-2500)}`).join('\n');
  }

  /** As a set-up or a takeover does. */
  choose(host, domain = this.record.system) {
    const record = {
      system: String(domain),
      generation: (this.record?.generation ?? 0) + 1,
      primary: host.name,
    };
    this.answer(host, { kind: 'cib', ...createRecordWrite(sectionOf(this.cib, 'crm_config'), 'db', record) });
  }

  /** All hosts get it at the same time. */
  async notify(event, nodes = {}, hosts = this.started) {
    const [type, operation] = event.split('-');
    const names = Object.entries(nodes).map(([name, host]) => [`notify_${name}_uname`, host.name]);
    const meta = { notify_type: type, notify_operation: operation, ...Object.fromEntries(names) };
    await Promise.all(hosts.map(host => host.perform('notify', meta)));
  }

  async promote(host) {
    await this.notify('pre-promote', { promote: host });
    await host.perform('promote');
    await this.notify('post-promote', { promote: host });
  }

  /** Promotes the copy with the highest score, if one is positive. */
  async elect() {
    for (const host of [...this.started, ...this.started]) await host.monitor();
    const [winner] = this.started
      .filter(({ score }) => score > 0)
      .toSorted((left, right) => right.score - left.score);
    if (winner !== undefined) await this.promote(winner);
    return winner;
  }

  async switchTo(successor) {
    const { primary } = this;
    await this.notify('pre-demote', { promote: successor }, [primary, successor]);
    await primary.perform('demote');
    await this.promote(successor);
  }

  /** Runs the monitors of these hosts, none of which may fail. */
  async monitorUntil(condition, hosts = this.started, patienceMs = Number(process.env.PATIENCE ?? 120_000)) {
    for (const end = Date.now() + patienceMs; Date.now() < end; await wait(100)) {
      for (const host of hosts) {
        const status = await host.monitor();
        if (status !== 0 && status !== 8)
          assert.fail(`the monitor of ${host.name}: ${host.exitReason}\n${this.describe()}`);
      }
      if (await condition()) return;
    }
    assert.fail(`never: ${condition}\n${this.describe()}`);
  }

  /** Until the record names a standby, and all started hosts have applied all. */
  settle() {
    return this.monitorUntil(async () => {
      const states = this.started.map(({ state }) => state);
      if (
        !states.every(state => /^(?:primary|synchronous standby|standby)$/.test(state)) ||
        !this.standby?.isStarted
      )
        return false;
      const positions = await Promise.all(
        this.started.map(host => host.readValue('SELECT @@gtid_binlog_pos')),
      );
      return new Set(positions).size === 1;
    });
  }

  /** Each confirmed order is on the primary, and all copies are equal. */
  async assertWhole() {
    await this.settle();
    const orders = await this.primary.listOrders();
    assert.deepEqual(
      this.confirmed.filter(id => !orders.includes(id)),
      [],
      'lost orders',
    );
    for (const host of this.started)
      assert.deepEqual(await host.listOrders(), orders, `the copy of ${host.name}`);
  }
}

/** Each host has a new installation, and nothing runs. */
export async function createHosts(context, { count = 2, settings = '', parameters = {} } = {}) {
  const names = Array.from({ length: count }, (_, i) => `127.0.0.${21 + i}`);
  const site = Object.assign(new Site(names), { parameters });
  chmodSync(site.folder, 0o755);
  context.after(async () => {
    for (const host of site.hosts) {
      const server = host.runFolder.state?.server;
      if (server !== undefined) await killServer(server);
      await host.run('stop');
    }
    rmSync(site.folder, { recursive: true });
  });

  for (const name of names)
    site.hosts.push(
      new Host(site, name, { port: await findFreePort(), copyPort: await findFreePort(), settings }),
    );
  return site;
}

/** The first host is the primary, and all have ten orders. */
export async function createSite(context, { parameters = {}, ...setting } = {}) {
  const site = await createHosts(context, setting);
  const [first] = site.hosts;
  site.choose(first, adoptData(first.instance));
  // All hosts have the same new installation, so they can do without the seconds of a real copy.
  for (const { instance } of site.hosts) writeStamp(instance, readStamp(first.instance));
  for (const host of site.hosts) await host.perform('start');
  await site.monitorUntil(() => first.score > 0);
  await site.promote(first);

  await first.query(
    'CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY); CREATE USER shop; GRANT ALL ON shop.* TO shop',
  );
  await first.order(10);
  site.parameters = parameters;
  await site.settle();
  return site;
}

/** Whether the promise is still open after that time. */
export const isPending = (promise, ms = 1000) => Promise.race([promise.then(() => false), wait(ms, true)]);
