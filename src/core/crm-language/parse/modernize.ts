/** Converts outdated terms of crm syntax (`ms`, `Master`, `master-max`), which Pacemaker 3 has removed or deprecated. */
import { lookUp } from '../../base/table.ts';
import { attribute, attributePairs, element, withAttribute, type XmlElement } from '../../xml/element.ts';

const ROLES: Readonly<Record<string, string>> = { Master: 'Promoted', Slave: 'Unpromoted' };
const ROLE_ATTRIBUTES = ['role', 'rsc-role', 'with-rsc-role'];
const META_ATTRIBUTES: Readonly<Record<string, string>> = {
  'master-max': 'promoted-max',
  'master-node-max': 'promoted-node-max',
};

/** Whether the CIB uses schema 4.0 or newer. */
export function hasModernSchema(cib: XmlElement): boolean {
  const major = /^pacemaker-(\d+)/.exec(attribute(cib, 'validate-with') ?? '')?.[1];
  return major !== undefined && Number(major) >= 4;
}

export function modernizeElement(element: XmlElement): XmlElement {
  const children = element.children.map(modernizeElement);
  const isUnchanged = children.every((child, index) => child === element.children[index]);
  const modernized = modernizeRoles(isUnchanged ? element : { ...element, children });
  if (element.name === 'nvpair') return modernizeNvpair(modernized);
  return element.name === 'master' ? convertToClone(modernized) : modernized;
}

function modernizeRoles(element: XmlElement): XmlElement {
  let modernized = element;
  for (const [name, value] of attributePairs(element)) {
    const role = ROLE_ATTRIBUTES.includes(name) ? lookUp(ROLES, value) : undefined;
    if (role !== undefined) modernized = withAttribute(modernized, name, role);
  }
  return modernized;
}

function modernizeNvpair(nvpair: XmlElement): XmlElement {
  const name = attribute(nvpair, 'name') ?? '';
  const role = name === 'target-role' ? lookUp(ROLES, attribute(nvpair, 'value') ?? '') : undefined;
  if (role !== undefined) return withAttribute(nvpair, 'value', role);
  const newName = lookUp(META_ATTRIBUTES, name);
  return newName === undefined ? nvpair : withAttribute(nvpair, 'name', newName);
}

/** Converts a `master` element to a clone with `promotable=true`. */
function convertToClone(master: XmlElement): XmlElement {
  const promotable = element('nvpair', { name: 'promotable', value: true });
  const index = master.children.findIndex(child => child.name === 'meta_attributes' && isPlainSet(child));
  const set = master.children[index];
  if (set === undefined) {
    const newSet = element('meta_attributes', {}, [promotable]);
    return { ...master, name: 'clone', children: [newSet, ...master.children] };
  }
  const isSet = set.children.some(child => attribute(child, 'name') === 'promotable');
  const changedSet = isSet ? set : { ...set, children: [promotable, ...set.children] };
  return { ...master, name: 'clone', children: master.children.with(index, changedSet) };
}

/** Whether the set has its own values and always applies. */
const isPlainSet = (set: XmlElement): boolean =>
  attribute(set, 'id-ref') === undefined && !set.children.some(child => child.name === 'rule');
