/** The *record* of an agent: a cluster property that names the nodes with the data of a replicated store. */
import { attribute, child, element, type XmlElement } from '../xml/element.ts';
import type { CibCall } from './call.ts';

export interface RecordPlace {
  /** The id of the primitive. */
  readonly resource: string;
  /** It ends with `_REPL_INFO`, so that an undo and a restore spare the property: see `model/agent-notes.ts`. */
  readonly name: string;
}

/** `properties` is the section `crm_config`. */
export const findRecordPair = (properties: XmlElement, name: string): XmlElement | undefined =>
  properties.children.flatMap(set => set.children).find(pair => attribute(pair, 'name') === name);

export function readRecordText(properties: XmlElement, name: string): string {
  const pair = findRecordPair(properties, name);
  return (pair && attribute(pair, 'value')) ?? '';
}

/** A compare-and-set: the CIB refuses this call unless the record is still as in `properties`. Each value must be a new one. */
export function createRecordCall(
  properties: XmlElement,
  { resource, name }: RecordPlace,
  value: string,
): CibCall {
  const sets = '/cib/configuration/crm_config/cluster_property_set';

  // A reading can be outdated, and a write without an answer can arrive late. Either would replace a newer record, and could name a
  // node that lacks data. So the path matches only the value that was read.
  const old = findRecordPair(properties, name);
  if (old !== undefined) {
    const xpath = `${sets}/nvpair[@name="${name}"][@value="${attribute(old, 'value')}"]`;
    return {
      operation: 'replace',
      xpath,
      input: element('nvpair', { id: attribute(old, 'id'), name, value }),
    };
  }

  // The ids are the same on each node. So of two writes that have both read no record, the second fails.
  const id = `${resource}-record`;
  const pair = element('nvpair', { id: `${id}-${name}`, name, value });
  const hasSet = child(properties, 'cluster_property_set', id) !== undefined;
  return hasSet
    ? { operation: 'create', xpath: `${sets}[@id="${id}"]`, input: pair }
    : { operation: 'create', section: 'crm_config', input: element('cluster_property_set', { id }, [pair]) };
}
