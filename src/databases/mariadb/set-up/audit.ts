/** Asks a server for the contents with which its data cannot become the first copy. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import {
  createClient,
  type Execute,
  findAdministrator,
  listClientWords,
  listErrors,
  type Server,
  withPrivateServer,
} from '../../mariadb-common/installation.ts';
import { findProgram } from '../../programs.ts';
import { SELECT_UNSAFE_OBJECTS } from '../agent/settings.ts';

const MAX_NAMES = 5;

/** The agent can be monitoring a restored backup. It would fail for a process named `mariadbd` on those data, and end that. */
const AUDIT_PROGRAM = 'mariadb-audit';

function selectRows(execute: Execute, statement: string): readonly string[] {
  const { status, stdout, stderr, error } = execute(statement);
  if (status !== 0)
    throw new Error(`MariaDB has not answered a query: ${error?.message ?? listErrors(stderr)}`);
  return stdout.match(/.+/g) ?? [];
}

function describeUnsafeObjects(names: readonly string[]): string {
  const rest = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '';
  return `a failover can damage a table of another engine than InnoDB, and stops each event: ${names.slice(0, MAX_NAMES).join(', ')}${rest}; convert each table with "ALTER TABLE … ENGINE=InnoDB", and replace each event by a job that connects to the address`;
}

function listObjections(execute: Execute): readonly string[] {
  const unsafeObjects = selectRows(execute, SELECT_UNSAFE_OBJECTS);
  const isReplica = selectRows(execute, 'SHOW ALL SLAVES STATUS').length > 0;
  const isGalera = selectRows(execute, "SHOW GLOBAL VARIABLES LIKE 'wsrep_on'").includes('wsrep_on\tON');

  return [
    ...(unsafeObjects.length > 0 ? [describeUnsafeObjects(unsafeObjects)] : []),
    ...(isReplica
      ? [
          'MariaDB is a replica of another server, and can lack its commits; give that one as primary=. If this one has all commits, run "STOP SLAVE; RESET SLAVE ALL" on it',
        ]
      : []),
    ...(isGalera ? ['MariaDB is a member of a Galera; restart it without wsrep_on'] : []),
  ];
}

export function auditRunningServer(server: Server, socket: string): readonly string[] {
  const execute = findAdministrator(server, socket);
  if (execute !== undefined) return listObjections(execute);
  return [
    'no administrator can log in to MariaDB, to check its tables; put the password of root into /root/.my.cnf, or stop MariaDB',
  ];
}

/** This also recovers a crashed server with its former binary log, and ends with a clean shutdown. Root can have any password. */
export function auditStoppedServer(server: Server): Promise<readonly string[]> {
  const { programs } = server;
  const prepare = (folder: string): readonly string[] => {
    symlinkSync(findProgram(programs.server) ?? programs.server, join(folder, AUDIT_PROGRAM));
    return ['--skip-grant-tables', '--wsrep-on=OFF'];
  };
  return withPrivateServer(
    { ...server, programs: { ...programs, server: `./${AUDIT_PROGRAM}` } },
    prepare,
    socket => listObjections(createClient(programs, { words: listClientWords(socket, 'root') })),
  );
}
