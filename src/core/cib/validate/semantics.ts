import { lookUp } from '../../base/table.ts';
import { parseBoolean } from '../../model/boolean.ts';
import { findOption, isValidOptionValue } from '../../model/options/registry.ts';
import { listOptionNames } from '../../model/options/renamed-options.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../xml/element.ts';
import { describeInvalidPatterns } from '../fencing-levels.ts';
import { type IdIndex, idIndexOf } from '../id-index.ts';
import { describeCyclicRule, listCyclicRuleIds } from '../rules/cycles.ts';
import { sectionOf } from '../sections.ts';
import { findIgnoredDemotion } from './ignored-demotion.ts';

/** A mistake in a configuration that is valid according to the schema. */
export interface Finding {
  readonly level: 'error' | 'warning';
  readonly message: string;
  /** Id of the element with the mistake. */
  readonly element?: string;
  readonly line?: number;
}

/**
 * Checks for invalid option values and roles, constraints on missing resources, and missing fence devices. Only
 * `crm_verify` reports the findings; the cluster accepts such a configuration.
 */
export const checkSemantics = (cib: XmlElement): readonly Finding[] => [
  ...checkOptions(cib),
  ...checkFencing(cib),
  ...describeInvalidPatterns(cib).map(([level, message]) => createFinding(level, message)),
  ...checkTargetRoles(cib),
  ...checkConstraints(cib),
  ...checkDemotions(cib),
  ...checkIdReferences(cib),
  ...listCyclicRuleIds(cib).map(
    (id): Finding => ({ level: 'error', message: describeCyclicRule(id), element: id }),
  ),
];

const createFinding = (element: XmlElement, message: string): Finding => {
  const id = idOf(element);
  return {
    level: 'error',
    message,
    ...(id === undefined ? {} : { element: id }),
    ...(element.line === undefined ? {} : { line: element.line }),
  };
};

const clusterOptionPairs = (cib: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(cib, 'crm_config') ?? cib, 'cluster_property_set').flatMap(set =>
    childrenNamed(set, 'nvpair'),
  );

function checkOptions(cib: XmlElement): readonly Finding[] {
  return clusterOptionPairs(cib).flatMap(pair => {
    const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value')];
    const option = findOption('cluster', name);
    if (option === undefined || value === undefined || isValidOptionValue(option, value)) return [];
    const message = `Using default value for cluster option '${name}' because '${value}' is invalid`;
    return [createFinding(pair, message)];
  });
}

const checkDemotions = (cib: XmlElement): readonly Finding[] =>
  [...walk(sectionOf(cib, 'configuration') ?? cib)].flatMap(element =>
    childrenNamed(element, 'operations')
      .flatMap(findIgnoredDemotion)
      .map(problem => ({
        ...createFinding(element, `${element.name} ${idOf(element)}: ${problem}`),
        level: 'warning',
      })),
  );

function checkIdReferences(cib: XmlElement): readonly Finding[] {
  const ids = idIndexOf(cib);
  return [...walk(sectionOf(cib, 'configuration') ?? cib)].flatMap(element => {
    const reference = attribute(element, 'id-ref');
    const target = reference === undefined ? undefined : ids.get(reference);
    if (target === undefined || target.name === element.name) return [];
    return createFinding(element, `id-ref of ${element.name} refers to a ${target.name}, "${reference}"`);
  });
}

const RESOURCE_ELEMENTS: ReadonlySet<string> = new Set(['primitive', 'group', 'clone', 'master', 'bundle']);

function* resourcesOf(cib: XmlElement): Generator<XmlElement> {
  const section = sectionOf(cib, 'resources');
  if (section === undefined) return;
  for (const element of walk(section)) if (RESOURCE_ELEMENTS.has(element.name)) yield element;
}

/** Returns the standard (`class`) of a primitive's agent, which can be defined in its template. */
function standardOf(primitive: XmlElement, ids: IdIndex): string | undefined {
  const template = ids.get(attribute(primitive, 'template') ?? '');
  return attribute(primitive, 'class') ?? (template && attribute(template, 'class'));
}

