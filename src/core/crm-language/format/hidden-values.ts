/** Hides secret values in the printed configuration and restores them when the text is loaded. */

import { hasExtendedMask, hideOwnCommandLines } from '../../cib/access/hide-command-lines.ts';
import { hasNodeAttributes, hideCommandLines, isCommandLine } from '../../model/command-lines.ts';
import {
  HIDDEN_VALUE,
  hideEmbedded,
  hideRecipient,
  hideRecipientsInText,
  isMasked,
  isSecret,
  listSecrets,
  replaceEmbedded,
} from '../../model/secrets.ts';
import {
  attribute,
  attributePairs,
  COMMENT,
  childrenNamed,
  idOf,
  withAttribute,
  type XmlElement,
} from '../../xml/element.ts';
import { addLauncherPairs, mergeLauncherPairs } from './launcher-pairs.ts';

const hasValue = ({ name }: XmlElement): boolean => name === 'nvpair' || name === 'recipient';

export interface Secrecy {
  /** Whether the whole value with this name is secret. */
  readonly isSecret: (name: string) => boolean;
  /** Also hides passwords inside other values. */
  readonly hidesEmbedded?: boolean;
  readonly hidesCommandLines?: boolean;
}

/** The secrecy for each text that leaves a server. */
export const SECRECY: Secrecy = { isSecret, hidesEmbedded: true, hidesCommandLines: true };

/** Returns the same element if it has no secret. */
export function hideValues(element: XmlElement, secrecy: Secrecy): XmlElement {
  if (element.name === COMMENT) return secrecy.hidesEmbedded ? hideInComment(element) : element;

  const hideParts = element.name === 'recipient' ? hideRecipient : hideEmbedded;
  const value = hasValue(element) ? attribute(element, 'value') : undefined;
  const name = attribute(element, 'name');
  let hidden = value;
  if (value !== undefined && name !== undefined && secrecy.isSecret(name)) hidden = HIDDEN_VALUE;
  else if (value !== undefined && secrecy.hidesEmbedded) hidden = hideParts(value);

  const plain = hidden === value ? element : withAttribute(element, 'value', hidden);
  const shown = secrecy.hidesCommandLines ? hideOwnCommandLines(plain) : plain;
  const inner = hasNodeAttributes(element.name) ? { ...secrecy, hidesCommandLines: false } : secrecy;
  return mapChildren(shown, child => hideValues(child, inner));
}

/** The begin of the comment in which `crm apply` records the recipe lines of a file. */
const RECIPE_RECORD = 'recipes of crm apply';

/** The records of `crm apply` are comments, and have recipients and command lines. The comment of a person could be stored with a mask. */
function hideInComment(comment: XmlElement): XmlElement {
  const { text: stored = '' } = comment;
  const text = hideRecipientsInText(
    stored.startsWith(RECIPE_RECORD) ? hideCommandLines(stored, HIDDEN_VALUE) : stored,
  );
  return text === stored ? comment : { ...comment, text };
}

function mapChildren(element: XmlElement, map: (child: XmlElement) => XmlElement): XmlElement {
  const children = element.children.map(map);
  return children.every((child, index) => child === element.children[index])
    ? element
    : { ...element, children };
}

/** An element with a value. Texts have no ids for most elements, so `place` describes the elements around it. */
interface PlacedValue {
  readonly element: XmlElement;
  readonly place: string;
}

function listValues(element: XmlElement, parentPlace = ''): readonly PlacedValue[] {
  const place = `${parentPlace}/${describeElement(element)}`;
  const own = hasValue(element) ? [{ element, place }] : [];
  return [...own, ...element.children.flatMap(child => listValues(child, place))];
}

/** The attributes and rules that distinguish an element from its siblings. */
function describeElement(element: XmlElement): string {
  const value = element.name === 'recipient' ? attribute(element, 'value') : undefined;
  const keys = ['name', 'interval', 'role', 'score'].map(name => attribute(element, name));
  const rules = element.children.filter(({ name }) => name === 'rule').map(describeRule);
  return JSON.stringify([element.name, keys, value && hideRecipient(value), rules]);
}

const describeRule = (rule: XmlElement): unknown => [
  [...attributePairs(rule)].filter(([name]) => rule.name !== 'rule' && name !== 'id').sort(),
  rule.children.map(describeRule),
];

export interface UnrestoredValue {
  readonly element: XmlElement;
  readonly name: string;
  /** `ambiguous`: the old element has several values with that name, and none at the same place. `extended`: see `hasExtendedMask`. */
  readonly problem: 'missing' | 'ambiguous' | 'extended';
}

/** Replaces hidden values by those of the same elements in `old`. */
export function restoreHiddenValues(
  written: XmlElement,
  stored: XmlElement | undefined,
): { readonly element: XmlElement; readonly unrestored: readonly UnrestoredValue[] } {
  const [element, old] = [addLauncherPairs(written), stored && addLauncherPairs(stored)];
  const unrestored: UnrestoredValue[] = [];
  const restore = (part: XmlElement): XmlElement => {
    const value = hasValue(part) ? attribute(part, 'value') : undefined;
    const name = attribute(part, 'name') ?? part.name;
    if (hasExtendedMask(part, 'value')) unrestored.push({ element: part, name, problem: 'extended' });
    if (value === undefined || !isMasked(value)) return mapChildren(part, restore);

    // The mask after a host stands for the whole rest of the URL, which must never get another host.
    const isWholeUrl = part.name === 'recipient' && hideRecipient(value) === value;
    const oldValues = isWholeUrl
      ? findOldUrls(part, { alert: element, old })
      : findOldValues(part, listValues(element), old === undefined ? [] : listValues(old));
    const [oldValue] = oldValues.length === 1 ? oldValues : [];
    const restored = oldValue === undefined || isWholeUrl ? oldValue : insertSecrets(value, oldValue);
    if (restored === undefined)
      unrestored.push({ element: part, name, problem: oldValues.length > 1 ? 'ambiguous' : 'missing' });
    return mapChildren(withAttribute(part, 'value', restored ?? value), restore);
  };
  return { element: mergeLauncherPairs(restore(element)), unrestored };
}

