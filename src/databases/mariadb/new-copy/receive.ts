/** The job of a node that gets a new copy (rule 6). Its old data stay as they are until that copy is complete. */
import { once } from 'node:events';
import { existsSync, lchownSync, mkdirSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { runAs } from '../../../agents/account.ts';
import { deleteDurably, readText } from '../../../agents/files.ts';
import { expectDefined } from '../../../core/base/assert.ts';
import { describeError } from '../../../core/base/failure.ts';
import { findStateOfBackup, formatGtids, type Gtid, parseGtids } from '../../../core/mariadb/gtid.ts';
import { waitAtMost } from '../../../system/blocking-queue.ts';
import { runChecked } from '../../programs.ts';
import { RunFolder } from '../agent/context.ts';
import type { Progress, ReceiverJob } from '../agent/copy-jobs.ts';
import { log } from '../agent/log.ts';
import { findServerOf, stopServer } from '../agent/server-process.ts';
import { classifyData, writeStamp } from '../data-folder.ts';
import type { Instance } from '../instance.ts';
import { awaitProgram, spawnProgram } from '../programs.ts';
import { deriveKey } from '../side-files.ts';
import {
  BYTES_HEADER,
  ERROR_TRAILER,
  KEEPALIVE_MS,
  MAX_HEADER_BYTES,
  STATE_HEADER,
  TLS_OPTIONS,
} from './channel.ts';
import {
  beginExchange,
  checkRoom,
  continueExchange,
  deleteOwnKeptData,
  locateNewFolder,
} from './exchange.ts';

/** The primary answers a request at its next monitor. */
const SENDER_PATIENCE_MS = 30_000;
const STOP_PATIENCE_MS = 60_000;
/** The name has changed in 11.1. */
const POSITION_FILES = ['mariadb_backup_binlog_info', 'xtrabackup_binlog_info'];

const report = ({ runFolder }: ReceiverJob, progress: Progress): unknown =>
  new RunFolder(runFolder).write('progress', JSON.stringify(progress));

async function awaitSender(job: ReceiverJob): Promise<readonly [IncomingMessage, ServerResponse]> {
  const { instance, id, host, source } = job;
  const key = deriveKey(instance, 'copy');
  const server = createServer({
    ...TLS_OPTIONS,
    pskCallback: (_socket, identity) => (identity === id ? key : null),
    requestTimeout: 0,
    maxHeaderSize: MAX_HEADER_BYTES,
  });
  await once(server.listen(instance.copyPort, host), 'listening');
  report(job, { step: 'listening' });

  const event = await waitAtMost(once(server, 'checkContinue'), SENDER_PATIENCE_MS);
  server.close();
  if (event === undefined)
    throw new Error(
      `${source.node} has not connected to port ${instance.copyPort} of ${host}; check the firewall`,
    );
  return [event[0], event[1]];
}

/** Returns the GTID state of the source. */
async function download(job: ReceiverJob): Promise<readonly Gtid[]> {
  const { instance } = job;
  const [request, response] = await awaitSender(job);
  const total = Number(request.headers[BYTES_HEADER]);
  checkRoom(instance, total);

  request.socket.setKeepAlive(true, KEEPALIVE_MS);
  response.writeContinue();
  report(job, { step: 'receiving' });

  async function* count(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
    let bytes = 0;
    let shown = 0;
    for await (const chunk of chunks) {
      bytes += chunk.length;
      // In coarse steps, because each change of the state causes a run of the scheduler.
      const percent = Math.min(95, 5 * Math.floor((20 * bytes) / total));
      if (percent > shown) report(job, { step: 'receiving', percent });
      shown = percent;
      yield chunk;
    }
  }
  const unpacker = spawnProgram(
    instance,
    ['mbstream', '--extract', `--directory=${locateNewFolder(instance)}`],
    { stdio: ['pipe', 'ignore', 'pipe'] },
  );
  const results = await Promise.allSettled([
    awaitProgram(unpacker, 'mbstream'),
    pipeline(request, count, expectDefined(unpacker.stdin, 'a pipe')),
  ]);

  const senderError = request.trailers[ERROR_TRAILER];
  if (senderError) throw new Error(decodeURIComponent(senderError));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  if (senderError === undefined) throw new Error('the connection has ended too early');

  response.end();
  return parseGtids(String(request.headers[STATE_HEADER]));
}

/** Gives the copy its history. */
async function prepare(job: ReceiverJob, sourceState: readonly Gtid[]): Promise<void> {
  const { instance, source } = job;
  const folder = locateNewFolder(instance);
  report(job, { step: 'preparing', percent: 100 });

  const texts = runAs(instance.account, () => POSITION_FILES.map(name => readText(join(folder, name))));
  const reached = parseGtids(texts.find(Boolean)?.split('\t')[2] ?? '');
  // The state of the source would lack the timelines between the two.
  if (!reached.some(({ domain, serverId }) => domain === source.domain && serverId === source.timeline))
    throw new Error(`${source.node} has changed its role during the backup`);

  const words = ['--no-defaults', '--prepare', `--target-dir=${folder}`];
  await awaitProgram(
    spawnProgram(instance, ['mariadb-backup', ...words], { stdio: ['ignore', 'ignore', 'pipe'] }),
    'mariadb-backup',
  );

  const stamp = { domain: source.domain, initialState: formatGtids(findStateOfBackup(sourceState, reached)) };
  runAs(instance.account, () => writeStamp({ ...instance, data: folder }, stamp));
  runChecked('sync', ['--file-system', instance.data]);
}

function clearNewFolder(instance: Instance): void {
  const { data, account } = instance;
  if (!existsSync(data)) {
    mkdirSync(data, { recursive: true, mode: 0o750 });
    lchownSync(data, account.uid, account.gid);
  }
  runAs(account, () => deleteDurably(locateNewFolder(instance)));
}

async function replaceData(job: ReceiverJob): Promise<void> {
  const { instance, server } = job;
  // After a power cut, a complete copy can be waiting.
  if (continueExchange(instance)) return;

  deleteOwnKeptData(instance);
  clearNewFolder(instance);
  try {
    runAs(instance.account, () => mkdirSync(locateNewFolder(instance), 0o700));
    await prepare(job, await download(job));
    if (server !== undefined) await stopServer(server, STOP_PATIENCE_MS);

    // In maintenance mode, a person can have worked here meanwhile.
    if (findServerOf(instance) !== undefined || classifyData(instance) === 'foreign')
      throw new Error('a person has started MariaDB or replaced its data');
  } catch (error) {
    clearNewFolder(instance);
    throw error;
  }

  beginExchange(instance);
  continueExchange(instance);
}

export async function receiveCopy(job: ReceiverJob): Promise<void> {
  const { instance, source } = job;
  try {
    await replaceData(job);
    log(instance, `the copy from ${source.node} is complete`);
  } catch (error) {
    log(instance, `the copy from ${source.node} has failed: ${describeError(error)}`);
    report(job, { step: 'failed', error: describeError(error) });
  }
}
