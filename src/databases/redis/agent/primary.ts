/** The work on the primary: it raises the mark, and lists the replicas that have its writes. */
import { lookUp } from '../../../core/base/table.ts';
import { formatState, SCORES } from '../../../core/redis/attributes.ts';
import type { Mark } from '../../../core/redis/mark.ts';
import type { StoreRecord } from '../../../core/redis/record.ts';
import { planList, planMark } from '../../../core/redis/replication.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import type { Client, Fields } from '../client.ts';
import { writeMark } from '../stored-mark.ts';
import type { Context } from './context.ts';
import { createReport, publish, type Reading, readCluster, type Server, writeRecord } from './observe.ts';
import { detach } from './replica.ts';

/** A replica reports its offset each second. */
const LISTED_PATIENCE_MS = 3000;
/** Shorter, so that a replica at the limit does not change the record at each monitor. */
const UNLISTED_PATIENCE_MS = 1200;
/** Longer than the rest of a demotion. If that is killed, the server accepts writes again by itself. */
const PAUSE_MS = 60_000;

const REFUSALS: Readonly<Record<string, string>> = {
  OOM: 'it has reached maxmemory, and refuses writes',
  MISCONF: 'it cannot save its keys, as on a full disk, and refuses writes',
  NOREPLICAS: 'it refuses writes because of min-replicas-to-write',
};

/** A reading whose record names the local server. */
export interface Leadership extends Reading {
  readonly record: StoreRecord;
}

/** A server that a person or a unit has started accepts writes, too. If it is empty, no mark must send it to the replicas. */
export const isPromoted = ({ node }: Context, { info }: Server, reading: Reading): reading is Leadership =>
  reading.record?.primary === node && reading.record.run === info.run_id;

/** Each replica announces the name of its node. */
function listLinks(info: Fields): readonly { readonly node: string; readonly offset: number }[] {
  return Object.entries(info)
    .filter(([key]) => /^slave\d+$/.test(key))
    .map(([, value = '']) => Object.fromEntries(value.split(',').map(pair => pair.split('='))))
    .filter(({ state }) => state === 'online')
    .map(({ ip, offset }) => ({ node: ip, offset: Number(offset) }));
}

/** The nodes whose replicas get all present writes in time. */
async function awaitReplicas(client: Client, { record, peers }: Leadership): Promise<readonly string[]> {
  const begunAt = performance.now();
  const info = await client.readInfo('replication');
  const target = Number(info.master_repl_offset);
  const nodes = [...new Set([...record.replicas, ...peers.map(({ node }) => node)])];
  const connected = nodes.filter(name => listLinks(info).some(({ node }) => node === name));
  // This only makes the replicas report now.
  await client.send('WAIT', String(connected.length), '20');

  let ready: readonly string[] = [];
  await waitUntil(async () => {
    const links = listLinks(await client.readInfo('replication'));
    ready = nodes.filter(name => links.some(({ node, offset }) => node === name && offset >= target));
    const awaited =
      performance.now() - begunAt < UNLISTED_PATIENCE_MS
        ? [...record.replicas, ...connected]
        : record.replicas;
    return awaited.every(name => ready.includes(name));
  }, LISTED_PATIENCE_MS);
  return ready;
}

interface Marking {
  readonly reading: Leadership;
  /** The mark that the server has now. */
  readonly mark: Mark | undefined;
  /** Why it has refused the new one. */
  readonly refusal: string | undefined;
}

async function raiseMark(context: Context, server: Server, first: Leadership): Promise<Marking> {
  const last = first.last?.state === 'primary' ? first.last.mark : undefined;
  const next = planMark(first.record, { present: server.mark, last });

  let reading = first;
  if (next.generation !== first.record.generation) {
    await writeRecord(context, first, { ...first.record, generation: next.generation });
    const second = await readCluster(context);
    if (!isPromoted(context, server, second)) throw new Error('the record names another primary');
    reading = second;
  }

  const refusal = await writeMark(server.client, next);
  return { reading, mark: refusal === undefined ? next : server.mark, refusal };
}

function publishPrimary(
  context: Context,
  server: Server,
  { mark, refusal }: Omit<Marking, 'reading'>,
): Promise<void> {
  const details = refusal && (lookUp(REFUSALS, refusal) ?? `it refuses the mark with ${refusal}`);
  const report = createReport(context, { ...server, mark }, 'primary');
  // Another host can have room on its disk, and the demotion loses nothing.
  const score = refusal === 'MISCONF' ? SCORES.refusingPrimary : SCORES.primary;
  return publish(context, report, { score, state: formatState('primary', details) });
}

async function recordList(
  context: Context,
  { reading, mark }: Marking,
  list: { readonly replicas: readonly string[]; readonly isFinal: boolean },
): Promise<void> {
  const record = planList(reading.record, { mark, ...list });
  if (record !== undefined) await writeRecord(context, reading, record);
}

/** For a probe, which changes no server. */
export const reportPrimary = (context: Context, server: Server): Promise<void> =>
  publishPrimary(context, server, { mark: server.mark, refusal: undefined });

/** The end of a promotion. No replica follows before the report. */
export async function beginLead(context: Context, server: Server, reading: Leadership): Promise<void> {
  const marking = await raiseMark(context, server, reading);
  // Until the record has a mark, this node would be promoted again even without its keys.
  if (reading.record.mark === undefined) await recordList(context, marking, { replicas: [], isFinal: false });
  await publishPrimary(context, server, marking);
}

export async function lead(context: Context, server: Server, reading: Leadership): Promise<void> {
  const marking = await raiseMark(context, server, reading);
  await publishPrimary(context, server, marking);
  const replicas = await awaitReplicas(server.client, marking.reading);
  await recordList(context, marking, { replicas, isFinal: false });
}

/** Ends the writes, and leaves only those replicas in the record that have all of them. */
export async function handOver(context: Context, server: Server, reading: Leadership): Promise<void> {
  const { client } = server;
  const marking = await raiseMark(context, server, reading);
  await client.send('CLIENT', 'PAUSE', String(PAUSE_MS), 'WRITE');
  const replicas = await awaitReplicas(client, marking.reading);

  // The record comes last: its write can take longer than the pause.
  await endWrites(client);
  await recordList(context, marking, { replicas, isFinal: true });
}

/** A client whose connection ends sends its command again, to the next primary. After READONLY, most give up. */
export async function endWrites(client: Client): Promise<void> {
  await detach(client);
  await client.send('CLIENT', 'KILL', 'TYPE', 'normal');
  await client.send('CLIENT', 'UNPAUSE');
}