const getValue = (element: XmlElement): string => attribute(element, 'value') ?? '';

/** The description and the attributes of a recipient, which can distinguish it from the others on its host. */
const describeSettings = (recipient: XmlElement): string =>
  JSON.stringify([
    attribute(recipient, 'description'),
    listValues(hideValues(recipient, SECRECY)).map(({ element, place }) => [place, getValue(element)]),
  ]);

/**
 * The stored URLs that a hidden one can stand for. Two channels of a chat have the same host. The ids of a text are only positions, so
 * after the deletion of the first channel they would give its URL to the second.
 */
function findOldUrls(
  recipient: XmlElement,
  { alert, old }: { readonly alert: XmlElement; readonly old: XmlElement | undefined },
): readonly string[] {
  const hidden = getValue(recipient);
  const recipients = childrenNamed(alert, 'recipient');
  const writtenUrls = recipients.map(getValue).filter(url => url !== hidden);
  const twins = recipients.filter(other => getValue(other) === hidden);
  const oldTwins = (old === undefined ? [] : childrenNamed(old, 'recipient')).filter(
    other => hideRecipient(getValue(other)) === hidden && !writtenUrls.includes(getValue(other)),
  );

  const listAlike = (twin: XmlElement, all: readonly XmlElement[]) =>
    all.filter(other => describeSettings(other) === describeSettings(twin));
  const isPaired = (twin: XmlElement): boolean =>
    listAlike(twin, twins).length === listAlike(twin, oldTwins).length;
  const selectRivals = (all: readonly XmlElement[]) =>
    isPaired(recipient) ? listAlike(recipient, all) : all.filter(twin => !isPaired(twin));
  const [rivals, stored] = [selectRivals(twins), selectRivals(oldTwins)];

  // After the deletion of a channel, an earlier text has one mask too many. It would get the URL of the other channel.
  if (rivals.length > stored.length) return [];
  const matches = stored.filter((_, i) => rivals.length < stored.length || rivals[i] === recipient);
  return [...new Set(matches.map(getValue))];
}

/** The distinct values that the element may have had: that with its id, else that at its place, else all with its name. */
function findOldValues(
  element: XmlElement,
  values: readonly PlacedValue[],
  oldValues: readonly PlacedValue[],
): readonly string[] {
  const isNamesake = ({ element: other }: PlacedValue): boolean =>
    other.name === element.name && attribute(other, 'name') === attribute(element, 'name');
  const namesakes = oldValues.filter(isNamesake);
  const place = values.find(value => value.element === element)?.place;
  const twins = values.filter(value => value.place === place).map(value => value.element);
  const oldTwins = namesakes.filter(old => old.place === place);
  const id = idOf(element);

  // After the deletion of a set, an earlier text has one mask too many. It would get the password of the other set.
  const masks = values.filter(value => isNamesake(value) && isMasked(getValue(value.element)));
  const candidates = [
    namesakes.filter(old => id !== undefined && idOf(old.element) === id),
    oldTwins.filter((_, index) => oldTwins.length === twins.length && twins[index] === element),
    ...(masks.length > namesakes.length ? [] : [oldTwins, namesakes]),
  ].find(matches => matches.length > 0);
  return [...new Set(candidates?.flatMap(old => attribute(old.element, 'value') ?? []))];
}

/** Returns `undefined` if the old value has another number of passwords. */
function insertSecrets(value: string, oldValue: string): string | undefined {
  if (value === HIDDEN_VALUE) return oldValue;
  const secrets = [...listSecrets(oldValue)];
  if (secrets.length !== listSecrets(value).length) return undefined;
  return replaceEmbedded(value, secret => {
    const oldSecret = secrets.shift() ?? '';
    return secret === HIDDEN_VALUE ? oldSecret : secret;
  });
}

function readSecrets({ element }: PlacedValue, owner: XmlElement): readonly string[] {
  const value = getValue(element);
  if (element.name === 'recipient') return hideRecipient(value) === value ? [] : [value];

  const name = attribute(element, 'name') ?? '';
  const isWholeSecret = isSecret(name) || (isCommandLine(name) && !hasNodeAttributes(owner.name));
  return isWholeSecret ? [value] : listSecrets(value);
}

/** For each name in an element that has secrets, one text with all of them. */
export function indexSecrets(parent: XmlElement): ReadonlyMap<string, string> {
  const read = (value: PlacedValue) => readSecrets(value, parent);
  const byName = Map.groupBy(
    listValues(addLauncherPairs(parent)).filter(value => read(value).length > 0),
    ({ element }) => attribute(element, 'name') ?? element.name,
  );
  return new Map([...byName].map(([name, values]) => [name, JSON.stringify(values.map(read))]));
}

/** The names of the secrets that both versions of an element have, with different values. A further one with that name is no change. */
export function listChangedSecrets(before: XmlElement, after: XmlElement): readonly string[] {
  const old = indexSecrets(before);
  const differing = [...indexSecrets(after)].flatMap(([name, secrets]) =>
    (old.get(name) ?? secrets) === secrets ? [] : name,
  );
  if (differing.length === 0) return [];

  const remaining = indexSecrets(restoreHiddenValues(hideValues(before, SECRECY), after).element);
  return differing.filter(name => remaining.get(name) !== old.get(name));
}
