import { memoize } from '../base/memoize.ts';
import { lookUp } from '../base/table.ts';
import { hasForbiddenCharacter } from '../base/text.ts';
import { COMMENT, type XmlElement } from './element.ts';
import { escapeComment, escapeName, REPLACEMENT } from './printable.ts';

export interface FormatOptions {
  /** One element per line, indented by two spaces per level. Default: everything on one line. */
  readonly pretty?: boolean;
  /** Number of elements around this one, for its indentation. */
  readonly depth?: number;
  readonly declaration?: boolean;
}

/**
 * Returns the XML text of an element; with `pretty` it ends with a line feed. The text is well-formed and has the same
 * structure, whatever the names and texts are: see `printable.ts`.
 */
export function formatXml(
  root: XmlElement,
  { pretty = false, depth = 0, declaration = false }: FormatOptions = {},
): string {
  const start = declaration ? `<?xml version="1.0"?>${pretty ? '\n' : ''}` : '';
  return pretty ? appendPretty(start, root, '  '.repeat(depth)) : appendCompact(start, root);
}

// Appending to one string takes a third of the time of joining many.

function appendCompact(before: string, element: XmlElement): string {
  const { name, children, text } = element;
  if (name === COMMENT) return `${before}<!--${escapeComment(text ?? '')}-->`;
  let output = appendStart(before, element);
  if (children.length === 0 && text === undefined) return `${output}/>`;
  output += text === undefined ? '>' : `>${element.isCdata ? formatCdata(text) : escapeXmlText(text)}`;
  for (const child of children) output = appendCompact(output, child);
  return `${output}</${escapeName(name)}>`;
}

type Append = (before: string, element: XmlElement, indent: string) => string;

function appendPretty(
  before: string,
  element: XmlElement,
  indent: string,
  appendChild: Append = appendPretty,
): string {
  const { name, children, text } = element;
  // Indentation beside a text would become a part of it.
  if (children.length === 0 || text !== undefined) return `${appendCompact(before + indent, element)}\n`;
  let output = `${appendStart(before + indent, element)}>\n`;
  for (const child of children) output = appendChild(output, child, `${indent}  `);
  return `${output}${indent}</${escapeName(name)}>\n`;
}

/** A formatter for the versions of one document. It prints like `pretty`, and keeps the text of each element at this depth. */
export function createCachingFormatter(depth: number): (root: XmlElement) => string {
  const cachedIndent = '  '.repeat(depth);
  // V8 keeps all pieces of an appended text. `join` makes one string of them.
  const formatBranch = memoize((branch: XmlElement) =>
    appendPretty('', branch, cachedIndent).split('\n').join('\n'),
  );
  const append: Append = (before, element, indent) =>
    indent === cachedIndent ? before + formatBranch(element) : appendPretty(before, element, indent, append);
  return root => append('', root, '');
}

/** Appends `<`, the name and the attributes. */
function appendStart(before: string, { name, attributes }: XmlElement): string {
  let output = `${before}<${escapeName(name)}`;
  for (let i = 0; i < attributes.length; i += 2)
    output += ` ${escapeName(attributes[i] as string)}="${escapeXml(attributes[i + 1] as string)}"`;
  return output;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: XML forbids most control characters
const SPECIAL = /[&<>"\u0000-\u001f\ud800-\udfff\ufffe\uffff]/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: XML forbids most control characters
const SPECIALS = /[&<>"\u0000-\u001f\ud800-\udfff\ufffe\uffff]/gu;
const ESCAPES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\t': '&#9;',
  '\n': '&#10;',
  '\r': '&#13;',
};

/** Escapes a text for use as an attribute value in double quotes. */
export const escapeXml = (value: string): string =>
  SPECIAL.test(value)
    ? value.replace(SPECIALS, character => lookUp(ESCAPES, character) ?? REPLACEMENT)
    : value;

const escapeXmlText = (value: string): string =>
  SPECIAL.test(value)
    ? value.replace(SPECIALS, character =>
        /["\t\n]/.test(character) ? character : (lookUp(ESCAPES, character) ?? REPLACEMENT),
      )
    : value;

/** A CDATA section has no escapes, so it cannot contain its own end, a carriage return or a forbidden character. */
const formatCdata = (text: string): string =>
  /]]>|\r/.test(text) || hasForbiddenCharacter(text) ? escapeXmlText(text) : `<![CDATA[${text}]]>`;
