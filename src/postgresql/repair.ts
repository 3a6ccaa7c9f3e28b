/** Rewinds or replaces the data of a copy. After a power cut between any two steps, the next monitor finds the right repair again. */
import { once } from 'node:events';
import { cpSync, existsSync, lstatSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../core/base/failure.ts';
import { formatState } from '../core/postgresql/attributes.ts';
import type { Repair } from '../core/postgresql/decision.ts';
import { getSidePath, hasSideFile, readControl, writeSideFile } from './data-folder.ts';
import { deleteDurably, flush, listFolder, MEGABYTE, measureDisk, moveDurably } from './files.ts';
import type { Instance } from './instance.ts';
import { keepWal, listKept, nameKept } from './kept-folders.ts';
import { log } from './log.ts';
import { findManualWork } from './manual-work.ts';
import { getLastLines, runProgram, spawnProgram } from './programs.ts';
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

export interface RepairJob {
  readonly instance: Instance;
  readonly node: string;
  readonly repair: Repair;
  readonly runFolder: string;
}

/** A copy leaves this much of the disk free. */
const RESERVE_BYTES = 64 * MEGABYTE;
const STOP_PATIENCE_MS = 600_000;

export async function performRepair(job: RepairJob): Promise<void> {
  const { instance, repair } = job;
  try {
    preparePrimary(job);
    // The shutdown can recycle WAL. Otherwise the kept data folder has it.
    if (repair.kind === 'rewind') keepWal(instance, repair);
    await stopServer(instance, STOP_PATIENCE_MS);
    // The decision is older than the waits for the primary and for the stop.
    const work = findManualWork(instance);
    if (work !== undefined) throw new Error(work.reason);
    saveOwnFiles(instance);
    if (repair.kind === 'copy' || !(await rewind(job))) await copy(job);
    deleteDurably(getOwnFiles(instance));
  } catch (error) {
    const text = `the repair from ${repair.primary.node} has failed: ${describeError(error)}`;
    new RunFolder(job.runFolder).write('progress', formatState('hindered', text));
    log(instance, text);
  }
}

const getSource = ({ instance, repair }: RepairJob): string => formatRepairSource(instance, repair.primary);

/** No file changes unless the server at that address is the primary of the decision. */
function preparePrimary(job: RepairJob): void {
  const { instance, node, repair } = job;
  checkPrimary(instance, repair.primary);
  queryPrimary(instance, repair.primary, formatSlotDeletion(nameSlot(node)));
  // pg_rewind of PostgreSQL 15 reads the timeline from the last checkpoint. It also needs an ordinary connection, like this one.
  if (repair.kind === 'rewind')
    runProgram(instance, [...PSQL, getSource(job)], { input: 'CHECKPOINT', timeoutMs: 0 });
}

const getOwnFiles = ({ side }: Instance): string => join(side, 'own-files');

function copyOwnFiles(from: string, to: string): void {
  for (const name of listFolder(from).filter(name => /\.(?:conf|crt|key|crl|pem)$|^conf\.d$/.test(name))) {
    const target = join(to, name);
    deleteDurably(target);
    cpSync(join(from, name), target, { recursive: true, verbatimSymlinks: true });
    const entry = lstatSync(target);
    if (entry.isDirectory()) for (const file of listFolder(target)) flush(join(target, file));
    if (!entry.isSymbolicLink()) flush(target);
  }
  flush(to);
}

/** Both programs would replace the settings and certificates of this host by those of the primary. */
function saveOwnFiles(instance: Instance): void {
  if (hasSideFile(instance, 'unusable') && existsSync(getOwnFiles(instance))) return;
  if (listFolder(instance.data).length === 0) return;
  deleteDurably(getOwnFiles(instance));
  mkdirSync(getOwnFiles(instance), { mode: 0o700 });
  if (!hasSideFile(instance, 'replace')) copyOwnFiles(instance.data, getOwnFiles(instance));
}

/** Returns false if only a copy can help. */
async function rewind(job: RepairJob): Promise<boolean> {
  const { instance } = job;
  writeSideFile(instance, 'unusable');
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
  copyOwnFiles(getOwnFiles(instance), instance.data);
  writeStandbySignal(instance);
  moveDurably(getSidePath(instance, 'unusable'), getSidePath(instance, 'rewound'));
  return true;
}

function checkReplaceable({ instance, repair }: RepairJob): void {
  const { data } = instance;
  if (
    listFolder(join(data, 'pg_tblspc')).length > 0 ||
    lstatSync(join(data, 'pg_wal'), { throwIfNoEntry: false })?.isSymbolicLink()
  )
    throw new Error(`${data} has tablespaces or WAL in other folders, so its new copy must be made by hand`);
  if (
    hasSideFile(instance, 'replace') ||
    !lstatSync(join(data, 'global/pg_control'), { throwIfNoEntry: false })?.size
  )
    return;
  if (readControl(instance).position.system !== repair.primary.position.system)
    throw new Error(`${data} has another database`);
}

async function copy(job: RepairJob): Promise<void> {
  const { instance, node } = job;
  const unfinished = join(instance.side, 'new-data');
  checkReplaceable(job);
  const hasData = listFolder(instance.data).length > 0;
  for (const folder of [unfinished, ...(hasData ? listKept(instance, 'data') : [])]) deleteDurably(folder);
  try {
    await transfer(job, [
      'pg_basebackup',
      '-w',
      '--checkpoint=fast',
      '--no-manifest',
      '--create-slot',
      '--slot',
      nameSlot(node),
      '-D',
      unfinished,
      '-d',
      getSource(job),
    ]);
  } catch (error) {
    deleteDurably(unfinished);
    throw error;
  }
  copyOwnFiles(getOwnFiles(instance), unfinished);
  writeStandbySignal({ ...instance, data: unfinished });
  const isGivenUp = hasSideFile(instance, 'replace');
  if (listFolder(instance.data).length > 0)
    moveDurably(instance.data, nameKept(instance, isGivenUp ? 'replaced' : 'data'));
  if (isGivenUp) deleteDurably(getSidePath(instance, 'mark'));
  for (const name of ['replace', 'unusable', 'rewound'] as const) deleteDurably(getSidePath(instance, name));
  moveDurably(unfinished, instance.data);
}

/** Publishes the progress, and ends a copy that does not fit on the disk. */
async function transfer(
  { instance, repair, runFolder }: RepairJob,
  command: readonly [string, ...string[]],
): Promise<void> {
  const kind = command[0] === 'pg_rewind' ? 'rewind' : 'copy';
  const child = spawnProgram(instance, [...command, '--progress'], { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'exit');
  let output = '';
  for await (const chunk of child.stderr ?? []) {
    output = `${output}${chunk}`.slice(-2000);
    const [, done, total, percent] = [...output.matchAll(/(\d+)\/(\d+) kB \((\d+)%\)/g)].at(-1) ?? [];
    if (percent === undefined) continue;
    new RunFolder(runFolder).write(
      'progress',
      formatState('repairing', `${kind} from ${repair.primary.node}, ${percent} %`),
    );
    if (
      kind === 'copy' &&
      (Number(total) - Number(done)) * 1024 + RESERVE_BYTES > measureDisk(instance.side).free
    ) {
      child.kill('SIGKILL');
      await ended;
      throw new Error(
        `there is no room for a copy of ${Math.ceil(Number(total) / 1024)} MB beside ${instance.data}`,
      );
    }
  }
  const [status] = await ended;
  if (status !== 0) throw new Error(/error: (.*)/.exec(output)?.[1] ?? getLastLines(output));
}
