/** The files of the cluster on a host, for a backup and a restore. */

import { pathsOf } from '../../../core/model/node-paths.ts';
import { callScript, readScript } from './script-files.ts';

interface FileEntry extends Readonly<Record<'path' | 'mode' | 'user' | 'group', string>> {
  /** The content in base64. Absent for a folder. */
  readonly content?: string | undefined;
}

const formatEntry = ({ mode, user, group, content, path }: FileEntry): string =>
  `${mode} ${user} ${group} ${content === undefined ? '-' : `:${content}`} ${path}\n`;

export const BACKUP_SCRIPTS = {
  'save-files': ({ keyFiles }: { keyFiles: readonly string[] }) => ({
    script: callScript('save-files', pathsOf(undefined).secretFolder, ...keyFiles),
  }),
  'restore-files': ({ files }: { files: readonly FileEntry[] }) => ({
    script: readScript('restore-files'),
    input: files.map(formatEntry).join(''),
  }),
};
