/** Joins the lines that a backslash at their end continues, and drops comments at their ends, for `configure load`, scripts and the terminal. */

/** A line, with all lines that continue it. */
export interface JoinedLine {
  readonly text: string;
  /** Where each line of the input begins in `text`. There is at least one. */
  readonly starts: readonly { readonly offset: number; readonly line: number }[];
  /** The comment lines before and between the lines, each with its `#`. */
  readonly comments: readonly string[];
}

/** Attributes of nodes that begin like a comment, and can be the first word of a line in a rule. */
const BUILT_IN_ATTRIBUTE = /^#(?:uname|id|kind|is_dc|cluster-name|site-name|ra-version|role)(?:[\s\\]|$)/;

const KEYWORD =
  /^(?:params|meta|utilization|attributes|operations|op|op_params|op_meta|rule|and|or|select|to|network|storage|primitive)(?:[\s\\]|$)/;

const XML_STATEMENT = /^(?:\S+\s+)?xml\s+</i;

/** Characters before a `#` that decide whether it begins a comment. */
const CONTEXT_LENGTH = 300;

/** After these texts, a name or a value must follow. */
const OPEN_ENDS = [
  /\srule\s+(?:(?:\$id=\S+|\$?role=\S+|\S+:)\s+)*$/i,
  /\s(?:and|or|defined|not_defined|(?:\w+:)?(?:lt|gt|lte|gte|eq|ne))\s+$/i,
  /\sattributes\s+\{[^}]*$/,
  // Commands such as `node status-attr node1 set #health-disk red`.
  /\s(?:set(?:\s+\S+)?|(?:attr|status-a)\S*\s+\S+\s+(?:show|delete))\s+$/,
  // An escaped blank within a word.
  /\S\\ $/,
];

/** `word` begins with `#`, and has no quotes around it. */
export const beginsComment = (word: string, before: string): boolean =>
  word === '#' || !(/^#(?:health[^=]*|site-name)=/.test(word) || OPEN_ENDS.some(end => end.test(before)));

const endsWithBackslash = (text: string): boolean => text.endsWith('\\') && !text.endsWith('\\\\');

export class LineJoiner {
  #lineNumber = 0;
  #text = '';
  #starts: { readonly offset: number; readonly line: number }[] = [];
  #comments: string[] = [];
  /** The quotation mark that is still open at the end of the text. */
  #quote = '';
  /** The word that ends directly before the backslash. */
  #lastWord = '';

  /** Whether the last line ended with a backslash. */
  get isOpen(): boolean {
    return this.#starts.length > 0;
  }

  /** Returns the joined line if this line is its last one. */
  add(line: string): JoinedLine | undefined {
    this.#lineNumber += 1;
    const text = line.trim();
    if (text.startsWith('#') && this.#quote === '' && !(this.isOpen && BUILT_IN_ATTRIBUTE.test(text))) {
      this.#comments.push(text);
      return undefined;
    }
    const code = text.slice(0, this.#findComment(text));
    // The backslash can be before the comment, or after it.
    const isContinued = endsWithBackslash(text) || endsWithBackslash(code.trimEnd());
    const content = endsWithBackslash(code.trimEnd()) ? code.trimEnd().slice(0, -1) : code;
    if (content !== '') this.#append(content, { isIndented: /^\s/.test(line) });
    return isContinued ? undefined : this.finish();
  }

  /** Returns the unfinished line at the end of the input. */
  finish(): JoinedLine | undefined {
    if (!this.isOpen) return undefined;
    const joined = { text: this.#text, starts: this.#starts, comments: this.#comments };
    [this.#text, this.#starts, this.#comments, this.#quote, this.#lastWord] = ['', [], [], '', ''];
    return joined;
  }

  /** The position of the comment at the end of a line. XML has comments of its own. */
  #findComment(text: string): number | undefined {
    if (!text.includes('#') || XML_STATEMENT.test(`${this.#text.slice(0, CONTEXT_LENGTH)}${text}`))
      return undefined;
    let [quote, start] = [this.#quote, 0];
    for (const { index, 0: word } of text.matchAll(/(?<=\s)#\S*/g)) {
      [quote, start] = [findOpenQuote(text.slice(start, index), quote), index];
      const before = `${this.#text.slice(-CONTEXT_LENGTH)} ${text.slice(Math.max(0, index - CONTEXT_LENGTH), index)}`;
      if (quote === '' && beginsComment(word, before)) return index;
    }
    return undefined;
  }

  #append(content: string, { isIndented }: { readonly isIndented: boolean }): void {
    const isNewWord =
      this.#quote === '' && this.#lastWord !== '' && beginsWord(this.#lastWord, content, isIndented);
    if (isNewWord) this.#text += ' ';
    this.#starts.push({ offset: this.#text.length, line: this.#lineNumber });
    this.#text += content;
    this.#quote = findOpenQuote(content, this.#quote);
    const words = content.split(/\s/);
    this.#lastWord = (isNewWord || words.length > 1 ? '' : this.#lastWord) + words.at(-1);
  }
}

/**
 * Decides about a backslash without a blank before it. crmsh always joins the two words, also `Dummy\` and `params`.
 * Here a keyword always begins a word, and an indented line does so unless it completes a value or the name of an agent.
 */
function beginsWord(lastWord: string, content: string, isIndented: boolean): boolean {
  if (KEYWORD.test(content) && !/[/=:.,;-]$/.test(lastWord)) return true;
  if (/["']$/.test(lastWord) && !/^["']/.test(content)) return true;
  if (!isIndented) return false;
  if (KEYWORD.test(content)) return true;
  if (/=(?:.*[,;])?$|:.*:$/.test(lastWord)) return false;
  return !lastWord.includes('=') || /^[\w$.-]+=/.test(content);
}

function findOpenQuote(text: string, initialQuote: string): string {
  let quote = initialQuote;
  for (let i = 0; i < text.length; i += 1) {
    const character = text[i] as string;
    if (character === '\\' && quote !== "'") i += 1;
    else if (character === quote) quote = '';
    else if (quote === '' && (character === '"' || character === "'")) quote = character;
  }
  return quote;
}

/** Splits at the line ends of Unix, Windows and old Macs. */
export const splitLines = (text: string): readonly string[] => text.split(/\r*\n|\r/);
