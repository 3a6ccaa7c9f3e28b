/**
 * Regular expressions from outside: of the configuration and of clients. As in Pacemaker they are POSIX extended regular
 * expressions with the additions of the GNU C library (`\w`, `\s`, `\b`, `\<`, `\>`). RE2 matches them in linear time: with
 * an expression that backtracks, one request could stop the daemons of all nodes. RE2 has no back-references (`\1`).
 */
import { RE2JS } from 're2js';
import { lookUp } from './table.ts';

export interface Pattern {
  readonly test: (text: string) => boolean;
  /** The matching text and those of the groups; a group that took no part is empty. */
  readonly match: (text: string) => readonly string[] | undefined;
}

/** A longer expression, or one with a larger program (`(a{30}){30}`), is invalid. */
const MAX_LENGTH = 1000;
const MAX_PROGRAM_SIZE = 1100;

/** The configuration and the clients use the same few again and again. */
const cache = new Map<string, Pattern | undefined>();
const MAX_CACHED_PATTERNS = 100;

/** Returns `undefined` for an invalid expression. */
export function parsePattern(source: string): Pattern | undefined {
  if (source.length > MAX_LENGTH) return undefined;
  if (!cache.has(source)) {
    if (cache.size >= MAX_CACHED_PATTERNS) cache.clear();
    cache.set(source, compile(source));
  }
  return cache.get(source);
}

/** Completes a sentence about an expression that `parsePattern` refuses. */
export function findPatternProblem(source: string): string | undefined {
  if (source.length > MAX_LENGTH) return `has ${source.length} characters; the limit is ${MAX_LENGTH}`;
  if (parsePattern(source) !== undefined) return undefined;
  return 'is no valid regular expression, has a back-reference, or repeats a group too often';
}

function compile(source: string): Pattern | undefined {
  const translated = new Translator(source).translate();
  if (translated === undefined) return undefined;
  let expression: RE2JS;
  try {
    expression = RE2JS.compile(translated, RE2JS.DOTALL | RE2JS.LONGEST_MATCH | RE2JS.LOOKBEHINDS);
  } catch {
    return undefined;
  }
  if (expression.programSize() > MAX_PROGRAM_SIZE) return undefined;
  return {
    test: text => expression.test(text),
    // `test` is much faster, and most texts do not match.
    match: text =>
      expression.test(text)
        ? expression.exec(text)?.map((group: string | null | undefined) => group ?? '')
        : undefined,
  };
}

const INTERVAL = /\{(\d*)(,?)(\d*)\}/y;
const CLASS = /\[([:.=])(.+?)\1\]/y;

const ASSERTIONS: Readonly<Record<string, string>> = {
  '<': '\\b(?<!\\w)',
  '>': '\\b(?<=\\w)',
  b: '\\b',
  B: '\\B',
  '`': '\\A',
  "'": '\\z',
};

/** Translates POSIX syntax into that of RE2. */
class Translator {
  readonly #source: string;
  #position = 0;
  /** Translated parts. Each atom that can still be repeated is one part. */
  readonly #output: string[] = [];
  /** For each open group, its place in the output. */
  readonly #groups: number[] = [];
  /** Whether the last part can be repeated, and whether it already is. */
  #last: 'nothing' | 'atom' | 'repeated' = 'nothing';

  constructor(source: string) {
    this.#source = source;
  }

  /** Returns `undefined` for an invalid expression. */
  translate(): string | undefined {
    while (this.#position < this.#source.length) {
      if (!this.#translateNext()) return undefined;
    }
    return this.#groups.length === 0 ? this.#output.join('') : undefined;
  }

  #translateNext(): boolean {
    const character = String.fromCodePoint(this.#source.codePointAt(this.#position) as number);
    switch (character) {
      case '*':
      case '+':
      case '?':
      case '{':
        return this.#translateRepetition(character);
      case '[':
        return this.#translateBrackets();
      case '\\':
        return this.#translateEscape();
      case ')':
        if (this.#groups.length > 0) return this.#closeGroup();
        break;
      case '(':
        this.#groups.push(this.#output.length);
        return this.#add('(', 'nothing');
      case '|':
      case '^':
      case '$':
        return this.#add(character, 'nothing');
      case '.':
        return this.#add(character, 'atom');
    }
    return this.#add(formatCharacter(character), 'atom', character.length);
  }

  #add(part: string, last: 'nothing' | 'atom', length = 1): true {
    this.#output.push(part);
    this.#last = last;
    this.#position += length;
    return true;
  }

  #closeGroup(): true {
    const group = this.#output.splice(this.#groups.pop() as number).join('');
    return this.#add(`${group})`, 'atom');
  }

  /** In POSIX, `a+?` is an optional `a+`. */
  #translateRepetition(character: string): boolean {
    if (this.#last === 'nothing') return false;
    let operator = character;
    if (character === '{') {
      INTERVAL.lastIndex = this.#position;
      const [text, minimum = '', comma, maximum] = INTERVAL.exec(this.#source) ?? [];
      if (text === undefined || (minimum === '' && comma === '')) return false;
      operator = `{${minimum === '' ? 0 : minimum}${comma}${maximum}}`;
      this.#position += text.length - 1;
    }
    const atom = this.#output.pop() as string;
    this.#add(this.#last === 'repeated' ? `(?:${atom})${operator}` : `${atom}${operator}`, 'atom');
    this.#last = 'repeated';
    return true;
  }

  #translateEscape(): boolean {
    const character = this.#source[this.#position + 1];
    if (character === undefined || /[1-9]/.test(character)) return false;
    const assertion = lookUp(ASSERTIONS, character);
    if (assertion !== undefined) return this.#add(assertion, 'nothing', 2);
    return this.#add(/[wWsS]/.test(character) ? `\\${character}` : formatCharacter(character), 'atom', 2);
  }

  #translateBrackets(): boolean {
    const source = this.#source;
    let position = this.#position + 1;
    const isNegated = source[position] === '^';
    if (isNegated) position += 1;
    const start = position;
    let content = '';
    while (source[position] !== ']' || position === start) {
      CLASS.lastIndex = position;
      const [text, kind, name = ''] = CLASS.exec(source) ?? [];
      const code = source.codePointAt(position);
      if (code === undefined) return false;
      if (kind === ':') content += text;
      else content += formatCharacter(text === undefined ? String.fromCodePoint(code) : name);
      position += text?.length ?? (code > 0xffff ? 2 : 1);
      // A minus between two characters makes a range.
      if (source[position] === '-' && source[position + 1] !== ']' && source[position + 1] !== undefined) {
        if (kind === ':') return false;
        const last = source.codePointAt(position + 1) as number;
        content += `-${formatCharacter(String.fromCodePoint(last))}`;
        position += last > 0xffff ? 3 : 2;
      }
    }
    return this.#add(`[${isNegated ? '^' : ''}${content}]`, 'atom', position + 1 - this.#position);
  }
}

const formatCharacter = (character: string): string =>
  /^[A-Za-z0-9_]$/.test(character)
    ? character
    : [...character].map(part => `\\x{${(part.codePointAt(0) as number).toString(16)}}`).join('');
