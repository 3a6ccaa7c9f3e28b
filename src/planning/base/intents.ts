/** The purpose of a changed object in words, if an everyday command explains the whole change. */

import type { Instant } from '../../core/base/time.ts';
import { createMoveConstraint, type MoveConstraint } from '../../core/cib/move-constraint.ts';
import { canonicalizeElement } from '../../core/crm-language/format/canonicalize.ts';
import { type CrmObject, getObjectKey, listObjects } from '../../core/crm-language/objects.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { classifyId, isCommandId } from '../../core/model/command-ids.ts';
import { parseDate } from '../../core/model/iso8601.ts';
import { isEqualTree } from '../../core/xml/edit.ts';
import { attribute, walk, withChildren, type XmlElement } from '../../core/xml/element.ts';

/** An object that is new, changed or deleted. */
export interface ChangedObject {
  /** The id, as in a `Difference`. */
  readonly id: string;
  readonly before: CrmObject | undefined;
  readonly after: CrmObject | undefined;
}

export function listChangedObjects(cib: XmlElement, changed: XmlElement): readonly ChangedObject[] {
  const index = (document: XmlElement) =>
    new Map(listObjects(document).map(object => [getObjectKey(object), object]));
  const [oldObjects, newObjects] = [index(cib), index(changed)];
  return [...new Map([...oldObjects, ...newObjects]).keys()].flatMap(key => {
    const [before, after] = [oldObjects.get(key), newObjects.get(key)];
    if (before !== undefined && after !== undefined && isEqualTree(before.element, after.element)) return [];
    return { id: key, before, after };
  });
}

/** Sentences by the id of the difference. */
export function describeIntents(
  cib: XmlElement,
  changed: XmlElement,
  now: Instant,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    listChangedObjects(cib, changed).flatMap(change => {
      const text = describeMove(change, now) ?? describeSwitch(change);
      return text === undefined ? [] : [[change.id, text]];
    }),
  );
}

/** Nothing for any other constraint, and for one with further conditions. */
export function readMove(object: CrmObject | undefined): MoveConstraint | undefined {
  if (object?.kind !== 'location') return undefined;
  const { element, id } = object;
  const find = (name: string) => [...walk(element)].flatMap(part => attribute(part, name) ?? [])[0];
  const move: MoveConstraint = {
    resource: find('rsc') ?? '',
    node: find('node') ?? find('value') ?? '',
    role: /^(?:Promoted|Master)$/.test(find('role') ?? '') ? 'Promoted' : 'Started',
    score: classifyId(id) === 'ban' ? '-INFINITY' : 'INFINITY',
    end: find('end'),
    watched: [...walk(element)]
      .filter(part => attribute(part, 'operation') === 'ne' && attribute(part, 'value') === '0')
      .flatMap(part => attribute(part, 'attribute') ?? []),
  };
  const hasUsualRole = /^(?:Started|Promoted|Master)$/.test(find('role') ?? 'Started');
  const isSame =
    isCommandId(id) && hasUsualRole && summarize(element) === summarize(createMoveConstraint(move));
  return isSame ? move : undefined;
}

/** Tools differ in the ids and the defaults that they write, and in the name of the role. */
const summarize = (constraint: XmlElement): string =>
  [...walk(constraint)]
    .map(part => [
      part.name,
      ...['score', 'attribute', 'operation', 'start', 'resource-discovery'].map(name =>
        attribute(part, name)?.replace('+', ''),
      ),
      attribute(part, 'boolean-op') === 'or',
    ])
    .join();

function describeMove({ before, after }: ChangedObject, now: Instant): string | undefined {
  const move = readMove(after ?? before);
  if (move === undefined) return undefined;
  const { resource, role, node, score, end } = move;
  const subject = role === 'Promoted' ? `the primary of ${resource}` : resource;
  if (after === undefined)
    return score === 'INFINITY'
      ? `End the move of ${subject} to ${node}`
      : `Allow ${subject} on ${node} again`;
  const action = score === 'INFINITY' ? `Move ${subject} to ${node}` : `Keep ${subject} off ${node}`;
  return `${action} ${describeLifetime(end, now)}`;
}

