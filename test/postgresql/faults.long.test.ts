/** A real server that hangs, refuses the agent, or has a wrong setting. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { connect } from 'node:net';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { prependDurably } from '../../src/agents/files.ts';
import { OCF } from '../../src/core/model/operation-status.ts';
import { readMark, writeSideFile } from '../../src/postgresql/data-folder.ts';
import { spawnProgram } from '../../src/postgresql/programs.ts';
import { PSQL } from '../../src/postgresql/queries.ts';
import { RunFolder } from '../../src/postgresql/run-state.ts';
import { findPostmaster, listServerProcesses, reloadServer } from '../../src/postgresql/server.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import { sendSignal } from '../../src/system/process-table.ts';
import { waitUntil } from '../../src/system/wait-until.ts';
import { awaitRows, createSite, type Host, type Hosts, insert, REQUIRES_POSTGRESQL } from './site.ts';

/** A client that gives up keeps its place in the queue. */
async function fillQueue({ folder, port }: Host): Promise<void> {
  for (let hasRoom = true; hasRoom;) {
    const socket = connect(join(folder, `.s.PGSQL.${port}`));
    hasRoom = await once(socket, 'connect').catch(() => false);
    socket.destroy();
  }
}

const addRule = (host: Host, rule: string) =>
  host.decide(instance => {
    prependDurably(join(instance.data, 'pg_hba.conf'), `${rule}\n`);
    reloadServer(instance);
  });

test(
  'a frozen primary with a full queue fails, and its standby gets the best score',
  REQUIRES_POSTGRESQL,
  async context => {
    const site = await createSite(context, ['a', 'b']);
    const [a, b] = site.hosts as Hosts;
    insert(a, 1);
    await a.decide(instance => {
      for (const { pid } of listServerProcesses(instance)) sendSignal(pid, 'SIGSTOP');
    });
    await fillQueue(a);
    assert.equal(await a.monitor(), OCF.runningPromoted);

    const run = new RunFolder(join(a.folder, 'run/PostgreSQL-db'));
    assert.ok(run.state.silentSince <= uptime(), a.state);
    run.update({ silentSince: uptime() - 61 });
    assert.equal(await a.monitor(), OCF.failedPromoted);

    const begin = Date.now();
    for (const action of ['demote', 'stop', 'start']) await a.perform(action);
    assert.ok(Date.now() - begin < 60_000);
    await site.monitorUntil(() => Number(b.score) > 0);
    assert.ok(!(Number(a.score) >= Number(b.score)), `${a.score} and ${b.score}`);

    await site.promote(b);
    await site.settle();
    await awaitRows(a, '1');
  },
);

test('the agent names the cause of a wrong rule or setting', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b']);
  const [a, b] = site.hosts as Hosts;

  await context.test('the audit has the admitted addresses, unless a rule has a network', async () => {
    const readAddresses = async () =>
      (await performSetup({ ...a.parameters, audits: true })).audit.peerAddresses;
    await addRule(a, 'host replication pacemaker_replication 0:0::1/128 scram-sha-256');
    assert.deepEqual(await readAddresses(), ['::1', '127.0.0.1']);

    await addRule(a, 'host replication pacemaker_replication 192.0.2.0/24 scram-sha-256');
    assert.equal(await readAddresses(), undefined);
  });

  for (const method of ['reject', 'scram-sha-256'])
    await context.test(`the set-up gives a line that helps against the method ${method}`, async () => {
      await addRule(a, `local all all ${method}`);
      await site.monitorUntil(() => a.state.startsWith('hindered'));
      const { refusedLogin } = await performSetup(a.parameters);
      assert.match(refusedLogin, /pg_hba.conf rejects|no password supplied/);

      await addRule(a, /add "(.*?)"/.exec(refusedLogin)[1]);
      await site.settle();
      assert.equal((await performSetup(a.parameters)).refusedLogin, undefined);
    });

  await context.test('a refused standby shows the address and the error', async () => {
    await addRule(a, 'host replication all all reject');
    a.sql('SELECT pg_terminate_backend(pid) FROM pg_stat_replication');
    await site.monitorUntil(() => /not connected to a at 127.0.0.1: .*pg_hba.conf rejects/.test(b.state));
  });

  await context.test('a primary reports only an error that prevents a reload', async () => {
    const reportAfter = async (line: string) => {
      appendFileSync(join(a.folder, 'host.conf'), `${line}\n`);
      await a.monitor();
      return JSON.parse(a.attributes.get('db-report')).settingsError;
    };
    assert.equal(await reportAfter('shared_buffers = 3MB'), undefined);
    assert.match(await reportAfter('shared_bufers = 3MB'), /^line \d+ of .*host.conf$/);
    assert.match(await reportAfter("'"), /^line \d+ of .*host.conf$/);
  });
});

