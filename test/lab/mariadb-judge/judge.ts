/** A replicated MariaDB as its clients see it. Nothing here queries the cluster. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import { ADDRESS, toAddress } from '../mariadb.ts';
import { Connections } from './connections.ts';
import { type Proof, Terms } from './terms.ts';

export interface Roles {
  readonly primary: string;
  /** The replica that confirms commits. */
  readonly standby: string;
  /** The standby first. */
  readonly replicas: readonly string[];
}

interface Order extends Proof {
  readonly id: number;
  readonly host: string;
}

interface ServerState {
  readonly node: string;
  readonly id: number;
  readonly isWritable: boolean;
  /** The `server_id` of the server whose transactions it receives and applies. */
  readonly source: number | undefined;
  readonly hasOrder: boolean;
  readonly waitsForStandby: boolean;
  readonly confirms: boolean;
}

type Row = Readonly<Record<string, string | number>>;

/**
 * The seconds for which the two writers of each host wait for an answer. The end of a long wait is the moment for a false confirmation.
 * The impatient writer measures the gap, to which TCP's pauses between retransmissions would add.
 */
const WRITER_PATIENCES = [60, 2];
/** The mean. With the writers of the primary and of the address, that makes 20 commits a second. */
const WRITER_PAUSE_MS = 200;
const POLL_MS = 250;
const HEAL_MS = 180_000;
const TERM = "CONCAT(@@hostname, ' with the id ', @@global.server_id) AS term";

const SELECT_TABLES = `SELECT CONCAT(table_schema, '.', table_name) AS name FROM information_schema.tables
WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY name`;

export class Judge implements Disposable {
  readonly nodes: readonly string[];
  /** In the order of their confirmations. */
  readonly confirmed: Order[] = [];
  readonly #connections: Connections;
  readonly #slowness: number;
  readonly #commits = new Terms();
  readonly #writableServers = new Terms();
  #nextId = 1;
  #isPaused = false;
  #hasEnded = false;

  /** `network` is the namespace of the clients. `slowness` multiplies all pauses and time limits. */
  constructor(nodes: readonly string[], network: string, slowness = 1) {
    this.nodes = nodes;
    this.#connections = new Connections(network);
    this.#slowness = slowness;
  }

  [Symbol.dispose](): void {
    this.#hasEnded = true;
    this.#connections[Symbol.dispose]();
  }

  /** Each server has writers of its own, so that a second primary would confirm rows. */
  startClients(): void {
    for (const host of [ADDRESS, ...this.nodes.map(toAddress)])
      for (const seconds of WRITER_PATIENCES) void this.#write(host, seconds);
    for (const node of this.nodes) void this.#pollReadOnly(node);
  }

  #send<Rows>(sql: string, { host, user = 'judge', purpose, seconds }): Promise<Rows> {
    const times = { connectMs: 1000 * this.#slowness, silenceMs: 1000 * seconds * this.#slowness };
    return this.#connections.query({ name: `${purpose} of ${host}`, host, user, ...times }, sql);
  }

  /** For a query that can take long. */
  query<Rows = readonly Row[]>(node: string, sql: string): Promise<Rows> {
    return this.#send(sql, { host: toAddress(node), purpose: 'query', seconds: 600 });
  }

