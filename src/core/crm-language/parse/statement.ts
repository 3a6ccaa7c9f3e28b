/** Splits text in crm syntax into statements, and statements into words. */
import { hasForbiddenCharacter } from '../../base/text.ts';
import { type JoinedLine, LineJoiner, splitLines } from './continued-lines.ts';

export interface Word {
  readonly text: string;
  /** Line number, from 1. */
  readonly line: number;
}

/** A line, with all lines that a backslash at the end continues. */
export interface Statement {
  readonly words: readonly Word[];
  /** The comment lines before the statement, each with its `#`. */
  readonly comments: readonly string[];
  readonly line: number;
  /** The complete text on one line. `xml` statements are parsed from it, because XML has other quoting rules. */
  readonly source: string;
}

export interface SyntaxProblem {
  readonly line: number;
  /** The invalid word. Absent if something is missing at the end of the statement. */
  readonly word?: string;
  readonly message: string;
}

export function splitStatements(text: string): {
  readonly statements: readonly Statement[];
  readonly problems: readonly SyntaxProblem[];
} {
  const statements: Statement[] = [];
  const problems: SyntaxProblem[] = [];
  const joiner = new LineJoiner();
  const lines = splitLines(text);
  for (const joined of [...lines.map(line => joiner.add(line)), joiner.finish()]) {
    if (joined === undefined) continue;
    const words: Word[] = [];
    const problem = splitLine(joined, words);
    const isXml = words[0]?.text.toLowerCase() === 'xml';
    if (problem !== undefined && !isXml) problems.push(problem);
    else
      statements.push({
        words,
        comments: joined.comments,
        line: joined.starts[0]?.line ?? 1,
        source: joined.text,
      });
  }
  const index = lines.findIndex(line => hasForbiddenCharacter(line.trim()));
  if (index >= 0)
    problems.push({ line: index + 1, message: 'a control character, which XML does not allow' });
  return { statements, problems };
}

/** Splits one line into words. */
export function splitWords(
  text: string,
): { readonly words: readonly Word[] } | { readonly problem: SyntaxProblem } {
  const words: Word[] = [];
  const problem = splitLine({ text, starts: [{ offset: 0, line: 1 }], comments: [] }, words);
  return problem === undefined ? { words } : { problem };
}

/**
 * Adds the words of a line. Quoting is similar to a POSIX shell: text in '…' is literal, in "…" a backslash escapes only
 * \" and \\, and outside of quotes it escapes any character.
 */
function splitLine({ text, starts }: JoinedLine, words: Word[]): SyntaxProblem | undefined {
  const findLine = createLineFinder(starts);
  let line = findLine(0);
  let word: string | undefined;
  let quote = '';
  for (let i = 0; i < text.length; i += 1) {
    const piece = readPiece(text, i);
    const next = text[i + 1];
    // A word has the line in which it begins.
    line = word === undefined ? findLine(i) : line;
    i += piece.length - 1;
    if (quote !== '') {
      if (piece === quote) quote = '';
      else if (piece === '\\' && quote === '"' && (next === '"' || next === '\\')) {
        word += next;
        i += 1;
      } else word += piece;
    } else if (piece === '"' || piece === "'") {
      quote = piece;
      word ??= '';
    } else if (piece === '\\' && next !== undefined) {
      word = (word ?? '') + next;
      i += 1;
    } else if (!/\s/.test(piece)) word = (word ?? '') + piece;
    else if (word !== undefined) {
      words.push({ text: word, line });
      word = undefined;
    }
  }
  if (quote !== '') {
    return { line, word: `${quote}${word ?? ''}`.slice(0, 40), message: 'missing closing quote' };
  }
  if (word !== undefined) words.push({ text: word, line });
  return undefined;
}

const PLAIN_RUN = /[^\s"'\\]+/y;

/** One special character, or all plain ones in a row: each piece that is appended to a word takes 32 bytes. */
function readPiece(text: string, offset: number): string {
  PLAIN_RUN.lastIndex = offset;
  return PLAIN_RUN.exec(text)?.[0] ?? text.charAt(offset);
}

/** The function returns the line of an offset. The offsets of its calls must not decrease. */
function createLineFinder(starts: JoinedLine['starts']): (offset: number) => number {
  let index = 0;
  return offset => {
    while (offset >= (starts[index + 1]?.offset ?? Number.POSITIVE_INFINITY)) index += 1;
    return starts[index]?.line ?? 1;
  };
}
