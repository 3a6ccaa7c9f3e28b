/** JSON with XML elements as text. Messages on sockets are one line of it each. */

import { type Failure, failWith } from '../base/failure.ts';
import type { Shape } from '../base/shape.ts';
import { isElement, type XmlElement } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';

/** An element is encoded as an object with only this key. */
const ELEMENT_KEY = '<>';

type DecodedMessage<T = unknown> = { readonly ok: true; readonly value: T } | Failure;

/** Returns one line without the line break. The source lines of elements are lost. */
export const encodeMessage = (message: unknown): string =>
  JSON.stringify(message, (_, value: unknown) =>
    isElement(value) ? { [ELEMENT_KEY]: formatXml(value) } : value,
  );

/** Decodes a message and checks it whole. */
export function decodeShape<T>(text: string, shape: Shape<T>): DecodedMessage<T> {
  const decoded = decodeMessage(text);
  return decoded.ok ? checkShape(decoded.value, shape) : decoded;
}

export function checkShape<T>(value: unknown, shape: Shape<T>): DecodedMessage<T> {
  const problem = shape.check(value);
  return problem === undefined ? { ok: true, value: value as T } : failWith(problem.replace(/^[. ]/, ''));
}

export function decodeMessage(text: string): DecodedMessage {
  try {
    return { ok: true, value: decodeElements(JSON.parse(text), 0) };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return failWith(error.message);
  }
}

const MAX_DEPTH = 20;

/** Replaces texts of elements by the elements, in place. A reviver of `JSON.parse` would take ten times as long. */
function decodeElements(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (depth > MAX_DEPTH) throw new SyntaxError(`values are nested more than ${MAX_DEPTH} levels deep`);
  if (isElement(value)) throw new SyntaxError('an element must be XML text');
  // The parameters of a resource can have any name, also that of the key.
  if (ELEMENT_KEY in value && Object.keys(value).length === 1) return decodeElement(value[ELEMENT_KEY]);
  const container = value as Record<string, unknown>;
  for (const key in container) {
    const part = container[key];
    if (typeof part === 'object' && part !== null) container[key] = decodeElements(part, depth + 1);
  }
  return value;
}

function decodeElement(source: unknown): XmlElement {
  const parsed = parseXml(typeof source === 'string' ? source : '');
  if (parsed.ok) return parsed.root;
  throw new SyntaxError(`line ${parsed.line} of an element: ${parsed.message}`);
}
