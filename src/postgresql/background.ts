/** The jobs of the agent in the background: a repair, and the archiving of a backlog. */
import { statSync } from 'node:fs';
import { uptime } from 'node:os';
import { beginJob, endJob, isRunning, listSession } from '../agents/background-job.ts';
import { assert } from '../core/base/assert.ts';
import { parseState } from '../core/cib/copy-attributes.ts';
import type { Repair } from '../core/replication/decision.ts';
import type { Position } from '../core/replication/position.ts';
import { addFailedRepair, formatState } from '../core/replication/states.ts';
import { sendSignal } from '../system/process-table.ts';
import { waitUntil } from '../system/wait-until.ts';
import type { ArchivingJob } from './archiving.ts';
import type { Context } from './context.ts';
import { getSidePath, readSideFile } from './data-folder.ts';
import type { RepairJob } from './transfer.ts';

const FIRST_PAUSE_SECONDS = 5;
const MAX_PAUSE_SECONDS = 300;
const ARCHIVING_PAUSE_SECONDS = 10;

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
  const job: RepairJob = { instance, node, repair, runFolder: run.path };
  await beginJob(['postgresql-agent', 'repair'], job, leader =>
    run.update({ expectsServer: false, repair: leader, attempts }),
  );
}

export const withFailedRepair = ({ run }: Context, state: string): string =>
  run.state?.attempts?.hasFailed ? addFailedRepair(state) : state;

/** Does nothing during the pause after the last attempt. */
export async function beginArchiving({ instance, run }: Context, primary: Position): Promise<void> {
  if (uptime() < (run.state?.archiving?.next ?? 0)) return;
  const job: ArchivingJob = { instance, primary, runFolder: run.path };
  await beginJob(['postgresql-agent', 'archive'], job, leader =>
    run.update({ archiving: { ...leader, next: uptime() + ARCHIVING_PAUSE_SECONDS } }),
  );
}

export const isRepairing = ({ run }: Context): boolean => isRunning(run.state?.repair);
export const isArchiving = ({ run }: Context): boolean => isRunning(run.state?.archiving);

/** Also ends the programs that a killed repair has left. */
export async function endRepair({ run }: Context): Promise<void> {
  const { repair } = run.state ?? {};
  if (repair !== undefined) await endJob(repair, /^(?:pg_rewind|pg_basebackup|setpriv)$/);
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
