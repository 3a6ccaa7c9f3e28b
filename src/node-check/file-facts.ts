/**
 * Records the paths of a service, which `core/health/host-facts.ts` compares with those of the active node. A file may hold nothing but
 * a short password, and many accounts can read the CIB. So each digest has a secret key.
 */
import { createHash, createHmac } from 'node:crypto';
import { ENTRY_MARK_LENGTH, type FolderEntries, type HostFact, MISSING } from '../core/cib/node-checks.ts';
import { findRecord, type Location, locate } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import type { NamedPath } from './needs.ts';

/** Only the size of a larger file is compared. */
export const MAX_DIGESTED_BYTES = 16 * 1024 * 1024;
export const MAX_FOLDER_ENTRIES = 1000;

export interface Comparison {
  /** Empty on a host without a key of Corosync. */
  readonly key: string;
  /** The paths in the results of the other nodes. They are no secret any more. */
  readonly publicPaths: ReadonlySet<string>;
}

export interface FileFacts {
  readonly fact?: HostFact;
  readonly entries?: FolderEntries;
  readonly note?: string;
}

export const identifyKey = (key: string): string =>
  key && createHash('sha256').update(`${key}\n`).digest('hex').slice(0, 8);

const digest = (key: string, text: string): string =>
  createHmac('sha256', key).update(text).digest('hex').slice(0, 16);

export async function readFileFacts(
  inquiry: Inquiry,
  named: NamedPath,
  comparison: Comparison,
): Promise<FileFacts> {
  const { path: name, need, isGuess } = named;
  const { key, publicPaths } = comparison;
  const location = await locate(inquiry, name);
  if (location === undefined)
    return need === 'declared'
      ? { note: `${name} is not compared, because it is on storage or in /run` }
      : {};
  if (location.kind === 'other') return {};
  const common = {
    kind: 'file' as const,
    ...((need === 'declared' || need === 'word') && { need }),
    ...(isGuess && key !== '' && { mark: digest(key, `mark ${name}`) }),
  };
  if (location.kind !== 'missing') {
    const { state, ...rest } = await readState(inquiry, named, location, comparison);
    return state === undefined
      ? {}
      : {
          ...rest,
          fact: { ...common, name, ...state, ...(location.kind === 'folder' && { isFolder: true }) },
        };
  }
  // A word that is no path can be a password.
  if (isGuess && !publicPaths.has(name))
    return key === '' ? {} : { fact: { ...common, name: '', value: MISSING } };
  return { fact: { ...common, name, value: MISSING, ...(need === 'optional' && { isOptional: true }) } };
}

type State = Pick<HostFact, 'value' | 'changed' | 'access' | 'content' | 'entryMarks'>;

async function readState(
  inquiry: Inquiry,
  { path: name, need, hasSettings }: NamedPath,
  { kind, path }: Location,
  { key }: Comparison,
): Promise<Omit<FileFacts, 'fact'> & { readonly state?: State }> {
  const comparesFolder = kind === 'folder' && (need === 'declared' || hasSettings === true);
  const [status, listing] = await Promise.all([
    inquiry.askTogether('status', path),
    comparesFolder ? inquiry.ask('folder', path, String(MAX_FOLDER_ENTRIES + 1)) : undefined,
  ]);
  const [time, size = '', ...words] = findRecord(status, path) ?? [];
  if (time === undefined) return {};
  const state = { value: '', access: words.join(' '), changed: Number(time) };
  // The service may write to such a folder at any time, so its time would put off each comparison.
  if (kind === 'folder' && listing === undefined) return { state: { value: '', access: state.access } };
  if (key === '')
    return {
      state,
      ...(need === 'declared' && {
        note: `the content of ${name} is not compared without /etc/corosync/authkey`,
      }),
    };
  if (listing !== undefined) {
    const folder = await readFolder(inquiry, { name, path, listing, key }, state);
    // A server's own test shows which files of its folder it needs. A declaration names all of them.
    if (need !== 'declared' || folder.entries === undefined) return folder;
    return { ...folder, state: { ...folder.state, entryMarks: markEntries(key, folder.entries) } };
  }

  const content = await readContent(inquiry, path, size);
  return { state: { ...state, ...(content && { content: digest(key, content) }) } };
}

function markEntries(key: string, entries: FolderEntries): string {
  const mark = (entry: string): string =>
    Buffer.from(digest(key, `entry ${entry}`), 'hex')
      .toString('base64url')
      .slice(0, ENTRY_MARK_LENGTH);
  return [...entries.keys()].map(mark).sort().join('');
}

async function readContent(inquiry: Inquiry, path: string, size: string): Promise<string> {
  if (Number(size) > MAX_DIGESTED_BYTES) return size;
  return findRecord(await inquiry.askTogether('digest', path), path)?.[0] ?? '';
}

async function readFolder(
  inquiry: Inquiry,
  { name, path, listing, key }: Readonly<Record<'name' | 'path' | 'listing' | 'key', string>>,
  state: State,
): Promise<Omit<FileFacts, 'fact'> & { readonly state: State }> {
  const rows = [...listing.matchAll(/(\w) (\d+)\S* (\d+) ([^\0]*)\0([^\0]*)\0([^\0]*)\0/g)];
  if (rows.length > MAX_FOLDER_ENTRIES)
    return {
      state,
      note: `the files in ${name} are not compared, because it has more than ${MAX_FOLDER_ENTRIES}`,
    };
  const descriptions = await Promise.all(
    rows.map(async ([, kind, , size = '', access, entry = '', target]) => {
      const content = kind === 'f' ? await readContent(inquiry, `${path}/${entry}`, size) : target;
      return [entry, `${kind} ${access} ${content}`] as const;
    }),
  );
  // A part of the folder would differ from the whole.
  if (inquiry.failures.size > 0) return { state };
  const changed = Math.max(state.changed ?? 0, ...rows.map(([, , time]) => Number(time)));
  const content = digest(
    key,
    descriptions
      .map(entry => JSON.stringify(entry))
      .sort()
      .join(),
  );
  return { state: { ...state, changed, content }, entries: new Map(descriptions) };
}
