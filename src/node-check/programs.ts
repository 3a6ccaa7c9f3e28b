/** Whether a host can execute a program: the file, its interpreter, and the rights of an account. */
import { basename } from 'node:path';
import { findRecord, readAgentSettings, readEntry } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';

/** An empty group is that of the user. */
export type Account = readonly [user: string, group: string];

export interface Execution {
  /** Absent for root, and for an account with further rights. */
  readonly account?: Account | undefined;
  /** Where `env` looks for an interpreter: a value of `PATH`, or `usual`. Absent if it is unknown. */
  readonly searchPath?: string | undefined;
}

/** `x` for the right to execute or enter, `r` for that to read. Unknown if the account is. */
export async function hasRight(
  inquiry: Inquiry,
  [user, group]: Account,
  right: `${'x' | 'r'}${string}`,
): Promise<boolean | undefined> {
  const gid = group || (await readEntry(inquiry, 'passwd', user))?.[3];
  if (gid === undefined) return undefined;
  const [result] = findRecord(await inquiry.askTogether('access', user, gid, right), right) ?? [];
  return result === undefined ? undefined : result === 'passed';
}

/** Returns an empty text if the program can run, or if that cannot be known. */
export async function findProgramFault(
  inquiry: Inquiry,
  name: string,
  execution: Execution = {},
): Promise<string> {
  const paths = name.startsWith('/') ? [name] : await listCandidates(inquiry, name, 'usual');
  const faults = await Promise.all(
    paths.map(async path => {
      const found = await Promise.all([
        findFileFault(inquiry, { path, label: name }, execution),
        findInterpreterFault(inquiry, { path, label: name }, execution),
      ]);
      return found.find(Boolean) ?? '';
    }),
  );
  return selectFault(faults);
}

/** `label` is its name in a finding. */
type Program = Readonly<Record<'path' | 'label', string>>;

/** None if the search path is unknown, or has a relative folder. */
async function listCandidates(inquiry: Inquiry, name: string, searchPath = ''): Promise<readonly string[]> {
  const folders = (searchPath === 'usual' ? (await readAgentSettings(inquiry)).searchPath : searchPath).split(
    ':',
  );
  return folders.every(folder => folder.startsWith('/')) ? folders.map(folder => `${folder}/${name}`) : [];
}

/** One sound candidate is enough. One that exists says more than a missing one. */
const selectFault = (faults: readonly string[]): string =>
  faults.includes('') ? '' : (faults.find(fault => !fault.endsWith(' is missing')) ?? faults[0] ?? '');

async function findFileFault(
  inquiry: Inquiry,
  { path, label }: Program,
  { account }: Execution,
): Promise<string> {
  const answer = await inquiry.ask('program', path);
  if (!answer.startsWith('runs')) return answer && `${label} is ${answer}`;
  if (answer.endsWith('\r')) return `${label} has Windows line ends`;
  if (account === undefined) return '';
  // An interpreter must read its script.
  const rights = answer === 'runs' ? (['x'] as const) : (['x', 'r'] as const);
  const grants = await Promise.all(rights.map(right => hasRight(inquiry, account, `${right}${path}`)));
  return grants.includes(false) ? `the account ${account[0]} may not execute ${label}` : '';
}

async function findInterpreterFault(
  inquiry: Inquiry,
  { path, label }: Program,
  execution: Execution,
): Promise<string> {
  const [verdict, interpreter = '', ...words] = (await inquiry.ask('program', path)).trim().split(/\s+/);
  if (verdict !== 'runs' || !interpreter.startsWith('/')) return '';
  const examine = (file: string, name: string): Promise<string> =>
    findFileFault(inquiry, { path: file, label: `the interpreter ${name} of ${label}` }, execution);
  // Without -S, env gets all the words as one name.
  const name = (words[0] === '-S' ? words[1] : words.join(' ')) ?? '';
  const isSearched = basename(interpreter) === 'env' && /^\w[\w.+-]*$/.test(name);
  const candidates = isSearched ? await listCandidates(inquiry, name, execution.searchPath) : [];
  const [own, ...searched] = await Promise.all([
    examine(interpreter, interpreter),
    ...candidates.map(file => examine(file, name)),
  ]);
  return own || selectFault(searched);
}
