import { lookUp } from '../../base/table.ts';
import { findOption } from '../../model/options/registry.ts';
import { appendChildren, updateElementAt } from '../../xml/edit.ts';
import {
  attribute,
  element,
  withAttribute,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../xml/element.ts';
import { ensureSection, pathOfSection } from '../sections.ts';
import { upgradeOperations } from './operations-to-version-3.ts';
import { upgradeResourceOptions } from './resource-options-to-version-3.ts';
import { rewriteTree } from './rewrite.ts';

/** Schema version 3 has a single name for each option, and separate sections for defaults of resources and operations. */
export function upgradeToVersion3(cib: XmlElement): XmlElement {
  const referencedIds = new Set<string>();
  collectReferencedIds(cib, referencedIds);
  const cibWithDefaults = moveDefaults(upgradeClusterOptions(cib));
  return rewriteTree(cibWithDefaults, element => {
    switch (element.name) {
      case 'node':
        return attribute(element, 'type') === 'normal' ? withAttribute(element, 'type', 'member') : element;
      case 'rsc_colocation':
        return withAttributes(element, { 'score-attribute': undefined, 'score-attribute-mangle': undefined });
      case 'primitive':
      case 'template':
        return upgradeOperations(upgradeResourceOptions(element), referencedIds);
      default:
        return element;
    }
  });
}

function collectReferencedIds(element: XmlElement, ids: Set<string>): void {
  const id = attribute(element, 'id-ref');
  if (id !== undefined) ids.add(id);
  for (const child of element.children) collectReferencedIds(child, ids);
}

const OBSOLETE_OPTIONS: ReadonlySet<string> = new Set([
  'expected-quorum-votes',
  'notification-agent',
  'notification-recipient',
  'default-migration-threshold',
]);

const OBSOLETE_INFRASTRUCTURES: ReadonlySet<string> = new Set([
  'heartbeat',
  'openais',
  'classic openais',
  'classic openais (with plugin)',
  'cman',
]);

interface Destination {
  readonly section: 'rsc_defaults' | 'op_defaults';
  readonly name: string;
  /** Only this old value has an equivalent. */
  readonly values?: readonly [from: string, to: string];
}

const MOVED_OPTIONS: Readonly<Record<string, Destination>> = {
  'default-resource-stickiness': { section: 'rsc_defaults', name: 'resource-stickiness' },
  'is-managed-default': { section: 'rsc_defaults', name: 'is-managed' },
  'default-action-timeout': { section: 'op_defaults', name: 'timeout' },
  'default-resource-failure-stickiness': {
    section: 'rsc_defaults',
    name: 'migration-threshold',
    values: ['-INFINITY', '1'],
  },
};

/** Underscores are replaced only in the names of registered options; other names are defined by the administrator. */
function upgradeOptionName(name: string): string {
  if (name === 'transition_idle_timeout') return 'cluster-delay';
  const dashed = name.replaceAll('_', '-');
  const isOption =
    findOption('cluster', dashed) !== undefined ||
    lookUp(MOVED_OPTIONS, dashed) !== undefined ||
    OBSOLETE_OPTIONS.has(dashed);
  return isOption ? dashed : name;
}

const upgradeClusterOptions = (cib: XmlElement): XmlElement =>
  rewriteTree(cib, element =>
    element.name === 'cluster_property_set'
      ? withChildren(element, element.children.flatMap(upgradeClusterOption))
      : element,
  );

function upgradeClusterOption(pair: XmlElement): readonly XmlElement[] {
  const oldName = attribute(pair, 'name');
  if (pair.name !== 'nvpair' || oldName === undefined) return [pair];
  const name = upgradeOptionName(oldName);
  const value = attribute(pair, 'value') ?? '';
  if (
    OBSOLETE_OPTIONS.has(name) ||
    (name === 'cluster-infrastructure' && OBSOLETE_INFRASTRUCTURES.has(value))
  )
    return [];
  return [withAttribute(pair, 'name', name)];
}

function moveDefaults(cib: XmlElement): XmlElement {
  const movedPairs = new Map<Destination['section'], XmlElement[]>();
  const remainingCib = rewriteTree(cib, element => {
    if (element.name !== 'cluster_property_set') return element;
    const remainingPairs = element.children.filter(pair => {
      const destination = lookUp(MOVED_OPTIONS, attribute(pair, 'name') ?? '');
      if (destination === undefined) return true;
      const value = convertValue(destination, attribute(pair, 'value') ?? '');
      if (value === undefined) return false;
      const movedPair = withAttributes(pair, { name: destination.name, value });
      movedPairs.getOrInsert(destination.section, []).push(movedPair);
      return false;
    });
    return remainingPairs.length === element.children.length
      ? element
      : withChildren(element, remainingPairs);
  });
  return [...movedPairs].reduce(
    (document, [section, pairs]) => addDefaults(document, section, pairs),
    remainingCib,
  );
}

const convertValue = ({ values }: Destination, value: string): string | undefined =>
  values === undefined ? value : value === values[0] ? values[1] : undefined;

function addDefaults(
  cib: XmlElement,
  section: Destination['section'],
  pairs: readonly XmlElement[],
): XmlElement {
  const cibWithSection = ensureSection(cib, section);
  const id = `_2TO3_-${section.replace('_', '-')}`;
  return updateElementAt(cibWithSection, pathOfSection(cibWithSection, section) ?? [], sectionElement =>
    appendChildren(sectionElement, element('meta_attributes', { id }, pairs)),
  );
}