test('a crashed primary leaves its restart to its first monitor', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b', 'c']);
  const [a, b, c] = site.hosts as Hosts;

  await context.test(
    'before the crash, each copy is at rest with the processes of the replication',
    async () => {
      for (const [host, view] of [
        [a, 'pg_stat_replication'],
        [b, 'pg_stat_wal_receiver'],
      ] as const) {
        const onSettled = context.mock.fn();
        await host.run('monitor', { interval: '10000' }, onSettled);
        const children = host.sql(`SELECT pid FROM ${view}`).split('\n').map(Number);
        const pids = [findPostmaster(host.instance).pid, ...children];
        assert.deepEqual(new Set(onSettled.mock.calls[0].arguments[0]), new Set(pids));
      }
    },
  );

  const recover = async (): Promise<void> => {
    await a.crash();
    assert.equal(await a.monitor(), OCF.notRunning);
    for (const action of ['demote', 'stop', 'start']) await a.perform(action);
    assert.equal(findPostmaster(a.instance), undefined);
  };

  await context.test('it is promoted again if its successor is refused', async () => {
    insert(a, 1);
    await recover();
    // As after a restore of its disk, b lacks commits that it has held.
    const mark = readMark(b.instance);
    const storeMark = (lsn: number) =>
      b.decide(instance => writeSideFile(instance, 'mark', JSON.stringify({ ...mark, lsn })));
    await storeMark(mark.lsn + 2 ** 30);
    await assert.rejects(b.run('promote'), /b lacks commits/);
    await b.perform('stop');
    await storeMark(mark.lsn);
    await b.perform('start');

    await site.promote(a);
    await site.settle();
    insert(a, 2);
    await awaitRows(b, '1 2');
  });

  await context.test('it follows its promoted successor', async () => {
    const successor = site.recorded === 'a b' ? b : c;
    await recover();
    await successor.perform('promote');
    insert(successor, 3);
    await site.settle();
    await awaitRows(a, '1 2 3');
  });
});

test(
  'the change of the standby releases a commit that no other follows',
  REQUIRES_POSTGRESQL,
  async context => {
    // Nothing else makes a standby reply.
    const site = await createSite(context, ['a', 'b', 'c'], created => {
      created.settings = 'wal_receiver_status_interval = 1h\nwal_receiver_timeout = 0\nautovacuum = off';
    });
    const [a, b] = site.hosts as Hosts;
    const writer = a.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'");
    sendSignal(Number(writer), 'SIGSTOP');
    await b.losePower();

    const connection = `host=${a.folder} port=${a.port} dbname=postgres`;
    const client = spawnProgram(a.instance, [...PSQL, connection, '-c', 'INSERT INTO t VALUES (1)'], {
      stdio: 'ignore',
    });
    const isWaiting = () =>
      a.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") === '1';
    assert.ok(await waitUntil(isWaiting, 60_000));

    await site.monitorUntil(() => site.recorded === 'a c');
    const isReleased = await waitUntil(() => client.exitCode === 0, 10_000);
    sendSignal(Number(writer), 'SIGCONT');
    assert.ok(isReleased);
  },
);
