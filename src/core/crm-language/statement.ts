/** Splits text in crm syntax into statements, and statements into words. */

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

interface Line {
  readonly text: string;
  readonly line: number;
}

export function splitStatements(text: string): {
  readonly statements: readonly Statement[];
  readonly problems: readonly SyntaxProblem[];
} {
  const statements: Statement[] = [];
  const problems: SyntaxProblem[] = [];
  let comments: string[] = [];
  let lines: Line[] = [];
  const finishStatement = () => {
    const [firstLine] = lines;
    if (firstLine === undefined) return;
    const words: Word[] = [];
    const problem = splitLines(lines, words);
    const isXml = words[0]?.text.toLowerCase() === 'xml';
    if (problem !== undefined && !isXml) problems.push(problem);
    else {
      const source = lines.map(line => line.text.trim()).join(' ');
      statements.push({ words, comments, line: firstLine.line, source });
    }
    comments = [];
    lines = [];
  };
  for (const [index, lineText] of text.split('\n').entries()) {
    const trimmedText = lineText.trim();
    if (trimmedText.startsWith('#')) {
      comments.push(trimmedText);
      continue;
    }
    const isContinued = trimmedText.endsWith('\\') && !trimmedText.endsWith('\\\\');
    const content = isContinued ? trimmedText.slice(0, -1) : trimmedText;
    if (content.trim() !== '') lines.push({ text: content, line: index + 1 });
    if (!isContinued) finishStatement();
  }
  finishStatement();
  return { statements, problems };
}

/** Splits one line into words. */
export function splitWords(
  text: string,
): { readonly words: readonly Word[] } | { readonly problem: SyntaxProblem } {
  const words: Word[] = [];
  const problem = splitLine({ text, line: 1 }, words);
  return problem === undefined ? { words } : { problem };
}

function splitLines(lines: readonly Line[], words: Word[]): SyntaxProblem | undefined {
  for (const line of lines) {
    const problem = splitLine(line, words);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/**
 * Adds the words of a line. Quoting is similar to a POSIX shell: text in '…' is literal, in "…" a backslash escapes only
 * \" and \\, and outside of quotes it escapes any character.
 */
function splitLine({ text, line }: Line, words: Word[]): SyntaxProblem | undefined {
  let word: string | undefined;
  let quote = '';
  for (let i = 0; i < text.length; i += 1) {
    const character = text[i] as string;
    const next = text[i + 1];
    if (quote !== '') {
      if (character === quote) quote = '';
      else if (character === '\\' && quote === '"' && (next === '"' || next === '\\')) {
        word += next;
        i += 1;
      } else word += character;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= '';
    } else if (character === '\\' && next !== undefined) {
      word = (word ?? '') + next;
      i += 1;
    } else if (/\s/.test(character)) {
      if (word !== undefined) words.push({ text: word, line });
      word = undefined;
    } else word = (word ?? '') + character;
  }
  if (quote !== '') {
    return { line, word: `${quote}${word ?? ''}`.slice(0, 40), message: 'missing closing quote' };
  }
  if (word !== undefined) words.push({ text: word, line });
  return undefined;
}
