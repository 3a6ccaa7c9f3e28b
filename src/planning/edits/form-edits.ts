/** The changes of the configuration that the forms of the page make. */

import { failWith, isExpectedFailure } from '../../core/base/failure.ts';
import type { Instant } from '../../core/base/time.ts';
import { assignIds, listIds } from '../../core/crm-language/assign-ids.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import { type AttributeLocation, setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { setGroupMembers } from '../../core/crm-language/edit/group-members.ts';
import {
  type ChangeResult,
  listEntries,
  listObjects,
  replaceObject,
} from '../../core/crm-language/objects.ts';
import { quote } from '../../core/crm-language/words.ts';
import { listOptionNames } from '../../core/model/options/renamed-options.ts';
import {
  attribute,
  child,
  childrenNamed,
  element,
  idOf,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import { type Completion, completePrimitives, listNewPrimitives } from '../agents/new-primitives.ts';

type Values = Readonly<Record<string, string>>;

export type OptionKind = 'property' | 'rsc_defaults' | 'op_defaults';

/** The attributes of an `op`. An existing one has its `id`. */
export type Operation = Values;

/** An empty value deletes an attribute or option. */
export interface FormEdit {
  /** Statements of new objects. The constraints of the members of a new group or clone are adjusted. */
  readonly create?: string;
  /** For the primitives of `create`. */
  readonly completion?: Completion | undefined;
  readonly value?: AttributeLocation & { readonly text: string };
  readonly options?: { readonly kind: OptionKind; readonly values: Values };
  /** All operations of a primitive. */
  readonly operations?: { readonly resource: string; readonly list: readonly Operation[] };
  /** A further recipient of an alert. */
  readonly recipient?: { readonly alert: string; readonly value: string };
  /** All members of a group, in their order. */
  readonly members?: { readonly group: string; readonly list: readonly string[] };
}

export function applyFormEdit(cib: XmlElement, edit: FormEdit, now: Instant): ChangeResult {
  const { create, completion, value, options, operations, members } = edit;
  if (create !== undefined) {
    const complete = (draft: Draft) =>
      completion && completePrimitives(draft, listNewPrimitives(draft, completion.origin, now), completion);
    return createObjects(cib, create, complete);
  }
  if (value !== undefined) return { cib: setAttributeValue(cib, value, value.text || undefined) };
  if (edit.recipient !== undefined) return addRecipient(cib, edit.recipient);
  if (options !== undefined) return setOptions(cib, options.kind, options.values);
  if (operations !== undefined) return setOperations(cib, operations.resource, operations.list);
  return members === undefined ? { cib } : setGroupMembers(cib, members.group, members.list);
}

function createObjects(cib: XmlElement, text: string, complete?: (draft: Draft) => unknown): ChangeResult {
  const draft = new Draft(cib);
  const [problem] = draft.load(text, 'create');
  if (problem !== undefined) return failWith([problem.word, problem.message].filter(Boolean).join(': '));
  complete?.(draft);
  const adjustment = draft.adjustConstraints();
  return isExpectedFailure(adjustment) ? adjustment : { cib: draft.cib };
}

function addRecipient(
  cib: XmlElement,
  { alert: id, value }: NonNullable<FormEdit['recipient']>,
): ChangeResult {
  const alert = listObjects(cib).find(object => object.kind === 'alert' && object.id === id);
  if (alert === undefined) return failWith(`there is no alert ${id}`);
  const recipients = childrenNamed(alert.element, 'recipient');
  if (recipients.some(other => attribute(other, 'value') === value))
    return failWith(`${id} has this recipient already`);

  // A statement numbers its recipients like this, so the alert keeps its form in crm syntax.
  const usedIds = new Set(listEntries(cib).flatMap(entry => listIds(entry.element)));
  let number = recipients.length + 1;
  while (usedIds.has(`${id}-recipient-${number}`)) number += 1;

  const added = element('recipient', { id: `${id}-recipient-${number}`, value });
  const changed = withChildren(alert.element, [...alert.element.children, added]);
  return { cib: replaceObject(cib, { ...alert, element: changed }) };
}

/** The sets that always apply. */
export const listOptionSets = (cib: XmlElement, kind: OptionKind) =>
  listObjects(cib).filter(object => object.kind === kind && child(object.element, 'rule') === undefined);

/** An option changes in each set that has it, under any of its names. */
function setOptions(cib: XmlElement, kind: OptionKind, values: Values): ChangeResult {
  const changes = new Map(Object.entries(values));
  const added = new Map([...changes].filter(([, value]) => value !== ''));
  let changed = cib;
  for (const object of listOptionSets(cib, kind)) {
    const pairs = object.element.children.flatMap(pair => {
      const names = listOptionNames(object.element.name, attribute(pair, 'name') ?? '');
      const [value] = names.flatMap(name => changes.get(name) ?? []);
      for (const name of names) added.delete(name);
      return value === undefined ? pair : value === '' ? [] : withAttributes(pair, { value });
    });
    changed = replaceObject(changed, { ...object, element: withChildren(object.element, pairs) });
  }
  const words = [...added].map(([name, value]) => `${name}=${quote(value)}`);
  return words.length === 0 ? { cib: changed } : createObjects(changed, `${kind} ${words.join(' ')}`);
}

function setOperations(cib: XmlElement, id: string, list: readonly Operation[]): ChangeResult {
  const primitive = listObjects(cib).find(object => object.kind === 'primitive' && object.id === id);
  if (primitive === undefined) return failWith(`there is no primitive ${id}`);
  const old = child(primitive.element, 'operations') ?? element('operations');
  if (attribute(old, 'id-ref') !== undefined)
    return failWith(`${id} uses the operations of another resource: change them there`);
  const operations = list.map(({ id: oldId, ...values }) => {
    const kept = old.children.find(operation => oldId !== undefined && idOf(operation) === oldId);
    const attributes = Object.entries(values).map(([name, value]) => [name, value || undefined]);
    return withAttributes(kept ?? element('op'), Object.fromEntries(attributes));
  });
  const parts = primitive.element.children.filter(part => part !== old);
  const changed = withChildren(
    primitive.element,
    operations.length === 0 ? parts : [...parts, withChildren(old, operations.map(requireInterval))],
  );
  const others = listEntries(cib).filter(entry => entry.kind !== 'primitive' || entry.id !== id);
  const usedIds = new Set([...others.map(entry => entry.element), changed].flatMap(listIds));
  return { cib: replaceObject(cib, { ...primitive, element: assignIds(changed, { usedIds }) }) };
}

const requireInterval = (operation: XmlElement): XmlElement =>
  withAttributes(operation, { interval: attribute(operation, 'interval') ?? '0' });
