/** Node `a` of a database, with fakes of PostgreSQL's programs, and a cluster that only stores. */
import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import fs, {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir, userInfo } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import type { TestContext } from 'node:test';
import { readText } from '../../../src/agents/files.ts';
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import type { Repair, Report } from '../../../src/core/replication/decision.ts';
import type { Position } from '../../../src/core/replication/position.ts';
import { attribute, element } from '../../../src/core/xml/element.ts';
import { ACTIONS } from '../../../src/postgresql/actions.ts';
import { endRepair } from '../../../src/postgresql/background.ts';
import { Cluster } from '../../../src/postgresql/cluster.ts';
import type { Context } from '../../../src/postgresql/context.ts';
import type { IdleSlot, ServerFacts } from '../../../src/postgresql/queries.ts';
import { performRepair } from '../../../src/postgresql/repair.ts';
import { RunFolder } from '../../../src/postgresql/run-state.ts';
import { stopServer } from '../../../src/postgresql/server.ts';
import { listProcessIds, readProcess } from '../../../src/system/process-table.ts';

export const onFirstTimeline = (lsn: number): Position => ({
  system: '7',
  ancestors: [],
  timeline: { id: 1, begin: 0 },
  lsn,
});

/** The local copy is at byte 256, so it has diverged from this primary. */
export const SUCCESSOR = {
  node: 'b',
  state: 'primary',
  address: { host: '127.0.0.1', port: 1 },
  position: { system: '7', ancestors: [{ id: 1, begin: 0 }], timeline: { id: 2, begin: 200 }, lsn: 300 },
} as const satisfies Report;

export const formatControl = (system: string): string => `Database system identifier: ${system}
Latest checkpoint location: 0/100
Minimum recovery ending location: 0/0
Latest checkpoint's TimeLineID: 1
Bytes per WAL segment: 128
`;

const PROGRAMS = {
  postgres: `case $1 in -*[Cn]) exec sed -n "s/^$2 = //p" data/postgresql.conf; esac
    [ -e data/standby.signal ] && echo 'start as standby' >>events
    trap '' HUP; mkfifo ended; cd data; printf '%s\\n' $$ . . 1 . . . ready >postmaster.pid; read -r _ <../ended`,
  pg_rewind:
    'echo rewind beside $(ls side) >>events; echo new | tee data/rows data/postgresql.conf >data/backup_label',
  pg_basebackup:
    'echo copy >>events; mkdir side/new-data; cd side/new-data; echo new | tee rows >postgresql.conf',
};

/** These programs end at once, so they need no process. `setProgram` replaces them. */
const ANSWERS: Readonly<Record<string, (db: FakeDatabase, call: string) => string | undefined>> = {
  'corosync-cmapctl': db => db.read('corosync'),
  pg_controldata: db => db.read('control'),
  pg_ctl: (db, call): undefined => {
    db.addEvent(call.split(' ')[0]);
    rmSync(db.locate('data/standby.signal'));
  },
  psql: (db, call) => {
    if (call.includes('pacemaker repair')) return db.read('source');
    if (call.includes('jsonb')) return db.read('facts');
    if (call.includes('SHOW')) return readSetting(db, 'synchronous_standby_names');
    if (call.includes('switch_wal')) db.addEvent('switch');
    if (call.includes('CHECKPOINT')) db.addEvent('CHECKPOINT;');
    return call.includes('pg_is_in_recovery') ? 'f' : '';
  },
};

function isDescendant(pid: number): boolean {
  const parent = readProcess(pid)?.parent;
  return parent !== undefined && (parent === process.pid || isDescendant(parent));
}

