/** Thrown only inside the parser; `parseXml` returns it as a result. */
export class XmlSyntaxError extends Error {
  readonly line: number;

  constructor(message: string, line: number) {
    super(message);
    this.line = line;
  }
}

/** A source text and a position that only moves forward; so the results of searches ahead of it are cached. */
export class Reader {
  readonly source: string;
  position: number;
  #line = 1;
  #lineEnd = -1;
  #nextTag = -1;
  #nextSpecial = -1;

  constructor(source: string) {
    this.source = source;
    this.position = source.charCodeAt(0) === 0xfeff ? 1 : 0;
    this.#lineEnd = this.#find('\n', 0);
  }

  /** Line number of the position. */
  line(): number {
    while (this.#lineEnd < this.position) {
      this.#line += 1;
      this.#lineEnd = this.#find('\n', this.#lineEnd + 1);
    }
    return this.#line;
  }

  /** Position of the next `<`, or the end of the source. */
  findNextTag(): number {
    if (this.#nextTag < this.position) this.#nextTag = this.#find('<', this.position);
    return this.#nextTag;
  }

  /** Attribute values that end before this position need no decoding and contain no forbidden character. */
  findPlainEnd(): number {
    this.line();
    if (this.#nextSpecial < this.position) this.#nextSpecial = this.#findSpecial();
    return Math.min(this.findNextTag(), this.#lineEnd, this.#nextSpecial);
  }

  #find(character: string, start: number): number {
    const index = this.source.indexOf(character, start);
    return index === -1 ? this.source.length : index;
  }

  #findSpecial(): number {
    SPECIAL.lastIndex = this.position;
    return SPECIAL.test(this.source) ? SPECIAL.lastIndex - 1 : this.source.length;
  }

  fail(message: string): never {
    throw new XmlSyntaxError(message, this.line());
  }

  skipSpace(): void {
    while (isSpace(this.source.charCodeAt(this.position))) this.position += 1;
  }

  /** Returns the text before the next `end` and moves after it. `construct` is named in the error message. */
  readUntil(end: string, construct: string): string {
    const index = this.source.indexOf(end, this.position);
    if (index === -1) {
      this.position = this.source.length;
      this.fail(`${construct} is not closed`);
    }
    const text = this.source.slice(this.position, index);
    this.position = index + end.length;
    return text;
  }

  startsWith(text: string): boolean {
    return this.source.startsWith(text, this.position);
  }

  /** Whether the text is next and the name at its end is complete. */
  startsWithName(text: string): boolean {
    return (
      this.source.startsWith(text, this.position) &&
      !isNameCode(this.source.charCodeAt(this.position + text.length))
    );
  }

  /** Returns the next name, possibly an invalid one, without moving. */
  peekName(): string {
    let end = this.position;
    while (isNameCode(this.source.charCodeAt(end))) end += 1;
    return this.source.slice(this.position, end);
  }

  readName(): string {
    const name = this.peekName();
    if (!NAME.test(name)) this.fail(name === '' ? 'missing name' : `'${name}' is not a valid name`);
    this.position += name.length;
    return name;
  }
}

/** Characters to decode (references, white space other than blanks) and characters that may be forbidden. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern has to match control characters
const SPECIAL = /[&\u0000-\u0009\u000b-\u001f\ud800-\uffff]/g;

/** Tab, line feed, carriage return, space. */
export const isSpace = (code: number): boolean =>
  code === 32 || (code >= 9 && code <= 13 && code !== 11 && code !== 12);

/** A quick test: accepts every character beyond ASCII. The exact rule is `NAME`. */
const isNameCode = (code: number): boolean =>
  (code >= 97 && code <= 122) ||
  (code >= 65 && code <= 90) ||
  (code >= 48 && code <= 58) ||
  code === 95 ||
  code === 45 ||
  code === 46 ||
  code >= 128;

const NAME_START =
  ':A-Z_a-z\\u{C0}-\\u{D6}\\u{D8}-\\u{F6}\\u{F8}-\\u{2FF}\\u{370}-\\u{37D}\\u{37F}-\\u{1FFF}\\u{200C}-\\u{200D}' +
  '\\u{2070}-\\u{218F}\\u{2C00}-\\u{2FEF}\\u{3001}-\\u{D7FF}\\u{F900}-\\u{FDCF}\\u{FDF0}-\\u{FFFD}\\u{10000}-\\u{EFFFF}';
const NAME = new RegExp(
  `^[${NAME_START}][${NAME_START}\\-.0-9\\u{B7}\\u{300}-\\u{36F}\\u{203F}-\\u{2040}]*$`,
  'u',
);

export const isXmlName = (name: string): boolean => NAME.test(name);

/** Whether XML 1.0 allows the character. */
export const isXmlCharacter = (code: number): boolean =>
  code >= 0x20
    ? code < 0xd800 || (code >= 0xe000 && code < 0xfffe) || (code >= 0x10000 && code <= 0x10ffff)
    : code === 9 || code === 10 || code === 13;
