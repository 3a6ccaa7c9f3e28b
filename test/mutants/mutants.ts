/** Lists the mutants of a source file: copies with one small mechanical change each. */
// biome-ignore-all lint/correctness/noComponentHookFactories: the visitor names its functions after types of nodes
import { readFileSync } from 'node:fs';
import { type Node, parseSync, Visitor } from 'oxc-parser';

export interface Mutant {
  /** `FILE:LINE:COLUMN:KIND`. */
  readonly id: string;
  readonly file: string;
  /** The replaced part of the file, as offsets. */
  readonly start: number;
  readonly end: number;
  readonly replacement: string;
  /** The first line of the replaced part. */
  readonly original: string;
}

type Kind = 'negate' | 'drop' | 'return';

export function listMutants(file: string, source = readFileSync(file, 'utf8')): readonly Mutant[] {
  const mutants: Mutant[] = [];
  const assertions: Node[] = [];
  const add = (kind: Kind, { start, end }: Node, replace: (text: string) => string): void => {
    const lines = source.slice(0, start).split('\n');
    const id = `${file}:${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}:${kind}`;
    const text = source.slice(start, end);
    if (mutants.some(other => other.id === id)) return;
    mutants.push({ id, file, start, end, replacement: replace(text), original: text.split('\n')[0] ?? '' });
  };
  const negate = (condition: Node): void => {
    if (condition.type !== 'LogicalExpression' || condition.operator === '??')
      add('negate', condition, text => `!(${text})`);
  };
  const drop = (statement: Node): void => add('drop', statement, () => ';');
  new Visitor({
    IfStatement: node => {
      negate(node.test);
      const isGuard = /^(?:Return|Continue|Break)Statement$/.test(node.consequent.type);
      if (isGuard && node.alternate === null) drop(node);
    },
    ConditionalExpression: ({ test }) => negate(test),
    LogicalExpression: ({ operator, left, right }) => {
      if (operator !== '??') for (const operand of [left, right]) negate(operand);
    },
    ExpressionStatement: node => {
      // A missing assertion changes nothing in right code.
      if (source.startsWith('assert(', node.start)) assertions.push(node);
      else drop(node);
    },
    FunctionDeclaration: ({ returnType, body }) => {
      const statements = returnType?.typeAnnotation.type === 'TSVoidKeyword' ? (body?.body ?? []) : [];
      const middle = statements[statements.length >> 1];
      if (middle !== undefined) add('return', middle, text => `return; ${text}`);
    },
  }).visit(parseSync(file, source).program);
  return mutants.filter(({ start, end }) => !assertions.some(node => node.start <= start && end <= node.end));
}
