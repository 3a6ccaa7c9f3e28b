/** Hosts on paper with Redis or MariaDB, whose data are named rows. Their agents copy the first server over all others, and check nothing. */
import assert from 'node:assert/strict';
import { performCall } from '../../../src/core/cib/perform-call.ts';
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import type { ClientReply } from '../../../src/core/messages/client.ts';
import {
  createRecordWrite,
  getProperties,
  readRecord,
  type StoreRecord,
} from '../../../src/core/redis/record.ts';
import type { GaleraFacts } from '../../../src/databases/galera/steps.ts';
import type { Job, ServerFacts } from '../../../src/databases/job.ts';
import type { RedisFacts } from '../../../src/databases/redis/steps.ts';
import type { HostResult } from '../../../src/system/ssh/host-command.ts';
import { NAMES, NODES, PaperHosts } from './paper-hosts.ts';
import type { Injector } from './procedure-sweep.ts';

export interface FakeServer {
  isRunning: boolean;
  /** Its unit starts at boot. */
  isEnabled: boolean;
  /** The cluster has started it. */
  isManaged: boolean;
  rows: readonly string[];
  /** The rows that `replace` has moved aside. */
  keptRows: readonly string[];
  /** An interrupted `replace` has moved only some rows. */
  isHalfMoved: boolean;
  /** Redis: the rows are in an append-only file. */
  isLogged: boolean;
  /** Redis: its file has `appendonly`, so a start ignores the dump. */
  isAppendOnly: boolean;
  /** Redis: the password of the agent's user. */
  secret: string | undefined;
  /** MariaDB: its position in a Galera. */
  state: GaleraFacts['state'];
}

const STOCK_SERVER: FakeServer = {
  isRunning: true,
  isEnabled: true,
  isManaged: false,
  rows: [],
  keptRows: [],
  isHalfMoved: false,
  isLogged: false,
  isAppendOnly: false,
  secret: undefined,
  state: undefined,
};

/** Their server can run, or be stopped. */
const STEPS_FOR_ANY_SERVER: readonly string[] = ['stop', 'admit', 'configure'];

export interface ServerSetting {
  /** The differences from a server that its package has just started. */
  readonly servers: Readonly<Record<string, Partial<FakeServer>>>;
  readonly text?: string;
}

export abstract class ServerHosts extends PaperHosts {
  abstract readonly id: Job['program'];
  readonly servers: Readonly<Record<string, FakeServer>>;
  /** The hosts on which the agent has met a server that it had not started. */
  readonly strayNodes: string[] = [];

  constructor({ servers, text = '' }: ServerSetting, injector: Injector) {
    super(`${NODES}${text}`, injector);
    this.servers = Object.fromEntries(NAMES.map(name => [name, { ...STOCK_SERVER, ...servers[name] }]));
  }

  protected abstract describe(server: FakeServer, common: ServerFacts): ServerFacts;
  /** The part of a step that differs between the programs. */
  protected abstract perform(server: FakeServer, job: Job): void;
  /** The node that the agent promotes first. */
  protected abstract findFirst(): string;
  protected abstract listPromotable(): readonly string[];
  /** The servers that get a client's write to this one. */
  protected abstract listReceivers(server: FakeServer): readonly FakeServer[];

  start(server: FakeServer): void {
    server.isRunning = true;
  }

  stop(server: FakeServer): void {
    server.isRunning = false;
  }

  write(server: FakeServer, row: string): void {
    for (const receiver of this.listReceivers(server)) receiver.rows = [...receiver.rows, row];
  }

  settle(): void {
    const firstName = this.findFirst();
    const roles = this.runCluster(this.id, this.listPromotable());
    if (roles.get(firstName) !== 'Promoted') return;

    this.strayNodes.push(
      ...NAMES.filter(name => this.servers[name].isRunning && !this.servers[name].isManaged),
    );
    const first = this.servers[firstName];
    if (!first.isRunning) this.start(first);
    for (const name of NAMES.filter(node => roles.has(node)))
      Object.assign(this.servers[name], {
        isRunning: true,
        isManaged: true,
        rows: first.rows,
        isLogged: true,
        state: first.state,
      });
  }

  protected listChanges(input: string): readonly string[] {
    const { step }: Job = JSON.parse(input);
    return step === 'inspect' ? [] : [step];
  }

  protected answerDaemon(): ClientReply {
    return { ok: true };
  }

  protected runJob(host: string, input: string): HostResult {
    const job: Job = JSON.parse(input);
    const { step } = job;
    const server = this.servers[host];
    if (step === 'inspect') return { status: 0, errors: '', output: JSON.stringify(this.#inspect(server)) };

    this.change(`${host}: ${step}`);
    const isFit = STEPS_FOR_ANY_SERVER.includes(step) || server.isRunning === (step === 'persist');
    if (!isFit) return { status: 1, output: '', errors: 'the server is not as this step needs it' };

    if (step === 'stop') {
      server.isEnabled = false;
      this.stop(server);
    }
    if (step === 'replace') {
      const keptRows = [...server.keptRows, ...server.rows];
      Object.assign(server, { rows: [], keptRows, isHalfMoved: false, state: undefined });
    }
    this.perform(server, job);
    return { status: 0, output: '', errors: '' };
  }

  #inspect(server: FakeServer): ServerFacts {
    const { isRunning, isEnabled, rows, isHalfMoved } = server;
    return this.describe(server, {
      isRunning,
      hasData: rows.length > 0,
      dataFolder: '/data',
      keptFolder: '/data.replaced-1',
      unfinishedFolder: isHalfMoved ? '/data.replacing' : undefined,
      starters: [{ name: 'server.service', isOwn: true, isEnabled, dependents: [] }],
    });
  }
}

export class RedisHosts extends ServerHosts {
  readonly id = 'redis';

