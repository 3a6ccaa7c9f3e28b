/** Lists the mutants of a source file, and builds all of them into one text. Each has a switch: see `switches.ts`. */
// biome-ignore-all lint/correctness/noComponentHookFactories: the visitor names its functions after types of nodes
import { readFileSync } from 'node:fs';
import { type Node, parseSync, Visitor } from 'oxc-parser';

export const KINDS = ['negate', 'drop', 'return', 'ignore'] as const;
export type Kind = (typeof KINDS)[number];

export interface Mutant {
  /** `FILE:LINE:COLUMN:KIND`. */
  readonly id: string;
  readonly file: string;
  readonly kind: Kind;
  /** The changed part of the file, as offsets. */
  readonly start: number;
  readonly end: number;
  /** The first line of the changed part. */
  readonly original: string;
  /** The texts before and after the changed part. `#` stands for the number of the switch. */
  readonly wrapper: readonly [string, string];
}

export function listMutants(file: string, source = readFileSync(file, 'utf8')): readonly Mutant[] {
  const mutants = new Map<string, Mutant>();
  const assertions: Node[] = [];
  const add = (kind: Kind, { start, end }: Node, before: string, after: string): void => {
    const lines = source.slice(0, start).split('\n');
    const id = `${file}:${lines.length}:${(lines.at(-1)?.length ?? 0) + 1}:${kind}`;
    const original = source.slice(start, end).split('\n')[0] ?? '';
    if (!mutants.has(id)) mutants.set(id, { id, file, kind, start, end, original, wrapper: [before, after] });
  };
  const isSimple = (node: Node): boolean => node.type !== 'LogicalExpression' || node.operator === '??';
  const negate = (condition: Node): void => {
    if (isSimple(condition)) add('negate', condition, '$negateIf($isOn(#), ', ')');
  };
  const drop = (statement: Node): void => add('drop', statement, '{ if (!$isOn(#)) ', ' }');
  new Visitor({
    IfStatement: node => {
      negate(node.test);
      const isGuard = /^(?:Return|Continue|Break)Statement$/.test(node.consequent.type);
      if (isGuard && node.alternate === null) drop(node);
    },
    ConditionalExpression: ({ test }) => negate(test),
    LogicalExpression: ({ operator, left, right }) => {
      if (operator === '??') return;
      for (const operand of [left, right].filter(isSimple)) {
        negate(operand);
        add('ignore', operand, `($isOn(#) ? ${operator === '&&'} : `, ')');
      }
    },
    ExpressionStatement: node => {
      // A missing assertion changes nothing in right code.
      if (source.startsWith('assert(', node.start)) assertions.push(node);
      else drop(node);
    },
    FunctionDeclaration: ({ returnType, body }) => {
      const statements = returnType?.typeAnnotation.type === 'TSVoidKeyword' ? (body?.body ?? []) : [];
      const middle = statements[statements.length >> 1];
      if (middle !== undefined) add('return', middle, 'if ($isOn(#)) return; ', '');
    },
  }).visit(parseSync(file, source).program);
  return [...mutants.values()].filter(
    ({ start, end }) => !assertions.some(node => node.start <= start && end <= node.end),
  );
}

/** The source with the wrappers of its mutants, which are given with the numbers of their switches. */
export function insertSwitches(source: string, mutants: readonly (readonly [number, Mutant])[]): string {
  // An early return is a statement of its own, so it cannot be within the wrapper of another mutant.
  const isReturn = ({ kind }: Mutant): number => Number(kind === 'return');
  const outermostFirst = mutants.toSorted(
    ([, left], [, right]) =>
      left.start - right.start || right.end - left.end || isReturn(right) - isReturn(left),
  );
  const openings = outermostFirst.map(([number, { start, wrapper }]) => ({
    offset: start,
    text: wrapper[0].replace('#', String(number)),
  }));
  const closings = outermostFirst
    .map(([, { end, wrapper }]) => ({ offset: end, text: wrapper[1] }))
    .reverse();
  const insertions = [...closings, ...openings].sort((left, right) => left.offset - right.offset);
  const parts = insertions.map(
    ({ offset, text }, i) => source.slice(insertions[i - 1]?.offset ?? 0, offset) + text,
  );
  const switches = JSON.stringify(import.meta.resolve('./switches.ts'));
  const rest = source.slice(insertions.at(-1)?.offset ?? 0);
  return `import { isOn as $isOn, negateIf as $negateIf } from ${switches}; ${parts.join('')}${rest}`;
}
