/** The time at which the dates in the rule of a location constraint stop matching. */
import { type Instant, instant } from '../../base/time.ts';
import { evaluateRule } from '../../cib/rules/rule.ts';
import type { ClusterStatus } from '../../status/cluster-status.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import type { Node } from '../model/node.ts';
import type { RuleEnd } from './reason.ts';
import { listDescendants } from './rule-values.ts';

const MINUTE_MS = 60_000;
/** More than a week in hours. */
const MAX_STEPS = 200;

function listParts({ rules: { ids } }: ClusterStatus, id: string): readonly XmlElement[] {
  const root = ids?.get(id);
  return root === undefined ? [] : listDescendants(root, ids);
}

export const hasDateRule = (status: ClusterStatus, id: string): boolean =>
  listParts(status, id).some(({ name }) => name === 'date_expression');

/** Nothing if the end is far away, or if the rule also reads the resource. A `date_spec` has no next change, so the search tries each hour or minute. */
export function findRuleEnd(id: string, { cluster: { status }, attributes }: Node): RuleEnd | undefined {
  const parts = listParts(status, id);
  const [rule] = parts;
  const specs = parts.filter(({ name }) => name === 'date_spec');
  if (rule?.name !== 'rule' || specs.some(spec => attribute(spec, 'seconds'))) return undefined;
  if (parts.some(part => attribute(part, 'value-source') || attribute(part, 'attribute')?.includes('%')))
    return undefined;
  const stepMs = specs.some(spec => attribute(spec, 'minutes')) ? MINUTE_MS : 60 * MINUTE_MS;
  let time: Instant = status.now;
  for (let i = 0; i < MAX_STEPS; i += 1) {
    const zoneOffset = status.timeZone(time);
    const result = evaluateRule(rule, { now: time, zoneOffset, node: attributes }, status.rules.ids);
    if (result.status !== 'satisfied') return { time, zoneOffset, awaitsRecheck: specs.length > 0 };
    const nextStep =
      specs.length === 0 ? Infinity : time + stepMs - ((time + zoneOffset * MINUTE_MS) % stepMs);
    const next = Math.min(nextStep, result.nextChange ?? Infinity);
    if (next === Infinity) return undefined;
    time = instant(next);
  }
  return undefined;
}
