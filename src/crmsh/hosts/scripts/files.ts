/** Files and folders of any kind. */

import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { createFileWrite } from '../../../system/ssh/host-files.ts';

export const FILE_SCRIPTS = {
  'write-file': createFileWrite,
  /** Prints the mode and the absolute path, and in a second line the content in base64. */
  'export-file': ({ path }: { path: string }) => ({
    script: `file=$(realpath -- ${quoteForShell(path)}) && stat -c '%a %n' "$file" && base64 -w0 "$file"`,
  }),
};