function checkFencing(cib: XmlElement): readonly Finding[] {
  const resources = [...resourcesOf(cib)];
  const [fencingSwitches = []] = listOptionNames('cluster_property_set', 'fencing-enabled')
    .map(name => clusterOptionPairs(cib).filter(pair => attribute(pair, 'name') === name))
    .filter(pairs => pairs.length > 0);
  const isFencingDisabled = fencingSwitches.some(
    pair => parseBoolean(attribute(pair, 'value') ?? '') === false,
  );
  const ids = idIndexOf(cib);
  const hasDevice = resources.some(resource => standardOf(resource, ids) === 'stonith');
  if (isFencingDisabled || hasDevice || resources.length === 0) return [];
  return [
    'Resource start-up disabled since no STONITH resources have been defined',
    'Either configure some or disable STONITH with the stonith-enabled option',
    'NOTE: Clusters with shared data need STONITH to ensure data integrity',
  ].map(message => ({ level: 'error', message }));
}

const ROLES: ReadonlySet<string> = new Set([
  'started',
  'stopped',
  'slave',
  'unpromoted',
  'master',
  'promoted',
]);
const PROMOTABLE_ROLES: ReadonlySet<string> = new Set(['slave', 'unpromoted', 'master', 'promoted']);

function checkTargetRoles(cib: XmlElement): readonly Finding[] {
  const findings: Finding[] = [];
  const visit = (resource: XmlElement, isPromotable: boolean): void => {
    const canBePromoted = isPromotable || resource.name === 'bundle' || isPromotableClone(resource);
    for (const pair of metaPairs(resource, 'target-role')) {
      const value = attribute(pair, 'value') ?? '';
      const role = value.toLowerCase();
      const prefix = `Ignoring 'target-role' for ${idOf(resource)} because '${value}'`;
      if (!ROLES.has(role)) findings.push(createFinding(pair, `${prefix} is not valid`));
      else if (PROMOTABLE_ROLES.has(role) && !canBePromoted) {
        findings.push(createFinding(pair, `${prefix} only makes sense for promotable clones`));
      }
    }
    for (const below of resource.children) if (RESOURCE_ELEMENTS.has(below.name)) visit(below, canBePromoted);
  };
  for (const child of sectionOf(cib, 'resources')?.children ?? [])
    if (RESOURCE_ELEMENTS.has(child.name)) visit(child, false);
  return findings;
}

const metaPairs = (resource: XmlElement, name: string): readonly XmlElement[] =>
  childrenNamed(resource, 'meta_attributes')
    .flatMap(set => childrenNamed(set, 'nvpair'))
    .filter(pair => attribute(pair, 'name') === name);

const isPromotableClone = (resource: XmlElement): boolean =>
  resource.name === 'master' ||
  metaPairs(resource, 'promotable').some(pair => parseBoolean(attribute(pair, 'value') ?? '') === true);

const RESOURCE_ATTRIBUTES: Readonly<Record<string, readonly string[]>> = {
  rsc_location: ['rsc'],
  rsc_colocation: ['rsc', 'with-rsc'],
  rsc_order: ['first', 'then'],
  rsc_ticket: ['rsc'],
};

function checkConstraints(cib: XmlElement): readonly Finding[] {
  const ids = idIndexOf(cib);
  const isResourceOrTag = (id: string): boolean => {
    const name = ids.get(id)?.name ?? '';
    return RESOURCE_ELEMENTS.has(name) || name === 'template' || name === 'tag';
  };
  return (sectionOf(cib, 'constraints')?.children ?? []).flatMap(constraint => {
    const attributeIds = (lookUp(RESOURCE_ATTRIBUTES, constraint.name) ?? []).map(name =>
      attribute(constraint, name),
    );
    const setMemberIds = childrenNamed(constraint, 'resource_set').flatMap(set =>
      childrenNamed(set, 'resource_ref').map(idOf),
    );
    return [...attributeIds, ...setMemberIds].flatMap(id =>
      id === undefined || isResourceOrTag(id)
        ? []
        : [
            createFinding(
              constraint,
              `Ignoring constraint '${idOf(constraint)}' because '${id}' is not a valid resource or tag`,
            ),
          ],
    );
  });
}
