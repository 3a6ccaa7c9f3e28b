/** Sends the backlog of a former primary to the archive, in the background. */
import { copyFileSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describeError } from '../core/base/failure.ts';
import { belongsInArchive, type UnarchivedFile } from '../core/postgresql/archive.ts';
import type { Position } from '../core/replication/position.ts';
import { findRestoreCommand, runArchiveCommand } from './archive-commands.ts';
import { dropUnarchived, listUnarchived, locateUnarchived, readBacklog, recordHole } from './backlog.ts';
import { isSegment, isWritten } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { log } from './log.ts';
import { readConfigured } from './programs.ts';
import { RunFolder } from './run-state.ts';

export interface ArchivingJob {
  readonly instance: Instance;
  readonly primary: Position;
  readonly runFolder: string;
}

const OUTBOX = 'pg_wal/pacemaker-outbox';
const COMMAND_MS = 120_000;
/** One refused file must not hold up the others. But an archive that is away refuses all. */
const MAX_FAILURES = 5;

/** A server that a person has started can have recycled the file. */
function isIntact(instance: Instance, { name, end }: UnarchivedFile, path: string): boolean {
  const { size } = statSync(path);
  return isSegment(name)
    ? size === readBacklog(instance)?.segmentBytes && isWritten(path, end.lsn - size)
    : size > 0;
}

async function withEmptyFolder<Result>(
  folder: string,
  use: (folder: string) => Promise<Result>,
): Promise<Result> {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  try {
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A crash can come between the archiving of a file and its status. Many commands refuse it the second time. */
async function isArchived(instance: Instance, path: string): Promise<boolean> {
  const command = findRestoreCommand(instance);
  if (command === '') return false;
  return withEmptyFolder(join(instance.side, 'compared'), async folder => {
    const fetched = join(folder, basename(path));
    const problem = await runArchiveCommand(instance, { command, path: fetched, timeoutMs: COMMAND_MS });
    return problem === undefined && readFileSync(fetched).equals(readFileSync(path));
  });
}

/** Returns the reason of a failure. */
async function send(instance: Instance, path: string): Promise<string | undefined> {
  const command = readConfigured(instance, 'archive_command');
  if (command === '' || command === '(disabled)' || readConfigured(instance, 'archive_library') !== '')
    return (await isArchived(instance, path))
      ? undefined
      : `no archive_command is in use, so archive ${dirname(path)} by hand`;
  // Commands expect a path in the data folder. The asynchronous mode of pgBackRest sends the files that are ready beside it.
  const problem = await withEmptyFolder(join(instance.data, OUTBOX), folder => {
    const name = basename(path);
    copyFileSync(path, join(folder, name));
    mkdirSync(join(folder, 'archive_status'));
    writeFileSync(join(folder, 'archive_status', `${name}.ready`), '');
    return runArchiveCommand(instance, { command, path: join(OUTBOX, name), timeoutMs: COMMAND_MS });
  });
  if (problem === undefined || (await isArchived(instance, path))) return undefined;
  log(instance, `archive_command has failed for ${path}: ${problem}`);
  // The output can differ each time, and each change of an attribute causes a run of the scheduler.
  return `archive_command fails, see ${instance.log}`;
}

export async function performArchiving({ instance, primary, runFolder }: ArchivingJob): Promise<void> {
  const run = new RunFolder(runFolder);
  let failures = 0;
  for (const file of listUnarchived(instance).filter(file => belongsInArchive(file, primary))) {
    const path = locateUnarchived(instance, file.name);
    if (path === undefined || !isIntact(instance, file, path)) {
      recordHole(instance, `${file.name} was deleted or overwritten before the agent could archive it`);
      dropUnarchived(instance, [file]);
      continue;
    }
    const problem = await send(instance, path).catch(describeError);
    if (problem === undefined) {
      dropUnarchived(instance, [file]);
      log(instance, `archived ${file.name}: it is in the history of the primary`);
      continue;
    }
    run.write('archive-problem', problem);
    failures += 1;
    if (failures === MAX_FAILURES) return;
  }
}
