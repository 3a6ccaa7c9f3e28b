/** The meaning of the parameters of the agent `Filesystem`. */
import { isTrue } from './boolean.ts';

type Parameters = Readonly<Record<string, string>>;

const READ_ONLY_TYPES: ReadonlySet<string | undefined> = new Set(['cramfs', 'erofs', 'iso9660', 'squashfs']);

const listOptions = ({ options = '' }: Parameters): readonly string[] => options.split(/[\s,]+/);

export const isFilesystemAgent = ({ type }: { readonly type: string }): boolean => type === 'Filesystem';

/** The configuration decides, and not the mount: `mount` falls back to read-only on a disk that refuses writes. */
export function isMeantToBeWritable(parameters: Parameters): boolean {
  const mode = listOptions(parameters).findLast(option => option === 'ro' || option === 'rw');
  return mode !== 'ro' && !READ_ONLY_TYPES.has(parameters.fstype);
}

/** The end of a bind mount leaves its volume mounted. */
export const isBindMount = (parameters: Parameters): boolean =>
  listOptions(parameters).some(option => option === 'bind' || option === 'rbind');

/** Whether the agent sends signals to the users of its folder. */
export const mayEndUsers = ({ force_unmount: value }: Parameters): boolean =>
  !value || isTrue(value) || value === 'safe' || value === 'move';
