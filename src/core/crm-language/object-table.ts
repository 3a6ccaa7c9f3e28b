import { attribute, element, idOf, withAttribute, type XmlElement } from '../xml/element.ts';
import { listIds } from './assign-ids.ts';
import {
  type CrmObject,
  type Entry,
  getObjectKey,
  listEntries,
  type ObjectKind,
  replaceEntries,
} from './objects.ts';
import { listReferences, mapElements } from './references.ts';

/**
 * The objects of a configuration with indexes, so that the time of a statement does not depend on the number of objects.
 * Changes since `begin` can be undone.
 */
export class ObjectTable {
  /** Ids of all elements. */
  readonly usedIds = new Set<string>();
  readonly #cib: XmlElement;
  /** A deleted object leaves a gap. */
  readonly #entries: (Entry | undefined)[] = [];
  readonly #indexByKey = new Map<string, number>();
  readonly #indexByElementId = new Map<string, number>();
  readonly #indexesByKind = new Map<string, Set<number>>();
  readonly #indexesByReference = new Map<string, Set<number>>();
  #replaced: (readonly [index: number, old: Entry | undefined])[] = [];

  constructor(cib: XmlElement) {
    this.#cib = cib;
    for (const entry of listEntries(cib)) this.#store(this.#entries.length, entry);
  }

  get(key: string): CrmObject | undefined {
    return this.#getObjects([this.#indexByKey.get(key) ?? -1])[0];
  }

  /** The object with this key, or else the one that contains an element with this id. */
  findOwner(id: string): CrmObject | undefined {
    return this.get(id) ?? this.#getObjects([this.#indexByElementId.get(id) ?? -1])[0];
  }

  listOfKind(kind: ObjectKind): readonly CrmObject[] {
    return this.#getObjects(this.#indexesByKind.get(kind));
  }

  listReferrers(id: string): readonly CrmObject[] {
    return this.#getObjects(this.#indexesByReference.get(id));
  }

  /** The objects that were added or replaced since `begin`. */
  listChanged(): readonly CrmObject[] {
    return this.#getObjects(new Set(this.#replaced.map(([index]) => index)));
  }

  /** Adds the object, or replaces the one with the same key. */
  put(object: CrmObject): void {
    this.#replace(this.#indexByKey.get(getObjectKey(object)) ?? this.#entries.length, object);
  }

  deleteAll(isDeleted: (object: CrmObject) => boolean): void {
    for (const [index, entry] of this.#entries.entries())
      if (entry !== undefined && entry.kind !== 'other' && isDeleted(entry)) this.#replace(index, undefined);
  }

  delete(object: CrmObject): void {
    const index = this.#indexByKey.get(getObjectKey(object));
    if (index !== undefined) this.#replace(index, undefined);
  }

  begin(): void {
    this.#replaced = [];
  }

  undo(): void {
    for (const [index, old] of this.#replaced.toReversed()) this.#store(index, old);
    this.begin();
  }

  toCib(): XmlElement {
    return this.#embed(
      this.#cib,
      this.#entries.filter(entry => entry !== undefined),
    );
  }

  /** A CIB with only these objects. */
  createExcerpt(objects: Iterable<CrmObject>): XmlElement {
    return this.#embed(element('cib', {}, [element('configuration')]), [...objects]);
  }

  #embed(cib: XmlElement, entries: readonly Entry[]): XmlElement {
    return replaceEntries(
      cib,
      entries.map(entry =>
        entry.kind === 'other'
          ? entry
          : { ...entry, element: mapElements(entry.element, part => this.#resolve(part)) },
      ),
    );
  }

  /**
   * In crm syntax, `$id-ref` can name an object instead of one of its elements. Replaces it by the id of the element with
   * the same name in that object, for example of its rule or its operations.
   */
  #resolve(part: XmlElement): XmlElement {
    const reference = attribute(part, 'id-ref');
    const object =
      reference === undefined ? undefined : (this.get(reference) ?? this.get(`node ${reference}`));
    if (object === undefined || object.element.name === part.name) return part;
    const target = object.element.children.find(({ name }) => name === part.name);
    return withAttribute(part, 'id-ref', (target && idOf(target)) ?? reference);
  }

  #getObjects(indexes: Iterable<number> = []): readonly CrmObject[] {
    return [...indexes]
      .map(index => this.#entries[index])
      .filter(entry => entry !== undefined && entry.kind !== 'other');
  }

  #replace(index: number, entry: Entry | undefined): void {
    this.#replaced.push([index, this.#entries[index]]);
    this.#store(index, entry);
  }

  #store(index: number, entry: Entry | undefined): void {
    const old = this.#entries[index];
    if (old !== undefined) {
      for (const id of listIds(old.element)) this.usedIds.delete(id);
      for (const id of listReferences(old.element)) this.#indexesByReference.get(id)?.delete(index);
      this.#indexesByKind.get(old.kind)?.delete(index);
      if (old.kind !== 'other') this.#indexByKey.delete(getObjectKey(old));
    }
    this.#entries[index] = entry;
    if (entry === undefined) return;
    for (const id of listIds(entry.element)) {
      this.usedIds.add(id);
      this.#indexByElementId.set(id, index);
    }
    for (const id of listReferences(entry.element)) addIndex(this.#indexesByReference, id, index);
    addIndex(this.#indexesByKind, entry.kind, index);
    if (entry.kind !== 'other') this.#indexByKey.set(getObjectKey(entry), index);
  }
}

function addIndex(indexes: Map<string, Set<number>>, key: string, index: number): void {
  indexes.getOrInsert(key, new Set()).add(index);
}

/** The objects, and all that repeated calls of `listNext` reach from them. */
export function collectObjects(
  objects: readonly CrmObject[],
  listNext: (object: CrmObject) => readonly (CrmObject | undefined)[],
): readonly CrmObject[] {
  const collected = new Set(objects);
  for (const object of collected)
    for (const next of listNext(object)) if (next !== undefined) collected.add(next);
  return [...collected];
}
