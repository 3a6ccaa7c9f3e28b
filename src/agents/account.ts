/**
 * The agent works in folders of the database's account, which could plant links there. So it has the effective ids of that account,
 * and is root only to reach the cluster, to keep its state and to start programs. The ids are those of the whole process: no two of
 * these calls may overlap.
 */
import { spawnSync } from 'node:child_process';

export interface Account {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
}

const ROOT = { uid: 0, gid: 0 };

export const isRoot = (): boolean => process.getuid?.() === 0;

/** A cache for the resident. The ids of an account stay while its server runs. */
const foundAccounts = new Map<string, Account>();

export function findAccount(name: string): Account | undefined {
  if (foundAccounts.has(name)) return foundAccounts.get(name);
  const { stdout } = spawnSync('getent', ['passwd', '--', name], { encoding: 'utf8' });
  const [, , uid, gid] = (stdout ?? '').split(':');
  if (gid !== undefined) foundAccounts.set(name, { name, uid: Number(uid), gid: Number(gid) });
  return foundAccounts.get(name);
}

/** For `setpriv`, which opens no session, unlike `su`. Another account than root can only stay itself. */
export const listIdentityOptions = ({ uid, gid }: Account): readonly string[] =>
  isRoot() ? [`--reuid=${uid}`, `--regid=${gid}`, '--init-groups'] : [];

/** Gives root the groups of the account, for the rest of the process. */
export function joinGroups({ name }: Account): void {
  if (!isRoot()) return;
  const { stdout } = spawnSync('id', ['-G', '--', name], { encoding: 'utf8' });
  process.setgroups?.(stdout?.match(/\d+/g)?.map(Number) ?? []);
}

/** Returns the previous ids. */
function switchTo({ uid, gid }: typeof ROOT): typeof ROOT {
  const previous = { uid: process.geteuid?.() ?? 0, gid: process.getegid?.() ?? 0 };
  if (isRoot() && previous.uid !== uid) {
    // Each of these calls interrupts all threads.
    if (previous.uid !== 0) process.seteuid?.(0);
    process.setegid?.(gid);
    if (uid !== 0) process.seteuid?.(uid);
  }
  return previous;
}

export async function awaitAs<Result>(
  account: Account | 'root',
  run: () => Result | Promise<Result>,
): Promise<Result> {
  const previous = switchTo(account === 'root' ? ROOT : account);
  try {
    return await run();
  } finally {
    switchTo(previous);
  }
}

export const runAsRoot = <Result>(run: () => Result): Result => runAs(ROOT, run);

export function runAs<Result>(ids: typeof ROOT, run: () => Result): Result {
  const previous = switchTo(ids);
  try {
    return run();
  } finally {
    switchTo(previous);
  }
}
