/** One MariaDB on this host, as the parameters of the agent describe it. */
import { existsSync, realpathSync } from 'node:fs';
import { type Account, findAccount } from '../../agents/account.ts';
import { MYSQL_DATA_FOLDER } from '../../core/model/data-folders.ts';

export const PARAMETER_NAMES = ['config', 'datadir', 'socket', 'log', 'user', 'copy_port'] as const;

export type Parameters = { readonly [name in (typeof PARAMETER_NAMES)[number]]?: string | undefined };

export const DEFAULTS = {
  datadir: MYSQL_DATA_FOLDER,
  socket: '/run/mysqld/mysqld.sock',
  log: '/var/log/mysql/error.log',
  user: 'mysql',
  // A firewall that is prepared for Galera admits it.
  copy_port: '4444',
} as const;

export interface Instance {
  readonly account: Account;
  /** The file of options. Without one, MariaDB reads its usual files. */
  readonly config: string | undefined;
  /** The data folder, without links. */
  readonly data: string;
  /** The agent's own folder beside it, which only root can read. It outlasts a replacement of the data. */
  readonly side: string;
  readonly socket: string;
  readonly log: string;
  /** A node that needs a new copy listens on it. */
  readonly copyPort: number;
}

export function checkParameters({
  config,
  datadir,
  socket,
  log,
  copy_port: port,
}: Parameters): string | undefined {
  if (port && !(/^\d+$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535))
    return 'the parameter copy_port must be a number from 1 to 65535';

  const [name] =
    Object.entries({ config, datadir, socket, log }).find(([, path]) => path && !path.startsWith('/')) ?? [];
  return name && `the parameter ${name} must be an absolute path`;
}

/** Returns the reason if the host has no such installation. */
export function findInstance(parameters: Parameters): Instance | string {
  const read = (name: keyof typeof DEFAULTS): string => parameters[name] || DEFAULTS[name];

  const account = findAccount(read('user'));
  if (account === undefined)
    return `the account ${read('user')} is missing: install the package mariadb-server`;

  const folder = read('datadir').replace(/\/+$/, '');
  const data = existsSync(folder) ? realpathSync(folder) : folder;
  return {
    account,
    config: parameters.config || undefined,
    data,
    side: `${data}.cluster`,
    socket: read('socket'),
    log: read('log'),
    copyPort: Number(read('copy_port')),
  };
}

/** It must be the first argument of a program of MariaDB. */
export const selectOptionFile = ({ config }: Instance): readonly string[] =>
  config === undefined ? [] : [`--defaults-file=${config}`];
