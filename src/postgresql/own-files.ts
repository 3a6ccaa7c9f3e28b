/** pg_rewind and pg_basebackup would replace the settings and certificates of this host by those of the primary. */
import {
  chmodSync,
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { isRoot, runAsRoot } from '../agents/account.ts';
import { deleteDurably, flush, listFolder } from '../agents/files.ts';
import { hasData, hasSideFile } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { findPosition, mayDiscardData } from './manual-work.ts';

const CERTIFICATES = /\.(?:crt|key|crl|pem)$/;
const SETTINGS = /\.conf$|^conf\.d$/;

const getSaved = ({ side }: Instance): string => join(side, 'own-files');

/** The server accepts a key that its group can read only if root owns it (rule 10). The account opens both files, so root follows no link. */
function copyFile(from: string, to: string): void {
  const source = openSync(from, 'r');
  const target = openSync(to, 'wx', 0o600);
  try {
    const { uid, gid, mode } = fstatSync(source);
    writeFileSync(target, readFileSync(source));
    fchmodSync(target, mode & 0o777);
    if (isRoot()) runAsRoot(() => fchownSync(target, uid, gid));
    fsyncSync(target);
  } finally {
    closeSync(source);
    closeSync(target);
  }
}

function copyEntries(from: string, to: string, names = listFolder(from)): void {
  for (const name of names) {
    const source = join(from, name);
    const target = join(to, name);
    const entry = lstatSync(source);
    deleteDurably(target);
    if (entry.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
    else if (entry.isFile()) copyFile(source, target);
    else if (entry.isDirectory()) {
      mkdirSync(target, { mode: entry.mode | 0o700 });
      copyEntries(source, target);
    }
  }
  flush(to);
}

function selectPatterns(instance: Instance, system: string): readonly RegExp[] {
  if (!hasSideFile(instance, 'replace')) return [CERTIFICATES, SETTINGS];
  // Such as the empty database of the installation.
  if (findPosition(instance)?.system !== system) return [];
  // The settings are given up with the data, but only if the kept folder has them.
  return mayDiscardData(instance) ? [CERTIFICATES, SETTINGS] : [CERTIFICATES];
}

/** `system` is that of the primary. */
export function saveOwnFiles(instance: Instance, system: string): void {
  const saved = getSaved(instance);
  // An interrupted repair has saved them, and has changed the originals.
  if (!hasData(instance) || (hasSideFile(instance, 'unusable') && existsSync(saved))) return;
  deleteDurably(saved);
  mkdirSync(saved, { mode: 0o700 });
  const patterns = selectPatterns(instance, system);
  copyEntries(
    instance.data,
    saved,
    listFolder(instance.data).filter(name => patterns.some(pattern => pattern.test(name))),
  );
}

/** pg_rewind fails at a file that it cannot write. */
export function deleteReadOnlyOriginals(instance: Instance): void {
  for (const name of listFolder(getSaved(instance))) {
    const path = join(instance.data, name);
    const entry = lstatSync(path, { throwIfNoEntry: false });
    if (entry?.isFile() && (entry.uid !== instance.account.uid || (entry.mode & 0o200) === 0))
      deleteDurably(path);
  }
}

export function restoreOwnFiles(instance: Instance, folder: string): void {
  // A key of the primary arrives with the mode of the data, which can admit the group.
  for (const name of listFolder(folder).filter(name => name.endsWith('.key')))
    if (lstatSync(join(folder, name)).isFile()) chmodSync(join(folder, name), 0o600);
  copyEntries(getSaved(instance), folder);
}

export const deleteOwnFiles = (instance: Instance): void => deleteDurably(getSaved(instance));
