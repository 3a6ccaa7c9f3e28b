/** What a start of a service needs on its host, by the parameters of its agent. `unit-needs.ts` has the same for a unit. */
import { lookUp } from '../core/base/table.ts';
import { hideValue } from '../core/model/secrets.ts';
import type { Service } from './services.ts';

/** An empty group is that of the user. */
export type Account = readonly [user: string, group: string];

/** Where `env` looks for the interpreter of a script. */
export interface Search {
  /** The value of `PATH`, or `USUAL_PATH`. Empty if it is unknown. */
  readonly path: string;
  /** Each can set another one. */
  readonly variableFiles: readonly string[];
  /** Nothing runs before the program that could write those files, or fill the folders of a search path of its own. */
  readonly isFinal: boolean;
}

/** A `path` can be a file or a folder. An `output` is a file that need not exist, but must be writable. */
type PathKind = 'path' | 'file' | 'folder' | 'output';

export type Need =
  /** One of these paths or names is enough. */
  | {
      readonly kind: 'program';
      readonly paths: readonly string[];
      readonly account?: Account | undefined;
      readonly search?: Search | undefined;
    }
  | { readonly kind: PathKind | 'absence'; readonly path: string }
  | { readonly kind: 'entry'; readonly path: string; readonly account: Account }
  | { readonly kind: 'account' | 'group' | 'unit'; readonly name: string }
  | { readonly kind: 'source'; readonly device: string; readonly type: string };

export interface OwnTest {
  readonly kind: 'nginx' | 'haproxy' | 'apache';
  /** The first one that exists. */
  readonly programs: readonly string[];
  readonly words: readonly string[];
}

export interface Needs {
  /** The start fails without each of these. */
  readonly required: readonly Need[];
  /** Files and folders that the service may read, write or create. */
  readonly paths: readonly string[];
  /** Those of them that a start can do without, or may create. */
  readonly optional?: readonly string[];
  /** Those of them in which it keeps its logs or its state. */
  readonly ownFolders?: readonly string[];
  /** The files in the command line of a service that has only the rights of this account. */
  readonly inputs?: { readonly paths: readonly string[]; readonly account: Account } | undefined;
  /** The account that owns the data of a unit. */
  readonly user?: string | undefined;
  readonly test?: OwnTest | undefined;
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

export const NGINX_FILE = '/etc/nginx/nginx.conf';
const NGINX = ['/usr/sbin/nginx', '/usr/local/sbin/nginx'];
export const APACHE = [
  '/usr/sbin/apache2',
  '/usr/sbin/httpd',
  '/usr/sbin/httpd2',
  '/usr/sbin/apache',
  '/opt/IBMHTTPServer/bin/httpd',
];

type Parameters = Readonly<Record<string, Value>>;

const listMysqlNeeds = ({ binary, user, config }: Parameters) => [
  binary ? needProgram(binary) : needProgram('mysqld_safe', 'safe_mysqld', 'mariadbd-safe'),
  needName('account', user ?? 'mysql'),
  needPath(config),
];

/** By the type of an OCF agent, with its defaults. */
const AGENT_NEEDS: Readonly<Record<string, (parameters: Parameters) => readonly (readonly Need[])[]>> = {
  anything: ({ binfile, user, workdir }) => [
    needProgram(binfile?.match(/^\/.*/)?.[0]),
    needName('account', user),
    needPath(workdir, 'folder'),
  ],
  apache: ({ httpd, configfile }) => [needProgram(httpd, ...APACHE), needPath(configfile)],
  docker: () => [needProgram('docker')],
  drbd: ({ drbdconf }) => [needProgram('drbdadm'), needPath(drbdconf)],
  exportfs: () => [needProgram('exportfs')],
  Filesystem: ({ device = '', fstype = '' }) => [[{ kind: 'source', device, type: fstype }]],
  galera: listMysqlNeeds,
  'LVM-activate': () => [needProgram('lvm')],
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
  podman: () => [needProgram('podman')],
  PostgreSQL: ({ bindir, user }) => [needProgram(bindir && `${bindir}/pg_ctl`), needName('account', user)],
  redis: ({ bin, user, config }) => [
    needProgram(bin ?? '/usr/bin/redis-server'),
    needName('account', user ?? 'redis'),
    needPath(config),
  ],
  VirtualDomain: ({ config }) => [needProgram('virsh'), needPath(config)],
};

/** Further options or variables could change the outcome. */
function findOwnTest(
  type: string,
  { httpd, configfile, options, envfiles }: Parameters,
): OwnTest | undefined {
  if (options || envfiles) return undefined;
  const chosen = httpd ? [httpd] : [];
  if (type === 'nginx')
    return { kind: type, programs: [...chosen, ...NGINX], words: [configfile || NGINX_FILE] };
  if (type === 'apache')
    return { kind: type, programs: [...chosen, ...APACHE], words: configfile ? ['-f', configfile] : [] };
  return undefined;
}

/** The paths in a command line, also as in `--config=/etc/shop.conf`. A password can begin with a slash. */
export const listPaths = (name: string, text: string): readonly string[] =>
  hideValue(name, text).match(/(?<=^|[\s=])\/[\w.@+-]+\/[\w./@+-]+(?=$|[\s,])/g) ?? [];

export function listAgentNeeds({ agent: { provider = '', type }, parameters }: Service): Needs {
  const paths = [...parameters].flatMap(([name, value]) =>
    /^state|pid|lock$|sock/i.test(name) ? [] : listPaths(name, value),
  );
  // Another provider can have another agent of the same name.
  if (!['heartbeat', 'pacemaker', 'linbit'].includes(provider)) return { required: [], paths };
  const values = Object.fromEntries(parameters);
  return {
    required: lookUp(AGENT_NEEDS, type)?.(values).flat() ?? [],
    paths,
    test: findOwnTest(type, values),
  };
}
