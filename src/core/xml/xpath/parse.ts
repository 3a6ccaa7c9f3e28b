import {
  AXES,
  type Axis,
  type BinaryOperator,
  type Expression,
  type NodeTest,
  type Step,
  XPathError,
  XPathLimitError,
} from './syntax.ts';

interface Token {
  readonly kind: 'name' | 'number' | 'string' | 'symbol' | 'end';
  readonly text: string;
  readonly position: number;
}

const TOKEN =
  /\s*(?:([A-Za-z_][\w.-]*(?::(?!:)[A-Za-z_][\w.-]*)?)|(\d+(?:\.\d*)?|\.\d+)|"([^"]*)"|'([^']*)'|(::|\/\/|\.\.|!=|<=|>=|[/.@[\]()|=<>+\-*,]))/y;

function tokenize(source: string): readonly Token[] {
  const tokens: Token[] = [];
  const pattern = new RegExp(TOKEN);
  const end = source.trimEnd().length;
  while (pattern.lastIndex < end) {
    const position = pattern.lastIndex;
    const match = pattern.exec(source);
    if (match === null) throw new XPathError(`invalid token at position ${position + 1}`);
    const [, name, number, doubleQuoted, singleQuoted, symbol] = match;
    if (name !== undefined) tokens.push({ kind: 'name', text: name, position });
    else if (number !== undefined) tokens.push({ kind: 'number', text: number, position });
    else if (symbol !== undefined) tokens.push({ kind: 'symbol', text: symbol, position });
    else tokens.push({ kind: 'string', text: doubleQuoted ?? singleQuoted ?? '', position });
  }
  tokens.push({ kind: 'end', text: '', position: end });
  return tokens;
}

/** Binary operators by precedence, lowest first. */
const OPERATORS_BY_PRECEDENCE: readonly (readonly BinaryOperator[])[] = [
  ['or'],
  ['and'],
  ['=', '!='],
  ['<', '<=', '>', '>='],
  ['+', '-'],
  ['*', 'div', 'mod'],
];

const NODE_TYPES: ReadonlySet<string> = new Set(['node', 'comment', 'text']);

const ANY_DESCENDANT: Step = { axis: 'descendant-or-self', test: { kind: 'node' }, predicates: [] };

/** @throws XPathError with the position of the syntax error. */
export function parseXPath(source: string): Expression {
  const parser = new XPathParser(tokenize(source));
  const expression = parser.parseExpression();
  parser.expectEnd();
  return expression;
}

class XPathParser {
  readonly #tokens: readonly Token[];
  #index = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  parseExpression(level = 0): Expression {
    const operators = OPERATORS_BY_PRECEDENCE[level];
    if (operators === undefined) return this.#parseUnary();
    let left = this.parseExpression(level + 1);
    for (;;) {
      const operator = operators.find(operator => this.#isNext(operator));
      if (operator === undefined) return left;
      this.#index += 1;
      left = { kind: 'binary', operator, left, right: this.parseExpression(level + 1) };
    }
  }

  expectEnd(): void {
    if (this.#token.kind !== 'end') this.#fail();
  }

  get #token(): Token {
    return this.#peek(0);
  }

