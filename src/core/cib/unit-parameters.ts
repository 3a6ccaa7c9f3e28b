/** The parameters of the primitives that can be systemd units. Rules are ignored, so a name has each value that any node can get. */
import { mayBeUnit } from '../model/known-agents.ts';
import { isVariableParameter } from '../model/unit-variables.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../xml/element.ts';
import { listResolved } from './constraint-subjects.ts';
import { findResourcePart } from './resource-index.ts';
import { readAgent } from './resource-meta.ts';
import { sectionOf } from './sections.ts';

export type Parameter = readonly [name: string, value: string];

export interface UnitParameters {
  readonly id: string;
  /** The type of its agent. */
  readonly unit: string;
  /** Those of the primitive and of its template. */
  readonly parameters: readonly Parameter[];
  /** The parameters `env-NAME`, also those of its group and clone. */
  readonly variables: readonly Parameter[];
}

const PARENTS = ['group', 'clone', 'master', 'bundle'];

const listParameters = (cib: XmlElement, owner: XmlElement): readonly Parameter[] =>
  childrenNamed(owner, 'instance_attributes')
    .flatMap(set => listResolved(cib, set))
    .filter(({ name }) => name === 'nvpair')
    .map(pair => [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? '']);

function listUnitsIn(
  cib: XmlElement,
  resource: XmlElement,
  parents: readonly XmlElement[],
): readonly UnitParameters[] {
  if (PARENTS.includes(resource.name))
    return resource.children.flatMap(member => listUnitsIn(cib, member, [resource, ...parents]));
  if (resource.name !== 'primitive') return [];

  const template = findResourcePart(cib, attribute(resource, 'template'))?.xml;
  const agent = readAgent(template ?? resource);
  if (agent === undefined || !mayBeUnit(agent)) return [];

  const parameters = [resource, template ?? []].flat().flatMap(owner => listParameters(cib, owner));
  const inherited = parents.flatMap(parent => listParameters(cib, parent));
  const variables = [...parameters, ...inherited].filter(([name]) => isVariableParameter(name));
  return [{ id: idOf(resource) ?? '', unit: agent.type, parameters, variables }];
}

export const listUnitParameters = (cib: XmlElement): readonly UnitParameters[] =>
  sectionOf(cib, 'resources')?.children.flatMap(top => listUnitsIn(cib, top, [])) ?? [];

export const findUnitParameters = (cib: XmlElement, id: string): UnitParameters | undefined =>
  listUnitParameters(cib).find(unit => unit.id === id);
