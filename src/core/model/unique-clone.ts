import { parseInteger } from '../base/integer.ts';
import { isTrue } from './boolean.ts';

/** Whether a clone with these meta attributes has instances that differ by their number. */
export function isUnique(meta: { get(name: string): string | undefined }): boolean {
  const value = meta.get('globally-unique');
  return value === undefined ? (parseInteger(meta.get('clone-node-max')) ?? 1) > 1 : isTrue(value);
}
