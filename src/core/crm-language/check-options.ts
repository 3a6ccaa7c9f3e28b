import { findOption, isValidOptionValue } from '../model/options/registry.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import type { Finding } from './check-references.ts';
import { type CrmObject, DEFAULT_SET_IDS, isResource } from './objects.ts';

/** Warns about unknown names and invalid values of cluster properties and meta attributes. */
export function checkOptions(objects: readonly CrmObject[]): readonly Finding[] {
  return objects.flatMap(object => {
    if (object.kind === 'property') {
      // Agents store their own values in other sets.
      return object.id === DEFAULT_SET_IDS.property
        ? checkAttributeSet(object, object.element, 'cluster')
        : [];
    }
    if (object.kind === 'rsc_defaults') return checkAttributeSet(object, object.element, 'resource');
    if (!isResource(object.kind) && object.kind !== 'rsc_template') return [];
    const sets = object.element.children.filter(({ name }) => name === 'meta_attributes');
    return sets.flatMap(set => checkAttributeSet(object, set, 'resource'));
  });
}

function checkAttributeSet(
  object: CrmObject,
  set: XmlElement,
  scope: 'cluster' | 'resource',
): readonly Finding[] {
  const findings: Finding[] = [];
  const addWarning = (message: string) => findings.push({ severity: 'warning', object: object.id, message });
  for (const nvpair of set.children) {
    const name = nvpair.name === 'nvpair' ? attribute(nvpair, 'name') : undefined;
    const value = attribute(nvpair, 'value');
    if (name === undefined) continue;
    const option = findOption(scope, name);
    if (option === undefined) {
      addWarning(`unknown ${scope === 'cluster' ? 'cluster property' : 'meta attribute'} ${name}`);
    } else if (value !== undefined && !isValidOptionValue(option, value)) {
      const expected = option.values === undefined ? option.type : `one of ${option.values.join(', ')}`;
      addWarning(`invalid value ${name}="${value}"; expected ${expected}`);
    }
  }
  return findings;
}
