/**
 * Parser for XML 1.0. With a parser library, commands spent most of their time parsing when the CIB had ten
 * megabytes; this one is much faster. The tests compare it with the library saxes.
 */
import { hasForbiddenCharacter } from '../base/text.ts';
import { COMMENT, type XmlElement } from './element.ts';
import { isSpace, Reader, XmlSyntaxError } from './reader.ts';
import { type AttributeShape, addTag, findTag, limitTagCache, type Tag, type TagPredictor } from './tags.ts';
import { decodeText, readAttributeValue } from './values.ts';

export type XmlParse =
  | { readonly ok: true; readonly root: XmlElement }
  | { readonly ok: false; readonly line: number; readonly message: string };

/**
 * Parses a document. Comments inside the root are kept; processing instructions, the document type and text of only
 * white space are dropped. The `line` of an element is the one in which its start tag ends.
 *
 * `keepsSource` is faster, for a process that reads few documents: each value may keep the whole source in memory.
 */
export function parseXml(source: string, { keepsSource = false } = {}): XmlParse {
  try {
    return { ok: true, root: readDocument(new Reader(source), keepsSource ? keepText : copyText) };
  } catch (problem) {
    if (!(problem instanceof XmlSyntaxError)) throw problem;
    return { ok: false, line: problem.line, message: problem.message };
  }
}

/** In V8, a part of a string with this length is only a reference to the whole string. */
const MIN_SLICE_LENGTH = 13;

const keepText = (text: string): string => text;
const copyText = (text: string): string =>
  text.length < MIN_SLICE_LENGTH ? text : [text.slice(0, 1), text.slice(1)].join('');

interface ParseState {
  readonly reader: Reader;
  /** Applied to each text that enters the tree. */
  readonly detach: (text: string) => string;
  /** Stack of complete elements whose parents are still open; the children of the innermost parent are on top. */
  readonly elements: XmlElement[];
  /** Attribute values of the current tag. */
  readonly values: string[];
  /** Predicts the next start tag from the previous tag. */
  predictor: TagPredictor;
  depth: number;
}

/** Limit for nested elements: functions that walk a document are recursive and must not exhaust the stack. */
const MAX_DEPTH = 256;

const LESS = 60;
const SLASH = 47;
const GREATER = 62;
const EQUALS = 61;
const EXCLAMATION = 33;
const QUESTION = 63;
const NO_CHILDREN: readonly XmlElement[] = [];

function readDocument(reader: Reader, detach: ParseState['detach']): XmlElement {
  skipMisc(reader, 'before');
  if (reader.source.charCodeAt(reader.position) !== LESS) reader.fail('no element found');
  limitTagCache();
  const root = readElement({
    reader,
    detach,
    elements: [],
    values: [],
    predictor: { predictedTag: undefined },
    depth: 0,
  });
  skipMisc(reader, 'after');
  if (reader.position < reader.source.length) reader.fail('content after the root element');
  return root;
}

/** Skips white space, comments, processing instructions and, before the root, the document type. */
function skipMisc(reader: Reader, side: 'before' | 'after'): void {
  for (;;) {
    reader.skipSpace();
    if (reader.startsWith('<?')) skipInstruction(reader);
    else if (reader.startsWith('<!--')) readComment(reader);
    else if (side === 'before' && reader.startsWith('<!DOCTYPE')) skipDocumentType(reader);
    else return;
  }
}

function readElement(state: ParseState): XmlElement {
  const { reader, elements } = state;
  const tag = readTag(state);
  const { name, shape } = tag;
  const attributes = readAttributes(state, shape);
  const isEmpty = reader.source.charCodeAt(reader.position) === SLASH;
  if (isEmpty) reader.position += 1;
  if (reader.source.charCodeAt(reader.position) !== GREATER)
    reader.fail(`the start tag of ${name} is not closed`);
  const line = reader.line();
  reader.position += 1;
  if (isEmpty) return { name, attributes, children: NO_CHILDREN, line };
  const firstChildIndex = elements.length;
  const text = readContent(state, name);
  state.predictor = tag.afterEnd;
  const children = elements.splice(firstChildIndex);
  return text === '' || text.trim() === ''
    ? { name, attributes, children, line }
    : { name, attributes, children, text: state.detach(text), line };
}

/** Reads `<` and the tag name. */
function readTag(state: ParseState): Tag {
  const { reader } = state;
  const { predictedTag } = state.predictor;
  if (predictedTag !== undefined && reader.startsWithName(predictedTag.opening)) {
    reader.position += predictedTag.opening.length;
    state.predictor = predictedTag;
    return predictedTag;
  }
  reader.position += 1;
  const cachedTag = findTag(reader.peekName());
  const tag = cachedTag ?? addTag(reader.readName());
  if (cachedTag !== undefined) reader.position += cachedTag.name.length;
  state.predictor.predictedTag = tag;
  state.predictor = tag;
  return tag;
}

function readAttributes(state: ParseState, initialShape: AttributeShape): readonly string[] {
  const { reader, values } = state;
  const { source } = reader;
  let shape = initialShape;
  let plainEnd = reader.findPlainEnd();
  let count = 0;
  for (; ; count += 1) {
    const predictedShape = shape.matchNext(source, reader.position);
    const nextShape = predictedShape ?? readAttributeName(reader, shape);
    if (nextShape === undefined) break;
    shape = nextShape;
    if (predictedShape !== undefined) reader.position += predictedShape.opening.length - 1;
    const end = predictedShape === undefined ? -1 : source.indexOf('"', reader.position + 1);
    if (end !== -1 && end < plainEnd) {
      values[count] = source.slice(reader.position + 1, end);
      reader.position = end + 1;
    } else {
      values[count] = readAttributeValue(reader);
      plainEnd = reader.findPlainEnd();
    }
  }
  return fillTemplate(state, shape, count);
}

