/**
 * Derivatives of a pattern: the pattern that matches the rest of a document after one of its parts. NOT_ALLOWED means that
 * the part is invalid. The algorithm is that of James Clark, "An algorithm for RELAX NG validation" (2002).
 */
import { unreachable } from '../../../base/assert.ts';
import {
  after,
  canKeepPatterns,
  choice,
  EMPTY,
  group,
  interleave,
  NOT_ALLOWED,
  oneOrMore,
  optional,
  type Pattern,
} from './pattern.ts';

/** Documents can contain any number of unknown names. */
const MAX_CACHED_DERIVATIVES = 1000;

function cache(pattern: Pattern, key: string, compute: () => Pattern): Pattern {
  const cached = pattern.derivatives.get(key);
  if (cached !== undefined) return cached;
  const derivative = compute();
  if (pattern.derivatives.size < MAX_CACHED_DERIVATIVES && canKeepPatterns())
    pattern.derivatives.set(key, derivative);
  return derivative;
}

/** Applies a function to the pattern that follows the element. */
function mapFollowing(pattern: Pattern, map: (following: Pattern) => Pattern): Pattern {
  if (pattern.kind === 'after') return after(pattern.left, map(pattern.right));
  if (pattern.kind === 'choice')
    return choice(mapFollowing(pattern.left, map), mapFollowing(pattern.right, map));
  return NOT_ALLOWED;
}

/** The pattern that remains after `<NAME`. */
export const openElement = (pattern: Pattern, name: string): Pattern =>
  cache(pattern, `<${name}`, () => computeOpenElement(pattern, name));

function computeOpenElement(pattern: Pattern, name: string): Pattern {
  switch (pattern.kind) {
    case 'element':
      return pattern.names?.has(name) === false ? NOT_ALLOWED : after(pattern.getContent(), EMPTY);
    case 'choice':
      return choice(openElement(pattern.left, name), openElement(pattern.right, name));
    case 'interleave': {
      const { left, right } = pattern;
      return choice(
        mapFollowing(openElement(left, name), following => interleave(following, right)),
        mapFollowing(openElement(right, name), following => interleave(left, following)),
      );
    }
    case 'group': {
      const { left, right } = pattern;
      const inLeft = mapFollowing(openElement(left, name), following => group(following, right));
      return left.nullable ? choice(inLeft, openElement(right, name)) : inLeft;
    }
    case 'one-or-more':
      return mapFollowing(openElement(pattern.content, name), following =>
        group(following, optional(pattern)),
      );
    case 'after':
      return mapFollowing(openElement(pattern.left, name), following => after(following, pattern.right));
    case 'empty':
    case 'not-allowed':
    case 'text':
    case 'value':
    case 'attribute':
      return NOT_ALLOWED;
    default:
      return unreachable(pattern);
  }
}

/** The pattern that remains after an attribute. */
export function takeAttribute(pattern: Pattern, name: string, value: string): Pattern {
  if (pattern.kind === 'after') return after(takeAttribute(pattern.left, name, value), pattern.right);
  // The derivative depends only on which of the possible contents match the value.
  const matches = findAttributeContents(pattern, name).map(content => (matchesText(content, value) ? 1 : 0));
  return cache(pattern, `${name}=${matches.join('')}`, () => computeTakeAttribute(pattern, name, value));
}

const attributeContents = new WeakMap<Pattern, Map<string, readonly Pattern[]>>();

/** The contents of all attributes in the pattern that have this name. */
function findAttributeContents(pattern: Pattern, name: string): readonly Pattern[] {
  const known = attributeContents.getOrInsertComputed(pattern, () => new Map());
  const contents = known.get(name) ?? [...new Set(computeAttributeContents(pattern, name))];
  if (known.size < MAX_CACHED_DERIVATIVES) known.set(name, contents);
  return contents;
}

function computeAttributeContents(pattern: Pattern, name: string): readonly Pattern[] {
  switch (pattern.kind) {
    case 'attribute':
      return pattern.names?.has(name) === false ? [] : [pattern.getContent()];
    case 'choice':
    case 'group':
    case 'interleave':
      return [...findAttributeContents(pattern.left, name), ...findAttributeContents(pattern.right, name)];
    case 'one-or-more':
      return findAttributeContents(pattern.content, name);
    default:
      return [];
  }
}

function computeTakeAttribute(pattern: Pattern, name: string, value: string): Pattern {
  switch (pattern.kind) {
    case 'attribute':
      return pattern.names?.has(name) !== false && matchesText(pattern.getContent(), value)
        ? EMPTY
        : NOT_ALLOWED;
    case 'choice':
      return choice(takeAttribute(pattern.left, name, value), takeAttribute(pattern.right, name, value));
    case 'group':
    case 'interleave': {
      const { left, right } = pattern;
      const join = pattern.kind === 'group' ? group : interleave;
      return choice(
        join(takeAttribute(left, name, value), right),
        join(left, takeAttribute(right, name, value)),
      );
    }
    case 'one-or-more':
      return group(takeAttribute(pattern.content, name, value), optional(pattern));
    case 'after':
      return after(takeAttribute(pattern.left, name, value), pattern.right);
    case 'empty':
    case 'not-allowed':
    case 'text':
    case 'value':
    case 'element':
      return NOT_ALLOWED;
    default:
      return unreachable(pattern);
  }
}

/** After the `>` of a start tag: all attributes are known, so a missing one cannot follow. */
export const endAttributes = (pattern: Pattern): Pattern =>
  cache(pattern, '>', () => {
    switch (pattern.kind) {
      case 'attribute':
        return NOT_ALLOWED;
      case 'choice':
        return choice(endAttributes(pattern.left), endAttributes(pattern.right));
      case 'group':
        return group(endAttributes(pattern.left), endAttributes(pattern.right));
      case 'interleave':
        return interleave(endAttributes(pattern.left), endAttributes(pattern.right));
      case 'one-or-more':
        return oneOrMore(endAttributes(pattern.content));
      case 'after':
        return after(endAttributes(pattern.left), pattern.right);
      default:
        return pattern;
    }
  });

/** After character data that is not only white space. The CIB has such text only where any text is allowed. */
export function takeText(pattern: Pattern, text: string): Pattern {
  switch (pattern.kind) {
    case 'text':
      return pattern;
    case 'value':
      return pattern.matches(text) ? EMPTY : NOT_ALLOWED;
    case 'choice':
      return choice(takeText(pattern.left, text), takeText(pattern.right, text));
    case 'group': {
      const inLeft = group(takeText(pattern.left, text), pattern.right);
      return pattern.left.nullable ? choice(inLeft, takeText(pattern.right, text)) : inLeft;
    }
    case 'interleave':
      return choice(
        interleave(takeText(pattern.left, text), pattern.right),
        interleave(pattern.left, takeText(pattern.right, text)),
      );
    case 'one-or-more':
      return group(takeText(pattern.content, text), optional(pattern));
    case 'after':
      return after(takeText(pattern.left, text), pattern.right);
    default:
      return NOT_ALLOWED;
  }
}

const matchesText = (pattern: Pattern, text: string): boolean =>
  (pattern.nullable && text.trim() === '') || takeText(pattern, text).nullable;

/** The pattern that remains after an end tag. */
export const endElement = (pattern: Pattern): Pattern => {
  if (pattern.kind === 'choice') return choice(endElement(pattern.left), endElement(pattern.right));
  return pattern.kind === 'after' && pattern.left.nullable ? pattern.right : NOT_ALLOWED;
};
