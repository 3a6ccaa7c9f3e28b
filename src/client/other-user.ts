/** `CIB_user`, which `cibadmin --user` and pcsd set: requests get the ACLs of that user. */
import type { User } from '../core/messages/client.ts';

/** The user with the groups of the account. A name without an account has no groups. */
export function lookUpUser(user: string): User {
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const { stdout } = spawnSync('id', ['--groups', '--name', '--zero', '--', user], { encoding: 'utf8' });
  return { user, groups: (stdout ?? '').split('\0').filter(group => group !== '') };
}

/** Returns nothing for the account of this process, which `pacemakerd` recognizes by itself. */
export function findOtherUser(name: string | undefined): User | undefined {
  return name === undefined || name === '' || name === findOwnName() ? undefined : lookUpUser(name);
}

function findOwnName(): string | undefined {
  try {
    return process.getBuiltinModule('node:os').userInfo().username;
  } catch {
    return undefined;
  }
}
