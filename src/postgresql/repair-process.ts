/** A repair can take hours, so it runs in a session of its own, outside of all actions and their timeouts. */
import { spawn } from 'node:child_process';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { formatState } from '../core/postgresql/attributes.ts';
import type { Repair } from '../core/postgresql/decision.ts';
import { listProcesses, readProcess } from '../system/process-table.ts';
import { findProjectFolder } from '../system/project-folder.ts';
import { runAsRoot } from './account.ts';
import type { Context } from './context.ts';
import type { RepairJob } from './repair.ts';
import { killAll } from './server.ts';

const FIRST_PAUSE_SECONDS = 5;
const MAX_PAUSE_SECONDS = 300;

/** Does nothing during the pause after a failed repair. */
export async function beginRepair({ instance, run, node }: Context, repair: Repair): Promise<void> {
  const { count = 0, next = 0 } = run.state?.attempts ?? {};
  if (uptime() < next) return;
  run.write('progress', formatState('repairing', `${repair.kind} from ${repair.primary.node}`));
  const child = runAsRoot(() =>
    spawn(join(findProjectFolder(), 'bin/launch'), ['postgresql-agent', 'repair'], {
      detached: true,
      cwd: '/',
      stdio: ['pipe', 'ignore', 'ignore'],
    }),
  );
  child.unref();
  const entry = runAsRoot(() => readProcess(child.pid ?? 0));
  if (entry === undefined) throw new Error('cannot start the process of the repair');
  const attempts = {
    count: count + 1,
    next: uptime() + Math.min(FIRST_PAUSE_SECONDS * 2 ** count, MAX_PAUSE_SECONDS),
  };
  run.update({ expectsServer: false, repair: { pid: entry.pid, startTime: entry.startTime }, attempts });
  // The process gets its job only now that a stop can find it.
  const job: RepairJob = { instance, node, repair, runFolder: run.path };
  await new Promise<void>((resolve, reject) =>
    child.stdin.on('error', reject).end(JSON.stringify(job), resolve),
  );
}

export function isRepairing({ run }: Context): boolean {
  const { repair } = run.state ?? {};
  const entry = repair && runAsRoot(() => readProcess(repair.pid));
  return entry !== undefined && entry.startTime === repair?.startTime && entry.state !== 'ended';
}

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
  await killAll(() =>
    runAsRoot(listProcesses).filter(
      ({ session, state, name }) => session === repair.pid && state !== 'ended' && isOfRepair(name),
    ),
  );
}
