/** The steps of `crm script run redis` on one host. */
import { createHmac } from 'node:crypto';
import { join } from 'node:path';
import { disableUnits, listNamedStarters, runSystemctl } from '../../agents/systemd.ts';
import { expectDefined, unreachable } from '../../core/base/assert.ts';
import { parseMark } from '../../core/redis/mark.ts';
import type { RedisState } from '../../core/redis/server-state.ts';
import type { Job, ServerFacts, Step } from '../job.ts';
import { keepAside, locateKeptData } from '../kept-data.ts';
import { stopServerProcesses, waitOrFail } from '../programs.ts';
import { type Client, countKeys } from './client.ts';
import { addSetting, enrolInFiles, readEnrolledSecret } from './enrolment.ts';
import { hasKeysInDump, hasWritesInLog, listPresent } from './files.ts';
import { findInstallation, findUnit, type Installation, listUnits } from './installation.ts';
import { listRules, readSecret, USER } from './login.ts';
import { findRunningServer, PROCESS, type RunningServer } from './running-server.ts';
import { querySettings, type Settings } from './settings.ts';
import { writeMark } from './stored-mark.ts';

export interface RedisFacts
  extends ServerFacts,
    RedisState,
    Pick<Settings, 'isAppendOnly' | 'addresses' | 'port' | 'isProtected'> {
  readonly file: string;
  /** Absent without a password. */
  readonly passwordDigest?: string | undefined;
  /** The path of a dump with keys that would not reach an append-only file. */
  readonly ignoredDump?: string | undefined;
}

interface Server {
  readonly installation: Installation;
  readonly settings: Settings;
  /** Absent while the server is stopped. */
  readonly running: RunningServer | undefined;
}

function describeProcess(installation: Installation, { info, mark }: RunningServer): RedisState['process'] {
  return {
    run: info.run_id ?? '',
    keys: countKeys(info),
    mark,
    isWritable: info.role === 'master',
    isReplicating: info.master_link_status === 'up',
    isOfUnit: findUnit(installation, Number(info.process_id)) !== undefined,
  };
}

function inspect({ installation, settings, running }: Server, { salt }: Job): RedisFacts {
  const { dataFolder, password, isAppendOnly, addresses, port, isProtected } = settings;
  const hasLiveKeys = running !== undefined && countKeys(running.info) > 0;
  const hasDump = !hasLiveKeys && hasKeysInDump(settings, installation);
  const hasLog = !hasLiveKeys && hasWritesInLog(settings, installation);

  // With the setting, the agent takes the dump if the append-only file is empty. Without it, that file is from an earlier time.
  const isDumpSettled = running === undefined ? isAppendOnly : hasLog && running.info.aof_enabled === '1';
  return {
    isRunning: running !== undefined,
    hasData: hasLiveKeys || hasDump || hasLog,
    dataFolder,
    ...locateKeptData(dataFolder),
    starters: listNamedStarters(listUnits(installation)),
    file: installation.file,
    isAppendOnly,
    addresses,
    port,
    isProtected,
    passwordDigest: password === '' ? undefined : createHmac('sha256', salt).update(password).digest('hex'),
    ignoredDump: hasDump && !isDumpSettled ? join(dataFolder, settings.dump) : undefined,
    secret: readSecret(installation),
    isEnrolled: readEnrolledSecret(installation) !== undefined && running?.admitsAgent !== false,
    keepsLog: isAppendOnly && running?.info.aof_enabled !== '0',
    process: running && describeProcess(installation, running),
  };
}

function requireRunning({ running }: Server): RunningServer {
  if (running === undefined) throw new Error('Redis has stopped; repeat the command');
  return running;
}

async function hasWrittenLog(client: Client): Promise<boolean> {
  const info = await client.readInfo('persistence');
  if (info.aof_enabled !== '1') throw new Error('Redis has stopped writing its append-only file');
  if (info.aof_rewrite_in_progress === '1') return false;
  if (info.aof_last_bgrewrite_status === 'ok') return info.aof_rewrite_scheduled === '0';

  await client.changeSettings({ appendonly: 'no' });
  throw new Error('Redis cannot write its append-only file; its log has the reason, such as a full disk');
}