/** Longer values are rarely repeated, and the cache of the tags would keep them in memory. */
const MAX_SHARED_LENGTH = 256;

/** Most values of a record are those of the record before it. In a daemon they share their memory. */
function fillTemplate(
  { values, detach }: ParseState,
  shape: AttributeShape,
  count: number,
): readonly string[] {
  const attributes = shape.template.slice();
  let isShared = detach === copyText;
  for (let i = 0; i < count; i += 1) {
    const value = values[i] as string;
    if (attributes[i * 2 + 1] !== value) attributes[i * 2 + 1] = detach(value);
    if (value.length > MAX_SHARED_LENGTH) isShared = false;
  }
  if (isShared) shape.template = attributes;
  return attributes;
}

/** Reads `name=` with optional white space; `undefined` at the end of the tag. */
function readAttributeName(reader: Reader, shape: AttributeShape): AttributeShape | undefined {
  const start = reader.position;
  reader.skipSpace();
  const code = reader.source.charCodeAt(reader.position);
  if (code === GREATER || code === SLASH || reader.position >= reader.source.length) return undefined;
  if (reader.position === start) reader.fail('missing white space before an attribute');
  const cachedShape = shape.findExtended(reader.peekName());
  const name = cachedShape?.name ?? reader.readName();
  if (cachedShape !== undefined) reader.position += name.length;
  reader.skipSpace();
  if (reader.source.charCodeAt(reader.position) !== EQUALS) reader.fail(`attribute ${name} has no value`);
  reader.position += 1;
  reader.skipSpace();
  return cachedShape ?? shape.extend(name) ?? reader.fail(`duplicate attribute ${name}`);
}

/** Reads the content and the end tag of an element. Pushes its children on `state.elements`, returns its text. */
function readContent(state: ParseState, name: string): string {
  const { reader, elements } = state;
  const { source } = reader;
  state.depth += 1;
  if (state.depth > MAX_DEPTH) reader.fail(`elements are nested more than ${MAX_DEPTH} levels deep`);
  let text = '';
  for (;;) {
    const tagPosition = reader.findNextTag();
    if (tagPosition === source.length) {
      reader.position = tagPosition;
      reader.fail(`the element ${name} has no end tag`);
    }
    if (tagPosition > reader.position) text += readTextUntil(reader, tagPosition);
    const code = source.charCodeAt(tagPosition + 1);
    if (code === SLASH) break;
    if (code === EXCLAMATION || code === QUESTION) text += readSpecial(state);
    else elements.push(readElement(state));
  }
  readEndTag(reader, name);
  state.depth -= 1;
  return text;
}

function readTextUntil(reader: Reader, end: number): string {
  const { source } = reader;
  let { position } = reader;
  while (position < end && isSpace(source.charCodeAt(position))) position += 1;
  // The text before a tag is nearly always indentation, which is dropped anyway.
  const text = position < end ? decodeText(source.slice(reader.position, end), reader) : '';
  reader.position = end;
  return text;
}

/** Reads a comment, a CDATA section (whose text is returned) or a processing instruction (skipped). */
function readSpecial(state: ParseState): string {
  const { reader, elements } = state;
  if (reader.startsWith('<!--')) {
    const line = reader.line();
    elements.push({
      name: COMMENT,
      attributes: [],
      children: [],
      text: state.detach(readComment(reader)),
      line,
    });
  } else if (reader.startsWith('<![CDATA[')) {
    reader.position += 9;
    const text = reader.readUntil(']]>', 'a CDATA section');
    if (hasForbiddenCharacter(text)) reader.fail('forbidden character');
    return text.replace(/\r\n?/g, '\n');
  } else if (reader.startsWith('<?')) {
    skipInstruction(reader);
  } else {
    elements.push(readElement(state));
  }
  return '';
}

function readEndTag(reader: Reader, name: string): void {
  reader.position += 2;
  if (!reader.startsWithName(name))
    reader.fail(`the end tag ${reader.readName()} does not match the start tag ${name}`);
  reader.position += name.length;
  reader.skipSpace();
  if (reader.source.charCodeAt(reader.position) !== GREATER)
    reader.fail(`the end tag of ${name} is not closed`);
  reader.position += 1;
}

function readComment(reader: Reader): string {
  reader.position += 4;
  const text = reader.readUntil('-->', 'a comment');
  if (text.includes('--') || text.endsWith('-')) reader.fail("'--' in a comment");
  if (hasForbiddenCharacter(text)) reader.fail('forbidden character');
  return text;
}

function skipInstruction(reader: Reader): void {
  const isAtStart = reader.position === 0;
  reader.position += 2;
  if (reader.readName().toLowerCase() === 'xml' && !isAtStart)
    reader.fail('an XML declaration must be at the start of the document');
  reader.readUntil('?>', 'a processing instruction');
}

/** Declarations are ignored: only the five predefined entities of XML are supported. */
function skipDocumentType(reader: Reader): void {
  const subset = reader.source.indexOf('[', reader.position);
  const end = reader.source.indexOf('>', reader.position);
  if (subset !== -1 && subset < end) reader.readUntil(']', 'the document type');
  reader.readUntil('>', 'the document type');
}
