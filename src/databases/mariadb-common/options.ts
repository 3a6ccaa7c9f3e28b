/** Reads the options of MariaDB from its files, and from the outputs of its programs. */
import { readText } from '../../agents/files.ts';
import type { Options } from '../../core/mariadb/server-options.ts';

type Option = readonly [name: string, value: string];

const toName = (name: string): string => name.replaceAll('-', '_');

/** Reads the output of `my_print_defaults`, and the file of the set-up. */
export const parseOptions = (text: string): readonly Option[] =>
  [...text.matchAll(/^(?:--)?(?:loose[-_])?([\w-]+)(?:=(.*))?$/gm)].map(([, name = '', value = 'ON']) => [
    toName(name),
    value,
  ]);

/** Returns the administrator's options: MariaDB's printed ones, without the lines of the set-up's file. */
export function readOptions({ printed, ownText }: Readonly<Record<'printed' | 'ownText', string>>): Options {
  const options = [...parseOptions(printed)];
  for (const [ownName, ownValue] of parseOptions(ownText)) {
    const index = options.findLastIndex(([name, value]) => name === ownName && value === ownValue);
    if (index >= 0) options.splice(index, 1);
  }
  return Object.fromEntries(options);
}

/** The table at the end of `mysqld --verbose --help`. Unlike the files, it also has the defaults of this build. */
export function parseVariables(help: string): Options {
  const table = help.split(/^-{10,} -{10,}$/m)[1] ?? '';
  const rows = [...table.matchAll(/^([a-z][\w-]*)(?: +(.*))?$/gm)];
  return Object.fromEntries(
    rows.map(([, name = '', value = '']) => [toName(name), value === '(No default value)' ? '' : value]),
  );
}

export const listIncludedFolders = (mainFile: string): readonly string[] =>
  readText(mainFile)?.match(/(?<=^\s*!includedir\s+)\S+/gm) ?? [];

/** The folder that MariaDB reads last. */
export function findIncludedFolder(mainFile: string): string {
  const folder = listIncludedFolders(mainFile).at(-1);
  if (folder === undefined)
    throw new Error(`${mainFile} includes no folder for the settings of the cluster; add a line !includedir`);
  return folder;
}
