/**
 * Which processes belong to a service: the one answer for hints, kills and verified stops. Hours after its start, a server has left
 * the agent's session, and the executor may have been upgraded. A control group would not find it: `su` and `runuser --login` move a
 * process to a session of `systemd-logind`, as with Debian's agents for MariaDB and Redis.
 *
 * 1. A member has the mark of the resource, is in its record, is an orphaned fork of a recorded process, or descends from a member.
 * 2. A login session, a process with the mark of another resource, and one from before the start are no members, nor are their
 *    descendants.
 * 3. A member is shared if another resource has it in its record, or if it runs on a terminal that the start has not opened.
 *    So are its descendants, and its parent, such as the server of tmux.
 */
import { isInOwnNamespace, type ProcessEntry, readProcessFile } from '../../system/process-table.ts';
import { identify, type MarkedProcess } from './process-census.ts';
import type { ProcessIdentity } from './process-handle.ts';

export type RecordedProcess = ProcessIdentity & { readonly image?: string | undefined };

/** `/proc/PID/sessionid` outside of a login. */
const NO_LOGIN = '4294967295';

function addDescendants<Entry extends ProcessEntry>(
  processes: readonly Entry[],
  ancestors: readonly Entry[],
): ReadonlySet<Entry> {
  const family = new Set(ancestors);
  if (family.size === 0) return family;
  const children = Map.groupBy(processes, ({ parent }) => parent);
  for (const { pid } of family) for (const child of children.get(pid) ?? []) family.add(child);
  return family;
}

/** Rules 1 and 2. Keeps the order of `processes`. */
export function selectMembers(
  processes: readonly MarkedProcess[],
  mark: bigint,
  recorded: readonly RecordedProcess[],
  foreign: readonly ProcessIdentity[] = [],
): readonly MarkedProcess[] {
  const isRecorded = (entry: MarkedProcess): boolean =>
    recorded.some(other => isSame(entry, other) || isOrphanedFork(processes, entry, other));
  const first = processes.filter(entry =>
    entry.mark === mark ? isInOwnNamespace(entry) : isRecorded(entry),
  );
  if (first.length === 0) return [];
  const family = addDescendants(processes, first);
  const candidates = processes.filter(entry => family.has(entry));
  // A demo runs inside a login, which need not be that of this process.
  const oldest = candidates.find(entry => recorded[0] !== undefined && isSame(entry, recorded[0]));
  const ownLogins = [NO_LOGIN, readLogin(process.pid), oldest && readLogin(oldest.pid)];
  const isStranger = (entry: MarkedProcess): boolean =>
    (entry.mark ?? mark) !== mark ||
    foreign.some(other => isSame(entry, other)) ||
    !ownLogins.includes(readLogin(entry.pid)) ||
    isSshSession(candidates, entry);
  const strangers = addDescendants(candidates, candidates.filter(isStranger));
  return candidates.filter(entry => !strangers.has(entry));
}

/** Rule 3. `claimed`: the processes in the records of other resources, by `identify`. */
export function omitShared(
  members: readonly MarkedProcess[],
  recorded: readonly RecordedProcess[],
  claimed: ReadonlySet<string>,
): readonly MarkedProcess[] {
  const own = members.filter(entry => recorded.some(other => isSame(entry, other)));
  const terminals = new Set([0, ...own.map(({ terminal }) => terminal)]);
  const guests = members.filter(entry => claimed.has(identify(entry)) || !terminals.has(entry.terminal));
  const [shared, parents] = [addDescendants(members, guests), new Set(guests.map(({ parent }) => parent))];
  return members.filter(entry => !shared.has(entry) && !parents.has(entry.pid));
}

/** The members without a parent in the service. */
export function selectRoots<Entry extends ProcessEntry>(members: readonly Entry[]): readonly Entry[] {
  const pids = new Set(members.map(({ pid }) => pid));
  return members.filter(({ parent }) => !pids.has(parent));
}

/** The service itself: the members that a pid file has `named`, and their supervisors. Without one, all roots. */
export function selectMain(
  members: readonly ProcessEntry[],
  named: readonly ProcessEntry[],
): readonly ProcessEntry[] {
  const line = selectAncestry(members, named);
  return line.length > 0 ? line : selectRoots(members);
}

function selectAncestry(
  members: readonly ProcessEntry[],
  named: readonly ProcessEntry[],
): readonly ProcessEntry[] {
  const line = new Set(members.filter(entry => named.some(other => isSame(entry, other))));
  for (const { parent } of line) for (const entry of members) if (entry.pid === parent) line.add(entry);
  return [...line];
}

/**
 * The members that an earlier run has left before the start. A start can also find its service running: then a pid file has
 * `named` it, or the start has added no root.
 */
export function selectForeign(
  members: readonly ProcessEntry[],
  named: readonly ProcessEntry[],
  startTicks: number,
): readonly ProcessEntry[] {
  const [roots, line] = [selectRoots(members), selectAncestry(members, named)];
  const older = roots.filter(entry => Number(entry.startTime) < startTicks && !line.includes(entry));
  return older.length === roots.length ? [] : [...addDescendants(members, older)];
}

const isSame = (left: ProcessIdentity, right: ProcessIdentity): boolean =>
  left.pid === right.pid && left.startTime === right.startTime;

/** Whether a process is a fork that has lost its parent, such as a session of PostgreSQL after a crash of its postmaster. */
const isOrphanedFork = (
  processes: readonly ProcessEntry[],
  entry: ProcessEntry,
  of: RecordedProcess,
): boolean =>
  entry.image !== undefined &&
  entry.image === of.image &&
  Number(entry.startTime) >= Number(of.startTime) &&
  processes.find(({ pid }) => pid === entry.parent)?.image !== entry.image;

/** PAM gives each login a number of its own, but not a call of `su`. */
const readLogin = (pid: number): string => readProcessFile(pid, 'sessionid') ?? NO_LOGIN;

/**
 * Recognizes a session of ssh with `UsePAM no`.
 * Unlike the listener, the sshd of a session has another sshd as its parent, or a command as its child.
 */
function isSshSession(family: readonly ProcessEntry[], entry: ProcessEntry): boolean {
  const isSshd = ({ name }: ProcessEntry): boolean => /^sshd(?:-|$)/.test(name);
  return (
    isSshd(entry) &&
    family.some(other => (isSshd(other) ? other.pid === entry.parent : other.parent === entry.pid))
  );
}

/** `su` moves a process to the scope of a session, but never to another service of systemd. */
export function isInOtherUnit({ pid }: ProcessIdentity): boolean {
  const readUnit = (id: number) => /[^/\n]+\.service(?=\/|$)/m.exec(readProcessFile(id, 'cgroup') ?? '')?.[0];
  const unit = readUnit(pid);
  return unit !== undefined && unit !== readUnit(process.pid);
}
