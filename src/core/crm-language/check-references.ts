/** Checks the references between objects, which the schema does not check. */
import { describeCyclicRule, listCyclicRuleIds } from '../cib/rules/cycles.ts';
import { attribute, idOf, walk, type XmlElement } from '../xml/element.ts';
import { hasUniqueId, isReference } from './assign-ids.ts';
import {
  type CrmObject,
  getMemberIds,
  isConstraint,
  isContainer,
  isResource,
  listObjects,
} from './objects.ts';

export interface Finding {
  readonly severity: 'error' | 'warning';
  /** Id of the faulty object. */
  readonly object: string;
  readonly message: string;
}

/** Finds duplicate ids and references to objects that do not exist. */
export function checkReferences(cib: XmlElement): readonly Finding[] {
  const objects = listObjects(cib);
  const index = createIndex(objects);
  return [
    ...checkUniqueIds(objects),
    ...objects.flatMap(object => [
      ...checkMembers(object, index),
      ...checkConstraint(object, index),
      ...checkElementReferences(object, index),
    ]),
  ];
}

/** Finds the cyclic rules of `cib`. A cyclic rule of `stored` is no finding. */
export function checkRuleCycles(cib: XmlElement, stored?: XmlElement): readonly Finding[] {
  const storedIds = stored === undefined ? [] : listCyclicRuleIds(stored);
  return listCyclicRuleIds(cib)
    .filter(id => !storedIds.includes(id))
    .flatMap(id => {
      const owner = listObjects(cib).find(({ element }) =>
        [...walk(element)].some(part => idOf(part) === id),
      );
      return owner === undefined ? [] : createError(owner, describeCyclicRule(id));
    });
}

/** The ids in the configuration, by the kind of their object. */
interface IdIndex {
  readonly resources: ReadonlySet<string>;
  readonly templates: ReadonlySet<string>;
  readonly nodes: ReadonlySet<string>;
  readonly roles: ReadonlySet<string>;
  readonly tags: ReadonlySet<string>;
  readonly objects: ReadonlySet<string>;
  /** Ids of all elements, for `id-ref`. */
  readonly elements: ReadonlySet<string>;
  /** Ids of the containers of each member. */
  readonly containers: ReadonlyMap<string, readonly string[]>;
}

function createIndex(objects: readonly CrmObject[]): IdIndex {
  const collectIds = (isIncluded: (object: CrmObject) => boolean) =>
    new Set(objects.filter(isIncluded).map(object => object.id));
  const containers = new Map<string, string[]>();
  const elements = new Set<string>();
  for (const object of objects) {
    for (const id of getMemberIds(object)) containers.getOrInsert(id, []).push(object.id);
    for (const element of walk(object.element)) {
      if (!isReference(element)) elements.add(idOf(element) ?? '');
    }
  }
  return {
    resources: collectIds(object => isResource(object.kind)),
    templates: collectIds(object => object.kind === 'rsc_template'),
    nodes: collectIds(object => object.kind === 'node'),
    roles: collectIds(object => object.kind === 'role'),
    tags: collectIds(object => object.kind === 'tag'),
    objects: collectIds(() => true),
    elements,
    containers,
  };
}

const createError = (object: CrmObject, message: string): Finding => ({
  severity: 'error',
  object: object.id,
  message,
});

const createWarning = (object: CrmObject, message: string): Finding => ({
  severity: 'warning',
  object: object.id,
  message,
});

function checkUniqueIds(objects: readonly CrmObject[]): readonly Finding[] {
  const owners = new Map<string, CrmObject>();
  const findings: Finding[] = [];
  for (const object of objects) {
    for (const element of walk(object.element)) {
      const id = idOf(element);
      if (id === undefined || !hasUniqueId(element)) continue;
      const owner = owners.get(id);
      if (owner === undefined) owners.set(id, object);
      else findings.push(createError(object, `the id ${id} is already used in ${owner.id}`));
    }
  }
  return findings;
}

function checkMembers(object: CrmObject, index: IdIndex): readonly Finding[] {
  if (!isContainer(object.kind)) return [];
  const members = getMemberIds(object);
  if (members.length === 0 && object.kind !== 'bundle') {
    return [createError(object, `the ${object.kind} has no members`)];
  }
  return members.flatMap(id => {
    if (!index.resources.has(id)) return [createError(object, `resource ${id} does not exist`)];
    const otherContainers = (index.containers.get(id) ?? []).filter(container => container !== object.id);
    return otherContainers.length === 0
      ? []
      : [createError(object, `${id} is also a member of ${otherContainers.join(', ')}`)];
  });
}

const RESOURCE_ATTRIBUTES = ['rsc', 'with-rsc', 'first', 'then'];

function checkConstraint(object: CrmObject, index: IdIndex): readonly Finding[] {
  if (!isConstraint(object.kind)) return [];
  const findings: Finding[] = [];
  const checkResource = (id: string | undefined) => {
    const exists =
      id === undefined || index.resources.has(id) || index.templates.has(id) || index.tags.has(id);
    if (!exists) findings.push(createError(object, `resource ${id} does not exist`));
  };
  for (const name of RESOURCE_ATTRIBUTES) checkResource(attribute(object.element, name));
  for (const element of walk(object.element)) {
    if (element.name === 'resource_ref') checkResource(idOf(element));
  }
  const node = attribute(object.element, 'node');
  if (node !== undefined && !index.nodes.has(node) && !index.resources.has(node)) {
    findings.push(createWarning(object, `node ${node} does not exist`));
  }
  return findings;
}

function checkElementReferences(object: CrmObject, index: IdIndex): readonly Finding[] {
  const findings: Finding[] = [];
  const template = attribute(object.element, 'template');
  if (template !== undefined && !index.templates.has(template)) {
    findings.push(createError(object, `template ${template} does not exist`));
  }
  for (const element of walk(object.element)) {
    const reference = attribute(element, 'id-ref');
    if (reference !== undefined && !index.elements.has(reference)) {
      findings.push(createError(object, `no element has the id ${reference}`));
    }
    const id = idOf(element) ?? '';
    if ((element.name === 'role' || element.name === 'role_ref') && !index.roles.has(id)) {
      findings.push(createError(object, `ACL role ${id} does not exist`));
    }
    if (element.name === 'obj_ref' && !index.objects.has(id)) {
      findings.push(createError(object, `object ${id} does not exist`));
    }
    if (element.name === 'fencing-level') findings.push(...checkFencingLevel(object, element, index));
  }
  return findings;
}

function checkFencingLevel(object: CrmObject, level: XmlElement, index: IdIndex): readonly Finding[] {
  const devices = (attribute(level, 'devices') ?? '').split(',').filter(device => device !== '');
  return devices
    .filter(device => !index.resources.has(device))
    .map(device => createWarning(object, `fence device ${device} does not exist`));
}
