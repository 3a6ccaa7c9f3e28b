/** Gives each host access to all others over ssh, without a password: as root, or as an account with sudo. */

import { OK } from '../../planning/procedures/decision.ts';
import type { ConnectedHost } from '../../planning/procedures/setup/actions.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { splitDestination, USERS_FILE } from '../../system/ssh/logins.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { LOCAL_HOST, performOperation, runOnEach, runOperation, toHost } from '../hosts/operations.ts';
import { judgeResults, type Outcome, performInTurn } from '../hosts/outcome.ts';
import type { Session } from '../shell/session.ts';

/** The local account for a login as `user`. */
const selectAccount = ({ environment }: Session, user = 'root'): string =>
  (user !== 'root' && environment.SUDO_USER) || 'root';

/** The public key of this host, as a line for `merge-keys`. */
const readOwnKey = async (session: Session, account: string): Promise<string> =>
  (await runOperation(session, LOCAL_HOST, { kind: 'provide-key', account })).output;

/** An administrator may have to find the password first. */
const PASSWORD_TIMEOUT_SECONDS = 600;

/**
 * Checks that this host can run commands as root on `[USER@]HOST`. Otherwise copies its key there, which needs the password of the
 * other host. Prints the error if this fails.
 */
export async function ensureAccess(session: Session, host: string): Promise<boolean> {
  const test = await runOperation(session, toHost(host), { kind: 'check-access' });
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
  const result = await runOperation(
    session,
    toHost(host),
    { kind: 'merge-keys', lines: key },
    {
      passwordLogin: { account },
      timeoutSeconds: PASSWORD_TIMEOUT_SECONDS,
    },
  );
  return (
    result.status === 0 || session.error(`cannot copy the ssh key to ${host}: ${describeFailure(result)}`)
  );
}

/** Copies the key of this host to another one through a member of the cluster, which usually has access there. */
export async function authorizeThrough(
  session: Session,
  { member, host }: { readonly member: string; readonly host: string },
): Promise<void> {
  const lines = await readOwnKey(session, selectAccount(session, splitDestination(host).user));
  // Without success, `ensureAccess` asks for a password.
  await runOperation(session, toHost(member), { kind: 'forward-keys', destination: host, lines });
}

const listNames = ({ name, host = name, addresses }: ConnectedHost): readonly string[] => [
  ...new Set([name, splitDestination(host).host, ...addresses]),
];

/** Exchanges the keys of all hosts, and those of the accounts unless an agent has them. This host can already connect to the others. */
export async function exchangeKeys(
  session: Session,
  hosts: readonly ConnectedHost[],
  { usesAgent = false }: { readonly usesAgent?: boolean } = {},
): Promise<Outcome> {
  const purpose = 'exchange the ssh keys';
  const logins = await runOnEach(session, hosts, { kind: 'read-login' });
  if (logins.some(({ status }) => status !== 0)) return judgeResults(hosts, logins, purpose);
  const users = logins.map(({ output }) => output.trim() || 'root');
  const ownAccount = selectAccount(
    session,
    users.find(user => user !== 'root'),
  );
  const parties = hosts.map((host, i) => ({
    ...host,
    account: host.host === undefined ? ownAccount : (users[i] ?? 'root'),
  }));
  const keys = await runOnEach(session, parties, ({ account }) => ({
    kind: 'collect-keys',
    account,
    usesAgent,
  }));
  const lines = hosts
    .map((host, i) => keys[i]?.output.replace(/^host /gm, `known_hosts ${listNames(host).join()} `))
    .join('');
  const destinations = parties.flatMap(party => listNames(party).map(name => `${party.account}@${name}`));
  return performInTurn(
    () => judgeResults(hosts, keys, purpose),
    () =>
      performOperation(session, parties, ({ account }) => ({ kind: 'merge-keys', account, lines }), purpose),
    () => recordUsers(session, hosts, destinations),
  );
}

/** Later commands on these hosts use the account of each `USER@HOST`. */
export async function recordUsers(
  session: Session,
  hosts: readonly ClusterHost[],
  logins: readonly string[],
): Promise<Outcome> {
  const destinations = logins.filter(text => (splitDestination(text).user ?? 'root') !== 'root');
  if (destinations.length === 0) return OK;
  return performOperation(session, hosts, { kind: 'record-users', destinations }, `write ${USERS_FILE}`);
}
