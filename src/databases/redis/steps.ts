/** The steps of `crm script run redis` on one host. */
import { createHmac } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { unreachable } from '../../core/base/assert.ts';
import { readText } from '../../postgresql/files.ts';
import { disableUnits, listNamedStarters } from '../../postgresql/systemd.ts';
import type { Job, ServerFacts } from '../job.ts';
import { keepAside, locateKeptData } from '../kept-data.ts';
import { listServerProcesses, stopServerProcesses, waitOrFail } from '../programs.ts';
import {
  answers,
  changeSetting,
  countKeys,
  type Fields,
  type Login,
  readInfo,
  readSettings,
} from './client.ts';
import { hasKeysInDump, hasWritesInLog, listPresent } from './files.ts';
import {
  findInstallation,
  type Installation,
  listFileSettings,
  querySettings,
  type Settings,
} from './settings.ts';

export interface RedisFacts
  extends ServerFacts,
    Pick<Settings, 'isAppendOnly' | 'addresses' | 'port' | 'isProtected' | 'lacksPrimaryPassword'> {
  readonly file: string;
  /** Absent without a password. */
  readonly passwordDigest?: string | undefined;
  /** The path of a dump with keys that a start with `appendonly` would not load. */
  readonly ignoredDump?: string | undefined;
  /** The running server writes an append-only file. */
  readonly isLogging: boolean;
  /** The running server is a replica with a complete copy. */
  readonly isReplicating: boolean;
}

interface Server extends Installation {
  readonly settings: Settings;
  /** Absent while the server is stopped. */
  readonly running: { readonly login: Login; readonly info: Fields } | undefined;
}

const PROCESS = /^redis-server$/;
const UNITS = ['redis-server.service', 'redis.service'];

/** The server can be older than the last change of its file, so it may listen only on loopback, and have no password yet. */
function findRunningServer({ file }: Installation, settings: Settings): Server['running'] {
  const { addresses, port, password, dataFolder } = settings;
  const hosts = ['127.0.0.1', ...addresses.filter(address => !address.includes('*'))];
  const login = hosts.map(host => ({ words: ['-h', host, '-p', port], password })).find(answers);
  if (login === undefined) {
    if (listServerProcesses(PROCESS, dataFolder).length === 0) return undefined;
    throw new Error(`Redis runs in ${dataFolder}, but does not answer at the port ${port} of ${file}`);
  }

  const info = readInfo(login);
  if (info === undefined)
    throw new Error(
      `the running Redis has another password than ${file}; give it that of the file: "redis-cli --askpass config set requirepass PASSWORD"`,
    );
  if (info.loading === '1') throw new Error('Redis is still loading its data; repeat the command afterwards');

  // After its next start, the server would look for its keys in another place.
  const present = readSettings(login);
  const listPlaces = (folder = '', { dump, logEntries }: Pick<Settings, 'dump' | 'logEntries'>): string =>
    [dump, ...logEntries].map(entry => join(folder, entry)).join(', ');
  const places = listPlaces(present.dir, listFileSettings(present));
  if (places !== listPlaces(dataFolder, settings))
    throw new Error(`the running Redis saves to ${places}, but ${file} names other files; correct it`);
  return { login, info };
}

function inspect({ account, file, settings, running }: Server, { salt }: Job): RedisFacts {
  const { dataFolder, password, isAppendOnly, addresses, port, isProtected, lacksPrimaryPassword } = settings;
  const hasLiveKeys = running !== undefined && countKeys(running.info) > 0;
  const hasDump = !hasLiveKeys && hasKeysInDump(settings, account);
  const hasLog = !hasLiveKeys && hasWritesInLog(settings, account);
  const isLogging = running?.info.aof_enabled === '1';

  // Without the setting, an append-only file is from an earlier time, and older than the dump.
  const isLogCurrent = hasLog && (running === undefined ? isAppendOnly : isLogging);
  return {
    isRunning: running !== undefined,
    hasData: hasLiveKeys || hasDump || hasLog,
    dataFolder,
    ...locateKeptData(dataFolder),
    starters: listNamedStarters(UNITS),
    file,
    isAppendOnly,
    addresses,
    port,
    isProtected,
    lacksPrimaryPassword,
    passwordDigest: password === '' ? undefined : createHmac('sha256', salt).update(password).digest('hex'),
    ignoredDump: hasDump && !isLogCurrent ? join(dataFolder, settings.dump) : undefined,
    isLogging,
    isReplicating: running?.info.master_link_status === 'up',
  };
}

/** The last line for a setting counts. `CONFIG REWRITE` would quote the password, and the agent could no longer log in. */
function completeFile({ file, settings }: Server): void {
  const lines = [
    ...(settings.lacksPrimaryPassword ? [`masterauth ${settings.password}`] : []),
    ...(settings.isAppendOnly ? [] : ['appendonly yes']),
  ];
  if (lines.length === 0) return;

  const separator = readText(file)?.endsWith('\n') ? '' : '\n';
  appendFileSync(file, `${separator}${lines.join('\n')}\n`, { flush: true });
}

function hasWrittenLog(login: Login): boolean {
  const info = readInfo(login);
  if (info?.aof_enabled !== '1') throw new Error('Redis has stopped while it wrote its append-only file');
  if (info.aof_rewrite_in_progress === '1') return false;
  if (info.aof_last_bgrewrite_status === 'ok') return info.aof_rewrite_scheduled === '0';

  changeSetting(login, 'appendonly', 'no');
  throw new Error('Redis cannot write its append-only file; its log has the reason, such as a full disk');
}

/** A start with `appendonly` ignores the dump. So the file gets that line only when the append-only file has all keys. */
async function persist(server: Server): Promise<void> {
  const { account, settings, running } = server;
  if (running === undefined) throw new Error('Redis has stopped; repeat the command');

  if (running.info.aof_enabled !== '1') {
    const { dataFolder, logEntries } = settings;
    if (hasWritesInLog(settings, account)) keepAside(dataFolder, listPresent(dataFolder, logEntries));
    changeSetting(running.login, 'appendonly', 'yes');
  }
  await waitOrFail(() => hasWrittenLog(running.login), 'Redis still writes its append-only file');
  completeFile(server);
}

async function stop({ account, settings, running }: Server): Promise<void> {
  // Only a server with a rule for saving writes its dump at the stop. An empty one must not overwrite a dump that it has not loaded.
  if (running !== undefined) {
    const protectsDump = countKeys(running.info) === 0 && hasKeysInDump(settings, account);
    changeSetting(running.login, 'save', protectsDump ? '' : '3600 1');
  }

  disableUnits(listNamedStarters(UNITS).map(({ name }) => name));
  await stopServerProcesses(PROCESS, settings.dataFolder);
}

function prepare(server: Server, { step }: Job): void {
  const { dataFolder, dump, logEntries } = server.settings;
  if (server.running !== undefined) throw new Error('something has started Redis again; repeat the command');

  if (step === 'replace') keepAside(dataFolder, listPresent(dataFolder, [dump, ...logEntries]));
  completeFile(server);
}

export async function performRedisJob(job: Job): Promise<RedisFacts | undefined> {
  const installation = findInstallation(job);
  const settings = await querySettings(installation);
  const server = { ...installation, settings, running: findRunningServer(installation, settings) };

  switch (job.step) {
    case 'inspect':
      return inspect(server, job);
    case 'persist':
      await persist(server);
      return undefined;
    case 'stop':
      await stop(server);
      return undefined;
    case 'lead':
    case 'follow':
    case 'replace':
      prepare(server, job);
      return undefined;
    default:
      return unreachable(job.step);
  }
}
