/** The places of one copy of the database, from the parameters and the installation. */
import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { type Account, findAccount } from '../agents/account.ts';
import { listFolder, readText } from '../agents/files.ts';
import { isProgram } from '../system/program-file.ts';
import { readSettingsFile, unlessUnreadable } from './settings-file.ts';

export interface Parameters {
  readonly pgdata?: string | undefined;
  readonly bindir?: string | undefined;
  readonly user?: string | undefined;
}

export interface Instance {
  readonly account: Account;
  /** The path of the data folder, without links. */
  readonly data: string;
  /** Beside the data, where neither a rewind nor a copy reaches it: the mark, the password and the kept folders. */
  readonly side: string;
  /** The folder of postgresql.conf. */
  readonly configuration: string;
  /** Empty if PostgreSQL is not installed. */
  readonly programs: string;
  readonly log: string;
  /** `15-main` in Debian's layout. */
  readonly debianName: string | undefined;
}

const DEBIAN = '/etc/postgresql';

function listDebianClusters() {
  return listFolder(DEBIAN).flatMap(version =>
    listFolder(join(DEBIAN, version)).flatMap(name => {
      const folder = join(DEBIAN, version, name);
      const named = readSettingsFile(join(folder, 'postgresql.conf')).flatMap(([setting, value]) =>
        setting.toLowerCase() === 'data_directory' ? value : [],
      );
      const data = named.at(-1);
      return data === undefined ? [] : { version, name: `${version}-${name}`, folder, data, named };
    }),
  );
}

/** An overridden setting also counts: a running server keeps its files when a new line names another folder. */
function findDebianCluster(data: string) {
  const clusters = listDebianClusters();
  const isData = (path: string): boolean => unlessUnreadable(() => resolveLinks(path)) === data;
  return clusters.find(cluster => isData(cluster.data)) ?? clusters.find(({ named }) => named.some(isData));
}

/** The databases in the usual places of the distributions and the upstream packages. The set-up lets the server confirm its choice. */
export const listDataFolders = (): readonly string[] =>
  [
    ...listDebianClusters().map(({ data }) => data),
    ...['', ...listFolder('/var/lib/pgsql')].map(version => join('/var/lib/pgsql', version, 'data')),
  ].filter(folder => existsSync(join(folder, 'PG_VERSION')));

/** The folder need not exist: a copy replaces it. */
export function resolveLinks(path: string): string {
  if (existsSync(path)) return realpathSync(path);
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
  const target = isLink ? resolve(dirname(path), readlinkSync(path)) : path;
  return join(resolveLinks(dirname(target)), basename(target));
}

/** Returns the problem as a text. */
export function findInstance({ pgdata = '', bindir, user }: Parameters): Instance | string {
  if (!/^\/[^\n]+$/.test(pgdata)) return 'the parameter pgdata must be the absolute path of the data folder';
  const account = findAccount(user || 'postgres');
  if (account === undefined) return `there is no account ${user || 'postgres'}: install PostgreSQL`;
  const data = resolveLinks(pgdata);
  const debian = findDebianCluster(data);
  const version = debian?.version ?? Number.parseInt(readText(join(data, 'PG_VERSION')) ?? '', 10);
  const folders = bindir
    ? [bindir]
    : [`/usr/lib/postgresql/${version}/bin`, `/usr/pgsql-${version}/bin`, '/usr/bin', '/usr/local/pgsql/bin'];
  const side = `${data}.cluster`;
  return {
    account,
    data,
    side,
    configuration: debian?.folder ?? data,
    programs: folders.find(folder => isProgram(join(folder, 'postgres'))) ?? '',
    log: debian ? `/var/log/postgresql/postgresql-${debian.name}.log` : join(side, 'server.log'),
    debianName: debian?.name,
  };
}
