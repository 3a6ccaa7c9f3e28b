/** Decides on the file of options that the set-up owns. */
import type { Options } from '../../core/mariadb/server-options.ts';
import { splitAllowlist } from '../../core/model/galera.ts';
import { parseOptions } from '../mariadb-common/options.ts';

/** The other options stay on the host, because they can have passwords. */
const REPORTED_OPTION =
  /^(?:bind_address|wsrep_(?:on|provider|cluster_address|node_address|sst_method|mode|replicate_myisam|allowlist))$/;

/** MariaDB reads the files of a folder by their names, and the last value counts. */
export const OWN_FILE = 'zz-pacemaker.cnf';

/** `mariadb-backup` runs as this account of the host, so it needs no password. */
export const COPY_ACCOUNT = 'mysql';

export const selectReportedOptions = (options: Options): Options =>
  Object.fromEntries(Object.entries(options).filter(([name]) => REPORTED_OPTION.test(name)));

/** The default is rsync, during which the donor accepts no write. A method of the administrator stays: it can have certificates. */
export const setsCopyMethod = (options: Options): boolean => options.wsrep_sst_method === undefined;

export const setsCopyLogin = (options: Options): boolean =>
  setsCopyMethod(options) && options.wsrep_sst_auth === undefined;

/** `addresses` are those of the nodes. The administrator's own entries stay, such as that of an arbitrator. */
export function completeAllowlist(addresses: readonly string[], options: Options): readonly string[] {
  // A server that listens on IPv6 sees its peers of IPv4 in this form.
  const listensOnIpv6 = options.wsrep_provider_options?.includes('[::]') === true;
  const mapped = listensOnIpv6 ? addresses.flatMap(ip => (ip.includes(':') ? [] : `::ffff:${ip}`)) : [];
  return [...new Set([...addresses, ...mapped, ...splitAllowlist(options.wsrep_allowlist)])].sort();
}

export function formatOwnFile(allowlist: readonly string[], options: Options): string {
  const lines = [
    '# "crm script run galera" writes this file. Put your own settings into another one, and repeat that command.',
    '[mysqld]',
    // With `loose`, a MariaDB before 10.10 starts, too.
    `loose_wsrep_allowlist=${allowlist.join()}`,
    ...(setsCopyMethod(options) ? ['wsrep_sst_method=mariabackup'] : []),
    ...(setsCopyLogin(options) ? [`wsrep_sst_auth=${COPY_ACCOUNT}:`] : []),
  ];
  return `${lines.join('\n')}\n`;
}

/** The value with which the server starts. */
export const findLastAllowlist = (printed: string): string | undefined =>
  Object.fromEntries(parseOptions(printed)).wsrep_allowlist;
