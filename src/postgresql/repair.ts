import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { moveDurably } from '../agents/files.ts';
import { assert } from '../core/base/assert.ts';
import { describeError } from '../core/base/failure.ts';
import { formatState } from '../core/replication/states.ts';
import { shieldUnarchived } from './backlog.ts';
import { checkUntouched, copyPrimary } from './copy.ts';
import {
  deleteSideFiles,
  getSidePath,
  listReady,
  listSegments,
  markDone,
  readControl,
} from './data-folder.ts';
import { explainLoginError } from './disconnection.ts';
import { continueExchange } from './exchange.ts';
import { keepWal } from './kept-folders.ts';
import { log } from './log.ts';
import { markUnusable } from './manual-work.ts';
import { deleteOwnFiles, deleteReadOnlyOriginals, restoreOwnFiles, saveOwnFiles } from './own-files.ts';
import { runProgram } from './programs.ts';
import {
  checkPrimary,
  formatRepairSource,
  formatSlotDeletion,
  nameSlot,
  PSQL,
  queryPrimary,
} from './queries.ts';
import { RunFolder } from './run-state.ts';
import { stopServer, writeStandbySignal } from './server.ts';
import { checkTablespaces } from './tablespaces.ts';
import { type RepairJob, transfer } from './transfer.ts';

const STOP_PATIENCE_MS = 600_000;

export async function performRepair(job: RepairJob): Promise<void> {
  const { instance, repair } = job;
  try {
    preparePrimary(job);
    // The shutdown can recycle WAL. Otherwise the kept data folder has it.
    if (repair.kind === 'rewind') keepWal(instance, repair);
    await stopServer(instance, STOP_PATIENCE_MS);
    checkUntouched(instance);
    // The settings of the primary can arrive with its data.
    deleteSideFiles(instance, 'old-targets', 'started-files');
    // After a power cut, a complete copy can be waiting.
    if (!continueExchange(instance)) {
      shieldUnarchived(instance, repair);
      saveOwnFiles(instance, repair.primary.position.system);
      if (repair.kind === 'copy' || !(await rewind(job))) await copyPrimary(job);
    }
    deleteOwnFiles(instance);
    log(instance, `the repair from ${repair.primary.node} is complete`);
  } catch (error) {
    const text = `the repair from ${repair.primary.node} has failed: ${explainLoginError(instance, describeError(error))}`;
    new RunFolder(job.runFolder).write('progress', formatState('hindered', text));
    log(instance, text);
  }
}

const getSource = ({ instance, repair }: RepairJob): string => formatRepairSource(instance, repair.primary);

/** No file changes unless the server at that address is the primary of the decision. */
function preparePrimary(job: RepairJob): void {
  const { instance, node, repair } = job;
  checkPrimary(instance, repair.primary);
  // Also after `replace=`: the person has taken the primary for whole.
  checkTablespaces(instance, repair.primary);
  queryPrimary(instance, repair.primary, formatSlotDeletion(nameSlot(node)));
  // pg_rewind of PostgreSQL 15 reads the timeline from the last checkpoint. It also needs an ordinary connection, like this one.
  if (repair.kind === 'rewind')
    runProgram(instance, [...PSQL, getSource(job)], { input: 'CHECKPOINT', timeoutMs: 0 });
}

/**
 * pg_rewind brings the statuses of the primary, which archives those files itself. It also leaves the segment with the fork, without a
 * status. The server would archive that one, with WAL that has diverged.
 */
function settleStatuses({ instance, repair }: RepairJob): void {
  const older = listSegments(instance, readControl(instance).segmentBytes)
    .filter(({ timeline }) => timeline < repair.primary.position.timeline.id)
    .map(({ name }) => name);
  for (const name of [...listReady(instance), ...older]) markDone(instance, name);
}

/** Returns false if only a copy can help. */
async function rewind(job: RepairJob): Promise<boolean> {
  const { instance } = job;
  assert(job.repair.fork !== undefined, 'only a copy that has diverged is rewound');
  // pg_rewind brings the primary's control file, with which each page that it leaves would fail its check.
  const checked = queryPrimary(
    instance,
    job.repair.primary,
    "SELECT 'checksums ' || current_setting('data_checksums')",
  );
  if (checked.includes('checksums on') && !readControl(instance).hasChecksums) {
    log(instance, 'a copy follows, because only the primary has data checksums');
    return false;
  }
  // An interrupted rewind leaves data that start, and are wrong.
  markUnusable(instance);
  deleteReadOnlyOriginals(instance);
  try {
    await transfer(job, [
      'pg_rewind',
      '--no-ensure-shutdown',
      '-D',
      instance.data,
      '--source-server',
      getSource(job),
    ]);
    if (!existsSync(join(instance.data, 'backup_label')))
      throw new Error('pg_rewind has found no difference');
  } catch (error) {
    log(instance, `a copy follows, because the rewind has failed: ${describeError(error)}`);
    return false;
  }
  restoreOwnFiles(instance, instance.data);
  settleStatuses(job);
  writeStandbySignal(instance);
  moveDurably(getSidePath(instance, 'unusable'), getSidePath(instance, 'rewound'));
  return true;
}
