/**
 * The settings with which Redis would start. Only Redis can read its configuration, so two trial servers report them.
 *
 * A server that sees the real files could overwrite the dump. So the first one gets an empty folder, which hides the setting `dir`.
 * The second one keeps `dir`, and gets unused names for its files. Neither saves, and neither has a TCP socket.
 */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../../core/base/failure.ts';
import { getLastLines } from '../../system/last-lines.ts';
import { withTrialServer } from '../programs.ts';
import { Client, type Fields } from './client.ts';
import type { Installation } from './installation.ts';

export interface Settings {
  readonly dataFolder: string;
  readonly dump: string;
  /** The append-only file, and the folder of its parts. */
  readonly logEntries: readonly string[];
  readonly isAppendOnly: boolean;
  readonly addresses: readonly string[];
  readonly port: string;
  readonly isProtected: boolean;
  readonly password: string;
}

type Options = Readonly<Record<string, string>>;

/** No host has this reserved address, and the minus makes it optional. */
const NO_ADDRESS = '-240.0.0.1';
/** No server has the port 0. A replica without a link refuses writes, and also replicas of its own. */
export const NOBODY = ['127.0.0.1', '0'] as const;

export const listFileSettings = (settings: Fields): Pick<Settings, 'dump' | 'logEntries'> => ({
  dump: settings.dbfilename ?? '',
  logEntries: [settings.appendfilename, settings.appenddirname].filter(name => name !== undefined),
});

/** An option on the command line wins over the same one in the file. */
export const formatOptions = (options: Options): readonly string[] =>
  Object.entries(options).flatMap(([name, value]) => [
    `--${name}`,
    ...(/^(?:user|replicaof)$/.test(name) ? value.split(' ') : [value]),
  ]);

/** Redis quotes the line with the mistake, which can have a password. */
const explainFailure = (file: string, output: string): string =>
  `Redis does not start with ${file}: ${getLastLines(output.replace(/^>>> .*\n/gm, ''))}`;

/** The password is not known, so the server gets a user for this question. */
function askTrialServer(
  { account, program, file }: Installation,
  createOptions: (folder: string) => Options,
): Promise<Fields> {
  const login = { user: 'pacemaker-trial', password: randomUUID() };
  const locateSocket = (folder: string): string => join(folder, 'socket');
  const listWords = (folder: string): readonly string[] => [
    program,
    file,
    ...formatOptions({
      daemonize: 'no',
      supervised: 'no',
      save: '',
      logfile: '',
      'syslog-enabled': 'no',
      'tls-port': '0',
      unixsocket: locateSocket(folder),
      pidfile: join(folder, 'unused.pid'),
      aclfile: '',
      user: `${login.user} on >${login.password} +@all`,
      ...createOptions(folder),
    }),
  ];

  return withTrialServer(
    {
      account,
      listWords,
      isReady: folder => existsSync(locateSocket(folder)),
      stopSignal: 'SIGKILL',
      explainFailure: output => explainFailure(file, output),
    },
    async folder => {
      using client = await Client.open([{ path: locateSocket(folder) }], login);
      const settings = await client.readSettings('*').catch((error: unknown) => {
        throw new Error(
          `Redis refuses the command CONFIG GET, which the cluster needs: ${describeError(error)}`,
        );
      });
      return { ...settings, folder };
    },
  );
}

export async function querySettings(installation: Installation): Promise<Settings> {
  const { file } = installation;
  const unusedName = `unused-${randomUUID()}`;
  // With `replicaof` in the file, a valid login would copy the whole primary.
  const noLogin = { masteruser: unusedName, masterauth: unusedName };
  const first = await askTrialServer(installation, folder => ({ dir: folder, port: '0', ...noLogin }));
  if (first['cluster-enabled'] === 'yes')
    throw new Error(`${file} has cluster-enabled, and a Redis Cluster chooses its primaries by itself`);
  if (first.appenddirname === undefined)
    throw new Error('this Redis has no functions, which the cluster needs; install version 7 or newer');

  const second = await askTrialServer(installation, () => ({
    appendonly: 'no',
    dbfilename: unusedName,
    appenddirname: unusedName,
    bind: NO_ADDRESS,
    ...noLogin,
  }));
  if (second.port === '0')
    throw new Error(`${file} has the port 0, and the replicas need a TCP port without TLS`);
  if (second.dir?.startsWith(second.folder ?? ''))
    throw new Error(`dir is no absolute path; name the folder of the data: "echo 'dir FOLDER' >> ${file}"`);

  return {
    dataFolder: second.dir ?? '',
    ...listFileSettings(first),
    isAppendOnly: first.appendonly === 'yes',
    addresses: (first.bind || '*').split(' ').map(address => address.replace(/^-/, '')),
    port: second.port ?? '',
    isProtected: first['protected-mode'] === 'yes',
    password: first.requirepass ?? '',
  };
}
