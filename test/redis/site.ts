/** Real servers of Redis or Valkey on loopback under the real agent. The test plays the cluster, and promotes by the scores. */
import assert from 'node:assert/strict';
import {
  appendFileSync,
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { findAccount, isRoot } from '../../src/agents/account.ts';
import { readText } from '../../src/agents/files.ts';
import { createRecordWrite, getProperties, listNodes, readRecord } from '../../src/core/redis/record.ts';
import { REDIS_AGENT } from '../../src/databases/redis/agent/agent.ts';
import { Client } from '../../src/databases/redis/client.ts';
import { enrolInFiles } from '../../src/databases/redis/enrolment.ts';
import { findInstallation } from '../../src/databases/redis/installation.ts';
import { performRedisJob } from '../../src/databases/redis/steps.ts';
import { killAll } from '../../src/system/kill-all.ts';
import { listProcesses, sendSignal } from '../../src/system/process-table.ts';
import { waitUntil } from '../../src/system/wait-until.ts';
import { findFreePort } from '../postgresql/site.ts';
import { AgentCluster } from '../support/clusters/agent-cluster.ts';

const USER = isRoot() ? 'nobody' : userInfo().username;
const SECRET = 'ab'.repeat(32);

function findProduct(title, name) {
  const program = [
    process.env[`${title.toUpperCase()}_SERVER`],
    `/usr/bin/${name}`,
    `/usr/local/bin/${name}`,
  ].find(path => path && existsSync(path));
  return {
    title,
    program,
    options: { skip: program === undefined && `${title} is not installed`, concurrency: 3 },
  };
}

/** `REDIS_SERVER` and `VALKEY_SERVER` name other programs. */
export const PRODUCTS = [findProduct('Redis', 'redis-server'), findProduct('Valkey', 'valkey-server')];

export class Host {
  readonly attributes = new Map<string, string>();
  readonly site: Site;
  /** An address on loopback, since the replicas connect to the name of the node. */
  readonly name: string;
  readonly port: number;
  readonly folder: string;
  readonly data: string;
  readonly file: string;
  password = 'secret';
  isStarted = false;

  constructor(site, name, port) {
    Object.assign(this, { site, name, port, folder: join(site.folder, name) });
    this.data = join(this.folder, 'data');
    this.file = join(this.folder, 'redis.conf');

    const { uid, gid } = findAccount(USER);
    mkdirSync(this.data, { recursive: true });
    const lines = `bind ${name}\nport ${port}\ndir ${this.data}\nlogfile ${this.folder}/log\nrepl-diskless-sync-delay 0\nrequirepass secret`;
    writeFileSync(this.file, `${lines}\n`);
    for (const path of [this.folder, this.data, this.file]) chownSync(path, uid, gid);
  }

  get parameters() {
    return {
      bin: this.site.program,
      config: this.file,
      user: USER,
      rundir: this.folder,
      port: String(this.port),
    };
  }

  get state(): string {
    return this.attributes.get('db-state') ?? '';
  }

  get score(): number {
    return Number(this.attributes.get('master-db')) || 0;
  }

  get notes() {
    return JSON.parse(readText(join(this.folder, 'run/Redis-db/server.json')));
  }

  runJob(step, values = {}) {
    return performRedisJob({
      program: 'redis',
      step,
      parameters: this.parameters,
      salt: '',
      values: { secret: SECRET, ...values },
    });
  }

  run(action, meta = {}) {
    const allMeta = { on_node: this.name, notify: 'true', promoted_max: '1', timeout: '120000', ...meta };
    const environment = Object.fromEntries([
      ...Object.entries(this.parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
      ...Object.entries(allMeta).map(([name, value]) => [`OCF_RESKEY_CRM_meta_${name}`, value]),
    ]);
    return REDIS_AGENT.runAction(
      action,
      { ...environment, OCF_RESOURCE_INSTANCE: 'db', HA_RSCTMP: join(this.folder, 'run') },
      async request => this.site.answer(this, request),
      () => {},
    );
  }

  async perform(action, meta = {}) {
    assert.equal(await this.run(action, meta), 0, `${action} on ${this.name}`);
    this.isStarted = action !== 'stop';
  }

  monitor() {
    return this.run('monitor', { interval: '5000' });
  }

  connect() {
    return Client.open([{ host: this.name, port: this.port }], { user: 'default', password: this.password });
  }

  async send(...words) {
    using client = await this.connect();
    return await client.send(...words);
  }

  /** Returns when the connected replicas have the keys. */
  async addKeys(prefix, count = 100) {
    using client = await this.connect();
    await client.send('MSET', ...Array.from({ length: count }, (_, i) => [`${prefix}${i}`, 'paid']).flat());
    await client.send('WAIT', (await client.readInfo()).connected_slaves, '4000');
  }

  async crash() {
    const { pid } = this.notes;
    const family = listProcesses().flatMap(entry =>
      entry.pid === pid || entry.parent === pid ? entry.pid : [],
    );
    await killAll(() =>
      listProcesses().filter(entry => family.includes(entry.pid) && entry.state !== 'ended'),
    );
    assert.equal(await this.monitor(), 7);
    this.isStarted = false;
  }

  async losePower() {
    await this.crash();
    this.attributes.clear();
  }

  signal(name) {
    sendSignal(this.notes.pid, name);
  }

  deleteFiles() {
    for (const name of readdirSync(this.data)) rmSync(join(this.data, name), { recursive: true });
  }
}

export class Site extends AgentCluster<Host> {
  readonly folder = mkdtempSync(join(tmpdir(), 'redis-'));

  get record() {
    return readRecord(getProperties(this.cib), 'db');
  }

  get started(): readonly Host[] {
    return this.hosts.filter(({ isStarted }) => isStarted);
  }

  /** As a set-up or a takeover does. */
  choose(host, store) {
    const record = { store, generation: 0, primary: host.name, replicas: [] };
    this.answer(host, { kind: 'cib', ...createRecordWrite(getProperties(this.cib), 'db', record) });
  }

  async notify() {
    for (const host of [...this.started, ...this.started]) await host.perform('notify');
  }

  /** Promotes the copy with the highest score, if one is positive. */
  async elect() {
    await this.notify();
    const [winner] = this.started
      .filter(({ score }) => score > 0)
      .toSorted((left, right) => right.score - left.score);
    await winner?.perform('promote');
    await this.notify();
    return winner;
  }

  /** Runs the monitors of the started hosts, none of which may fail. */
  async monitorUntil(condition) {
    const describe = () =>
      this.hosts
        .map(({ name, state, folder }) => `${name}: ${state}\n${readText(`${folder}/log`)?.slice(-800)}`)
        .join('\n');
    for (const end = Date.now() + 60_000; Date.now() < end; await wait(100)) {
      for (const host of this.started) assert.match(String(await host.monitor()), /^[08]$/, describe());
      if (await condition()) return;
    }
    assert.fail(`never: ${condition}\n${describe()}`);
  }

  /** Until all started hosts are listed, and have written their files. */
  settle() {
    return this.monitorUntil(async () => {
      for (const host of this.started) {
        const isReady =
          /^(?:primary|replica)$/.test(host.state) && listNodes(this.record).includes(host.name);
        if (!isReady || /(?:in_progress|scheduled):1/.test(await host.send('INFO', 'persistence')))
          return false;
      }
      return true;
    });
  }

  /** The replica keeps its keys, and gets no more until the returned function is called. */
  async cut(replica) {
    const primary = this.hosts.find(({ name }) => name === this.record.primary);
    replica.signal('SIGSTOP');
    await primary.send('CLIENT', 'KILL', 'TYPE', 'replica');
    replica.isStarted = false;
    await waitUntil(async () => (await primary.send('ROLE'))[2].length === this.started.length - 1, 20_000);
    return () => {
      replica.signal('SIGCONT');
      replica.isStarted = true;
    };
  }
}

/** The hosts have the user of the agent, and nothing runs. */
export async function createHosts(context, { program, count, settings = '' }) {
  const names = Array.from({ length: count }, (_, i) => `127.0.0.${11 + i}`);
  const site = Object.assign(new Site(names), { program });
  chmodSync(site.folder, 0o755);
  context.after(async () => {
    for (const host of site.hosts) await host.run('stop', { timeout: '1' });
    rmSync(site.folder, { recursive: true });
  });

  for (const name of names) {
    const host = new Host(site, name, await findFreePort());
    site.hosts.push(host);
    enrolInFiles(findInstallation(host.parameters), SECRET);
    appendFileSync(host.file, `appendonly yes\n${settings}\n`);
  }
  return site;
}

/** The first host is the primary, and all have 100 keys. */
export async function createSite(context, setting) {
  const site = await createHosts(context, setting);
  const [first] = site.hosts;
  site.choose(first, 'first');
  for (const host of site.hosts) await host.perform('start');
  assert.equal(await site.elect(), first);

  await first.addKeys('old');
  await site.settle();
  return site;
}
