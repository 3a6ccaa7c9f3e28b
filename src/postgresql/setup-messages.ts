/** The job that a script of the shell sends to a host over ssh, and the facts with which the host answers. */
import { STARTER } from '../agents/starter.ts';
import { type Failure, failWith } from '../core/base/failure.ts';
import {
  ANY_TEXT,
  BOOLEAN,
  COUNT,
  dictionary,
  list,
  maybe,
  oneOf,
  openRecord,
  optional,
  record,
  type Shape,
  type TypeOf,
} from '../core/base/shape.ts';
import type { Mark, Position, Timeline } from '../core/replication/position.ts';
import type { Parameters } from './instance.ts';

const TEXTS = list(ANY_TEXT);

const QUESTIONS = {
  audits: optional(BOOLEAN),
  readsLog: optional(BOOLEAN),
  /** The cluster is about to manage the server. */
  checksOptions: optional(BOOLEAN),
  /** The addresses or names of the other nodes. */
  routesTo: optional(TEXTS),
  connectsTo: maybe(record({ host: ANY_TEXT, port: COUNT })),
};

/** In the order in which they are made. */
const CHANGES = {
  access: optional(record({ password: ANY_TEXT, address: ANY_TEXT, peers: TEXTS })),
  /** The cluster does not manage this server yet. */
  stopsServer: optional(BOOLEAN),
  restoreStep: optional(oneOf('archive', 'recover', 'stop')),
  /** The archive can have timelines that this copy lacks. */
  seeksFreeTimeline: optional(BOOLEAN),
  givesUp: maybe(oneOf('data', 'mark')),
  /** The data that are given up are deleted before their copy. */
  deletesOld: optional(BOOLEAN),
  /** The timelines of the copy are no longer a conflict. */
  accepts: optional(BOOLEAN),
};

const JOB_FIELDS = { ...QUESTIONS, ...CHANGES };
const JOB = record(JOB_FIELDS);

export type SetupJob = Parameters & TypeOf<typeof JOB>;

/** Throws for a field of a later release: a job that is done in part would count as done. */
export function parseSetupJob(text: string): SetupJob {
  const job: SetupJob = JSON.parse(text);

  // The job also has all parameters of the resource, which are texts with any names.
  const ownFields = Object.entries(job).filter(
    ([name, value]) => name in JOB_FIELDS || typeof value !== 'string',
  );
  const problem = JOB.check(Object.fromEntries(ownFields));
  if (problem !== undefined) throw new Error(`job${problem}: install the same release on all hosts`);
  return job;
}

const TIMELINE = openRecord({ id: COUNT, begin: COUNT, stamp: optional(ANY_TEXT) }) as Shape<Timeline>;
const PLACE = { system: ANY_TEXT, timeline: TIMELINE, lsn: COUNT };
const MARK: Shape<Mark> = openRecord(PLACE);
const POSITION: Shape<Position> = openRecord({ ...PLACE, ancestors: list(TIMELINE) });

const RECOVERY_END = openRecord({
  /** It completes a sentence about the node. */
  text: ANY_TEXT,
  isAtTarget: BOOLEAN,
  archiveError: maybe(ANY_TEXT),
  /** The recovery has stayed on this timeline, past the place at which its history leaves it. */
  strayTimeline: maybe(COUNT),
});

export type RecoveryEnd = TypeOf<typeof RECOVERY_END>;

/** A host with a lower format ignores fields of a job, such as `deletesOld`. */
export const FACTS_FORMAT = 2;

const COPY_FACTS = openRecord({
  format: COUNT,
  pgdata: ANY_TEXT,
  bindir: ANY_TEXT,
  version: COUNT,
  hasData: BOOLEAN,
  role: oneOf('stopped', 'standby', 'primary'),
  position: maybe(POSITION),
  mark: maybe(MARK),
  /** The time of the last commit that a standby has applied since its start, or an empty text. */
  lastCommit: ANY_TEXT,
  password: maybe(ANY_TEXT),
  /** They do not count for data that are replaced. */
  problems: TEXTS,
  /** The login rules of the running server shut the agent out. It is among the problems, too. */
  refusedLogin: maybe(ANY_TEXT),
  /** The folder beside the data. */
  side: ANY_TEXT,
  /** Otherwise postgresql.conf is in the data folder. */
  hasSeparateSettings: BOOLEAN,
  /** The port of a server that accepts connections. */
  port: maybe(COUNT),
  isStreaming: optional(BOOLEAN),
  /** Changes while a standby applies or receives WAL, and while a primary sends a copy or serves a rewind. */
  progress: optional(ANY_TEXT),
  /** A person has restored or promoted the copy. */
  isManual: BOOLEAN,
  /** A person has given the data up, and no repair has changed them yet. */
  isGivenUp: BOOLEAN,
  hasLostTablespace: BOOLEAN,
  needsRecovery: BOOLEAN,
  recoveryError: optional(ANY_TEXT),
  /** How far the script has recovered these data. */
  recoveryEnd: maybe(RECOVERY_END),
  unarchivedFiles: COUNT,
  unarchivedFolders: TEXTS,
  /** postgresql.auto.conf turns `archive_mode` off. */
  disablesArchive: BOOLEAN,
});

