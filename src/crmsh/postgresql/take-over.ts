/** `crm script run postgresql-takeover`: a person promotes a copy that the agent refuses. */
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { findRestoredNode, formatFinish, formatScript } from '../../core/postgresql/restore-ban.ts';
import { holds } from '../../core/replication/position.ts';
import { listRecordedNodes } from '../../core/replication/record.ts';
import {
  askForConsent,
  describeLostCommits,
  LOSS_OF_OWN_COMMITS,
  listFailedStarts,
} from '../databases/replicated.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';
import { warnOfArchive } from './audits.ts';
import {
  type Copy,
  type Database,
  describeReplacement,
  giveUpCopies,
  listOnlineHosts,
  NEW_BACKUP,
  recordPrimary,
} from './database.ts';
import { listTakeoverObstacles } from './obstacles.ts';
import { watchCopies } from './watch-copies.ts';

/** No standby reads the archive. It can be away at this moment, so a search there would prove nothing. */
function describeReplay(id: string, { name, pgdata, audit, isManual }: Copy): readonly string[] {
  // A person has chosen the state of such a copy.
  if (!audit?.archives || isManual) return [];
  return [
    `The WAL archive can have most of those commits, and a takeover does not read it. To keep them, run this on ${name} instead:`,
    `  ${formatScript('postgresql-restore', id, `primary=${name}`)}`,
    // The copy itself is no base: it may have left the primary's history, or need WAL that has expired.
    `  (save a copy of ${pgdata} with its WAL, and then restore the newest backup there, without a recovery target)`,
    `  (add the saved WAL, which the archive can lack: cp -a SAVED/pg_wal/. ${pgdata}/pg_wal/)`,
    `  ${formatFinish(id, name)}`,
  ];
}

/** Such a primary must not run again: its writes to the stumps of its tables would destroy rows on each standby. But its WAL is whole. */
function describeWalRescue({ record }: Database, target: Copy, copies: readonly Copy[]): readonly string[] {
  const source = copies.find(({ name }) => name === record?.primary);
  if (source === undefined || source === target || !source.hasLostTablespace) return [];
  return [
    `${source.name} lacks a tablespace, but its WAL can have commits that ${target.name} lacks. Unless you have done so, put ${target.name} in standby, copy the files of ${source.pgdata}/pg_wal from ${source.name} to it, bring it online, and repeat this command. If that WAL is too short, replay the archive.`,
  ];
}

/** Nothing if the record names the target, and no disk contradicts it. */
function describeLoss({ record }: Database, target: Copy, copies: readonly Copy[]): string | undefined {
  const { name, position } = target;
  const describe = (holders: readonly string[]): string => describeLostCommits(name, holders);
  if (record === undefined || position === undefined) return describe(['another node']);
  const recorded = listRecordedNodes(record);
  if (!recorded.includes(name)) return describe(recorded);
  // The record is about the former data of this node.
  if (target.isManual || !holds(position, target.mark)) return LOSS_OF_OWN_COMMITS;
  const ahead = copies.filter(
    copy => copy.isManual || !holds(position, copy.mark) || !holds(position, copy.position),
  );
  // If the target is from a snapshot, only these disks would show that.
  const absent = recorded.filter(node => !copies.some(copy => copy.name === node));
  const holders = [...ahead.map(copy => copy.name), ...absent];
  return holders.length > 0 ? describe(holders) : undefined;
}

/** A copy that cannot start is often the reason for the takeover. */
function watchStartedCopies(session: Session, database: Database): Promise<true | Failure> {
  const { id, primary, replaced } = database;
  const failed = listFailedStarts(database).filter(name => name !== primary && !replaced.includes(name));
  for (const name of failed)
    session.warn(
      `the start of ${id} has failed on ${name}, so this command does not wait for that copy: see "crm cluster health"`,
    );
  return watchCopies(session, database, failed);
}

export async function takeOver(
  session: Session,
  database: Database,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { id, parameters, status, record, primary = '', replaced } = database;
  if (parameters === undefined) return failWith(`there is no database ${id}; name its clone with id=`);
  if (findRestoredNode(status.cib, id) !== undefined)
    return failWith(`a restore of ${id} is unfinished: see "crm cluster health"`);
  const lost = status.nodes.find(({ unclean }) => unclean);
  if (lost !== undefined) return failWith(`${lost.name} is not fenced yet, and can still be the primary`);
  const isOnline = (name: string): boolean => status.nodeByName.get(name)?.online === true;
  const copies = await runSetup(session, listOnlineHosts(database), ({ name }) => ({
    ...parameters,
    audits: name === primary,
  }));
  if (isExpectedFailure(copies)) return copies;
  const target = copies.find(({ name }) => name === primary);
  const offline = [primary, ...replaced].find(name => !isOnline(name));
  if (target === undefined || offline !== undefined) return failWith(`${offline ?? primary} is offline`);
  for (const line of describeWalRescue(database, target, copies)) session.writeLine(line);
  const refusal = failWithAny(listTakeoverObstacles(database, target, copies));
  if (refusal !== undefined) return refusal;
  const loss = describeLoss(database, target, copies);
  session.writeLine(
    `${primary} becomes the primary. ${loss ?? 'No confirmed commit is known that it lacks.'}`,
  );
  if (target.lastCommit)
    session.writeLine(`The last commit that ${primary} has applied is from ${target.lastCommit}.`);
  const lacksOwnMark = target.position !== undefined && !holds(target.position, target.mark);
  // The WAL of a person's work cannot always be compared with the mark.
  if (lacksOwnMark && !target.isManual)
    session.writeLine(`${primary} has held newer commits than its present data have.`);
  const givenUp = copies.filter(({ name }) => replaced.includes(name));
  for (const copy of givenUp) session.writeLine(describeReplacement(copy));
  const hasAllCommits = record !== undefined && listRecordedNodes(record).includes(primary) && !lacksOwnMark;
  if (!hasAllCommits) for (const line of describeReplay(id, target)) session.writeLine(line);
  warnOfArchive(session, target);
  if (isPlan) return true;
  const refused = await askForConsent(session, loss);
  if (refused !== undefined) return refused;
  // The promotion can follow the record at once.
  const prepared = await runSetup(session, [target], () => ({ ...parameters, seeksFreeTimeline: true }));
  if (isExpectedFailure(prepared)) return prepared;
  // The record precedes each loss: that write fails if a node has been promoted meanwhile.
  if (!session.accept(await recordPrimary(session, database, target))) return false;
  if (!session.accept(await giveUpCopies(session, database, givenUp))) return false;
  const accepted = await runSetup(session, [target], () => ({
    ...parameters,
    givesUp: lacksOwnMark ? 'mark' : undefined,
    accepts: true,
  }));
  if (isExpectedFailure(accepted)) return accepted;
  session.writeLine(NEW_BACKUP);
  return watchStartedCopies(session, database);
}
