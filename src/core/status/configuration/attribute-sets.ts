import type { Duration, Instant } from '../../base/time.ts';
import type { IdIndex } from '../../cib/id-index.ts';
import { addNvpairs, addPlainNvpairs, hasPlainNvpairs, type NvpairSetName } from '../../cib/nvpairs.ts';
import type { RuleContext } from '../../cib/rules/context.ts';
import type { XmlElement } from '../../xml/element.ts';

/** The values that rules can test, besides the time. */
export interface RuleSubject {
  readonly nodeAttributes?: ReadonlyMap<string, string> | undefined;
  readonly parameters?: ReadonlyMap<string, string> | undefined;
  readonly meta?: RuleContext['meta'] | undefined;
  readonly agent?: RuleContext['agent'] | undefined;
  readonly operation?: { readonly name: string; readonly interval: number } | undefined;
  readonly submatches?: readonly string[] | undefined;
}

export interface RuleReader {
  readonly now: Instant;
  /** Minutes east of UTC. */
  readonly zoneOffset: number;
  readonly ids: IdIndex;
  /** Receives the next time at which the result of a rule changes. */
  readonly onNextChange: (at: Instant) => void;
}

export function createRuleContext(reader: RuleReader, subject: RuleSubject): RuleContext {
  const { now, zoneOffset } = reader;
  const context: { -readonly [K in keyof RuleContext]: RuleContext[K] } = { now, zoneOffset };
  if (subject.nodeAttributes !== undefined) context.node = subject.nodeAttributes;
  if (subject.parameters !== undefined) context.parameters = subject.parameters;
  if (subject.meta !== undefined) context.meta = subject.meta;
  if (subject.agent !== undefined) context.agent = subject.agent;
  if (subject.submatches !== undefined) context.submatches = subject.submatches;
  if (subject.operation !== undefined) {
    context.operation = { name: subject.operation.name, interval: subject.operation.interval as Duration };
  }
  return context;
}

/**
 * Adds the attributes of an element's sets to `attributes`, if the sets have no rule or their rule is true. Existing
 * attributes stay. The set with the id `firstSetId` comes first, then the others, highest score first.
 */
export function readAttributeSets(
  reader: RuleReader,
  parent: XmlElement | undefined,
  setName: NvpairSetName,
  attributes: Map<string, string>,
  subject: RuleSubject = {},
  firstSetId?: string,
): void {
  if (parent === undefined || addPlainNvpairs(attributes, parent, setName)) return;
  const nextChange = addNvpairs(attributes, parent, {
    setName,
    context: createRuleContext(reader, subject),
    ids: reader.ids,
    ...(firstSetId === undefined ? {} : { firstSetId }),
  });
  if (nextChange !== undefined) reader.onNextChange(nextChange);
}

/** An element that inherits attributes from its parents: a resource, or as much of it as attributes depend on. */
export interface InheritingElement {
  readonly xml: XmlElement;
  readonly parent?: InheritingElement | undefined;
}

/** Reads the parameters (instance attributes) of a resource on a node. Without a node, rules on its attributes are false. */
export function readParameters(
  { rules }: { readonly rules: RuleReader },
  resource: InheritingElement,
  node: { readonly attributes: ReadonlyMap<string, string> } | undefined,
): Map<string, string> {
  const parameters = new Map<string, string>();
  const subject = node === undefined ? {} : { nodeAttributes: node.attributes };
  for (let current: InheritingElement | undefined = resource; current !== undefined; current = current.parent)
    readAttributeSets(rules, current.xml, 'instance_attributes', parameters, subject);
  return parameters;
}

/** Whether the parameters of a resource contain neither rules nor references, so they are the same on all nodes. */
export function hasConstantParameters(resource: InheritingElement): boolean {
  for (let current: InheritingElement | undefined = resource; current !== undefined; current = current.parent)
    if (!hasPlainNvpairs(current.xml, 'instance_attributes')) return false;
  return true;
}
