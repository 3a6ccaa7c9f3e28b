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

export function findAccount(name: string): Account | undefined {
  const { stdout } = spawnSync('getent', ['passwd', '--', name], { encoding: 'utf8' });
  const [, , uid, gid] = (stdout ?? '').split(':');
  return gid === undefined ? undefined : { name, uid: Number(uid), gid: Number(gid) };
}

/** For the rest of the process. */
export function joinGroups({ name }: Account): void {
  if (!isRoot()) return;
  const { stdout } = spawnSync('id', ['-G', '--', name], { encoding: 'utf8' });
  process.setgroups?.(stdout?.match(/\d+/g)?.map(Number) ?? []);
}

/** Returns the previous ids. */
function switchTo({ uid, gid }: typeof ROOT): typeof ROOT {
  const previous = { uid: process.geteuid?.() ?? 0, gid: process.getegid?.() ?? 0 };
  if (isRoot() && previous.uid !== uid) {
    process.seteuid?.(0);
    process.setegid?.(gid);
    process.seteuid?.(uid);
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

export function runAsRoot<Result>(run: () => Result): Result {
  const previous = switchTo(ROOT);
  try {
    return run();
  } finally {
    switchTo(previous);
  }
}
