import { type Failure, failWith, isExpectedFailure } from '../../base/failure.ts';
import { findVersionProblem } from '../../model/formats.ts';
import { element, withChildren, type XmlElement } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';
import { digestOnDisk, matchesDigestOnDisk } from '../digest.ts';
import type { Lineage } from '../lineage.ts';
import { versionOf } from '../version.ts';
import {
  type FileStep,
  type FolderState,
  isBackupFile,
  LIVE_FILE,
  MAX_BACKUPS,
  NEXT_BACKUP_FILE,
  signatureFile,
} from './store.ts';
import { parseTrailer } from './trailer.ts';

export interface LoadedFolder {
  readonly cib?: XmlElement;
  readonly lineage?: Lineage;
  /** Messages for the log. */
  readonly problems: readonly string[];
  /** Steps to perform before the next write. They move a corrupt `cib.xml` to a folder of its own. */
  readonly repairs: readonly FileStep[];
  readonly folder: FolderState;
}

interface LoadedFile {
  readonly file: string;
  readonly cib: XmlElement;
  readonly lineage: Lineage;
  /** Whether the signature file is missing, or belongs to another CIB. */
  readonly signature: 'valid' | 'missing' | 'outdated';
}

/**
 * Loads the live CIB from the contents of the folder. If it is missing or corrupt, loads the newest valid backup.
 * `files` maps the name of each file to its text.
 */
export function loadCibFolder(files: ReadonlyMap<string, string>): LoadedFolder {
  const loaded = selectFile(files);
  return loaded.cib === undefined ? loaded : { ...loaded, cib: withEmptyStatus(loaded.cib) };
}

/** An administrator may have installed the output of `cibadmin --query`. Its tickets and node states are outdated. */
const withEmptyStatus = (cib: XmlElement): XmlElement =>
  withChildren(
    cib,
    cib.children.map(section => (section.name === 'status' ? element('status') : section)),
  );

function selectFile(files: ReadonlyMap<string, string>): LoadedFolder {
  const next = readNextBackup(files.get(NEXT_BACKUP_FILE));
  const liveResult = readDocument(LIVE_FILE, files);
  if (!isExpectedFailure(liveResult)) {
    const { cib, lineage, signature } = liveResult;
    const folder = { hasLive: true, nextBackup: next };
    if (signature === 'valid') return { cib, lineage, problems: [], repairs: [], folder };
    const file = signatureFile(LIVE_FILE);
    const problem = `${file} is missing; ${LIVE_FILE} was loaded without a check of its digest`;
    return {
      cib,
      lineage,
      problems: signature === 'missing' ? [problem] : [],
      repairs: [{ kind: 'write', file, text: digestOnDisk(cib) }],
      folder,
    };
  }
  const hasLiveFile = files.has(LIVE_FILE);
  const backups = [...files.keys()].filter(isBackupFile);
  if (!hasLiveFile && backups.length === 0) {
    return { problems: [], repairs: [], folder: { hasLive: false, nextBackup: next } };
  }
  const backupResults = backups.map(file => readDocument(file, files));
  const newestBackup = backupResults
    .flatMap(result => (isExpectedFailure(result) ? [] : result))
    .reduce<LoadedFile | undefined>(selectNewer, undefined);
  const fallback =
    newestBackup === undefined
      ? 'no valid backup found, starting without a CIB'
      : `using ${newestBackup.file}`;
  return {
    ...(newestBackup === undefined ? {} : { cib: newestBackup.cib, lineage: newestBackup.lineage }),
    problems: [
      `${liveResult.message}; ${fallback}`,
      ...backupResults.filter(isExpectedFailure).map(({ message }) => `backup ignored: ${message}`),
    ],
    repairs: hasLiveFile ? quarantineLiveFile(files) : [],
    folder: { hasLive: false, nextBackup: next },
  };
}

/**
 * The reason why this release must not use the folder, if any: it would drop parts of the lineage. Backups count only if
 * one of them would be loaded.
 */
export function findNewerFormat(files: ReadonlyMap<string, string>): string | undefined {
  const describe = (file: string): string | undefined => {
    const problem = findVersionProblem('CIB lineage', parseTrailer(files.get(file) ?? '').format);
    return problem && `${file}: ${problem}`;
  };
  const backupProblem = [...files.keys()].filter(isBackupFile).map(describe).find(Boolean);
  const needsBackup = backupProblem !== undefined && isExpectedFailure(readDocument(LIVE_FILE, files));
  const problem = describe(LIVE_FILE) ?? (needsBackup ? backupProblem : undefined);
  return (
    problem &&
    `${problem}. Install that release again, or, if other nodes have the configuration, move all files out of this folder`
  );
}

function readNextBackup(text: string | undefined): number {
  const number = Number(text?.trim() || 0);
  return Number.isInteger(number) && number >= 0 && number < MAX_BACKUPS ? number : 0;
}

/**
 * As in Pacemaker, the signature file can be missing:
 * administrators and scripts create a `cib.xml` without it. After a power failure it can belong to the previous CIB; then
 * the digest in the file itself counts.
 */
function readDocument(file: string, files: ReadonlyMap<string, string>): LoadedFile | Failure {
  const text = files.get(file);
  if (text === undefined) return failWith(`${file} is missing`);
  const digest = files.get(signatureFile(file))?.trim();
  const parsed = parseXml(text);
  if (!parsed.ok) return failWith(`${file} is not valid XML (line ${parsed.line}: ${parsed.message})`);
  if (parsed.root.name !== 'cib') return failWith(`${file} contains <${parsed.root.name}> instead of a CIB`);
  const trailer = parseTrailer(text);
  const cibFile = { file, cib: parsed.root, lineage: trailer.lineage };
  if (digest === undefined) return { ...cibFile, signature: 'missing' };
  if (matchesDigestOnDisk(parsed.root, digest)) return { ...cibFile, signature: 'valid' };
  if (trailer.digest !== undefined && matchesDigestOnDisk(parsed.root, trailer.digest))
    return { ...cibFile, signature: 'outdated' };
  return failWith(`${file} is corrupt or was edited manually: it does not match its digest ${digest}`);
}

function selectNewer(current: LoadedFile | undefined, candidate: LoadedFile): LoadedFile {
  if (current === undefined) return candidate;
  const [currentKey, candidateKey] = [ageKey(current), ageKey(candidate)];
  const index = currentKey.findIndex((number, index) => number !== candidateKey[index]);
  return index >= 0 && (candidateKey[index] as number) > (currentKey[index] as number) ? candidate : current;
}

function ageKey({ cib, lineage }: LoadedFile): readonly number[] {
  const { adminEpoch, epoch, numUpdates } = versionOf(cib);
  return [
    adminEpoch,
    lineage.term,
    Number(lineage.previous === undefined),
    lineage.writes,
    epoch,
    numUpdates,
  ];
}

function quarantineLiveFile(files: ReadonlyMap<string, string>): readonly FileStep[] {
  const folder = findUnusedFolder(files);
  const movedFiles = [LIVE_FILE, signatureFile(LIVE_FILE)].filter(file => files.has(file));
  return [
    ...movedFiles.map(file => ({ kind: 'move-aside', file, folder }) as const),
    { kind: 'sync-folder' },
  ];
}

/** `files` also contains the names of folders. */
function findUnusedFolder(files: ReadonlyMap<string, string>): string {
  let number = 1;
  while (files.has(`cib.auto.${number}`)) number += 1;
  return `cib.auto.${number}`;
}
