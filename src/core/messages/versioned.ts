/** JSON objects with the version of their format in the field `version`. */

import { type Failure, failWith } from '../base/failure.ts';
import type { Shape } from '../base/shape.ts';
import { FORMAT_VERSIONS, type Format, findVersionProblem } from '../model/formats.ts';
import { decodeMessage, encodeMessage } from './json.ts';

type Versioned<T = unknown> =
  { readonly ok: true; readonly value: T } | (Failure & { readonly reason: 'damaged' | 'version' });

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
  return problem === undefined ? { ok: true, value } : { ...failWith(problem), reason: 'version' };
}

/** Decodes a value and checks it whole. */
export function decodeVersionedShape<T>(format: Format, text: string, shape: Shape<T>): Versioned<T> {
  const decoded = decodeVersioned(format, text);
  return decoded.ok ? checkShape(decoded.value, shape) : decoded;
}

export function checkShape<T>(value: unknown, shape: Shape<T>): Versioned<T> {
  const problem = shape.check(value)?.replace(/^\./, '').replace(/^ /, 'it ');
  return problem === undefined
    ? { ok: true, value: value as T }
    : { ...failWith(problem), reason: 'damaged' };
}
