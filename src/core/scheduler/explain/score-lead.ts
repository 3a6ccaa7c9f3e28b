/** Explains the lead of one node over another by the parts in which their scores differ. */
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';
import type { Inquiry } from './inquiry.ts';
import { explainAddend, explainConnectionTest } from './obstacles.ts';
import { getPrimitives } from './plan-queries.ts';
import { distinctReasons, type Reason } from './reason.ts';
import { findPartner, getAddends, type ScoreAddend } from './score-reasons.ts';

/** Without an `other`, each positive part counts. */
interface Rivals {
  readonly node: Node;
  readonly other: Node | undefined;
}

/** A positive part of the node's score, or a negative one of the other's. */
interface Lead {
  readonly addend: ScoreAddend;
  readonly on: Node;
  readonly size: number;
}

/** The largest difference comes first. */
function listLeads(resource: Resource, { node, other }: Rivals): readonly Lead[] {
  const [own, others] = [getAddends(resource, node), other === undefined ? [] : getAddends(resource, other)];
  const sizes = new Map<ScoreAddend['origin'], number>();
  for (const { origin, value } of own) sizes.set(origin, (sizes.get(origin) ?? 0) + value);
  for (const { origin, value } of others) sizes.set(origin, (sizes.get(origin) ?? 0) - value);
  return [
    ...own.flatMap(addend => (addend.value > 0 ? { addend, on: node } : [])),
    ...others.flatMap(addend => (addend.value < 0 ? { addend, on: other ?? node } : [])),
  ]
    .map(part => ({ ...part, size: sizes.get(part.addend.origin) ?? 0 }))
    .filter(({ size }) => size > 0)
    .sort((left, right) => right.size - left.size);
}

export function explainLead(inquiry: Inquiry, resource: Resource, rivals: Rivals): readonly Reason[] {
  return distinctReasons(
    listLeads(resource, rivals).flatMap(lead => {
      const { origin, value } = lead.addend;
      const reasons = explainPart(inquiry, resource, lead, rivals);
      if (typeof origin === 'string' || origin.kind !== 'colocation' || value < 0) return reasons;
      const { partner, isDependent } = findPartner(origin, resource);
      const because = isDependent ? [] : explainOwnLead(inquiry, partner, rivals);
      if (because.length === 0) return reasons;
      // The preferences of its members are those of the group.
      return origin.constraint === undefined ? because : reasons.map(reason => ({ ...reason, because }));
    }),
  );
}

/** The preferences that a dependent resource adds. Those of its own dependents are further parts of the same score. */
function explainOwnLead(inquiry: Inquiry, dependent: Resource, rivals: Rivals): readonly Reason[] {
  const [first] =
    dependent.kind === 'primitive' || dependent.kind === 'group' ? getPrimitives(dependent) : [];
  if (first === undefined) return [];
  return listLeads(first, rivals)
    .filter(
      ({ addend: { origin } }) =>
        origin === 'stickiness' || (typeof origin !== 'string' && origin.kind !== 'colocation'),
    )
    .flatMap(lead => explainPart(inquiry, first, lead, rivals));
}

function explainPart(
  inquiry: Inquiry,
  resource: Resource,
  { addend, on }: Lead,
  { other }: Rivals,
): readonly Reason[] {
  const reasons = explainAddend(inquiry, { resource, node: on }, addend);
  return other === undefined || on === other
    ? reasons
    : [...lostConnectionReasons(inquiry, reasons, other), ...reasons];
}

/** A rule on the connectivity prefers one node only because the test fails on the `other`. */
const lostConnectionReasons = (
  inquiry: Inquiry,
  preferences: readonly Reason[],
  other: Node,
): readonly Reason[] =>
  preferences
    .flatMap(reason => (reason.kind === 'location' ? reason.values : []))
    .filter(({ name, value }) => other.attributes.has(name) && other.attributes.get(name) !== value)
    .flatMap(({ name }) => explainConnectionTest(inquiry, other, { name, value: other.attributes.get(name) }))
    .filter(reason => reason.kind === 'connection-test' && reason.isRunning)
    // The repair only makes the nodes equal again.
    .map(reason => ({ ...reason, undo: [] }));
