/** The local files below the mount point of a new file system. Its service would start without them. */

import { isInFolder } from '../core/model/data-folders.ts';
import { listValues } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { adviseMovingAside, getDataFolder, isMysql } from './local-databases.ts';
import {
  type Check,
  hasAgent,
  type NewService,
  normalizeFolder,
  type ServiceResult,
  warnOf,
} from './services.ts';

const getMountPoint = ({ parameters }: NewService): string => normalizeFolder(parameters.get('directory'));

export function checkHiddenFiles(all: readonly NewService[]): Check | undefined {
  // Each installation of MariaDB has files. `local-databases.ts` tells these from databases.
  const hasOwnCheck = (disk: NewService): boolean =>
    all.some(service => isMysql(service) && isInFolder(getDataFolder(service), getMountPoint(disk)));

  const disks = all
    .filter(service => hasAgent(service, /^Filesystem$/) && getMountPoint(service).startsWith('/'))
    .filter(disk => disk.mayRunHere && !disk.mayBeActive && !hasOwnCheck(disk));
  if (disks.length === 0) return undefined;

  const read = (output: string): readonly ServiceResult[] =>
    disks.flatMap((disk, i) => {
      const [file] = listValues(output, String(i));
      if (file === undefined) return [];

      const folder = getMountPoint(disk);
      const text = `${disk.id} would hide the files in ${folder}, such as ${file}; ${adviseMovingAside(folder)}`;
      return [warnOf(disk.id, text)];
    });
  return { script: formatShellCall('node-check/scripts/hidden-files.sh', ...disks.map(getMountPoint)), read };
}
