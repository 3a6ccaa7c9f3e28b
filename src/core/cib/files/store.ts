import { isEqualTree } from '../../xml/edit.ts';
import { child, type XmlElement } from '../../xml/element.ts';
import { createCachingFormatter } from '../../xml/format.ts';
import { digestOnDisk } from '../digest.ts';
import type { Lineage } from '../lineage.ts';
import { formatTrailer } from './trailer.ts';

/**
 * The CIB folder has the same layout as in Pacemaker: the live CIB `cib.xml` and its digest `cib.xml.sig`, backups of
 * earlier CIBs `cib-0.raw` … `cib-99.raw` with their digests, and the number of the next backup in `cib.last`.
 */
export const LIVE_FILE = 'cib.xml';
export const NEXT_BACKUP_FILE = 'cib.last';
export const MAX_BACKUPS = 100;

export const signatureFile = (file: string): string => `${file}.sig`;
const backupFile = (number: number): string => `cib-${number}.raw`;

export const isBackupFile = (file: string): boolean => /^cib-\d+\.raw$/.test(file);

/** File operation in the CIB folder. Each step starts after the previous one has completed. */
export type FileStep =
  /** Replaces the content of a file. The content is durable when the step completes. */
  | { readonly kind: 'write'; readonly file: string; readonly text: string }
  /** Replaces the content of a file. After a power failure, any part of the content can be missing. */
  | { readonly kind: 'write-unsynced'; readonly file: string; readonly text: string }
  /** Creates a hard link; an existing file `to` is replaced. Skipped if `from` was deleted or cannot be read. */
  | { readonly kind: 'link'; readonly from: string; readonly to: string }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  /** Moves a file into a subfolder, which is created if necessary. Skipped if the file was deleted. */
  | { readonly kind: 'move-aside'; readonly file: string; readonly folder: string }
  /** Makes all earlier changes of file names durable. */
  | { readonly kind: 'sync-folder' };

/** The state of the CIB folder that determines the steps of the next write. */
export interface FolderState {
  /** Whether a valid `cib.xml` exists. */
  readonly hasLive: boolean;
  /** Number of the next backup. */
  readonly nextBackup: number;
  /** The content of `cib.xml`, if this process has written it. */
  readonly live?: FormattedCib;
  /** Whether the newest backup has the same configuration. */
  readonly isLiveBackedUp?: boolean;
}

interface FormattedCib {
  readonly cib: XmlElement;
  readonly text: string;
  readonly digest: string;
}

export interface StorePlan {
  readonly steps: readonly FileStep[];
  /** State of the folder after all steps. */
  readonly folderAfter: FolderState;
}

const NEW_FILE = 'cib.xml.new';

/**
 * Plans the steps that replace the live CIB. After the last step, the new CIB is durable. Until then, the old or the new
 * one is loaded, whichever of the file names are on disk: each CIB file contains its own digest, and is durable before it
 * gets its name. So a store waits for the disk only twice.
 *
 * A configuration is stored again with each change of its lineage, as after its confirmation. All these share one backup, which
 * then has the present configuration: a damaged `cib.xml` loses no change. An edit in place would save bytes, but endanger the only copy.
 */
export function planStore(
  cib: XmlElement,
  lineage: Lineage,
  { hasLive, nextBackup, live, isLiveBackedUp }: FolderState,
): StorePlan {
  const number = isLiveBackedUp ? (nextBackup + MAX_BACKUPS - 1) % MAX_BACKUPS : nextBackup;
  const backup = backupFile(number);
  const backupAfterNext = (number + 1) % MAX_BACKUPS;
  const backupSteps: readonly FileStep[] = [
    { kind: 'link', from: signatureFile(LIVE_FILE), to: signatureFile(backup) },
    { kind: 'link', from: LIVE_FILE, to: backup },
    { kind: 'write-unsynced', file: `${NEXT_BACKUP_FILE}.new`, text: String(backupAfterNext) },
    { kind: 'rename', from: `${NEXT_BACKUP_FILE}.new`, to: NEXT_BACKUP_FILE },
  ];
  const formatted = live !== undefined && isEqualTree(live.cib, cib) ? live : formatCib(cib);
  const steps: readonly FileStep[] = [
    { kind: 'write', file: NEW_FILE, text: addTrailer(formatted, lineage) },
    { kind: 'write-unsynced', file: signatureFile(NEW_FILE), text: formatted.digest },
    ...(hasLive ? backupSteps : []),
    { kind: 'rename', from: NEW_FILE, to: LIVE_FILE },
    { kind: 'rename', from: signatureFile(NEW_FILE), to: signatureFile(LIVE_FILE) },
    { kind: 'sync-folder' },
  ];
  return {
    steps,
    folderAfter: {
      hasLive: true,
      nextBackup: hasLive ? backupAfterNext : nextBackup,
      live: formatted,
      isLiveBackedUp: live !== undefined && child(live.cib, 'configuration') === child(cib, 'configuration'),
    },
  };
}

/** Plans the steps that keep a replaced CIB. Its file can be used as `cib.xml` again. */
export const planBackup = (file: string, cib: XmlElement, lineage: Lineage): readonly FileStep[] => [
  { kind: 'write', file, text: addTrailer(formatCib(cib), lineage) },
  { kind: 'sync-folder' },
];

/** Resources, constraints and the other objects of the sections are at depth 3. */
const formatFile = createCachingFormatter(3);

const formatCib = (cib: XmlElement): FormattedCib => ({
  cib,
  text: formatFile(cib),
  digest: digestOnDisk(cib),
});

const addTrailer = ({ text, digest }: FormattedCib, lineage: Lineage): string =>
  text + formatTrailer(lineage, digest);