  override start(server: FakeServer): void {
    if (server.isAppendOnly && !server.isLogged) server.rows = [];
    server.isLogged = server.isAppendOnly;
    super.start(server);
  }

  get #record(): StoreRecord | undefined {
    return readRecord(getProperties(this.cib), 'redis-server');
  }

  /** The promoted server marks its keys, and lists its replicas. */
  override settle(): void {
    super.settle();
    const record = this.#record;
    if (record === undefined || !this.servers[record.primary].isManaged) return;

    const replicas = NAMES.filter(name => name !== record.primary && this.servers[name].isManaged);
    const draft = new CibDraft(this.cib);
    for (const name of replicas) draft.setTransientAttribute(name, 'redis-server-state', 'replica');
    this.cib = draft.toCib();
    if (record.mark !== undefined && record.replicas.length === replicas.length) return;

    const next = { ...record, replicas, mark: { store: record.store, generation: 1, count: 1 } };
    const write = createRecordWrite(getProperties(this.cib), 'redis-server', next);
    const outcome = performCall(this.cib, write, { validate: () => [] });
    assert.ok(outcome.ok);
    this.cib = outcome.cib;
  }

  protected describe(server: FakeServer, common: ServerFacts): RedisFacts {
    const { isRunning, isAppendOnly, isManaged, rows, secret } = server;
    const isReplicating = isManaged && server !== this.servers[this.findFirst()];
    const process = {
      run: 'one',
      keys: rows.length,
      mark: isManaged ? this.#record?.mark : undefined,
      isWritable: !isReplicating,
      isReplicating,
      isOfUnit: !isManaged,
    };
    return {
      ...common,
      file: '/redis.conf',
      addresses: ['*'],
      port: '6379',
      isProtected: false,
      isAppendOnly,
      ignoredDump: common.hasData && !isRunning && !isAppendOnly ? '/data/dump.rdb' : undefined,
      secret,
      isEnrolled: secret !== undefined,
      keepsLog: isAppendOnly,
      process: isRunning ? process : undefined,
    };
  }

  protected perform(server: FakeServer, { step, values }: Job): void {
    if (step === 'stop') return;
    if (step === 'persist') server.isLogged = true;
    else server.secret = values?.secret;
    server.isAppendOnly ||= server.isLogged || server.rows.length === 0;
  }

  /** Without a record, any server can win. */
  protected findFirst(): string {
    return this.#record?.primary ?? NAMES.find(name => this.servers[name].rows.length === 0) ?? 'a';
  }

  protected listPromotable(): readonly string[] {
    return [this.findFirst()];
  }

  protected listReceivers(server: FakeServer): readonly FakeServer[] {
    return server.isManaged ? Object.values(this.servers) : [server];
  }
}

export class GaleraHosts extends ServerHosts {
  readonly id = 'galera';

  override stop(server: FakeServer): void {
    const isLast = this.listReceivers(server).length === 1;
    if (server.isRunning && server.state !== undefined) server.state = { ...server.state, isLast };
    super.stop(server);
  }

  /** A member joins the running ones. Alone, it starts only if it was the last one. */
  override start(server: FakeServer): void {
    const donor = this.listReceivers(server).find(other => other !== server);
    const isCreated = this.status.resourceById.has(this.id);
    if (server.state !== undefined && donor === undefined && !server.state.isLast && !isCreated) return;

    server.rows = (donor ?? server).rows;
    server.state &&= { ...server.state, isLast: false };
    super.start(server);
  }

  protected describe({ state }: FakeServer, common: ServerFacts): GaleraFacts {
    return {
      ...common,
      options: { wsrep_on: 'ON', wsrep_cluster_address: 'gcomm://a,b,c' },
      hasDatabase: common.hasData,
      hasProvider: true,
      hasOwnTables: common.hasData,
      hasAllowlist: true,
      socket: '/run/mysqld/mysqld.sock',
      otherFolders: [],
      memberCount: common.isRunning ? 1 : undefined,
      nodeAddresses: Object.fromEntries(NAMES.map((name, i) => [name, [`192.0.2.${i + 1}`]])),
      sourceAddresses: [],
      unreplicatedTables: [],
      state,
      dataBytes: 100,
      freeBytes: 1000,
    };
  }

  protected perform(server: FakeServer, { step }: Job): void {
    if (step === 'lead') server.state = { uuid: `begun at ${this.changes.length}`, isLast: true };
  }

  /** The last server of a Galera, else one with a position, else the last name of the list. */
  protected findFirst(): string {
    const members = NAMES.filter(name => this.servers[name].state !== undefined);
    return members.findLast(name => this.servers[name].state?.isLast) ?? members.at(-1) ?? 'c';
  }

  protected listPromotable(): readonly string[] {
    return NAMES;
  }

  protected listReceivers(server: FakeServer): readonly FakeServer[] {
    const isMember = ({ isRunning, state }: FakeServer): boolean =>
      isRunning && state !== undefined && state.uuid === server.state?.uuid;
    return Object.values(this.servers).filter(other => other === server || isMember(other));
  }
}
