/** Decides when and how the server of a copy starts. */
import { uptime } from 'node:os';
import { mayCutLog } from '../../../core/mariadb/recovery.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { Client, isDenial } from '../client.ts';
import { classifyData, isDiskFull, readStamp, writeStamp } from '../data-folder.ts';
import { readSideFile } from '../side-files.ts';
import { type Reading, readCluster } from './cluster.ts';
import type { Context } from './context.ts';
import { log } from './log.ts';
import { noticePlainRun } from './plain-run.ts';
import { deleteInitFile, isStartedByAgent, startServer } from './server-process.ts';

/** After that time, the scheduler evidently does not promote the successor. */
const DEFERRAL_SECONDS = 15;

/** Whether the record names another node that can take over. */
export function hasSuccessor({ node }: Context, { record, peers }: Reading): boolean {
  const successor = record?.primary === node ? record.standby : record?.primary;
  return peers.some(peer => peer.node === successor && peer.state === 'standby' && peer.hasRoom);
}

/** A crashed primary waits for the promotion of its successor, so that its recovery may cut. */
function planRecovery(context: Context, reading: Reading, domain: number): 'cut' | 'wait' | 'keep' {
  const { instance, run } = context;
  if (mayCutLog(reading, { domain, mark: readSideFile(instance, 'mark') })) return 'cut';

  const deferredSince = run.state?.deferredSince ?? uptime();
  run.update({ deferredSince });
  return hasSuccessor(context, reading) && uptime() < deferredSince + DEFERRAL_SECONDS ? 'wait' : 'keep';
}

/** Starts no server on data that are not the agent's, and does not wait for the server. */
export async function launch(context: Context): Promise<void> {
  const { instance, run } = context;
  run.update({ expectsServer: false });
  noticePlainRun(instance);
  const stamp = readStamp(instance);
  if (stamp === undefined || classifyData(instance) !== 'own') return;
  if (isDiskFull(instance)) throw new Error(`the disk of ${instance.data} is full`);

  const recovery = stamp.wasPrimary
    ? planRecovery(context, await readCluster(context), stamp.domain)
    : 'keep';
  if (recovery === 'wait') return;

  // Only the first recovery may cut. The server refuses that if the log ends with a statement such as `CREATE TABLE`.
  writeStamp(instance, { ...stamp, wasPrimary: undefined, checkpoints: undefined });
  if (recovery === 'cut')
    log(instance, 'the recovery cuts the unfinished transactions, because a successor runs');
  await startServer(context, stamp, { cuts: recovery === 'cut' });
  run.update({ deferredSince: undefined, isCutting: recovery === 'cut' });
}

/** Returns a connection, or nothing if the server has ended or still recovers. */
export async function awaitOpening(context: Context, patienceMs: number): Promise<Client | undefined> {
  const { instance, run } = context;
  let client: Client | undefined;

  await waitUntil(async () => {
    if (!isStartedByAgent(context) && run.state?.isCutting) await launch(context);
    if (!isStartedByAgent(context)) return true;

    // The server listens before its last steps, and answers when they are done.
    client = await Client.open(instance, Math.max(patienceMs, 1000)).catch((error: unknown) => {
      if (isDenial(error)) throw error;
      return undefined;
    });
    return client !== undefined;
  }, patienceMs);
  if (client === undefined) return undefined;

  const stamp = readStamp(instance);
  if (stamp?.initialState !== undefined) writeStamp(instance, { ...stamp, initialState: undefined });
  deleteInitFile(context);
  run.update({ isOpen: true, isCutting: false });
  run.write('open', '');
  return client;
}
