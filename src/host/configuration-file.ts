import { readFileSync } from 'node:fs';
import type { Shape } from '../core/base/shape.ts';
import { decodeVersionedShape } from '../core/messages/versioned.ts';
import type { Format } from '../core/model/formats.ts';

/** Reads a JSON file that an administrator can have edited. Throws an error that names the file and the problem. */
export function readConfigurationFile<T>(path: string, format: Format, shape: Shape<T>): T {
  const decoded = decodeVersionedShape(format, readFileSync(path, 'utf8').replace(/^\uFEFF/, ''), shape);
  if (decoded.ok) return decoded.value;
  throw new Error(`cannot read ${path}: ${decoded.message}`);
}
