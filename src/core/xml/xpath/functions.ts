import { lookUp } from '../../base/table.ts';
import { COMMENT } from '../element.ts';
import type { Node } from './node.ts';
import { XPathError, XPathLimitError } from './syntax.ts';
import { isNodes, toBoolean, toNumber, toText, type Value } from './value.ts';
import { countWork } from './work.ts';

/** Context node of an expression, with its position and the size of its node set (`position()` and `last()`). */
export interface Context {
  readonly node: Node;
  readonly position: number;
  readonly size: number;
}

type Implementation = (parameters: readonly Value[], context: Context) => Value;

const UNSUPPORTED_FUNCTIONS = ['id', 'lang', 'namespace-uri'];

export function callFunction(name: string, parameters: readonly Value[], context: Context): Value {
  const definition = lookUp(FUNCTIONS, name);
  if (definition === undefined) {
    const message = `function ${name}() is not supported`;
    throw UNSUPPORTED_FUNCTIONS.includes(name) ? new XPathLimitError(message) : new XPathError(message);
  }
  const [minimum, maximum, implementation] = definition;
  if (parameters.length < minimum || parameters.length > maximum) {
    throw new XPathError(`function ${name}() cannot have ${parameters.length} parameters`);
  }
  for (const value of parameters) if (typeof value === 'string') countWork(1, value.length);
  return implementation(parameters, context);
}

const textParameter = (values: readonly Value[], index: number): string => toText(values[index] ?? '');
const textParameterOrNode = (values: readonly Value[], { node }: Context): string =>
  toText(values[0] ?? [node]);

/** By name: minimum and maximum number of parameters, and the implementation. */
const FUNCTIONS: Readonly<Record<string, readonly [minimum: number, maximum: number, Implementation]>> = {
  position: [0, 0, (_, { position }) => position],
  last: [0, 0, (_, { size }) => size],
  count: [1, 1, ([nodes]) => expectNodes(nodes, 'count').length],
  sum: [1, 1, ([nodes]) => expectNodes(nodes, 'sum').reduce((total, node) => total + toNumber([node]), 0)],
  not: [1, 1, ([value]) => !toBoolean(value as Value)],
  boolean: [1, 1, ([value]) => toBoolean(value as Value)],
  true: [0, 0, () => true],
  false: [0, 0, () => false],
  number: [0, 1, (values, { node }) => toNumber(values[0] ?? [node])],
  string: [0, 1, textParameterOrNode],
  name: [0, 1, nameOf],
  'local-name': [0, 1, (values, context) => nameOf(values, context).replace(/^.*:/, '')],
  concat: [2, 100, values => values.map(toText).join('')],
  contains: [2, 2, values => textParameter(values, 0).includes(textParameter(values, 1))],
  'starts-with': [2, 2, values => textParameter(values, 0).startsWith(textParameter(values, 1))],
  'substring-before': [2, 2, values => splitText(values).before],
  'substring-after': [2, 2, values => splitText(values).after],
  substring: [2, 3, substring],
  'string-length': [0, 1, (values, context) => [...textParameterOrNode(values, context)].length],
  'normalize-space': [
    0,
    1,
    (values, context) => textParameterOrNode(values, context).trim().replace(/\s+/g, ' '),
  ],
  translate: [3, 3, translate],
  floor: [1, 1, ([value]) => Math.floor(toNumber(value as Value))],
  ceiling: [1, 1, ([value]) => Math.ceil(toNumber(value as Value))],
  round: [1, 1, ([value]) => Math.round(toNumber(value as Value))],
};

function expectNodes(value: Value | undefined, name: string): readonly Node[] {
  if (value === undefined || !isNodes(value))
    throw new XPathError(`function ${name}() requires a set of nodes`);
  return value;
}

function nameOf(values: readonly Value[], context: Context): string {
  const [node] = values.length === 0 ? [context.node] : expectNodes(values[0], 'name');
  if (node?.kind === 'attribute') return node.name;
  return node?.kind === 'element' && node.element.name !== COMMENT ? node.element.name : '';
}

function splitText(values: readonly Value[]): { readonly before: string; readonly after: string } {
  const text = textParameter(values, 0);
  const index = text.indexOf(textParameter(values, 1));
  if (index < 0) return { before: '', after: '' };
  return { before: text.slice(0, index), after: text.slice(index + textParameter(values, 1).length) };
}

/** Positions count from 1; the start and the length are rounded, as XPath prescribes. */
function substring(values: readonly Value[]): string {
  const from = Math.round(toNumber(values[1] as Value));
  const length = values[2] === undefined ? Number.POSITIVE_INFINITY : Math.round(toNumber(values[2]));
  return [...textParameter(values, 0)]
    .filter((_, index) => index + 1 >= from && index + 1 < from + length)
    .join('');
}

function translate(values: readonly Value[]): string {
  const [from, to] = [[...textParameter(values, 1)], [...textParameter(values, 2)]];
  const replacements = new Map<string, string>();
  for (const [index, character] of from.entries())
    if (!replacements.has(character)) replacements.set(character, to[index] ?? '');
  return [...textParameter(values, 0)].map(character => replacements.get(character) ?? character).join('');
}