export class FakeDatabase {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'fake-pg-')));
  readonly context: Context;
  readonly attributes = new Map<string | undefined, string | undefined>();
  readonly flushed: string[] = [];
  meta: Record<string, string> = { interval: '2000' };
  record = 'system=7 generation=1 primary=a';
  peers: readonly Report[] = [];
  writeReply: ClientReply = { ok: true };
  isQuorate = true;
  isManaged = true;
  /** Each query times out. */
  isSilent = false;
  freeBytes = 2 ** 30;
  diskBytes = 2 ** 30;

  constructor(test: TestContext, { isFile = false } = {}) {
    const { username: name, uid, gid } = userInfo();
    const [data, side, programs, log] = ['data', 'side', 'bin', 'log'].map(name => this.locate(name));
    this.context = {
      instance: {
        account: { name, uid, gid },
        data,
        side,
        programs,
        log,
        configuration: data,
        debianName: undefined,
      },
      node: 'a',
      readMeta: key => this.meta[key] ?? '',
      run: new RunFolder(this.locate('run')),
      cluster: new Cluster({
        request: async request => this.#answer(request),
        resource: 'db',
        node: 'a',
        isFile,
      }),
      isStrict: false,
      timeoutMs: 60_000,
    };
    for (const [name, script] of Object.entries(PROGRAMS)) this.setProgram(name, script);
    for (const name of ['rows', 'postgresql.conf', 'global/pg_control', 'pg_wal/status'])
      this.write(`data/${name}`, 'old');
    mkdirSync(side);
    this.write('control', formatControl('7'));
    this.write('source', 'f\n7|2|0/12C|');
    this.setFacts({});
    const flush = test.mock.method(fs, 'fsyncSync', (descriptor: number) =>
      this.flushed.push(relative(this.folder, fs.readlinkSync(`/proc/self/fd/${descriptor}`))),
    );
    const measure = test.mock.method(fs, 'statfsSync', () => ({
      bavail: this.freeBytes,
      blocks: this.diskBytes,
      bsize: 1,
    }));
    // The agent finds only the processes of this test, so that a wrong condition kills no others.
    const { readdirSync } = fs;
    const strangers = new Set(listProcessIds());
    const isOwn = (pid: number): boolean => pid > 0 && !strangers.has(pid) && isDescendant(pid);
    const list = test.mock.method(fs, 'readdirSync', (path: string, options: undefined) =>
      readdirSync(path, options).filter(name => path !== '/proc' || isOwn(Number(name))),
    );
    const calls = this.#answerPrograms(test);
    syncBuiltinESMExports();
    test.after(async () => {
      for (const { mock } of [flush, measure, calls]) mock.restore();
      syncBuiltinESMExports();
      await endRepair(this.context);
      await stopServer(this.context.instance, 1000);
      list.mock.restore();
      syncBuiltinESMExports();
      rmSync(this.folder, { recursive: true });
    });
  }

  locate(path: string): string {
    return join(this.folder, path);
  }

  read(path: string): string | undefined {
    return readText(this.locate(path))?.trim();
  }

  write(path: string, content: string | Uint8Array): void {
    mkdirSync(dirname(this.locate(path)), { recursive: true });
    writeFileSync(this.locate(path), content, { mode: 0o700 });
  }

  /** The writes of the record, and the calls of programs that change the data. */
  get events(): readonly string[] {
    return this.read('events')?.split('\n') ?? [];
  }

  addEvent(text: string): void {
    appendFileSync(this.locate('events'), `${text}\n`);
  }

  setProgram(name: string, script: string): void {
    this.write(`bin/${name}`, `#!/bin/sh\ncd '${this.folder}'\n${script}\n`);
  }

  setFacts(change: Partial<ServerFacts>): void {
    const facts = {
      senders: [],
      idleSlots: [],
      logicalSlots: [],
      failoverSlots: [],
      standbySlots: [],
      standbyNames: '',
      source: '',
      pageBytes: 100,
      ...change,
    };
    this.write('facts', `${JSON.stringify(facts)}\n7|1|0/100|`);
  }

  #answerPrograms(test: TestContext) {
    const { spawnSync } = childProcess;
    return test.mock.method(
      childProcess,
      'spawnSync',
      (file: string, args: string[], options: { input?: string }) => {
        const [path, ...words] =
          file === 'setpriv' ? args.slice(args.findIndex(word => word[0] !== '-')) : [file, ...args];
        if (this.isSilent && basename(path) === 'psql') return { status: null, error: { code: 'ETIMEDOUT' } };
        const answer = ANSWERS[basename(path)];
        if (answer === undefined || existsSync(path)) return spawnSync(file, args, options);
        return { status: 0, stdout: `${answer(this, [...words, options.input].join(' ')) ?? ''}\n` };
      },
    );
  }

  #answer(request: ClientRequest): ClientReply {
    if (request.kind === 'attribute') {
      this.attributes.set(request.name, request.value);
      const reports = this.peers.map(peer =>
        element('attribute', { name: 'db-report', host: peer.node, value: JSON.stringify(peer) }),
      );
      return { ok: true, output: element('attributes', {}, reports) };
    }
    if (request.kind !== 'cib')
      return { ok: true, output: element('controller', { quorate: this.isQuorate }) };
    if (request.input !== undefined) {
      this.record = attribute(request.input, 'value') ?? '';
      this.addEvent(this.record.replace(/.* primary=/, 'record '));
      return this.writeReply;
    }
    if (request.xpath !== undefined)
      return { ok: true, output: element('nvpair', { value: this.isManaged }) };
    const pair = element('nvpair', { name: 'db_REPL_INFO', value: this.record });
    return { ok: true, output: element('crm_config', {}, [element('cluster_property_set', {}, [pair])]) };
  }
}

export function createCopy(context: TestContext, options = {}): FakeDatabase {
  context.mock.method(process.stderr, 'write', () => true);
  return new FakeDatabase(context, options);
}

export async function startStandby(context: TestContext, options = {}): Promise<FakeDatabase> {
  const db = createCopy(context, options);
  await ACTIONS.start(db.context);
  return db;
}

export const createIdleSlot = (name: string): IdleSlot => ({ name, holdsWal: true, holdsRows: false });

export const readScore = (db: FakeDatabase) => db.attributes.get('master-db');

export const readSetting = (db: FakeDatabase, name: string) =>
  new RegExp(`^include .*^${name} = '([^\\n]*)'$`, 'ms').exec(db.read('run/postgresql.conf') ?? '')?.[1];

export function setPrimary(db: FakeDatabase, change: Partial<Report> = {}): void {
  db.record = 'system=7 generation=2 primary=b';
  db.peers = [{ ...SUCCESSOR, position: onFirstTimeline(300), ...change }];
}

export const repair = ({ context: { instance, run } }: FakeDatabase, kind: Repair['kind']) =>
  performRepair({
    instance,
    node: 'a',
    runFolder: run.path,
    repair: { kind, reason: 'a test', primary: SUCCESSOR, fork: 200 },
  });

export async function startPrimary(context: TestContext): Promise<FakeDatabase> {
  const db = await startStandby(context);
  await ACTIONS.promote(db.context);
  rmSync(db.locate('events'));
  return db;
}

/** A process with a session of its own, which works in the data folder. */
export function startProcess(context: TestContext, db: FakeDatabase) {
  const child = childProcess.spawn('sleep', ['600'], {
    cwd: db.locate('data'),
    detached: true,
    stdio: 'ignore',
  });
  context.after(() => child.kill());
  const { pid, startTime } = readProcess(child.pid ?? 0) ?? assert.fail('no process');
  return { pid, startTime };
}

export const probe = (db: FakeDatabase) => ACTIONS.monitor({ ...db.context, readMeta: () => '' });
