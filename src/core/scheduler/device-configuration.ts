/** The part of a CIB that decides where its fence devices may be used. Each node places them after each change of the configuration. */
import { memoize } from '../base/memoize.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { attribute, child, idOf, walk, withChildren, type XmlElement } from '../xml/element.ts';

const WHOLE_SECTIONS: ReadonlySet<string> = new Set(['crm_config', 'nodes', 'rsc_defaults', 'op_defaults']);

const isReference = ({ name }: XmlElement): boolean => name === 'resource_ref' || name === 'obj_ref';

const listIds = (object: XmlElement): readonly string[] =>
  [...walk(object)].flatMap(xml => (isReference(xml) ? [] : (idOf(xml) ?? [])));

const listReferences = memoize((object: XmlElement): readonly string[] =>
  [...walk(object)].flatMap(xml =>
    (isReference(xml) ? ['id'] : ['id-ref', 'rsc', 'template']).flatMap(name => attribute(xml, name) ?? []),
  ),
);

const hasFenceAgent = memoize((resource: XmlElement): boolean =>
  [...walk(resource)].some(xml => attribute(xml, 'class')?.toLowerCase() === 'stonith'),
);

function createReferenceTest(targets: readonly XmlElement[]): (object: XmlElement) => boolean {
  const ids = new Set(targets.flatMap(listIds));
  return object => listReferences(object).some(id => ids.has(id) || ids.has(stripInstanceNumber(id)));
}

const mayNameAnyResource = (constraint: XmlElement): boolean =>
  attribute(constraint, 'rsc-pattern') !== undefined ||
  constraint.children.some(set => set.name === 'resource_set' && attribute(set, 'id-ref') !== undefined);

function selectObjects(configuration: XmlElement): ReadonlyMap<string, readonly XmlElement[]> {
  const list = (section: string) => child(configuration, section)?.children ?? [];
  const usesDevice = createReferenceTest(list('resources').filter(hasFenceAgent));
  const resources = list('resources').filter(resource => hasFenceAgent(resource) || usesDevice(resource));
  const tags = list('tags').filter(createReferenceTest(resources));
  const namesDevice = createReferenceTest([...resources, ...tags]);
  const constraints = list('constraints').filter(
    constraint =>
      (constraint.name === 'rsc_location' || constraint.name === 'rsc_ticket') &&
      (namesDevice(constraint) || mayNameAnyResource(constraint)),
  );
  return new Map(Object.entries({ resources, tags, constraints }));
}

/** Keeps the whole configuration if the part for the devices refers to anything else: by an `id-ref`, a template, a tag or a set. */
export function selectDeviceConfiguration(cib: XmlElement): XmlElement {
  const configuration = child(cib, 'configuration');
  if (configuration === undefined) return cib;
  const objects = selectObjects(configuration);
  const part = withChildren(
    configuration,
    configuration.children.map(section =>
      WHOLE_SECTIONS.has(section.name) ? section : withChildren(section, objects.get(section.name) ?? []),
    ),
  );
  const ids = new Set(listIds(part));
  return withChildren(cib, [listReferences(part).every(id => ids.has(id)) ? part : configuration]);
}
