/** The configuration after the edits of a set-up. The admission judges it before the set-up changes a host. */

import { Draft } from '../../../core/crm-language/draft.ts';
import { setAttributeValue } from '../../../core/crm-language/edit/attribute-values.ts';
import { removeObjects } from '../../../core/crm-language/edit/remove-objects.ts';
import { appendChildren } from '../../../core/xml/edit.ts';
import { attribute, element, withChildren, type XmlElement } from '../../../core/xml/element.ts';
import { getConfiguration, withConfiguration } from '../../change.ts';
import type { CibEdit } from './operations.ts';

export const predictEdits = (cib: XmlElement, edits: readonly CibEdit[]): XmlElement =>
  edits.reduce(predictEdit, cib);

function predictEdit(cib: XmlElement, edit: CibEdit): XmlElement {
  switch (edit.kind) {
    case 'property':
      return replaceProperty(cib, edit.name, edit.value);
    case 'parameter': {
      const { id: object, name, value } = edit;
      return setAttributeValue(cib, { kind: 'primitive', object, set: 'instance_attributes', name }, value);
    }
    case 'create-disk-device': {
      const draft = new Draft(cib);
      draft.load(`primitive ${edit.id} stonith:fence_sbd`, 'create');
      return draft.cib;
    }
    case 'delete-resource':
      return removeObjects(cib, [edit.id]).cib;
    default:
      // The others leave the configuration as it is.
      return cib;
  }
}

function replaceProperty(cib: XmlElement, name: string, value: string | undefined): XmlElement {
  const deleteFrom = (set: XmlElement): XmlElement =>
    withChildren(
      set,
      set.children.filter(pair => attribute(pair, 'name') !== name),
    );
  const replaceIn = (section: XmlElement): XmlElement => {
    const rest = withChildren(section, section.children.map(deleteFrom));
    if (value === undefined) return rest;
    const pair = element('nvpair', { id: `predicted-${name}-value`, name, value });
    return appendChildren(rest, element('cluster_property_set', { id: `predicted-${name}` }, [pair]));
  };

  const configuration = getConfiguration(cib);
  const sections = configuration.children.map(section =>
    section.name === 'crm_config' ? replaceIn(section) : section,
  );
  return withConfiguration(cib, withChildren(configuration, sections));
}
