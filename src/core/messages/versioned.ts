/** JSON objects with the version of their format in the field `version`. */
import { FORMAT_VERSIONS, type Format, findVersionProblem } from '../model/formats.ts';
import { decodeMessage, encodeMessage } from './json.ts';

export type Versioned =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly problem: string; readonly reason: 'damaged' | 'version' };

/** Returns one line without the line break. */
export const encodeVersioned = (format: Format, value: object): string =>
  encodeMessage({ version: FORMAT_VERSIONS[format], ...value });

/** Returns the value without the field `version`. The caller checks its shape. */
export function decodeVersioned(format: Format, text: string): Versioned {
  const decoded = decodeMessage(text);
  if (!decoded.ok) return { ...decoded, reason: 'damaged' };
  if (!(decoded.value instanceof Object && 'version' in decoded.value)) return decoded;
  const { version, ...value } = decoded.value;
  const problem = findVersionProblem(format, version);
  return problem === undefined ? { ok: true, value } : { ok: false, problem, reason: 'version' };
}
