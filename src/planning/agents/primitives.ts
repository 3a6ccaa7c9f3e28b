/** The primitives of a configuration with everything that they inherit, whatever the node and the time. */
import { sectionOf } from '../../core/cib/sections.ts';
import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import type { AgentReference } from '../../core/daemons/contract.ts';
import { UNTYPED_STOP_TIMEOUT } from '../../core/model/interval.ts';
import { expandTemplate } from '../../core/status/configuration/templates.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../core/xml/element.ts';

type NamedValue = readonly [name: string, value: string];

export interface Primitive {
  readonly id: string;
  readonly agent: AgentReference;
  /** Names of the parameters of the primitive and its template. */
  readonly parameters: readonly string[];
  /** Names of the parameters of its group, clone or bundle, which can be meant for other members. */
  readonly inheritedParameters: readonly string[];
  /** All values that these parameters can have, with their names. */
  readonly values: readonly NamedValue[];
  readonly operations: readonly XmlElement[];
  /** That of `op_defaults`. */
  readonly defaultTimeout: string | undefined;
}

export const getName = (element: XmlElement): string => attribute(element, 'name') ?? '';

export const DEFAULT_TIMEOUT = '20s';

export function listPrimitives(cib: XmlElement): readonly Primitive[] {
  const resources = sectionOf(cib, 'resources');
  const defaults = sectionOf(cib, 'op_defaults');
  const defaultTimeout = defaults && getAttributeValue(defaults, 'meta_attributes', 'timeout');
  const listEntries = createSetReader(sectionOf(cib, 'configuration') ?? cib);
  const visit = (parent: XmlElement, inherited: readonly NamedValue[]): readonly Primitive[] => {
    const resource = expandTemplate(parent, resources);
    if (resource === undefined) return [];
    const pairs = listEntries(resource, 'instance_attributes');
    const values = [
      ...inherited,
      ...pairs.map((pair): NamedValue => [getName(pair), attribute(pair, 'value') ?? '']),
    ];
    if (parent.name !== 'primitive') return parent.children.flatMap(member => visit(member, values));
    const operations = listEntries(resource, 'operations');
    const id = idOf(parent) ?? '';
    const names = { parameters: pairs.map(getName), inheritedParameters: inherited.map(([name]) => name) };
    return [{ id, agent: readAgent(resource), ...names, values, operations, defaultTimeout }];
  };
  return resources === undefined ? [] : visit(resources, []);
}

/** The returned function lists the pairs or operations in the sets of a resource, and follows `id-ref`. */
function createSetReader(
  configuration: XmlElement,
): (resource: XmlElement, tag: string) => readonly XmlElement[] {
  const byId = new Map([...walk(configuration)].map(element => [idOf(element), element]));
  const resolve = (element: XmlElement) =>
    getName(element) === '' ? (byId.get(attribute(element, 'id-ref') ?? '') ?? element) : element;
  return (resource, tag) =>
    childrenNamed(resource, tag)
      .flatMap(set => resolve(set).children.map(resolve))
      .filter(entry => getName(entry) !== '');
}

function readAgent(resource: XmlElement): AgentReference {
  const provider = attribute(resource, 'provider');
  return {
    standard: attribute(resource, 'class') ?? '',
    type: attribute(resource, 'type') ?? '',
    ...(provider === undefined ? {} : { provider }),
  };
}

/** It ignores the tickets, below which a stop has less time: `short-stops.ts` judges those. */
export function getTimeout({ defaultTimeout }: Primitive, operation: XmlElement): string {
  const own = attribute(operation, 'timeout') ?? getAttributeValue(operation, 'meta_attributes', 'timeout');
  const builtIn = getName(operation) === 'stop' ? `${UNTYPED_STOP_TIMEOUT / 1000}s` : DEFAULT_TIMEOUT;
  return own ?? defaultTimeout ?? builtIn;
}
