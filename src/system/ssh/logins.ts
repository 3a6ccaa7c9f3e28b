/** The accounts with which root on this host reaches another one. Where root cannot log in, an account with sudo does. */

/** Has a line `USER@HOST` for each host that was set up with another account than root. The last line for a host counts. */
export const USERS_FILE = '/etc/pacemaker/ssh-users';

export interface Login {
  /** The local account that runs ssh, with its keys and its configuration. Default: that of this process. */
  readonly account: string | undefined;
  /** `HOST` or `USER@HOST`. */
  readonly destination: string;
}

/** The name of an account from a directory service can contain `@`, too. */
export function splitDestination(text: string): { readonly user: string | undefined; readonly host: string } {
  const end = text.lastIndexOf('@');
  return { user: end < 0 ? undefined : text.slice(0, end), host: text.slice(end + 1) };
}

/** `users` is the text of `USERS_FILE`. */
export const findUser = (users: string, host: string): string | undefined =>
  users
    .split(/[\r\n]/)
    .map(line => splitDestination(line.replace(/#.*/, '').trim()))
    .findLast(entry => entry.user && entry.host.toLowerCase() === host.toLowerCase())?.user;

interface Caller {
  readonly hostName: string;
  readonly sudoUser: string | undefined;
  readonly users: string;
}

/** The logins to try. The likely one is first, because a host may ban its client after some refusals. */
export function listLogins(destination: string, { hostName, sudoUser, users }: Caller): readonly Login[] {
  const { user: givenUser, host } = splitDestination(destination);
  const [ownUser, recordedUser] = [findUser(users, hostName), findUser(users, host)];
  const root = { account: undefined, destination };
  const others = [...new Set([sudoUser, ownUser])]
    .filter(account => account && account !== 'root')
    .map(account => ({ account, destination }));
  if ((givenUser ?? recordedUser ?? 'root') === 'root') return [root, ...others];
  if (givenUser !== undefined) return [...others, root];
  return [{ account: ownUser ?? sudoUser, destination: `${recordedUser}@${host}` }, ...others, root];
}
