/** Opens the connection of a command-line tool: to the CIB file or the cluster that its environment selects. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { User } from '../core/messages/client.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../core/model/node-paths.ts';
import { lookUpUser } from '../system/local-accounts.ts';
import { fitSocketPath } from '../system/platform/socket-address.ts';
import { isRestarting } from '../system/restart-mark.ts';
import type { Connection } from './connection.ts';
import { FileConnection, readCibFile, type WriteContextLoader } from './file-connection.ts';
import { LastingConnection, type TimeLimits } from './lasting-connection.ts';
import { findOtherUser } from './other-user.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface OpenOptions extends TimeLimits {
  readonly environment: Environment;
  /** Name of the command-line tool. */
  readonly name: string;
  readonly user?: User;
  /** The connection fails during a restart of `pacemakerd`. This suits a client that shows that absence, and connects again by itself. */
  readonly failsDuringRestart?: boolean;
  readonly reportWait?: () => void;
  /** Needed for changes to a CIB file. In a cluster, `pacemakerd` validates changes. */
  readonly loadWriteContext: WriteContextLoader;
}

export type OpenResult =
  | { readonly ok: true; readonly connection: Connection; readonly target: 'file' | 'cluster' }
  | {
      readonly ok: false;
      /** A system error code, such as ENOENT or ECONNREFUSED, or `invalid` if the file is not a CIB. */
      readonly error: string;
      readonly target: 'file' | 'cluster';
      /** The unreachable file or cluster, with the reason. */
      readonly message: string;
    };

const SHADOW_FOLDER = '/var/lib/pacemaker/cib';

/** The file of the shadow CIB in `CIB_shadow`, or else the file in `CIB_file`. */
function cibFilePath(environment: Environment): string | undefined {
  const { CIB_file: file, CIB_shadow: shadow, CIB_shadow_dir: folder = SHADOW_FOLDER } = environment;
  if (shadow !== undefined && shadow !== '') return join(folder, `shadow.${shadow}`);
  return file === '' ? undefined : file;
}

/** A change that is meant for another cluster must not reach the local one. */
const NO_REMOTE_ACCESS: OpenResult = {
  ok: false,
  error: 'ECONNREFUSED',
  target: 'cluster',
  message: 'CIB_server and CIB_port are not supported; run the command on a node, over ssh',
};

/** Opens the CIB file if the environment names one, otherwise connects to the cluster. */
export async function openConnection(options: OpenOptions): Promise<OpenResult> {
  const { environment, loadWriteContext } = options;
  const path = cibFilePath(environment);
  if (path === undefined) return environment.CIB_port ? NO_REMOTE_ACCESS : connectAsCibUser(options);
  const reading = readCibFile(path);
  if (!reading.ok) return { ...reading, target: 'file' };
  const { CIB_user: name } = environment;
  const user = name ? { user: { name, groups: lookUpUser(name).groups } } : {};
  const connection = new FileConnection(reading.cib, { path, loadWriteContext, ...user });
  return { ok: true, connection, target: 'file' };
}

async function connectAsCibUser(options: OpenOptions): Promise<OpenResult> {
  const user = findOtherUser(options.environment.CIB_user);
  if (user === undefined) return connectToCluster(options);
  const opened = await connectToCluster({ ...options, user });
  if (!opened.ok) return opened;
  // pacemakerd closes the connection of an account that may not name another user.
  const reply = await opened.connection.request({ kind: 'controller', operation: 'who-am-i' });
  if (reply.ok || reply.refusal !== 'not-connected') return opened;
  opened.connection.close();
  const message = `only root and hacluster can act as the user ${user.user}`;
  return { ok: false, error: 'EACCES', target: 'cluster', message };
}

/** Connects to the first reachable node on this host. Ignores `CIB_file` and `CIB_shadow`. */
export async function connectToCluster(options: Omit<OpenOptions, 'loadWriteContext'>): Promise<OpenResult> {
  let error = 'ENOENT';
  for (const folder of listNodeFolders(options.environment[NODE_FOLDER_VARIABLE])) {
    const opened = await LastingConnection.open({
      ...options,
      path: shortenSocketPath(pathsOf(folder).clientSocket),
      isRestarting: async () => options.failsDuringRestart !== true && isRestarting(folder),
    });
    if (typeof opened !== 'string') return { ok: true, connection: opened, target: 'cluster' };
    // Most subfolders belong to no node.
    if (error !== 'ETIMEDOUT') error = opened;
  }
  return { ok: false, error, target: 'cluster', message: explainError(error, options.environment) };
}

/** Names the place where no node answers, and the remedy. */
function explainError(error: string, environment: Environment): string {
  const folder = environment[NODE_FOLDER_VARIABLE];
  if (error === 'ETIMEDOUT')
    return 'pacemakerd has not restarted within the time limit; its log has the reason';
  if (error === 'EACCES') return 'only root and members of the group haclient can connect to pacemakerd';
  return folder === undefined
    ? `no cluster runs on this host; start it with "crm cluster start", or set ${NODE_FOLDER_VARIABLE} to the folder of a node`
    : `no cluster answers at ${folder}; start it, or correct ${NODE_FOLDER_VARIABLE}`;
}

/** Without the folder, the connection fails like that to any missing socket. */
function shortenSocketPath(path: string): string {
  try {
    return fitSocketPath(path);
  } catch {
    return path;
  }
}

/** `folder` is the folder of one node, or a folder with subfolders for several nodes. */
const listNodeFolders = (folder: string | undefined): readonly (string | undefined)[] =>
  folder === undefined ? [undefined] : [folder, ...listSubfolders(folder).map(name => join(folder, name))];

function listSubfolders(folder: string): readonly string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap(entry =>
      entry.isDirectory() ? [entry.name] : [],
    );
  } catch {
    return [];
  }
}
