import { compareText } from '../../base/text.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import { type RuleContext, type RuleResult, ruleResult, satisfiedIf } from './context.ts';

type Comparison = 'string' | 'integer' | 'number' | 'version';

/** Evaluates an `expression` element, which compares a node attribute with a value. */
export function evaluateAttributeExpression(expression: XmlElement, context: RuleContext): RuleResult {
  const name = attribute(expression, 'attribute');
  const operation = attribute(expression, 'operation')?.toLowerCase();
  if (name === undefined || operation === undefined) return ruleResult('invalid');
  const actualValue = context.node?.get(expandSubmatches(name, context.submatches));
  if (operation === 'defined') return satisfiedIf(actualValue !== undefined);
  if (operation === 'not_defined') return satisfiedIf(actualValue === undefined);
  const reference = readReference(expression, context);
  if (reference === 'invalid') return ruleResult('invalid');
  const comparison = selectComparison(attribute(expression, 'type'), operation, actualValue, reference.value);
  if (comparison === undefined) return ruleResult('invalid');
  const order = compareValues(actualValue, reference.value, comparison);
  const areBothDefined = actualValue !== undefined && reference.value !== undefined;
  switch (operation) {
    case 'eq':
      return satisfiedIf(order === 0);
    case 'ne':
      return satisfiedIf(order !== 0);
    case 'lt':
      return satisfiedIf(areBothDefined && order < 0);
    case 'lte':
      return satisfiedIf(areBothDefined && order <= 0);
    case 'gt':
      return satisfiedIf(areBothDefined && order > 0);
    case 'gte':
      return satisfiedIf(areBothDefined && order >= 0);
    default:
      return ruleResult('invalid');
  }
}

/** Replaces `%1` to `%9` by the submatches of the constraint's `rsc-pattern`; `%0` and missing ones by nothing. */
function expandSubmatches(text: string, submatches: readonly string[] | undefined): string {
  if (submatches === undefined || !text.includes('%')) return text;
  return text.replace(/%(\d)/g, (_, digit: string) =>
    digit === '0' ? '' : (submatches[Number(digit)] ?? ''),
  );
}

function readReference(
  expression: XmlElement,
  context: RuleContext,
): { readonly value: string | undefined } | 'invalid' {
  const value = attribute(expression, 'value');
  switch (attribute(expression, 'value-source')?.toLowerCase() ?? 'literal') {
    case 'literal':
      return { value };
    case 'param':
      return { value: value === undefined ? undefined : context.parameters?.get(value) };
    case 'meta':
      return { value: value === undefined ? undefined : context.meta?.get(value) };
    default:
      return 'invalid';
  }
}

function selectComparison(
  type: string | undefined,
  operation: string,
  actual: string | undefined,
  reference: string | undefined,
): Comparison | undefined {
  switch (type?.toLowerCase()) {
    case 'string':
      return 'string';
    case 'integer':
      return 'integer';
    case 'number':
      return 'number';
    case 'version':
      return 'version';
    case undefined:
    case 'auto':
      if (operation === 'eq' || operation === 'ne') return 'string';
      return actual?.includes('.') || reference?.includes('.') ? 'number' : 'integer';
    default:
      return undefined;
  }
}

/** Returns a negative or positive number or 0. Undefined sorts first. Invalid numbers are compared as text. */
function compareValues(left: string | undefined, right: string | undefined, comparison: Comparison): number {
  if (left === undefined || right === undefined) {
    return left === right ? 0 : left === undefined ? -1 : 1;
  }
  switch (comparison) {
    case 'string':
      return compareText(left.toLowerCase(), right.toLowerCase());
    case 'integer':
      return compareNumbers(left, right, /^\s*([+-]?\d+)/);
    case 'number':
      return compareNumbers(left, right, /^\s*([+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)/i);
    case 'version':
      return compareVersions(left, right);
  }
}

function compareNumbers(left: string, right: string, pattern: RegExp): number {
  const leftNumber = pattern.exec(left)?.[1];
  const rightNumber = pattern.exec(right)?.[1];
  if (leftNumber === undefined || rightNumber === undefined)
    return compareText(left.toLowerCase(), right.toLowerCase());
  return Math.sign(Number(leftNumber) - Number(rightNumber));
}

function compareVersions(left: string, right: string): number {
  const leftSegments = left.split('.');
  const rightSegments = right.split('.');
  for (let i = 0; i < Math.max(leftSegments.length, rightSegments.length); i += 1) {
    const difference = parseSegment(leftSegments[i]) - parseSegment(rightSegments[i]);
    if (difference !== 0) return Math.sign(difference);
  }
  return 0;
}

/** A missing segment is lower than 0. */
const parseSegment = (text: string | undefined): number =>
  text === undefined ? -1 : Number(/^\d+/.exec(text)?.[0] ?? 0);
