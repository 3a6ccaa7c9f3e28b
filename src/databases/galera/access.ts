/** The accounts and the allowlist of one server, and the login of its agent. */
import { isIP } from 'node:net';
import { AGENT_ACCOUNT } from '../../core/model/galera.ts';
import { COPY_ACCOUNT } from './settings.ts';

/** The agent runs the first of these files that exists, as a part of itself. */
export const LOGIN_FILES = ['/etc/sysconfig/clustercheck', '/etc/default/clustercheck'] as const;

/** Other programs read that file, too, and keep their login. So does a resource with `check_user`. */
const LOGIN_LINES = `# From "crm script run galera": the agent logs in through the socket, with an account of its own.
if [ -n "\${OCF_RESOURCE_INSTANCE-}" ] && [ -z "\${OCF_RESKEY_check_user-}" ]; then
  MYSQL_USERNAME=${AGENT_ACCOUNT} MYSQL_PASSWORD= MYSQL_HOST= MYSQL_PORT=
  MYSQL="setpriv --reuid=${AGENT_ACCOUNT} --regid=haclient --clear-groups \${MYSQL-} --no-defaults --socket=\${OCF_RESKEY_socket-}"
fi
`;

/** The lines come last, so that no other line overrides a part of them. */
export function addLogin(text: string): string {
  const others = text.replace(LOGIN_LINES, '');
  return `${others}${others === '' || others.endsWith('\n') ? '' : '\n'}${LOGIN_LINES}`;
}

export interface Access {
  /** Absent if the data have no such table, as before MariaDB 10.10. */
  readonly allowlist: readonly string[] | undefined;
  readonly hasCopyAccount: boolean;
}

function listTableStatements(allowlist: readonly string[]): readonly string[] {
  const mistake = allowlist.find(address => isIP(address) === 0);
  if (mistake !== undefined) throw new Error(`"${mistake}" in wsrep_allowlist is no IP address`);

  // An empty table admits each host, so the new rows come first.
  const texts = allowlist.map(address => `'${address}'`);
  return [
    `INSERT IGNORE INTO mysql.wsrep_allowlist VALUES (${texts.join('), (')})`,
    `DELETE FROM mysql.wsrep_allowlist WHERE ip NOT IN (${texts.join(', ')})`,
    `GRANT SELECT ON mysql.wsrep_allowlist TO ${AGENT_ACCOUNT}@localhost`,
  ];
}

/** Each statement can be repeated. */
export function listAccessStatements({ allowlist, hasCopyAccount }: Access): readonly string[] {
  const [agent, copier] = [`${AGENT_ACCOUNT}@localhost`, `${COPY_ACCOUNT}@localhost`];
  const ofCopies = [
    `CREATE USER IF NOT EXISTS ${copier} IDENTIFIED VIA unix_socket`,
    `GRANT RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR ON *.* TO ${copier}`,
  ];
  return [
    // A bootstrap fills the table only on its own server. Another server would leave the Galera at a replicated row that it has already.
    'SET SESSION wsrep_on = OFF, sql_log_bin = OFF, autocommit = ON',
    `CREATE USER IF NOT EXISTS ${agent} IDENTIFIED VIA unix_socket`,
    `ALTER USER ${agent} IDENTIFIED VIA unix_socket ACCOUNT UNLOCK PASSWORD EXPIRE NEVER`,
    // This gives the agent the spare connection. Otherwise the cluster would restart a server that has reached `max_connections`.
    `GRANT CONNECTION ADMIN ON *.* TO ${agent}`,
    ...(hasCopyAccount ? ofCopies : []),
    ...(allowlist === undefined ? [] : listTableStatements(allowlist)),
  ];
}

/** The server that joins chooses the method, so a donor needs only the login. */
export const SET_COPY_LOGIN = `SET GLOBAL wsrep_sst_auth = '${COPY_ACCOUNT}:'`;
