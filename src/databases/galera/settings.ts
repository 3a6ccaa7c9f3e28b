/** Reads the options of MariaDB from the outputs of its programs, and decides on the file of options that the set-up owns. */
import { splitAllowlist } from '../../core/model/galera.ts';

/** By their names with underscores. */
export type Options = Readonly<Record<string, string | undefined>>;
type Option = readonly [name: string, value: string];

/** The other options stay on the host, because they can have passwords. */
const REPORTED_OPTION =
  /^(?:bind_address|wsrep_(?:on|provider|cluster_address|node_address|sst_method|mode|replicate_myisam|allowlist))$/;

/** MariaDB reads the files of a folder by their names, and the last value counts. */
export const OWN_FILE = 'zz-pacemaker.cnf';

/** `mariadb-backup` runs as this account of the host, so it needs no password. */
export const COPY_ACCOUNT = 'mysql';

const toName = (name: string): string => name.replaceAll('-', '_');

/** Reads the output of `my_print_defaults`, and the file of the set-up. */
const parseOptions = (text: string): readonly Option[] =>
  [...text.matchAll(/^(?:--)?(?:loose[-_])?([\w-]+)(?:=(.*))?$/gm)].map(([, name = '', value = 'ON']) => [
    toName(name),
    value,
  ]);

/** The options of the administrator: those that MariaDB has printed, without those of the set-up's file. */
export function readOptions({ printed, ownText }: Readonly<Record<'printed' | 'ownText', string>>): Options {
  const options = [...parseOptions(printed)];
  for (const [ownName, ownValue] of parseOptions(ownText)) {
    const index = options.findLastIndex(([name, value]) => name === ownName && value === ownValue);
    if (index >= 0) options.splice(index, 1);
  }
  return Object.fromEntries(options);
}

export const selectReportedOptions = (options: Options): Options =>
  Object.fromEntries(Object.entries(options).filter(([name]) => REPORTED_OPTION.test(name)));

/** The table at the end of `mysqld --verbose --help`. Unlike the files, it also has the defaults of this build. */
export function parseVariables(help: string): Options {
  const table = help.split(/^-{10,} -{10,}$/m)[1] ?? '';
  const rows = [...table.matchAll(/^([a-z][\w-]*)(?: +(.*))?$/gm)];
  return Object.fromEntries(
    rows.map(([, name = '', value = '']) => [toName(name), value === '(No default value)' ? '' : value]),
  );
}

/** Without `!includedir`, the result is nothing. */
export const findIncludedFolder = (mainText: string): string | undefined =>
  [...mainText.matchAll(/^\s*!includedir\s+(\S+)/gm)].at(-1)?.[1];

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