export type CopyFacts = TypeOf<typeof COPY_FACTS>;

const DIGESTS = dictionary(ANY_TEXT);

const SETTINGS_AUDIT = openRecord({
  /** The digests of `EQUAL_SETTINGS`. Empty if the files cannot be read. */
  settings: DIGESTS,
  /** The other settings in the files of a running server, without `local.conf`. */
  furtherSettings: maybe(DIGESTS),
  /** The digests of a running server's login rules, by the usual name of their file. */
  loginRules: maybe(DIGESTS),
  /** Whether pg_hba.conf of a running server has lines for the role of the replication. */
  admitsPeers: maybe(BOOLEAN),
  /** The addresses in those lines. Absent if a line has a name or a whole network. */
  peerAddresses: maybe(TEXTS),
  /** The places of the login rules with which a running server would not start again. Their errors can quote a password. */
  refusedRules: maybe(TEXTS),
  /** Their value in the files does not apply before a restart. */
  pendingSettings: TEXTS,
  /** Limits such as `max_connections` that are lower than those of the data, which a start by the agent keeps. */
  loweredLimits: optional(TEXTS),
  hasSlotName: optional(BOOLEAN),
  /** The collector writes the log of the server into the data folder. */
  logsIntoData: optional(BOOLEAN),
  archives: BOOLEAN,
});

export type SettingsAudit = TypeOf<typeof SETTINGS_AUDIT>;

const AUDIT = SETTINGS_AUDIT.extend({
  starters: list(STARTER),
  /** The names of the variables that the set-up would save. */
  unsavedVariables: TEXTS,
  unloggedTables: TEXTS,
  missingTablespaces: TEXTS,
  lacksRoleInclude: BOOLEAN,
  /** The server archives, and no command is known that fetches a file. */
  cannotReadArchive: BOOLEAN,
  /** The names of the variables of a server that archives. */
  variables: TEXTS,
  /** Such as `FILE, line 2`. */
  misreadLines: TEXTS,
  /** The values in conf.d/cluster.conf. */
  clusterSettings: maybe(dictionary(ANY_TEXT)),
  /** The address of the host's first link. Absent if corosync.conf does not name the host. */
  address: maybe(ANY_TEXT),
});

export type Audit = TypeOf<typeof AUDIT>;

const HOST_FACTS = COPY_FACTS.extend({
  audit: maybe(AUDIT),
  /** The answer to `readsLog`: the end of the server's log, with its secrets masked. */
  log: maybe(openRecord({ path: ANY_TEXT, lines: TEXTS })),
  /** The answer to `routesTo`: the addresses from which the host connects. */
  sources: TEXTS,
  /** The answer to `connectsTo`: why the connection has failed. */
  refusal: maybe(ANY_TEXT),
});

export type HostFacts = TypeOf<typeof HOST_FACTS>;

export function parseHostFacts(host: string, output: string): HostFacts | Failure {
  let facts: HostFacts | null;
  try {
    facts = JSON.parse(output);
  } catch {
    // The error of the parser quotes the output, which has the password.
    return failWith(`the answer of ${host} is not JSON: check that a login there prints nothing`);
  }

  // The package refuses an upgrade beside an older release only for the nodes that are online, but ssh also reaches the others.
  const isOutdated = (facts?.format ?? 0) < FACTS_FORMAT;
  if (facts === null || isOutdated) return failWith(`${host} has an older release: upgrade it first`);

  const problem = HOST_FACTS.check(facts);
  if (problem === undefined) return facts;
  return failWith(
    `cannot read the answer of ${host} (facts${problem}): install the same release on all hosts`,
  );
}
