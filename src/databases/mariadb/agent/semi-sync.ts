/** Observes a primary, and sets the replica for which its commits wait. No query here waits behind a commit, as `SHOW MASTER STATUS` would. */
import { parseGtids, toPosition } from '../../../core/mariadb/gtid.ts';
import type { Report } from '../../../core/mariadb/report.ts';
import type { Position } from '../../../core/replication/position.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { Client } from '../client.ts';
import {
  type Account,
  changeAccounts,
  listInvited,
  listWantedAccounts,
  nameStandbyUser,
  SELECT_ACCOUNTS,
} from './accounts.ts';
import type { Context } from './context.ts';
import { confirmUpTo } from './late-confirmation.ts';
import { commitProbe } from './probe-commit.ts';

const PROBE_MS = 2000;

export interface PrimaryFacts {
  readonly position: Position;
  readonly port: number;
  readonly hasTls: boolean;
  readonly isWritable: boolean;
  readonly accounts: readonly Account[];
  /** The only node with an account that can confirm. */
  readonly invited: string | undefined;
  readonly hasLink: boolean;
  /** A replica other than the invited one confirms commits. */
  readonly hasStranger: boolean;
  /** Commits wait for a confirmation. */
  readonly isSemiSync: boolean;
  readonly hasWaitingCommits: boolean;
  /** The number of confirmed commits. */
  readonly confirmed: number;
}

type Answers = readonly [
  readonly [
    {
      readonly domain: number;
      readonly state: string;
      readonly port: number;
      readonly tls: string;
      readonly isWritable: number;
    },
  ],
  readonly { readonly Variable_name: string; readonly Value: string }[],
  readonly Account[],
  readonly { readonly user: string }[],
];

export async function readPrimaryFacts(client: Client): Promise<PrimaryFacts> {
  const [[{ domain, state, port, tls, isWritable }], statusRows, accounts, links] =
    await client.query<Answers>([
      "SELECT @@global.gtid_domain_id AS domain, @@gtid_binlog_state AS state, @@port AS port, @@have_ssl AS tls, CONCAT(@@read_only) IN ('0', 'OFF') AS isWritable",
      "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_master%'",
      SELECT_ACCOUNTS,
      "SELECT user FROM information_schema.processlist WHERE command = 'Binlog Dump'",
    ]);
  const readStatus = (name: string): string | undefined =>
    statusRows.find(row => row.Variable_name === `Rpl_semi_sync_master_${name}`)?.Value;

  const [invited, ...others] = listInvited(accounts);
  const linkCount = links.filter(
    ({ user }) => invited !== undefined && user === nameStandbyUser(invited),
  ).length;
  const confirmerCount = Number(readStatus('clients'));
  return {
    position: toPosition(domain, parseGtids(state)),
    port,
    hasTls: tls === 'YES',
    isWritable: isWritable === 1,
    accounts,
    invited,
    hasLink: linkCount > 0 && confirmerCount > 0,
    hasStranger: others.length > 0 || confirmerCount > linkCount,
    isSemiSync: readStatus('status') === 'ON',
    hasWaitingCommits: Number(readStatus('wait_sessions')) > 0,
    confirmed: Number(readStatus('yes_tx')),
  };
}

export const RELEASE_COMMITS = 'SET GLOBAL rpl_semi_sync_master_enabled = OFF';
export const HOLD_COMMITS = 'SET GLOBAL rpl_semi_sync_master_enabled = ON';

/** The record must not name the replica that was invited until now. Without `strict`, this confirms the waiting commits. */
export async function invite(
  { instance, isStrict }: Context,
  client: Client,
  { node, peers }: { readonly node: string | undefined; readonly peers: readonly Report[] },
): Promise<void> {
  const { invited, accounts } = await readPrimaryFacts(client);

  // An unanswered entry of the invited replica into the record can still arrive, so the commits must go on waiting for it.
  const isChange = node === undefined || node !== invited;
  if (isChange && !isStrict) await client.query(RELEASE_COMMITS);

  await changeAccounts(instance, client, { present: accounts, wanted: listWantedAccounts(peers, node) });
}

const confirmsAlone = (facts: PrimaryFacts, standby: string): boolean =>
  facts.invited === standby && facts.hasLink && !facts.hasStranger;

/** Returns whether the commits wait for this standby alone, and it has all earlier ones. */
export async function catchUp(
  { instance }: Context,
  client: Client,
  { standby, patienceMs }: { readonly standby: Report; readonly patienceMs: number },
): Promise<boolean> {
  const isLinked = async (): Promise<boolean> => confirmsAlone(await readPrimaryFacts(client), standby.node);
  if (!(await waitUntil(isLinked, patienceMs))) return false;

  // A server whose timeout a person has shortened can be enabled, and not wait.
  const { isSemiSync, hasWaitingCommits, position } = await readPrimaryFacts(client);
  if (!isSemiSync) await client.query([RELEASE_COMMITS, HOLD_COMMITS]);

  // A place from before this promotion can be in a binary log that a new copy has replaced.
  const place = standby.position?.timeline.id === position.timeline.id ? standby.receivedPlace : undefined;
  if (hasWaitingCommits && place?.file) await confirmUpTo(instance, place);

  try {
    // A commit that gets no confirmation keeps its connection. As the second one, that is never the agent's last free connection.
    using second = await Client.open(instance);
    await commitProbe(second, Math.max(patienceMs, PROBE_MS));
  } catch {
    return false;
  }

  const facts = await readPrimaryFacts(client);
  return facts.isSemiSync && confirmsAlone(facts, standby.node);
}
