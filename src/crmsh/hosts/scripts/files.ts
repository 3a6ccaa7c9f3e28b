/** Files and folders of any kind. */

import { createFileWrite } from '../../../system/ssh/host-files.ts';
import { callScript } from './script-files.ts';

export const FILE_SCRIPTS = {
  'write-file': createFileWrite,
  'export-file': ({ path }: { path: string }) => ({ script: callScript('export-file', path) }),
  /** Prints nothing if there is no such file. */
  'read-optional-file': ({ path }: { path: string }) => ({ script: `[ ! -e ${path} ] || cat ${path}` }),
  'pack-folder': ({ folder }: { folder: string }) => ({ script: callScript('pack-folder', folder) }),
  'unpack-folder': ({ folder, archive }: { folder: string; archive: string }) => ({
    script: callScript('unpack-folder', folder),
    input: archive,
  }),
};
