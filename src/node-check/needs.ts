/** The requirements of a service on its host, by the parameters of its agent. `unit-needs.ts` has the same for a unit. */
import { lookUp } from '../core/base/table.ts';
import { isTrue } from '../core/model/boolean.ts';
import { hideValue, SECRET_MARK } from '../core/model/secrets.ts';
import type { Account, Execution } from './programs.ts';
import { APACHE, NGINX, NGINX_FILE, type Server } from './servers.ts';
import type { Service } from './services.ts';

/** A `path` can be a file or a folder. An `output` is a file that need not exist, but must be writable. */
type PathKind = 'path' | 'file' | 'folder' | 'output';

type Engine = 'docker' | 'podman';

export type Need =
  /** One of these paths or names is enough. */
  | ({ readonly kind: 'program'; readonly paths: readonly string[] } & Execution)
  | { readonly kind: PathKind; readonly path: string }
  | { readonly kind: 'entry'; readonly path: string; readonly account: Account }
  | { readonly kind: 'account' | 'group' | 'unit'; readonly name: string }
  | { readonly kind: 'image'; readonly engine: Engine; readonly name: string }
  | { readonly kind: 'source'; readonly device: string; readonly type: string };

/** A file or folder that the service may read, write or create. */
export interface NamedPath {
  readonly path: string;
  /** `declared`: in `same-files`. `word`: in its command. `optional`: a start can do without it. */
  readonly need?: 'declared' | 'word' | 'secret' | 'optional';
  /** It is a word or a value that need not be a path at all. */
  readonly isGuess?: boolean;
  /** The files in this folder are compared. */
  readonly hasSettings?: boolean;
}

export interface Needs {
  /** The start fails without each of these. */
  readonly required: readonly Need[];
  readonly paths: readonly NamedPath[];
  /** A unit does not start while one of these exists. */
  readonly forbidden?: readonly string[];
  /** The folders in which systemd keeps the logs or the state of a unit. */
  readonly ownFolders?: readonly string[];
  /** The paths in the command of a service that has only the rights of this account. */
  readonly reader?: { readonly paths: readonly string[]; readonly account: Account } | undefined;
  /** The account that owns the data of a unit. */
  readonly user?: string | undefined;
  readonly server?: Server | undefined;
}

type Value = string | undefined;

export const needProgram = (
  ...candidates: readonly Value[]
): readonly Extract<Need, { kind: 'program' }>[] => {
  const paths = candidates.flatMap(path => path || []);
  // The shell of an agent would split or expand any other text.
  return paths.length > 0 && paths.every(path => /^(?:\/[\w./@+-]+|[\w.+-]+)$/.test(path))
    ? [{ kind: 'program', paths }]
    : [];
};
export const needPath = (path: Value, kind: PathKind = 'path'): readonly Need[] =>
  path && /^\/[^*?[$]*$/.test(path) ? [{ kind, path }] : [];
/** A number needs no entry. */
export const needName = (kind: 'account' | 'group', name: Value): readonly Need[] =>
  name && /^[a-z_][\w.@-]*$/i.test(name) ? [{ kind, name }] : [];

type Parameters = Readonly<Record<string, Value>>;

const listMysqlNeeds = ({ binary, user, config }: Parameters) => [
  binary ? needProgram(binary) : needProgram('mysqld_safe', 'safe_mysqld', 'mariadbd-safe'),
  needName('account', user ?? 'mysql'),
  needPath(config),
];

/** With `allow_pull`, the agent's start fetches a missing image. */
function listContainerNeeds(engine: Engine, { image, allow_pull }: Parameters): readonly (readonly Need[])[] {
  const needsImage = image && image !== SECRET_MARK && !isTrue(allow_pull);
  return [needProgram(engine), needsImage ? [{ kind: 'image', engine, name: image }] : []];
}

/** By the type of an OCF agent, with its defaults. */
export const AGENT_NEEDS: Readonly<Record<string, (parameters: Parameters) => readonly (readonly Need[])[]>> =
  {
    anything: ({ binfile, user, workdir }) => [
      needProgram(binfile?.match(/^\/.*/)?.[0]),
      needName('account', user),
      needPath(workdir, 'folder'),
    ],
    apache: ({ httpd, configfile }) => [needProgram(httpd, ...APACHE), needPath(configfile)],
    docker: parameters => listContainerNeeds('docker', parameters),
    drbd: ({ drbdconf }) => [needProgram('drbdadm'), needPath(drbdconf)],
    exportfs: () => [needProgram('exportfs')],
    Filesystem: ({ device = '', fstype = '' }) => [[{ kind: 'source', device, type: fstype }]],
    galera: listMysqlNeeds,
    'LVM-activate': () => [needProgram('lvm')],
    MariaDB: ({ user, config }) => [
      needProgram('mariadbd'),
      needProgram('mariadb-backup'),
      needName('account', user ?? 'mysql'),
      needPath(config),
    ],
    mariadb: listMysqlNeeds,
    mysql: listMysqlNeeds,
    nginx: ({ httpd, configfile }) => [needProgram(httpd, ...NGINX), needPath(configfile)],
    pgsql: ({ pgctl, pgdba, config }) => [
      needProgram(pgctl),
      needName('account', pgdba ?? 'postgres'),
      needPath(config),
    ],
    pgsqlms: ({ bindir, system_user }) => [
      needProgram(bindir && `${bindir}/pg_ctl`),
      needName('account', system_user ?? 'postgres'),
    ],
    podman: parameters => listContainerNeeds('podman', parameters),
    PostgreSQL: ({ bindir, user }) => [needProgram(bindir && `${bindir}/pg_ctl`), needName('account', user)],
    Redis: ({ bin, user, config }) => [needProgram(bin), needName('account', user), needPath(config)],
    redis: ({ bin, user, config }) => [
      needProgram(bin ?? '/usr/bin/redis-server'),
      needName('account', user ?? 'redis'),
      needPath(config),
    ],
    VirtualDomain: ({ config }) => [needProgram('virsh'), needPath(config)],
  };

function findServer(kind: string, { httpd, configfile, options, envfiles }: Parameters): Server | undefined {
  const chosen = httpd ? [httpd] : [];
  const skipReason = options || envfiles ? 'the resource has further options or variables' : undefined;
  if (kind === 'nginx')
    return { kind, programs: [...chosen, ...NGINX], files: [configfile || NGINX_FILE], skipReason };
  if (kind !== 'apache') return undefined;
  return { kind, programs: [...chosen, ...APACHE], files: configfile ? [configfile] : [], skipReason };
}

/** The paths in a command line, also as in `--config=/etc/shop.conf`. A password can begin with a slash. */
export const listPaths = (name: string, text: string): readonly string[] =>
  hideValue(name, text).match(/(?<=^|[\s=])\/[\w.@+-]+\/[\w./@+-]+(?=$|[\s,])/g) ?? [];

export function listAgentNeeds({ agent: { provider = '', type }, parameters }: Service): Needs {
  const paths = [...parameters].flatMap(([name, value]) =>
    /^state|pid|lock$|sock/i.test(name) ? [] : listPaths(name, value).map(path => ({ path })),
  );
  // Another provider can have another agent of the same name.
  if (!['heartbeat', 'pacemaker', 'linbit'].includes(provider)) return { required: [], paths };
  const values = Object.fromEntries(parameters);
  return {
    required: lookUp(AGENT_NEEDS, type)?.(values).flat() ?? [],
    paths,
    server: findServer(type, values),
  };
}
