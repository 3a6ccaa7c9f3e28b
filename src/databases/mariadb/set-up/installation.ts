/** The MariaDB of this host. `steps.ts` has the decisions, and its tests replace this file. */
import { readText } from '../../../agents/files.ts';
import type { Starter } from '../../../agents/starter.ts';
import type { Options } from '../../../core/mariadb/server-options.ts';
import {
  findMainFile,
  listStarters,
  PROCESS,
  readVariables,
  type Server,
  stopServer,
} from '../../mariadb-common/installation.ts';
import { readOptions } from '../../mariadb-common/options.ts';
import { listServerProcesses, requireInstallation, runChecked } from '../../programs.ts';
import { DEFAULTS, findInstance, type Instance, type Parameters } from '../instance.ts';
import { auditRunningServer, auditStoppedServer } from './audit.ts';
import { locateOwnFile } from './own-options.ts';

export interface Installation {
  readonly instance: Instance;
  /** The file of options that includes the others. */
  readonly mainFile: string;
  /** The options of the administrator. */
  readonly configured: Options;
  /** Such as `10.11`. */
  readonly version: string;
  readonly printOptions: () => string;
  readonly isRunning: () => boolean;
  readonly listStarters: () => readonly Starter[];
  /** Also takes the server from systemd. */
  readonly stopServer: () => Promise<void>;
  /** The reasons for which these data cannot become the first copy. */
  readonly audit: () => Promise<readonly string[]>;
}

const NAMES = { server: 'mariadbd', client: 'mariadb', admin: 'mariadb-admin' };

/** The default of the agent need not be that of the server: new packages have /var/lib/mariadb. */
function askForParameters(server: Server): Parameters {
  const { datadir, socket, log_error: log = '' } = readVariables(server);

  // A log in the data folder would be moved aside with each copy.
  const isLogUsable = log.startsWith('/') && !log.startsWith(datadir ?? '');
  return { datadir, socket, log: isLogUsable ? log : undefined };
}

/** `parameters` are those of an existing resource. They override the options. */
export function findInstallation(parameters: Parameters | undefined): Installation {
  const user = parameters?.user ?? DEFAULTS.user;
  const programs = [...Object.values(NAMES), 'my_print_defaults'];
  const account = requireInstallation(user, programs, 'install the package mariadb-server');
  requireInstallation(user, ['mariadb-backup', 'mbstream'], 'install the package mariadb-backup');

  const selection = parameters?.config ? [`--defaults-file=${parameters.config}`] : [];
  const base = { account, programs: NAMES };
  const instance = findInstance(parameters ?? askForParameters({ ...base, words: ['--skip-log-bin'] }));
  if (typeof instance === 'string') throw new Error(instance);

  const server = { ...base, words: [...selection, `--datadir=${instance.data}`] };
  const mainFile = instance.config ?? findMainFile();
  const printOptions = (): string => runChecked('my_print_defaults', [...selection, '--mysqld'], { account });
  const isRunning = (): boolean => listServerProcesses(PROCESS, instance.data).length > 0;
  const banner = runChecked(NAMES.server, ['--no-defaults', '--version']);

  return {
    instance,
    mainFile,
    configured: readOptions({ printed: printOptions(), ownText: readText(locateOwnFile(mainFile)) ?? '' }),
    version: /Ver (\d+\.\d+)/.exec(banner)?.[1] ?? '0.0',
    printOptions,
    isRunning,
    listStarters,
    stopServer: () => stopServer(instance.data),
    audit: async () =>
      isRunning() ? auditRunningServer(server, instance.socket) : auditStoppedServer(server),
  };
}