  #peek(ahead: number): Token {
    return this.#tokens[Math.min(this.#index + ahead, this.#tokens.length - 1)] as Token;
  }

  #fail(): never {
    const { text, position, kind } = this.#token;
    throw new XPathError(
      kind === 'end'
        ? 'unexpected end of the expression'
        : `unexpected "${text}" at position ${position + 1}`,
    );
  }

  #isNext(text: string, ahead = 0): boolean {
    const token = this.#peek(ahead);
    return (token.kind === 'symbol' || token.kind === 'name') && token.text === text;
  }

  #accept(text: string): boolean {
    if (!this.#isNext(text)) return false;
    this.#index += 1;
    return true;
  }

  #expect(text: string): void {
    if (!this.#accept(text)) this.#fail();
  }

  #parseUnary(): Expression {
    if (this.#accept('-')) return { kind: 'negate', of: this.#parseUnary() };
    let left = this.#parsePath();
    while (this.#accept('|')) left = { kind: 'binary', operator: '|', left, right: this.#parsePath() };
    return left;
  }

  #parsePath(): Expression {
    if (this.#isPrimaryNext()) return this.#parseFilter();
    if (this.#accept('//'))
      return { kind: 'path', from: { kind: 'root' }, steps: [ANY_DESCENDANT, ...this.#parseSteps()] };
    if (this.#accept('/')) {
      const steps = this.#isStepNext() ? this.#parseSteps() : [];
      return { kind: 'path', from: { kind: 'root' }, steps };
    }
    return { kind: 'path', from: { kind: 'context' }, steps: this.#parseSteps() };
  }

  #isPrimaryNext(): boolean {
    const { kind, text } = this.#token;
    if (kind === 'string' || kind === 'number') return true;
    if (kind === 'name') return this.#isNext('(', 1) && !NODE_TYPES.has(text);
    return text === '(';
  }

  #isStepNext(): boolean {
    return this.#token.kind === 'name' || ['*', '.', '..', '@'].some(symbol => this.#isNext(symbol));
  }

  #parseFilter(): Expression {
    const expression = this.#parsePrimary();
    const predicates = this.#parsePredicates();
    const steps = this.#isNext('/') || this.#isNext('//') ? this.#parseFurtherSteps() : [];
    if (predicates.length === 0 && steps.length === 0) return expression;
    return { kind: 'path', from: { kind: 'filter', expression, predicates }, steps };
  }

  #parsePrimary(): Expression {
    const { kind, text } = this.#token;
    this.#index += 1;
    if (kind === 'string') return { kind: 'literal', value: text };
    if (kind === 'number') return { kind: 'literal', value: Number(text) };
    if (kind === 'name') return { kind: 'call', name: text, parameters: this.#parseParameters() };
    const expression = this.parseExpression();
    this.#expect(')');
    return expression;
  }

  #parseParameters(): readonly Expression[] {
    this.#expect('(');
    const parameters: Expression[] = [];
    if (this.#accept(')')) return parameters;
    do parameters.push(this.parseExpression());
    while (this.#accept(','));
    this.#expect(')');
    return parameters;
  }

  #parseSteps(): readonly Step[] {
    return [this.#parseStep(), ...this.#parseFurtherSteps()];
  }

  #parseFurtherSteps(): readonly Step[] {
    const steps: Step[] = [];
    for (;;) {
      if (this.#accept('//')) steps.push(ANY_DESCENDANT, this.#parseStep());
      else if (this.#accept('/')) steps.push(this.#parseStep());
      else return steps;
    }
  }

  #parseStep(): Step {
    if (this.#accept('.')) return { axis: 'self', test: { kind: 'node' }, predicates: [] };
    if (this.#accept('..')) return { axis: 'parent', test: { kind: 'node' }, predicates: [] };
    const axis = this.#parseAxis();
    const test = this.#parseNodeTest();
    return { axis, test, predicates: this.#parsePredicates() };
  }

  #parseAxis(): Axis {
    if (this.#accept('@')) return 'attribute';
    if (!this.#isNext('::', 1)) return 'child';
    const axis = AXES.find(name => this.#isNext(name));
    const unsupported = ['following', 'preceding', 'namespace'].find(name => this.#isNext(name));
    if (unsupported !== undefined) throw new XPathLimitError(`the axis ${unsupported} is not supported`);
    if (axis === undefined) this.#fail();
    this.#index += 2;
    return axis;
  }

  #parseNodeTest(): NodeTest {
    if (this.#accept('*')) return { kind: 'any-name' };
    const { kind, text } = this.#token;
    if (kind !== 'name') this.#fail();
    this.#index += 1;
    if (!NODE_TYPES.has(text) || !this.#isNext('(')) return { kind: 'name', name: text };
    this.#expect('(');
    this.#expect(')');
    return { kind: text as 'node' | 'comment' | 'text' };
  }

  #parsePredicates(): readonly Expression[] {
    const predicates: Expression[] = [];
    while (this.#accept('[')) {
      predicates.push(this.parseExpression());
      this.#expect(']');
    }
    return predicates;
  }
}
