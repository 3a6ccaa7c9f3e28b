/** The mount table of a namespace, as in proc_pid_mountinfo(5), and the mount of a `Filesystem` resource in it. */
import { readFileSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { BlockingQueue, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';

export const MOUNTS = '/proc/self/mountinfo';

const MAX_RESOLVE_MS = 2000;

/** Several hosts mount these at once, and their lock manager frees a device in its own time. */
const CLUSTER_TYPES: readonly string[] = ['gfs2', 'ocfs2', 'gpfs', 'cvfs', 'lustre'];
/** These can span several disks, so their number is not that of a device. */
const POOL_TYPES: readonly string[] = ['btrfs', 'bcachefs'];

export interface Mount {
  readonly id: string;
  /** Such as `8:16`. All mounts of a file system have the same number, in each namespace. */
  readonly number: string;
  /** The folder or subvolume that is mounted, or `/` for the whole file system. */
  readonly root: string;
  readonly mountPoint: string;
  readonly type: string;
  /** For a disk, the path of its device, also if the mount has named a label. */
  readonly source: string;
  /** Those of the file system, not of this mount. */
  readonly options: string;
}

const splitFields = (text = ''): readonly string[] =>
  text
    .split(' ')
    .map(field => field.replace(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8))));

function parseMount(line: string): Mount {
  const [head, tail] = line.split(' - ');
  const [id = '', , number = '', root = '', mountPoint = ''] = splitFields(head);
  const [type = '', source = '', options = ''] = splitFields(tail);
  return { id, number, root, mountPoint, type, source, options };
}

export const parseMountTable = (text: string): readonly Mount[] =>
  text.split('\n').filter(Boolean).map(parseMount);

export const readMountTable = (): readonly Mount[] => parseMountTable(readFileSync(MOUNTS, 'utf8'));

/** A file system on a disk that only one host may mount. Those of a network or in memory have a number that begins with 0. */
export const isLocalDisk = ({ number, type }: Mount): boolean =>
  !CLUSTER_TYPES.includes(type) && (!number.startsWith('0:') || POOL_TYPES.includes(type));

/** The kernel gives the number of a pool that is gone to the next file system of any type. */
export const selectMountsOf = (
  { number, type }: Pick<Mount, 'number' | 'type'>,
  table: readonly Mount[],
): readonly Mount[] => table.filter(mount => mount.number === number && mount.type === type);

const queue = new BlockingQueue('', { threads: 2, maxWaiting: 1000 });
const resolutions = new SharedReads<string | undefined>();

/** The visible mount at a folder, which can be a symbolic link. Only then is a disk accessed. */
export async function findMountAt(folder: string): Promise<Mount | undefined> {
  const findAt = (path: string | undefined) => readMountTable().findLast(mount => mount.mountPoint === path);
  const resolve = () => queue.run(() => realpath(folder)).catch(() => undefined);

  return findAt(folder) ?? findAt(await waitAtMost(resolutions.read(folder, resolve), MAX_RESOLVE_MS));
}
