/**
 * The settings with which the agent would start Redis. Only Redis can read its configuration, so two trial servers report them.
 *
 * A server that sees the real files could overwrite the dump. So the first one gets an empty folder, which hides the setting `dir`.
 * The second one keeps `dir`, and gets unused names for its files. Neither saves, and neither has a TCP socket.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Account } from '../../postgresql/account.ts';
import { getLastLines } from '../../postgresql/programs.ts';
import type { Job } from '../job.ts';
import { requireInstallation, run, withTrialServer } from '../programs.ts';
import { answers, type Fields, type Login, readInfo, readSettings } from './client.ts';

export interface Installation {
  readonly account: Account;
  readonly program: string;
  readonly file: string;
}

export interface Settings {
  readonly dataFolder: string;
  readonly dump: string;
  /** The append-only file, and since Redis 7 the folder of its parts. */
  readonly logEntries: readonly string[];
  readonly isAppendOnly: boolean;
  readonly addresses: readonly string[];
  readonly port: string;
  readonly isProtected: boolean;
  readonly password: string;
  /** As a replica, the server logs in with another password than its own. */
  readonly lacksPrimaryPassword: boolean;
}

type Options = Readonly<Record<string, string>>;

const OCF_ROOT = '/usr/lib/ocf';
const AGENT = `${OCF_ROOT}/resource.d/heartbeat/redis`;
/** The names at which the agent looks in its `rundir`. */
const SOCKET = 'redis.sock';
const PID_FILE = 'redis-server.pid';
/** No host has this reserved address, and the minus makes it optional. */
const NO_ADDRESS = '-240.0.0.1';

export function findInstallation({ parameters = {} }: Job): Installation {
  const { bin: program = '/usr/bin/redis-server', user = 'redis' } = parameters;
  const programs = [program, 'redis-cli', 'redis-check-rdb', AGENT];
  const account = requireInstallation(
    user,
    programs,
    'install the packages redis-server and resource-agents',
  );

  const usualFile = existsSync('/etc/redis.conf') ? '/etc/redis.conf' : '/etc/redis/redis.conf';
  return { account, program, file: parameters.config ?? usualFile };
}

export const listFileSettings = (settings: Fields): Pick<Settings, 'dump' | 'logEntries'> => ({
  dump: settings.dbfilename ?? '',
  logEntries: [settings.appendfilename, settings.appenddirname].filter(name => name !== undefined),
});

const createLogin = (folder: string, password = '', ...words: readonly string[]): Login => ({
  words: ['-s', join(folder, SOCKET), ...words],
  password,
});

/** Redis quotes the line with the mistake, which can have a password. */
const explainFailure = (file: string, output: string): string =>
  `Redis does not start with ${file}: ${getLastLines(output.replace(/^>>> .*\n/gm, ''))}`;

function withTrialRedis<Result>(
  { account, program, file }: Installation,
  createOptions: (folder: string) => Options,
  use: (folder: string, pid: number) => Result,
): Promise<Result> {
  const listWords = (folder: string): readonly string[] => {
    const common: Options = {
      daemonize: 'no',
      supervised: 'no',
      save: '',
      logfile: '',
      'syslog-enabled': 'no',
      'tls-port': '0',
      unixsocket: join(folder, SOCKET),
      pidfile: join(folder, 'unused.pid'),
    };
    const pairs = Object.entries({ ...common, ...createOptions(folder) });
    return [program, file, ...pairs.flatMap(([name, value]) => [`--${name}`, ...value.split(' ')])];
  };
  return withTrialServer(
    {
      account,
      listWords,
      isReady: folder => answers(createLogin(folder)),
      stopSignal: 'SIGKILL',
      explainFailure: output => explainFailure(file, output),
    },
    use,
  );
}

/** The password is not known yet, so the server gets a user for this question. */
function askInEmptyFolder(installation: Installation): Promise<Fields> {
  const secret = randomUUID();
  const createOptions = (folder: string): Options => ({
    dir: folder,
    port: '0',
    aclfile: '',
    user: `set-up on >${secret} +@all`,
    // With `replicaof`, a valid login would copy the whole primary.
    masteruser: 'set-up',
    masterauth: randomUUID(),
  });
  return withTrialRedis(installation, createOptions, folder =>
    readSettings(createLogin(folder, secret, '--user', 'set-up')),
  );
}

/** The agent finds the password with a pattern of its own, which fails for quotes and for an included file. */
function canAgentLogIn({ program, file }: Installation, folder: string, pid: number): boolean {
  writeFileSync(join(folder, PID_FILE), String(pid), { flag: 'wx' });
  const variables = {
    OCF_ROOT,
    OCF_RESOURCE_INSTANCE: 'set-up',
    OCF_RESKEY_bin: program,
    OCF_RESKEY_config: file,
    OCF_RESKEY_rundir: folder,
  };
  return run(AGENT, ['monitor'], { variables }).status === 0;
}

function askWithoutFiles(installation: Installation, first: Fields): Promise<Fields> {
  const { file } = installation;
  const unusedName = `unused-${randomUUID()}`;
  const options: Options = {
    appendonly: 'no',
    dbfilename: unusedName,
    ...(first.appenddirname !== undefined && { appenddirname: unusedName }),
    bind: NO_ADDRESS,
  };
  return withTrialRedis(
    installation,
    () => options,
    (folder, pid) => {
      const login = createLogin(folder, first.requirepass);
      if (readInfo(login) === undefined || !canAgentLogIn(installation, folder, pid))
        throw new Error(
          `the agent cannot log in to Redis; write the password without quotes and blanks: "echo 'requirepass PASSWORD' >> ${file}"`,
        );

      const settings = readSettings(login);
      // The agent starts Redis in a folder under /run, which a reboot empties.
      if (settings.dir?.startsWith(folder))
        throw new Error(
          `dir is no absolute path; name the folder of the data: "echo 'dir FOLDER' >> ${file}"`,
        );
      return settings;
    },
  );
}

export async function querySettings(installation: Installation): Promise<Settings> {
  const { file } = installation;
  const first = await askInEmptyFolder(installation);
  if (first['cluster-enabled'] === 'yes')
    throw new Error(`${file} has cluster-enabled, and a Redis Cluster chooses its primaries by itself`);
  // At each start, the server would copy that host over its own data, before the agent has chosen a primary.
  if (first.replicaof)
    throw new Error(
      `Redis starts as a replica of ${first.replicaof}, but the cluster must choose the primary; delete that setting: "sed -i -E '/^ *(replicaof|slaveof) /d' ${file}"`,
    );

  const second = await askWithoutFiles(installation, first);
  const password = first.requirepass ?? '';
  return {
    dataFolder: second.dir ?? '',
    ...listFileSettings(first),
    isAppendOnly: first.appendonly === 'yes',
    addresses: (first.bind || '*').split(' ').map(address => address.replace(/^-/, '')),
    port: second.port ?? '',
    isProtected: first['protected-mode'] === 'yes',
    password,
    lacksPrimaryPassword: password !== '' && !second.masteruser && second.masterauth !== password,
  };
}