  async #write(host: string, seconds: number): Promise<void> {
    for (; !this.#hasEnded; await wait(2 * Math.random() * WRITER_PAUSE_MS * this.#slowness)) {
      if (this.#isPaused) continue;
      const id = this.#nextId++;
      const begin = Date.now();

      const [row] = await this.#send<readonly Row[]>(
        `INSERT INTO shop.orders VALUES (${id}, UUID()) RETURNING ${TERM}`,
        { host, user: 'shop', purpose: `writer with ${seconds} s`, seconds },
      ).catch(() => []);
      if (row === undefined) continue;

      const order = { id, host, term: String(row.term), begin, end: Date.now() };
      this.confirmed.push(order);
      this.#commits.add(order);
    }
  }

  async #pollReadOnly(node: string): Promise<void> {
    for (; !this.#hasEnded; await wait(POLL_MS * this.#slowness)) {
      const begin = Date.now();
      const [row] = await this.#send<readonly Row[]>(`SELECT ${TERM} FROM DUAL WHERE NOT @@read_only`, {
        host: toAddress(node),
        purpose: 'poll',
        seconds: 3,
      }).catch(() => []);
      if (row !== undefined) this.#writableServers.add({ term: String(row.term), begin, end: Date.now() });
    }
  }

  /** Returns nothing if the server does not answer. */
  async readState(node: string, orderId = 0): Promise<ServerState | undefined> {
    const answers = await this.#send<readonly (readonly Row[])[]>(
      `SELECT @@global.server_id AS id, NOT @@read_only AS isWritable, EXISTS (SELECT 1 FROM shop.orders WHERE id = ${orderId}) AS hasOrder;
      SHOW SLAVE STATUS; SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync%'`,
      { host: toAddress(node), purpose: 'state', seconds: 3 },
    ).catch(() => undefined);
    if (answers === undefined) return undefined;

    const [[server], [link], statusRows] = answers;
    const status = Object.fromEntries(statusRows.map(row => [row.Variable_name, row.Value]));
    const isFollowing = link?.Slave_IO_Running === 'Yes' && link.Slave_SQL_Running === 'Yes';
    return {
      node,
      id: Number(server.id),
      isWritable: server.isWritable === 1,
      source: isFollowing ? Number(link.Master_Server_Id) : undefined,
      hasOrder: server.hasOrder === 1,
      waitsForStandby:
        status.Rpl_semi_sync_master_status === 'ON' && status.Rpl_semi_sync_master_clients === '1',
      confirms: status.Rpl_semi_sync_slave_status === 'ON',
    };
  }

  /** Returns the roles if the database is whole, and otherwise its defect. */
  async #examine(since: number): Promise<Roles | string> {
    const order = this.confirmed.find(({ host, begin }) => host === ADDRESS && begin > since);
    if (order === undefined) return 'the address confirms no commit';

    const states = await Promise.all(this.nodes.map(node => this.readState(node, order.id)));
    const primary = states.find(state => state?.isWritable);
    const replicas = states.filter(state => state?.hasOrder && state.source === primary?.id);
    const [standby, ...rivals] = replicas.filter(({ confirms }) => confirms);

    const hasAllCopies = primary !== undefined && replicas.length === this.nodes.length - 1;
    if (!hasAllCopies || !primary.waitsForStandby || standby === undefined || rivals.length > 0)
      return JSON.stringify(states);

    const others = replicas.filter(replica => replica !== standby);
    return {
      primary: primary.node,
      standby: standby.node,
      replicas: [standby, ...others].map(({ node }) => node),
    };
  }

  /** The database is *whole* if the address has confirmed a new row, all replicas have applied that row, and commits wait for one of them. */
  async waitUntilWhole(patienceMs = HEAL_MS * this.#slowness): Promise<Roles> {
    const since = Date.now();
    for (; ; await wait(POLL_MS * this.#slowness)) {
      const result = await this.#examine(since);
      if (typeof result !== 'string') return result;
      if (Date.now() < since + patienceMs) continue;

      // A lost row is the more important finding, and can be the cause.
      for (const node of this.nodes)
        if ((await this.readState(node))?.isWritable) await this.expectNoLoss(node);
      assert.fail(`the database is not whole after ${patienceMs / 1000} s: ${result}`);
    }
  }

  /** The longest time in which the address has confirmed no commit. */
  measureGap(since: number): number {
    const ends = this.confirmed
      .filter(({ host, end }) => host === ADDRESS && end > since)
      .map(({ end }) => end);
    const times = [since, ...ends];
    return times.reduce((gap, time, i) => Math.max(gap, time - (times[i - 1] ?? time)), 0);
  }

  /** Repeats a reading that a late effect of a fault has interrupted. */
  async #insist<Result>(description: string, read: () => Promise<Result | undefined>): Promise<Result> {
    let result: Result | undefined;
    let lastError = '';
    const hasResult = async (): Promise<boolean> => {
      result = await read().catch(error => {
        lastError = String(error);
        return undefined;
      });
      return result !== undefined;
    };
    await waitUntil(description, hasResult, HEAL_MS * this.#slowness).catch(error =>
      assert.fail(`${error.message} ${lastError}`),
    );
    return result;
  }

  /** All rows count, also those from before earlier faults. */
  async expectNoLoss(primary: string): Promise<void> {
    assert.deepEqual(this.#commits.listOverlaps(), [], 'two servers have confirmed commits at the same time');
    assert.deepEqual(this.#writableServers.listOverlaps(), [], 'two servers were writable at the same time');

    const confirmed = [...this.confirmed];
    const [{ ids }] = await this.#insist(`${primary} lists its rows`, () =>
      this.query(
        primary,
        'SET STATEMENT group_concat_max_len = 1000000000 FOR SELECT GROUP_CONCAT(id) AS ids FROM shop.orders',
      ),
    );
    const present = new Set(String(ids).split(',').map(Number));
    const lost = confirmed
      .filter(({ id }) => !present.has(id))
      .map(({ id, term, end }) => `row ${id}, confirmed at ${new Date(end).toISOString()} by ${term}`);
    assert.equal(
      lost.length,
      0,
      `${primary} lacks ${lost.length} confirmed rows:\n${lost.slice(0, 20).join('\n')}`,
    );
  }

  /** Returns nothing unless all servers stay at one GTID meanwhile. */
  async #readChecksums(): Promise<readonly (readonly Row[])[] | undefined> {
    const queryAll = (sql: string) => Promise.all(this.nodes.map(node => this.query(node, sql)));
    const readPositions = async () =>
      (await queryAll('SELECT @@gtid_binlog_pos AS gtid')).map(([{ gtid }]) => gtid);

    const before = await readPositions();
    if (new Set(before).size > 1) return undefined;
    const tables = new Set((await queryAll(SELECT_TABLES)).flat().map(({ name }) => name));
    const checksums = await queryAll(`CHECKSUM TABLE ${[...tables]}`);
    return new Set([...before, ...(await readPositions())]).size === 1 ? checksums : undefined;
  }

  /** The writers pause for this. A server shows a GTID a moment before its rows, so only a repeated difference counts. */
  async expectEqualCopies(): Promise<void> {
    const read = () => this.#insist('all servers are at one GTID', () => this.#readChecksums());
    this.#isPaused = true;
    let checksums = await read();
    if (new Set(checksums.map(rows => JSON.stringify(rows))).size > 1)
      checksums = await wait(2000 * this.#slowness).then(read);
    this.#isPaused = false;

    for (const [i, node] of this.nodes.entries())
      assert.deepEqual(checksums[i], checksums[0], `the copies of ${node} and ${this.nodes[0]} differ`);
  }
}
