/** Gives each host access to all others over ssh, without a password: as root, or as an account with sudo. */

import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { splitDestination, USERS_FILE } from '../../system/ssh/logins.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHost, runOnHosts } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';

/** Prints the public key of the account, and creates a pair if there is none. It never replaces a private key. */
const PUBLIC_KEY_SCRIPT = `umask 077; mkdir -p ~/.ssh
for key in ~/.ssh/id_ed25519 ~/.ssh/id_ecdsa ~/.ssh/id_rsa; do [ ! -f $key.pub ] || break; done
[ -f $key.pub ] || key=~/.ssh/id_ed25519
if [ ! -f $key.pub ] && [ -f $key ]; then public=$(ssh-keygen -y -P '' -f $key) && echo "$public" >$key.pub
elif [ ! -f $key.pub ]; then ssh-keygen -q -t ed25519 -N '' -f $key; fi
awk '{ print "authorized_keys", $0 }' $key.pub`;

const HOST_KEYS_SCRIPT = `awk '{ print "host", $1, $2 }' /etc/ssh/ssh_host_*_key.pub`;

/** Appends the lines of its input that the files do not have yet. The last line of a file can lack its end. */
const MERGE_SCRIPT = `umask 077; mkdir -p ~/.ssh && cd ~/.ssh || exit
while read -r file line; do
  grep -qsxF -- "$line" $file || { [ -z "$(tail -c 1 $file)" ] || echo; printf '%s\\n' "$line"; } >>$file || exit
done`;

/** Without `account`, as that of the login. Root must not write to a folder whose owner could redirect it with a link. */
const runAs = (account: string | undefined, script: string): string =>
  `account=${account === undefined ? '$CRM_LOGIN' : quoteForShell(account)}; set -- sh -c ${quoteForShell(script)}
if [ "\${account:-root}" = root ]; then "$@"; else runuser -u "$account" -- "$@"; fi`;

/** The local account for a login as `user`. */
const selectAccount = ({ environment }: Session, user = 'root'): string =>
  (user !== 'root' && environment.SUDO_USER) || 'root';

/** The public key of this host, as input for `MERGE_SCRIPT`. */
const readOwnKey = async ({ io }: Session, account: string): Promise<string> =>
  (await io.runCommand({ script: runAs(account, PUBLIC_KEY_SCRIPT) })).output;

/** An administrator may have to find the password first. */
const PASSWORD_TIMEOUT_SECONDS = 600;

const ACCESS_SCRIPT = `[ "$(id -u)" = 0 ] || { echo "$CRM_LOGIN needs sudo without a password there, and this command needs sudo here" >&2; exit 1; }`;

/**
 * Checks that this host can run commands as root on `[USER@]HOST`. Otherwise copies its key there, which needs the password of the
 * other host. Prints the error if this fails.
 */
export async function ensureAccess(session: Session, host: string): Promise<boolean> {
  const { runCommand } = session.io;
  const test = await runCommand({ host, script: ACCESS_SCRIPT, timeoutSeconds: 30 });
  if (test.status === 0) return true;
  if (!/permission denied/i.test(test.errors) || test.errors.includes('needs sudo')) {
    return session.error(`cannot connect to ${host} over ssh: ${describeFailure(test)}`);
  }
  const { user } = splitDestination(host);
  if (user === undefined)
    session.info(`if root cannot log in there, name an account with sudo: USER@${host}`);
  const account = selectAccount(session, user);
  const key = await readOwnKey(session, account);
  if (session.promptUser === undefined) {
    return session.error(
      `${host} does not accept the ssh key of this host. Execute the command at a terminal, where it can ask for the password, ` +
        `or append this line to ${user === undefined ? '/root' : `~${user}`}/.ssh/authorized_keys there: ${key.trim().replace(/^\S+ /, '')}`,
    );
  }
  session.info(`${host} does not accept the ssh key of this host yet, and needs its password once`);
  const result = await runCommand({
    host,
    script: MERGE_SCRIPT,
    input: key,
    passwordLogin: { account },
    timeoutSeconds: PASSWORD_TIMEOUT_SECONDS,
  });
  return (
    result.status === 0 || session.error(`cannot copy the ssh key to ${host}: ${describeFailure(result)}`)
  );
}

/** Copies the key of this host to another one through a member of the cluster, which usually has access there. */
export async function authorizeThrough(
  session: Session,
  { member, host }: { readonly member: string; readonly host: string },
): Promise<void> {
  const merge = quoteForShell(`sh -c ${quoteForShell(MERGE_SCRIPT)}`);
  const script = runAs(
    undefined,
    `ssh -oBatchMode=yes -oConnectTimeout=10 -- ${quoteForShell(host)} ${merge}`,
  );
  const input = await readOwnKey(session, selectAccount(session, splitDestination(host).user));
  // Without success, `ensureAccess` asks for a password.
  await session.io.runCommand({ host: member, script, input, timeoutSeconds: 30 });
}

export interface ConnectedHost extends ClusterHost {
  /** Addresses of the host, for which the others store its identity. */
  readonly addresses: readonly string[];
}

const listNames = ({ name, host = name, addresses }: ConnectedHost): readonly string[] => [
  ...new Set([name, splitDestination(host).host, ...addresses]),
];

/**
 * Exchanges the keys of all hosts, and those of the accounts unless an agent has them. This host can already connect to the others.
 * Prints the errors.
 */
export async function exchangeKeys(
  session: Session,
  hosts: readonly ConnectedHost[],
  { usesAgent = false }: { readonly usesAgent?: boolean } = {},
): Promise<boolean> {
  const purpose = 'exchange the ssh keys';
  const logins = await runOnHosts(session, hosts, { script: 'echo "$CRM_LOGIN"' });
  if (!reportFailures(session, hosts, logins, purpose)) return false;
  const users = logins.map(({ output }) => output.trim() || 'root');
  const ownAccount = selectAccount(
    session,
    users.find(user => user !== 'root'),
  );
  const accounts = hosts.map(({ host }, i) => (host === undefined ? ownAccount : users[i]));
  const runOnAll = (script: string, input = '') =>
    Promise.all(
      hosts.map((host, i) => runOnHost(session, host, { script: runAs(accounts[i], script), input })),
    );
  const keys = await runOnAll(`${usesAgent ? '' : PUBLIC_KEY_SCRIPT}\n${HOST_KEYS_SCRIPT}`);
  if (!reportFailures(session, hosts, keys, purpose)) return false;
  const lines = hosts.map((host, i) =>
    keys[i]?.output.replace(/^host /gm, `known_hosts ${listNames(host).join()} `),
  );
  if (!reportFailures(session, hosts, await runOnAll(MERGE_SCRIPT, lines.join('')), purpose)) return false;
  const destinations = hosts.flatMap((host, i) => listNames(host).map(name => `${accounts[i]}@${name}`));
  return recordUsers(session, hosts, destinations);
}

/** Later commands on these hosts use the account of each `USER@HOST`. Prints the errors. */
export async function recordUsers(
  session: Session,
  hosts: readonly ClusterHost[],
  destinations: readonly string[],
): Promise<boolean> {
  const lines = destinations.filter(text => (splitDestination(text).user ?? 'root') !== 'root');
  if (lines.length === 0) return true;
  const script = `file=${USERS_FILE}; mkdir -p "\${file%/*}"
while read -r line; do grep -qsxF -- "$line" $file || printf '%s\\n' "$line" >>$file || exit; done; sync $file`;
  const results = await runOnHosts(session, hosts, { script, input: `${lines.join('\n')}\n` });
  return reportFailures(session, hosts, results, `write ${USERS_FILE}`);
}
