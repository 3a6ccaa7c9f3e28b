/** A saved file has the notes of agents as they were then. Loading it must not rewind the present ones. */

import { applyStatements } from '../../core/crm-language/edit/apply-statements.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { ObjectTable } from '../../core/crm-language/object-table.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { isAgentConstraint } from '../../core/model/agent-notes.ts';
import { attribute, element, type XmlElement } from '../../core/xml/element.ts';
import { listChangedObjects } from '../base/intents.ts';
import { getStateSet, listChangedNotes, nameNote } from './state.ts';

/** `kept` names the notes that differ from the file afterwards. */
export function keepAgentNotes(
  present: XmlElement,
  loaded: XmlElement,
): { readonly cib: XmlElement; readonly kept: readonly string[] } {
  const changes = listChangedObjects(present, loaded);
  const notes = listChangedNotes(changes).filter(({ value }) => value !== undefined);
  const constraints = changes.flatMap(({ id, before }) => (isAgentConstraint(id) ? (before ?? []) : []));
  if (notes.length + constraints.length === 0) return { cib: loaded, kept: [] };
  const table = new ObjectTable(loaded);
  const kept: string[] = [];
  for (const constraint of constraints.filter(({ element }) => table.get(attribute(element, 'rsc') ?? ''))) {
    table.put(constraint);
    kept.push(constraint.id);
  }
  let cib = table.toCib();
  // Without the former resources, no agent reads the notes.
  if (!listObjects(present).some(({ kind, id }) => kind === 'primitive' && table.get(id)))
    return { cib, kept };
  for (const {
    owner: { kind, id },
    name,
    value,
  } of notes) {
    const set = element(getStateSet(kind), { id }, [element('nvpair', { name, value })]);
    cib =
      kind === 'node'
        ? setAttributeValue(cib, { kind, object: id, set: set.name, name }, value)
        : applyStatements(cib, [{ element: set, line: 0 }], 'update').cib;
  }
  return { cib, kept: [...kept, ...notes.map(nameNote)] };
}