/** A start with `appendonly` ignores the dump. So the file gets that line only when the append-only file has all keys. */
async function persist(server: Server): Promise<void> {
  const { installation, settings } = server;
  const { client, info } = requireRunning(server);

  if (info.aof_enabled !== '1') {
    const { dataFolder, logEntries } = settings;
    if (hasWritesInLog(settings, installation)) keepAside(dataFolder, listPresent(dataFolder, logEntries));
    await client.changeSettings({ appendonly: 'yes' });
  }
  await waitOrFail(() => hasWrittenLog(client), 'Redis still writes its append-only file');
  if (!settings.isAppendOnly) addSetting(installation, 'appendonly yes');
}

/** Sets `appendonly` for a stopped server. */
function demandLog({ installation, settings }: Server, { values }: Job): void {
  const { dataFolder, logEntries, isAppendOnly } = settings;
  if (isAppendOnly) return;

  if (hasKeysInDump(settings, installation)) {
    // Only the agent then starts from the dump. After an interrupted first run, a person would start the unit, whose stop overwrites it.
    if (values?.hasAgent === undefined) return;
    keepAside(dataFolder, listPresent(dataFolder, logEntries));
  }
  addSetting(installation, 'appendonly yes');
}

const getSecret = ({ values }: Job): string => expectDefined(values?.secret, 'the secret of the agent');

/** The server gets the user first. After a kill, it then still admits the secret that the host has. */
async function enrol(server: Server, job: Job): Promise<void> {
  const { installation, running } = server;
  await running?.client.send('ACL', 'SETUSER', USER, ...listRules(getSecret(job)));
  enrolInFiles(installation, getSecret(job));
  if (running === undefined) demandLog(server, job);

  const units = listNamedStarters(listUnits(installation)).filter(({ isEnabled }) => isEnabled);
  for (const { name } of units)
    if (runSystemctl('disable', name).status !== 0) throw new Error(`cannot disable ${name}`);
}

async function mark(server: Server, { values }: Job): Promise<void> {
  const refusal = await writeMark(
    requireRunning(server).client,
    expectDefined(parseMark(values?.mark ?? ''), 'the first mark'),
  );
  if (refusal !== undefined) throw new Error(`Redis refuses writes with ${refusal}; correct that first`);
}

async function stop({ installation, settings, running }: Server): Promise<void> {
  // Only a server with a rule for saving writes its dump at the stop. An empty one must not overwrite a dump that it has not loaded.
  if (running !== undefined) {
    const protectsDump = countKeys(running.info) === 0 && hasKeysInDump(settings, installation);
    await running.client.changeSettings({ save: protectsDump ? '' : '3600 1' });
  }

  disableUnits(listNamedStarters(listUnits(installation)).map(({ name }) => name));
  await stopServerProcesses(PROCESS, settings.dataFolder);
}

function prepare(server: Server, job: Job): void {
  const { dataFolder, dump, logEntries } = server.settings;
  if (server.running !== undefined) throw new Error('something has started Redis again; repeat the command');

  if (job.step === 'replace') keepAside(dataFolder, listPresent(dataFolder, [dump, ...logEntries]));
  enrolInFiles(server.installation, getSecret(job));
  demandLog(server, job);
}

async function changeHost(server: Server, job: Job, step: Exclude<Step, 'inspect'>): Promise<void> {
  switch (step) {
    case 'persist':
      return persist(server);
    case 'enrol':
      return enrol(server, job);
    case 'mark':
      return mark(server, job);
    case 'stop':
      return stop(server);
    case 'lead':
    case 'follow':
    case 'replace':
      return prepare(server, job);
    default:
      return unreachable(step);
  }
}

export async function performRedisJob(job: Job): Promise<RedisFacts | undefined> {
  const installation = findInstallation(job.parameters ?? {});
  if (typeof installation === 'string') throw new Error(installation);

  const settings = await querySettings(installation);
  const running = await findRunningServer(installation, settings);
  using _connection = running?.client;
  const server = { installation, settings, running };
  if (job.step === 'inspect') return inspect(server, job);

  await changeHost(server, job, job.step);
  return undefined;
}