const MINUTES = { day: 1440, hour: 60 } as const;

function describeLifetime(end: string | undefined, now: Instant): string {
  if (end === undefined) return 'until you end it';
  const time = parseDate(end);
  if (time === undefined) return `until ${end}`;
  if (time <= now) return `until ${end}, which has passed`;
  const minutes = Math.max(Math.round((time - now) / 60_000), 1);
  for (const [unit, size] of Object.entries(MINUTES)) {
    const number = Math.round(minutes / size);
    // A draft of some minutes ago is still one for an hour.
    if (Math.abs(minutes - number * size) > 0.1 * number * size) continue;
    return number === 1 ? `for ${unit === 'hour' ? 'an' : 'a'} ${unit}` : `for ${number} ${unit}s`;
  }
  return minutes === 1 ? 'for a minute' : `for ${minutes} minutes`;
}

const ROLE_VERBS = new Map([
  ['stopped', 'Stop'],
  ['started', 'Start'],
  ['promoted', 'Allow a primary of'],
  ['unpromoted', 'Demote'],
]);

const describeMaintenance = (subject: string, value: string | undefined): string =>
  isTrue(value) ? `Put ${subject} in maintenance` : `End the maintenance of ${subject}`;

/** The attributes that everyday commands set. An absent value has the default. */
const SWITCHES = new Map<string, (id: string, value: string | undefined) => string | undefined>([
  ['standby', (id, value) => (isTrue(value) ? `Empty ${id} (standby)` : `End the standby of ${id}`)],
  ['maintenance', describeMaintenance],
  ['maintenance-mode', (_, value) => describeMaintenance('the whole cluster', value)],
  ['is-managed', (id, value = 'true') => `${isTrue(value) ? 'Manage' : 'Stop managing'} ${id}`],
  [
    'target-role',
    (id, value) => {
      const verb = ROLE_VERBS.get(value?.toLowerCase() ?? '');
      return verb && `${verb} ${id}`;
    },
  ],
]);

const SWITCH_SETS: Partial<Record<CrmObject['kind'], string>> = {
  node: 'instance_attributes',
  property: 'cluster_property_set',
};

/** The one switch in which the objects differ, if they differ in nothing else. */
export function readSwitch({ before: old, after }: ChangedObject) {
  // A remote node gets its element with its first attribute.
  const isRemote = after?.kind === 'node' && attribute(after.element, 'type') === 'remote';
  const before = old ?? (isRemote ? { ...after, element: withChildren(after.element, []) } : undefined);
  if (before === undefined || after === undefined || after.kind.endsWith('_defaults')) return undefined;
  const setName = SWITCH_SETS[after.kind] ?? 'meta_attributes';
  for (const name of SWITCHES.keys()) {
    const [left, right] = [before, after].map(({ element }) => takePair(element, { setName, name }));
    if (left === undefined || right === undefined || left.value === right.value) continue;
    if (canonicalizeElement(left.rest) === canonicalizeElement(right.rest))
      return { name, subject: after.id, before: left.value, after: right.value };
  }
  return undefined;
}

function describeSwitch(change: ChangedObject): string | undefined {
  const found = readSwitch(change);
  return found && SWITCHES.get(found.name)?.(found.subject, found.after);
}

/** The value of a pair in a set without a rule, and the object without that pair. */
function takePair(object: XmlElement, { setName, name }: Readonly<Record<'setName' | 'name', string>>) {
  let value: string | undefined;
  const strip = (set: XmlElement): XmlElement => {
    if (set.name !== setName || set.children.some(part => part.name === 'rule')) return set;
    const pair = set.children.find(part => attribute(part, 'name') === name);
    value ??= pair && attribute(pair, 'value');
    return withChildren(
      set,
      set.children.filter(part => part !== pair),
    );
  };
  const parts = strip(object).children.map(strip);
  const rest = withChildren(
    object,
    parts.filter(part => part.name !== setName || part.attributes.length > 2 || part.children.length > 0),
  );
  return { value, rest };
}
