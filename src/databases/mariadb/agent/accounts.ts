/**
 * The accounts of the agent and of the replication. None is logged, so each server has its own.
 *
 * A primary cannot name the replica whose confirmation counts: it takes any. So only the invited node has an account for a
 * semi-synchronous link (rule 2). All other replicas share one for links that confirm nothing.
 */
import type { Report } from '../../../core/mariadb/report.ts';
import { AGENT_USER, Client, isDenial, quote } from '../client.ts';
import type { Instance } from '../instance.ts';
import { derivePassword } from '../side-files.ts';

export const REPLICA_USER = 'pacemaker_replica';
const STANDBY_PREFIX = 'pacemaker_standby_';

export interface Account {
  readonly user: string;
  readonly host: string;
}

const IS_FOR_REPLICATION = `(User = '${REPLICA_USER}' OR LEFT(User, ${STANDBY_PREFIX.length}) = '${STANDBY_PREFIX}')`;

export const SELECT_ACCOUNTS = `SELECT User AS user, Host AS host FROM mysql.global_priv WHERE ${IS_FOR_REPLICATION}`;

export const nameStandbyUser = (node: string): string => `${STANDBY_PREFIX}${node}`;

/** The nodes that can confirm commits. */
export const listInvited = (accounts: readonly Account[]): readonly string[] => [
  ...new Set(
    accounts.flatMap(({ user }) =>
      user.startsWith(STANDBY_PREFIX) ? user.slice(STANDBY_PREFIX.length) : [],
    ),
  ),
];

const listOwnAccountStatements = (instance: Instance): readonly string[] => [
  `CREATE OR REPLACE USER ${AGENT_USER}@localhost IDENTIFIED BY ${quote(derivePassword(instance, 'agent'))} PASSWORD EXPIRE NEVER`,
  // This includes the spare connection, which the waiting commits of the clients cannot use up (rule 9).
  `GRANT ALL ON *.* TO ${AGENT_USER}@localhost WITH GRANT OPTION`,
];

/** A former primary must admit no replica: that one would fetch transactions which the successor lacks. */
export const listStartStatements = (instance: Instance): readonly string[] => [
  `DELETE FROM mysql.global_priv WHERE ${IS_FOR_REPLICATION}`,
  'FLUSH PRIVILEGES',
  ...listOwnAccountStatements(instance),
];

/**
 * A dump of all databases of another server deletes the account of the agent, which could then release no waiting commit. Root can
 * usually log in through the socket, and creates it again. If root has a password, only a restart does.
 */
export async function logIn(instance: Instance): Promise<Client> {
  try {
    return await Client.open(instance);
  } catch (error) {
    if (!isDenial(error)) throw error;
    using root = await Client.openAs(instance, { user: 'root' }).catch(() => Promise.reject(error));
    await root.query(listOwnAccountStatements(instance));
    return await Client.open(instance);
  }
}

export const listWantedAccounts = (
  peers: readonly Report[],
  invited: string | undefined,
): readonly Account[] =>
  peers.flatMap(({ node, sources = [] }) =>
    sources.flatMap(host => [
      { user: REPLICA_USER, host },
      ...(node === invited ? [{ user: nameStandbyUser(node), host }] : []),
    ]),
  );

const formatAccount = ({ user, host }: Account): string => `${quote(user)}@${quote(host)}`;

/** Deletes first, so that two nodes never can confirm. A user that is left without an account loses its links. */
export async function changeAccounts(
  instance: Instance,
  client: Client,
  { present, wanted }: Readonly<Record<'present' | 'wanted', readonly Account[]>>,
): Promise<void> {
  const [had, wants] = [new Set(present.map(formatAccount)), new Set(wanted.map(formatAccount))];
  const endedUsers = new Set(present.map(({ user }) => user)).difference(
    new Set(wanted.map(({ user }) => user)),
  );
  const password = quote(derivePassword(instance, 'replication'));

  const statements = [
    ...had
      .difference(wants)
      .values()
      .map(account => `DROP USER IF EXISTS ${account}`),
    ...endedUsers.values().map(user => `KILL CONNECTION USER ${quote(user)}`),
    ...wants
      .difference(had)
      .values()
      .map(account => `GRANT REPLICATION SLAVE ON *.* TO ${account} IDENTIFIED BY ${password}`),
  ];
  if (statements.length > 0) await client.query(statements);
}
