import { earliest, type Instant } from '../../base/time.ts';
import { parseInterval } from '../../model/interval.ts';
import { attribute, childrenNamed, type XmlElement } from '../../xml/element.ts';
import { type IdIndex, resolveReference } from '../id-index.ts';
import { evaluateAttributeExpression } from './attribute-expression.ts';
import { type RuleContext, type RuleResult, type RuleStatus, ruleResult, satisfiedIf } from './context.ts';
import { refersToItself } from './cycles.ts';
import { evaluateDateExpression } from './date-expression.ts';

const CONDITIONS = new Set(['rule', 'expression', 'date_expression', 'rsc_expression', 'op_expression']);

/**
 * Evaluates a `rule` element. A rule without conditions is satisfied. Conditions that cannot affect the result are
 * skipped, also for `nextChange`. `ids` resolves references to rules. A rule that refers to itself is never satisfied.
 */
export function evaluateRule(rule: XmlElement, context: RuleContext, ids?: IdIndex): RuleResult {
  const resolved = resolveReference(rule, ids);
  if (refersToItself(resolved, ids)) return ruleResult('invalid');

  const isOr = attribute(resolved, 'boolean-op')?.toLowerCase() === 'or';
  let status: RuleStatus = 'satisfied';
  let nextChange: Instant | undefined;
  for (const condition of resolved.children) {
    if (!CONDITIONS.has(condition.name)) continue;
    const conditionResult = evaluateCondition(condition, context, ids);
    nextChange = earliest(nextChange, conditionResult.nextChange);
    status = conditionResult.status;
    if ((status === 'satisfied') === isOr) break;
  }
  return ruleResult(status, nextChange);
}

/** Evaluates the rules of an attribute set. It is satisfied if any of its rules is satisfied or if it has no rules. */
export function evaluateRules(parent: XmlElement, context: RuleContext, ids?: IdIndex): RuleResult {
  const rules = childrenNamed(parent, 'rule');
  let status: RuleStatus = 'satisfied';
  let nextChange: Instant | undefined;
  for (const rule of rules) {
    const result = evaluateRule(rule, context, ids);
    nextChange = earliest(nextChange, result.nextChange);
    status = result.status;
    if (status === 'satisfied') break;
  }
  return ruleResult(status, nextChange);
}

function evaluateCondition(
  condition: XmlElement,
  context: RuleContext,
  ids: IdIndex | undefined,
): RuleResult {
  switch (condition.name) {
    case 'rule':
      return evaluateRule(condition, context, ids);
    case 'date_expression':
      return evaluateDateExpression(condition, context);
    case 'rsc_expression':
      return evaluateResourceExpression(condition, context);
    case 'op_expression':
      return evaluateOperationExpression(condition, context);
    default:
      return evaluateAttributeExpression(condition, context);
  }
}

function evaluateResourceExpression(expression: XmlElement, { agent }: RuleContext): RuleResult {
  if (agent === undefined) return satisfiedIf(false);
  const matches = (name: string, value: string | undefined) => {
    const expected = attribute(expression, name);
    return expected === undefined || expected === value;
  };
  return satisfiedIf(
    matches('class', agent.standard) && matches('provider', agent.provider) && matches('type', agent.type),
  );
}

function evaluateOperationExpression(expression: XmlElement, { operation }: RuleContext): RuleResult {
  const name = attribute(expression, 'name');
  if (name === undefined) return ruleResult('invalid');
  if (operation === undefined || name !== operation.name) return satisfiedIf(false);
  const text = attribute(expression, 'interval');
  if (text === undefined) return satisfiedIf(true);
  const interval = parseInterval(text);
  return interval === undefined ? ruleResult('invalid') : satisfiedIf(interval === operation.interval);
}
