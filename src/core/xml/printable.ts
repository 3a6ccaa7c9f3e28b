/** The content that XML cannot express: some characters, some names, `--` in a comment; and a depth that the parser refuses. */
import { hasForbiddenCharacter } from '../base/text.ts';
import { COMMENT, type XmlElement } from './element.ts';
import { countLevels } from './length.ts';
import { isXmlCharacter, isXmlName } from './reader.ts';

/** Replaces a character that XML forbids, for example in the output of an agent: no parser would read the document. */
export const REPLACEMENT = '\ufffd';

const DASH = '&#45;';

/** Writes a dash that follows another one, or that ends the comment, as `&#45;`. Other comments stay as they are. */
export function escapeComment(text: string): string {
  const escaped = text.replaceAll('--', `-${DASH}`).replace(/-$/, DASH);
  if (!hasForbiddenCharacter(escaped)) return escaped;
  return escaped.replace(/./gsu, character =>
    isXmlCharacter(character.codePointAt(0) ?? 0) ? character : REPLACEMENT,
  );
}

/** The reverse of `escapeComment`, for people: a parser does not resolve references in a comment. */
export function unescapeComment(text: string): string {
  const original = text.replaceAll(DASH, '-');
  return escapeComment(original) === text ? original : text;
}

export const createComment = (text: string): XmlElement => ({
  name: COMMENT,
  attributes: [],
  children: [],
  text: escapeComment(text),
});

/** A document has few different names, and a look-up is faster than the check. */
const validNames = new Set<string>();
const MAX_VALID_NAMES = 10_000;

/** Writes each character that a name cannot have there as `_xCODE_`, so that no name adds markup to the document. */
export function escapeName(name: string): string {
  if (validNames.has(name)) return name;
  if (!isXmlName(name))
    return (
      name.replace(/./gsu, (character, index) =>
        isXmlName(index === 0 ? character : `_${character}`)
          ? character
          : `_x${character.codePointAt(0)?.toString(16)}_`,
      ) || '_x_'
    );
  if (validNames.size < MAX_VALID_NAMES) validNames.add(name);
  return name;
}

/** Describes the first name or text that the printer would have to change. A client refuses to send such a change. */
export function findUnprintable({ name, attributes, children, text = '' }: XmlElement): string | undefined {
  if (name === COMMENT)
    return escapeComment(text) === text ? undefined : 'XML does not allow the text of a comment';
  const invalidName = [name, ...attributes.filter((_, i) => i % 2 === 0)].find(
    word => escapeName(word) !== word,
  );
  if (invalidName !== undefined) return `${JSON.stringify(invalidName)} is not a valid name in XML`;
  if (hasForbiddenCharacter(text) || attributes.some(hasForbiddenCharacter))
    return `a value of ${name} contains a control character, which XML does not allow`;
  for (const child of children) {
    const problem = findUnprintable(child);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** The parser reads 256 levels, and messages put some elements around a CIB. */
const MAX_LEVELS = 240;

/** Each of several changes can add levels, until the parser would refuse the CIB. */
export const findDepthProblem = (before: XmlElement, after: XmlElement): string | undefined =>
  countLevels(after) > Math.max(MAX_LEVELS, countLevels(before))
    ? `The elements of the CIB would be nested more than ${MAX_LEVELS} levels deep`
    : undefined;
