/** The set-up's connection to a server that runs, with or without the user of the agent. */
import { join } from 'node:path';
import type { Mark } from '../../core/redis/mark.ts';
import { listServerProcesses } from '../programs.ts';
import { Absence, type Address, Client, type Fields, type Login, Refusal } from './client.ts';
import type { Installation } from './installation.ts';
import { readSecret, USER } from './login.ts';
import { listFileSettings, type Settings } from './settings.ts';
import { readMark } from './stored-mark.ts';

export interface RunningServer {
  readonly client: Client;
  readonly info: Fields;
  readonly mark: Mark | undefined;
  readonly admitsAgent: boolean;
}

export const PROCESS = /^(?:redis|valkey)-server$/;

/** The server can be older than the last change of its file, so it may listen only on loopback. */
function listAddresses({ socket }: Installation, { addresses, port }: Settings): readonly Address[] {
  const hosts = ['127.0.0.1', ...addresses.filter(address => !address.includes('*'))];
  return [{ path: socket }, ...hosts.map(host => ({ host, port: Number(port) }))];
}

/** Returns nothing if the server refuses the login. */
async function tryLogin(addresses: readonly Address[], login: Login): Promise<Client | undefined> {
  try {
    return await Client.open(addresses, login);
  } catch (error) {
    if (error instanceof Refusal && error.code === 'WRONGPASS') return undefined;
    throw error;
  }
}

async function logIn(
  installation: Installation,
  settings: Settings,
): Promise<Pick<RunningServer, 'client' | 'admitsAgent'>> {
  const addresses = listAddresses(installation, settings);
  const secret = readSecret(installation);
  const asAgent =
    secret === undefined ? undefined : await tryLogin(addresses, { user: USER, password: secret });
  if (asAgent !== undefined) return { client: asAgent, admitsAgent: true };

  // A server without a password accepts any.
  const client = await tryLogin(addresses, { user: 'default', password: settings.password });
  if (client !== undefined) return { client, admitsAgent: false };
  throw new Error(
    `the running Redis has another password than requirepass in ${installation.file}; write it there, or give the server that of the file: "redis-cli --askpass config set requirepass PASSWORD"`,
  );
}

/** After its next start, the server would look for its keys in another place. */
async function checkPlaces(client: Client, { file }: Installation, settings: Settings): Promise<void> {
  const present = await client.readSettings('dir', 'dbfilename', 'append*');
  const listPlaces = (folder = '', { dump, logEntries }: Pick<Settings, 'dump' | 'logEntries'>): string =>
    [dump, ...logEntries].map(entry => join(folder, entry)).join(', ');

  const places = listPlaces(present.dir, listFileSettings(present));
  if (places !== listPlaces(settings.dataFolder, settings))
    throw new Error(`the running Redis saves to ${places}, but ${file} names other files; correct it`);
}

/** Returns nothing while the server is stopped. */
export async function findRunningServer(
  installation: Installation,
  settings: Settings,
): Promise<RunningServer | undefined> {
  const { dataFolder, port } = settings;
  const login = await logIn(installation, settings).catch((error: unknown) => {
    if (!(error instanceof Absence)) throw error;
    if (listServerProcesses(PROCESS, dataFolder).length === 0) return undefined;
    throw new Error(
      `Redis runs in ${dataFolder}, but does not answer at the port ${port} of ${installation.file}`,
    );
  });
  if (login === undefined) return undefined;

  const info = await login.client.readInfo();
  if (info.loading === '1') throw new Error('Redis is still loading its data; repeat the command afterwards');
  await checkPlaces(login.client, installation, settings);
  return { ...login, info, mark: await readMark(login.client) };
}
