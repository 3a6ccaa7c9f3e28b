/** A repair or the archiving of a backlog can take hours, so each runs in a session of its own, outside of all actions and their timeouts. */
import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { runAsRoot } from '../agents/account.ts';
import { assert } from '../core/base/assert.ts';
import { parseState } from '../core/cib/copy-attributes.ts';
import type { Repair } from '../core/replication/decision.ts';
import type { Position } from '../core/replication/position.ts';
import { AFTER_FAILED_REPAIR, formatState } from '../core/replication/states.ts';
import { killAll } from '../system/kill-all.ts';
import { listProcesses, readProcess, sendSignal } from '../system/process-table.ts';
import { findProjectFolder } from '../system/project-folder.ts';
import { waitUntil } from '../system/wait-until.ts';
import type { ArchivingJob } from './archiving.ts';
import type { Context } from './context.ts';
import { getSidePath, readSideFile } from './data-folder.ts';
import type { Leader } from './run-state.ts';
import type { RepairJob } from './transfer.ts';

const FIRST_PAUSE_SECONDS = 5;
const MAX_PAUSE_SECONDS = 300;
const ARCHIVING_PAUSE_SECONDS = 10;

async function beginJob(
  command: 'repair' | 'archive',
  job: RepairJob | ArchivingJob,
  register: (leader: Leader) => void,
): Promise<void> {
  const child = runAsRoot(() =>
    spawn(join(findProjectFolder(), 'bin/launch'), ['postgresql-agent', command], {
      detached: true,
      cwd: '/',
      stdio: ['pipe', 'ignore', 'ignore'],
    }),
  );
  child.unref();
  const entry = runAsRoot(() => readProcess(child.pid ?? 0));
  if (entry === undefined) throw new Error(`cannot start the process of the ${command}`);
  register({ pid: entry.pid, startTime: entry.startTime });
  // The process gets its job only now that a stop can find it.
  await new Promise<void>((resolve, reject) =>
    child.stdin.on('error', reject).end(JSON.stringify(job), resolve),
  );
}

/** Does nothing during the pause after a failed repair. */
export async function beginRepair(context: Context, repair: Repair): Promise<void> {
  const { instance, run, node } = context;
  assert(run.state?.generation === undefined, 'a primary is never repaired');
  assert(repair.primary.node !== node, 'a copy is repaired from another node');
  // A new decision of a person ends the pause, and so does a run of the set-up, which stores the password.
  const password = statSync(getSidePath(instance, 'pgpass'), { throwIfNoEntry: false });
  const replace = readSideFile(instance, 'replace');
  const decision = password === undefined ? replace : `${password.mtimeMs} ${replace}`;
  const last = run.state?.attempts;
  const { count, next } = last !== undefined && last.decision === decision ? last : { count: 0, next: 0 };
  if (uptime() < next) return;
  await endArchiving(context);
  const hasFailed =
    last !== undefined && (last.hasFailed || parseState(run.read('progress') ?? '').condition === 'hindered');
  run.write('progress', formatState('repairing', `${repair.kind} from ${repair.primary.node}`));
  const attempts = {
    decision,
    hasFailed,
    count: count + 1,
    next: uptime() + Math.min(FIRST_PAUSE_SECONDS * 2 ** count, MAX_PAUSE_SECONDS),
  };
  await beginJob('repair', { instance, node, repair, runFolder: run.path }, leader =>
    run.update({ expectsServer: false, repair: leader, attempts }),
  );
}

/** A further attempt is no end of the trouble: only a copy that streams is. */
export function withFailedRepair({ run }: Context, state: string): string {
  const { condition, details } = parseState(state);
  const hasOwnReason = ['hindered', 'waiting', 'conflict'].includes(condition);
  if (!run.state?.attempts?.hasFailed || hasOwnReason) return state;
  return `${state}${details === '' ? ':' : ';'} ${AFTER_FAILED_REPAIR}`;
}

/** Does nothing during the pause after the last attempt. */
export async function beginArchiving({ instance, run }: Context, primary: Position): Promise<void> {
  if (uptime() < (run.state?.archiving?.next ?? 0)) return;
  await beginJob('archive', { instance, primary, runFolder: run.path }, leader =>
    run.update({ archiving: { ...leader, next: uptime() + ARCHIVING_PAUSE_SECONDS } }),
  );
}

export function isRunning(leader: Leader | undefined): boolean {
  const entry = leader && runAsRoot(() => readProcess(leader.pid));
  return entry !== undefined && entry.startTime === leader?.startTime && entry.state !== 'ended';
}

export const isRepairing = ({ run }: Context): boolean => isRunning(run.state?.repair);
export const isArchiving = ({ run }: Context): boolean => isRunning(run.state?.archiving);

const listSession = ({ pid }: Leader) =>
  runAsRoot(listProcesses).filter(({ session, state }) => session === pid && state !== 'ended');

/** Also ends the programs that a killed repair has left. */
export async function endRepair({ run }: Context): Promise<void> {
  const { repair } = run.state ?? {};
  if (repair === undefined) return;
  const leader = runAsRoot(() => readProcess(repair.pid));
  // Without its leader, the session could be a later one with the same id.
  const isOfRepair = (name: string): boolean =>
    leader === undefined
      ? /^(?:pg_rewind|pg_basebackup|setpriv)$/.test(name)
      : leader.startTime === repair.startTime;
  await killAll(() => listSession(repair).filter(({ name }) => isOfRepair(name)));
}

export async function endArchiving({ run }: Context): Promise<void> {
  const { archiving } = run.state ?? {};
  if (archiving === undefined || !isRunning(archiving)) return;
  sendSignal(archiving.pid, 'SIGKILL');
  // A killed command can leave half a file in the archive.
  if (await waitUntil(() => listSession(archiving).length === 0, 2000)) return;
  // One that hangs in the kernel, as on a lost NFS server, must not fail the stop.
  for (const { pid } of listSession(archiving)) sendSignal(pid, 'SIGKILL');
}
