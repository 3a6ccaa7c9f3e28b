/**
 * Exchanges the old data for a complete new copy. That takes several steps, so the file `unusable` has the plan, and the next repair
 * continues it after a power cut. Each step can be repeated.
 */
import { chmodSync, existsSync, lstatSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { deleteDurably, flush, isOtherDisk, moveDurably } from '../agents/files.ts';
import { assert } from '../core/base/assert.ts';
import {
  deleteSideFiles,
  hasData,
  hasSideFile,
  listContents,
  readSideFile,
  writeSideFile,
} from './data-folder.ts';
import type { Instance } from './instance.ts';
import { nameKept } from './kept-folders.ts';
import { getDataStage, getStage, type Layout, listOfData, listOfPart } from './layout.ts';
import { markUnusable, mayDiscardData, readBackupSign } from './manual-work.ts';
import { runProgram } from './programs.ts';

interface Exchange extends Layout {
  readonly kept: string;
  readonly hasMovedOut: boolean;
}

const isPresent = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

function replaceLink(path: string, target: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  deleteDurably(path);
  symlinkSync(target, path);
  flush(dirname(path));
}

/** Also to another disk. The target appears only when it is whole. */
function moveAside(instance: Instance, from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 });
  try {
    if (!isPresent(to)) moveDurably(from, to);
  } catch (error) {
    if (!isOtherDisk(error)) throw error;
    const unfinished = join(instance.side, 'new-kept');
    deleteDurably(unfinished);
    runProgram(instance, ['/bin/cp', '-a', from, unfinished], { timeoutMs: 0 });
    runProgram(instance, ['/bin/sync', '-f', instance.side], { timeoutMs: 0 });
    moveDurably(unfinished, to);
  }
  deleteDurably(from);
}

/** Nothing stays in the old folders, where pg_rewind would delete it. */
function moveOut(instance: Instance, exchange: Exchange): void {
  const { data } = instance;
  const { kept, canRename, parts } = exchange;
  const names = listOfData(instance, exchange);
  if (canRename && names.length > 0) moveAside(instance, data, kept);
  else for (const name of names) moveAside(instance, join(data, name), join(kept, name));
  for (const part of parts) {
    const folder = join(kept, `outside-${basename(part.link)}`);
    for (const name of listOfPart(part)) moveAside(instance, join(part.folder, name), join(folder, name));
    // A server that a person starts on the kept data must not reach the new ones.
    const link = join(kept, part.link);
    if (isPresent(link) || isPresent(folder)) replaceLink(link, relative(dirname(link), folder));
  }
}

function moveUp(stage: string): void {
  if (!existsSync(stage)) return;
  for (const name of listContents(stage)) {
    const target = join(dirname(stage), name);
    assert(!isPresent(target), `${target} has moved out before the new copy moves in`);
    moveDurably(join(stage, name), target);
  }
  deleteDurably(stage);
}

function moveIn(instance: Instance, exchange: Exchange): void {
  for (const part of exchange.parts) moveUp(getStage(part));
  const stage = getDataStage(instance, exchange);
  if (!existsSync(stage)) return;
  if (exchange.canRename) moveDurably(stage, instance.data);
  else {
    // The server refuses the usual mode of a new file system.
    chmodSync(instance.data, statSync(stage).mode);
    moveUp(stage);
  }
}

/** With these signs, neither copy is taken for one that a person has made meanwhile. */
function savePlan(instance: Instance, exchange: Exchange): void {
  const signs = [instance.data, getDataStage(instance, exchange)].map(readBackupSign);
  writeSideFile(instance, 'unusable', [JSON.stringify(exchange), ...signs].join('\n'));
}

/** Returns false if none has begun. */
export function continueExchange(instance: Instance): boolean {
  const [plan] = /^\{.*/.exec(readSideFile(instance, 'unusable') ?? '') ?? [];
  if (plan === undefined) return false;
  const exchange: Exchange = JSON.parse(plan);
  if (!exchange.hasMovedOut) {
    // A person has deleted the new copy, or needs the room that the old one would take.
    if (!existsSync(getDataStage(instance, exchange)) || (mayDiscardData(instance) && hasData(instance))) {
      markUnusable(instance);
      return false;
    }
    moveOut(instance, exchange);
    if (hasSideFile(instance, 'replace')) deleteSideFiles(instance, 'mark', 'replace');
    savePlan(instance, { ...exchange, hasMovedOut: true });
  }
  moveIn(instance, exchange);
  deleteSideFiles(instance, 'rewound', 'borrowed', 'bypassed', 'unusable');
  return true;
}

export function exchangeData(instance: Instance, layout: Layout): void {
  // The links of pg_basebackup lead to the places at which the parts have arrived.
  for (const { link, folder } of layout.parts) {
    const path = join(getDataStage(instance, layout), link);
    if (folder === join(instance.data, link)) deleteDurably(path);
    else if (isPresent(path)) replaceLink(path, folder);
  }
  const kept = nameKept(instance, hasSideFile(instance, 'replace') ? 'replaced' : 'data');
  savePlan(instance, { ...layout, kept, hasMovedOut: false });
  continueExchange(instance);
}
