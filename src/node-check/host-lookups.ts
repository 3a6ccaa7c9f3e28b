/** The answers of a host as values. Each is `undefined` if it is unknown: the path is on the cluster's storage, or the host has not answered. */
import { splitLines } from '../observation/observe.ts';
import { parseEnvironmentFile, type Variables } from '../system/systemd/environment-file.ts';
import {
  listQueryWords,
  parseUnitProperties,
  type UnitProperties,
} from '../system/systemd/unit-properties.ts';
import { isVariableFile } from '../system/systemd/variable-files.ts';
import type { Inquiry } from './inquiry.ts';
import { normalizeFolder } from './services.ts';

export interface Location {
  readonly kind: 'file' | 'folder' | 'other' | 'missing';
  /** The path without links. */
  readonly path: string;
}

export async function locate(inquiry: Inquiry, path: string): Promise<Location | undefined> {
  const [kind, realPath] = (await inquiry.ask('locate', path)).split(/\n(.*)/s);
  return realPath === undefined ? undefined : { kind: kind as Location['kind'], path: realPath };
}

/** The first one that exists. An unknown one counts as existing. */
export async function findPath(inquiry: Inquiry, paths: readonly string[]): Promise<string | undefined> {
  const locations = await Promise.all(paths.map(path => locate(inquiry, path)));
  return paths.find((_, i) => locations[i]?.kind !== 'missing');
}

/** The fields before the path in a record of a shared question. Another path can end with a blank and this one. */
export const findRecord = (answer: string, path: string): readonly string[] | undefined =>
  answer
    .split('\0')
    .flatMap(record => (record.endsWith(` ${path}`) ? record.slice(0, -path.length).trim() : []))
    .find(fields => !fields.includes('/'))
    ?.split(' ');

/** Empty for a missing file. */
async function readText(inquiry: Inquiry, path: string): Promise<string | undefined> {
  const answer = await inquiry.ask('text', path);
  return answer === '' ? undefined : answer.replace(/^.*\n?/, '');
}

export async function readUnit(inquiry: Inquiry, name: string): Promise<UnitProperties> {
  const answer = await inquiry.ask('bus', ...listQueryWords(name));
  if (answer === 'failed') inquiry.failures.add(`busctl cannot read the unit ${name}`);
  return parseUnitProperties(answer);
}

/** Without the file for the variables of the cluster, which only the active node has. */
export const listOwnVariableFiles = (
  unit: UnitProperties,
): ReturnType<UnitProperties['listEnvironmentFiles']> =>
  unit.listEnvironmentFiles().filter(({ path }) => !isVariableFile(path));

export async function readUnitVariables(
  inquiry: Inquiry,
  unit: UnitProperties,
): Promise<Variables | undefined> {
  const texts = await Promise.all(
    listOwnVariableFiles(unit).map(({ path }) => (/[*?[]/.test(path) ? undefined : readText(inquiry, path))),
  );
  return texts.every(text => text !== undefined) ? unit.getVariables(texts) : undefined;
}

/** Such as `loaded`, `not-found` or `masked`. An alias has the row of its unit, which is loaded. */
export async function readLoadState(inquiry: Inquiry, name: string): Promise<string | undefined> {
  const answer = await inquiry.askTogether('load_states', name);
  const rows: readonly (readonly string[])[] = answer.startsWith('{') ? JSON.parse(answer).data[0] : [];
  return rows.find(([id]) => id === name)?.[2];
}

/** The fields of an account or a group; none if it is missing. */
export async function readEntry(
  inquiry: Inquiry,
  database: 'passwd' | 'group',
  name: string,
): Promise<readonly string[] | undefined> {
  const lines = splitLines(await inquiry.askTogether('entries', database, name));
  const entry = lines
    .map(line => line.split(':'))
    .find(([own, , id]) => id !== undefined && [own, id].includes(name));
  if (entry !== undefined || lines.length === 0) return entry;
  // A directory service can answer with another spelling, so a miss needs its own status.
  const [first = '', status] = splitLines(await inquiry.ask('entries', database, name));
  if (status === '0') return first.split(':');
  return first === '2' ? [] : undefined;
}

export interface Mount {
  readonly folder: string;
  readonly options: readonly string[];
}

/** The mounts in the order in which they were mounted. */
export const listMounts = async (inquiry: Inquiry): Promise<readonly Mount[]> =>
  splitLines(await inquiry.ask('mounts')).map(line => {
    const [, folder, , options = ''] = line.split(' ');
    return { folder: normalizeFolder(folder), options: options.split(',') };
  });

/** By the options of its mount, because a file server can deny root an access that the service has. */
export async function isReadOnly(inquiry: Inquiry, { path }: Location): Promise<boolean> {
  const mount = (await listMounts(inquiry)).findLast(({ folder }) => `${path}/`.startsWith(`${folder}/`));
  return mount?.options.includes('ro') === true;
}

/** The settings with which the executor runs an agent. */
export async function readAgentSettings(inquiry: Inquiry): Promise<Record<'ocfRoot' | 'searchPath', string>> {
  const [usualPath, ...texts] = await Promise.all([
    inquiry.ask('search_path'),
    readText(inquiry, '/etc/default/pacemaker'),
    readText(inquiry, '/etc/sysconfig/pacemaker'),
  ]);
  const { OCF_ROOT, PATH } = parseEnvironmentFile(texts.join('\n'));
  return { ocfRoot: OCF_ROOT || '/usr/lib/ocf', searchPath: PATH ? `${usualPath}:${PATH}` : usualPath };
}
