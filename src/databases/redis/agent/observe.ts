/** The facts of one action: those of the local server, and the record and the reports of the cluster. */
import { setTimeout as wait } from 'node:timers/promises';
import { nameCopyAttributes } from '../../../core/cib/copy-attributes.ts';
import type { Report } from '../../../core/redis/attributes.ts';
import type { View } from '../../../core/redis/election.ts';
import type { Mark } from '../../../core/redis/mark.ts';
import { createRecordWrite, readRecord, type StoreRecord } from '../../../core/redis/record.ts';
import type { Rating } from '../../../core/redis/replication.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { type Client, countKeys, type Fields, Refusal } from '../client.ts';
import { connect } from '../login.ts';
import { readMark } from '../stored-mark.ts';
import type { Context } from './context.ts';

export interface Server extends Disposable {
  readonly client: Client;
  readonly info: Fields;
  readonly settings: Fields;
  readonly mark: Mark | undefined;
}

export interface Reading extends Omit<View, 'local'> {
  readonly properties: XmlElement;
  /** The last report of the local node. */
  readonly last: Report | undefined;
}

const RETRY_PAUSE_MS = 200;
const SETTINGS = [
  'save',
  'dir',
  'appendonly',
  'appenddirname',
  'masteruser',
  'masterauth',
  'replica-announce-ip',
];

export const isWritable = ({ info }: Server): boolean => info.role === 'master';
export const isLoading = ({ info }: Pick<Server, 'info'>): boolean =>
  info.loading === '1' || info.async_loading === '1';

async function queryServer({ installation }: Context): Promise<Server> {
  const client = await connect(installation);
  try {
    const info = await client.readInfo();
    const settings = await client.readSettings(...SETTINGS);
    const mark = isLoading({ info }) ? undefined : await readMark(client);
    return { client, info, settings, mark, [Symbol.dispose]: () => client[Symbol.dispose]() };
  } catch (error) {
    client[Symbol.dispose]();
    throw error;
  }
}

/** Throws `Silence` or `Refusal`. A server that crashes closes its connections, too, so only a second refusal counts. */
export async function observeServer(context: Context): Promise<Server> {
  try {
    return await queryServer(context);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    await wait(RETRY_PAUSE_MS);
    return queryServer(context);
  }
}

export async function readCluster({ cluster, resource }: Context): Promise<Reading> {
  const surroundings = await cluster.read<Report>();
  return { ...surroundings, record: readRecord(surroundings.properties, resource) };
}

/** Throws unless the cluster has confirmed the write. */
export const writeRecord = (
  { cluster, resource }: Context,
  { properties }: Reading,
  record: StoreRecord,
): Promise<void> => cluster.writeRecord(createRecordWrite(properties, resource, record));

export function createReport(
  { node }: Context,
  { info, settings, mark }: Server,
  state: Report['state'],
): Report {
  const hasStreamed = state === 'replica' && Number(info.total_net_repl_input_bytes) > 0;
  return {
    node,
    state,
    port: Number(info.tcp_port),
    mark,
    hasKeys: countKeys(info) > 0,
    saves: info.aof_enabled === '1' || settings.save !== '',
    cannotSave: info.aof_last_write_status === 'err' || info.rdb_last_bgsave_status === 'err',
    stream: hasStreamed
      ? { id: info.master_replid ?? '', offset: Number(info.slave_repl_offset) }
      : undefined,
  };
}

/** The score is last, because it can cause a promotion. */
export async function publish(
  { cluster, resource }: Context,
  report: Report,
  { state, score }: Rating,
): Promise<void> {
  const names = nameCopyAttributes(resource);
  await cluster.publish(names.report, JSON.stringify(report));
  await cluster.publish(names.state, state);
  await cluster.publish(names.score, score);
}
