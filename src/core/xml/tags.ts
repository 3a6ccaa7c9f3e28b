/**
 * Cache of tag names and attribute names for the parser. The elements of a CIB are similar, so nearly every start tag
 * repeats an earlier one. The parser compares the source with the expected names instead of reading new ones.
 */

/** A sequence of distinct attribute names at the beginning of a start tag. */
export class AttributeShape {
  readonly name: string;
  readonly #parent: AttributeShape | undefined;
  /** Shapes with one more attribute. */
  readonly #extended: AttributeShape[] = [];
  /** The extended shape that matched last: the first guess for the next tag. */
  #lastMatch: AttributeShape | undefined;
  /** Source text of the last attribute up to its value: ` name="`. */
  readonly opening: string;
  /** Flat attribute list, to be copied and filled. Its values are those of an earlier tag, or empty. */
  template: readonly string[];

  constructor(name: string, parent?: AttributeShape) {
    this.name = name;
    this.#parent = parent;
    this.opening = ` ${name}="`;
    this.template = parent === undefined ? [] : [...parent.template, name, ''];
  }

  /** Returns the cached shape extended by the attribute at the position, if it is written as ` name="`. */
  matchNext(source: string, position: number): AttributeShape | undefined {
    const lastMatch = this.#lastMatch;
    if (lastMatch !== undefined && source.startsWith(lastMatch.opening, position)) return lastMatch;
    const extended = this.#extended;
    for (let index = 0; index < extended.length; index += 1) {
      const shape = extended[index] as AttributeShape;
      if (shape === lastMatch || !source.startsWith(shape.opening, position)) continue;
      this.#lastMatch = shape;
      return shape;
    }
    return undefined;
  }

  /** Returns the cached shape extended by an attribute with this name. */
  findExtended(name: string): AttributeShape | undefined {
    return this.#extended.find(shape => shape.name === name);
  }

  /** Adds the extended shape to the cache. `undefined`: duplicate attribute. */
  extend(name: string): AttributeShape | undefined {
    for (let shape: AttributeShape | undefined = this; shape !== undefined; shape = shape.#parent) {
      if (shape.name === name) return undefined;
    }
    const extended = new AttributeShape(internName(name), this);
    this.#extended.push(extended);
    cacheSize += 1;
    return extended;
  }
}

/** Remembers which start tag followed a tag last time. */
export interface TagPredictor {
  predictedTag: Tag | undefined;
}

/** The cached start tags of one name. As a predictor, it stands for the place after the start tag. */
export class Tag implements TagPredictor {
  readonly name: string;
  readonly opening: string;
  readonly shape = new AttributeShape('');
  predictedTag: Tag | undefined;
  /** Predicts the tag after the end tag. */
  readonly afterEnd: TagPredictor = { predictedTag: undefined };

  constructor(name: string) {
    this.name = name;
    this.opening = `<${name}`;
  }
}

const tags = new Map<string, Tag>();

export const findTag = (name: string): Tag | undefined => tags.get(name);

export function addTag(name: string): Tag {
  const tag = new Tag(internName(name));
  tags.set(tag.name, tag);
  cacheSize += 1;
  return tag;
}

/** Number of cached tags and shapes. */
let cacheSize = 0;
const MAX_CACHE_SIZE = 10_000;

/** Clears a full cache. Only allowed between documents. */
export function limitTagCache(): void {
  if (cacheSize < MAX_CACHE_SIZE) return;
  tags.clear();
  cacheSize = 0;
}

/**
 * Returns the engine's internal copy of the name, as used for property names and literals. A slice of the source would
 * keep the complete source in memory, and would be compared character by character.
 */
const internName = (name: string): string => Object.keys({ [name]: true })[0] ?? name;
