import type { Statement, SyntaxProblem } from './statement.ts';

/** Thrown by the parsers of statements, caught by `parseConfiguration`. */
export class StatementError extends Error {
  readonly problem: SyntaxProblem;

  constructor(problem: SyntaxProblem) {
    super(problem.message);
    this.problem = problem;
  }
}

/** Position in the words of a statement. It starts after the keyword. */
export class Cursor {
  readonly statement: Statement;
  #index = 1;

  constructor(statement: Statement) {
    this.statement = statement;
  }

  get isAtEnd(): boolean {
    return this.#index >= this.statement.words.length;
  }

  peek(offset = 0): string | undefined {
    return this.statement.words[this.#index + offset]?.text;
  }

  /** The next word in lower case, because keywords ignore case. */
  peekKeyword(): string | undefined {
    return this.peek()?.toLowerCase();
  }

  skip(): void {
    this.#index += 1;
  }

  /** Returns the next word. `term` describes it in the error message if the statement ends here. */
  takeWord(term: string): string {
    const word = this.peek();
    if (word === undefined) return this.fail(`missing ${term}`);
    this.skip();
    return word;
  }

  /** Returns the id of the object, which can be written `ID`, `id=ID` or `$id=ID`. */
  takeId(): string {
    return this.takeWord('id').replace(/^\$?id=/, '');
  }

  /** Skips the next word if it matches, and returns the match. */
  takeMatch(pattern: RegExp): RegExpExecArray | undefined {
    const match = pattern.exec(this.peek() ?? '');
    if (match === null || this.isAtEnd) return undefined;
    this.skip();
    return match;
  }

  /** Skips the next word if it is one of the keywords, and returns it. */
  takeKeyword(...keywords: readonly string[]): string | undefined {
    const word = this.peekKeyword();
    if (word === undefined || !keywords.includes(word)) return undefined;
    this.skip();
    return word;
  }

  /** Rejects the statement because of the next word or, at the end, because of a missing one. */
  fail(message: string): never {
    const { words, line: statementLine } = this.statement;
    const word = words[this.#index];
    if (word !== undefined) throw new StatementError({ line: word.line, word: word.text, message });
    throw new StatementError({ line: words.at(-1)?.line ?? statementLine, message });
  }

  /** Rejects the statement because of the word that was taken last. */
  failAtPreviousWord(message: string): never {
    this.#index -= 1;
    return this.fail(message);
  }

  expectEnd(): void {
    if (!this.isAtEnd) this.fail('unexpected word');
  }
}
