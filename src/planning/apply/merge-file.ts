/** The configuration after the application of a file, and the file of a configuration. */

import { LIMIT_ROLE } from '../../core/cib/access/permissions.ts';
import { assignIds, createUniqueId, hasUniqueId } from '../../core/crm-language/assign-ids.ts';
import { alignOtherSets, withStoredNames } from '../../core/crm-language/edit/option-names.ts';
import {
  createFormatContext,
  formatConfiguration,
} from '../../core/crm-language/format/format-configuration.ts';
import { ObjectTable } from '../../core/crm-language/object-table.ts';
import {
  type CrmObject,
  DEFAULT_SET_IDS,
  getMemberIds,
  getObjectKey,
  isAttributeSet,
  listObjects,
  MEMBER_REFERENCE,
  type ObjectKind,
  replaceEntries,
} from '../../core/crm-language/objects.ts';
import { hasModernSchema, modernizeElement } from '../../core/crm-language/parse/modernize.ts';
import type { ProviderLookup } from '../../core/crm-language/providers.ts';
import { mapElements } from '../../core/crm-language/references.ts';
import { findOption } from '../../core/model/options/registry.ts';
import { isEqualTree, reuseEqualBranches } from '../../core/xml/edit.ts';
import { attribute, idOf, withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { hideSecrets } from '../base/secrets.ts';
import type { ChangeProblem } from '../change.ts';
import { restoreIntervals } from './intervals.ts';
import { type MergeRules, mergeObject } from './merge-object.ts';
import {
  describePath,
  dropParts,
  getRecordedPath,
  hasParts,
  isNoteSpot,
  isOfDaemons,
  isStateObject,
  isSwitchSpot,
  listParts,
  listRecordedPaths,
  type Spot,
  toSpot,
} from './parts.ts';
import { type Declaration, type DeclaredFile, readDeclaration } from './read-file.ts';
import { type ApplyRecord, readApplyRecord, withApplyRecord } from './record.ts';
import { isStoredSecret, keepStoredSecrets } from './stored-secrets.ts';

interface MergedFile extends Pick<Declaration, 'notes' | 'setUps' | 'replaced'> {
  /** With the new record. With problems, the unchanged CIB. */
  readonly cib: XmlElement;
  readonly problems: readonly ChangeProblem[];
  /** Names the objects and parts that the configuration has besides those of the file. */
  readonly kept: readonly string[];
  readonly ignored: readonly string[];
}

interface Merge {
  readonly table: ObjectTable;
  readonly record: ApplyRecord;
  readonly file: Declaration;
  /** The file puts these resources into a group, a clone or a bundle. */
  readonly members: ReadonlySet<string>;
  readonly isModern: boolean;
}

const refuseFile = (cib: XmlElement, problems: readonly ChangeProblem[]): MergedFile => ({
  cib,
  problems,
  kept: [],
  ignored: [],
  notes: [],
  setUps: [],
  replaced: [],
});

export function mergeFile(cib: XmlElement, declared: DeclaredFile): MergedFile {
  const read = readDeclaration(cib, declared);
  if ('problems' in read) return refuseFile(cib, read.problems);
  const [table, record] = [new ObjectTable(cib), readApplyRecord(cib)];
  const file = { ...read, objects: read.objects.map(object => nameOptions(cib, table, object)) };
  const merge = {
    table,
    record,
    file,
    members: new Set(file.objects.flatMap(getMemberIds)),
    isModern: hasModernSchema(cib),
  };
  const newRecord = new Map([
    // An object that waits for the set-up of a database is still in the file.
    ...[...record].filter(([key]) => file.postponedIds.has(key)),
    ...file.objects.map(object => [getObjectKey(object), listRecordedPaths(object)] as const),
  ]);
  const dropped = [...record.keys()].flatMap(key => (newRecord.has(key) ? [] : (table.get(key) ?? [])));
  for (const object of dropped) dropObject(merge, object);
  const ignored = [...file.ignored];
  for (const written of file.objects) {
    const { object, paths } = keepStoredSecrets(written, table.get(getObjectKey(written)));
    ignored.push(...paths.map(path => `${describePath(object, path)} (cibsecret has the value)`));
    putObject(merge, object);
  }
  alignOtherSets(table, read.objects);
  const problems = dropped.flatMap(object => releaseReferences(table, object));
  if (problems.length > 0) return refuseFile(cib, problems);
  const merged = reuseEqualBranches(cib, withApplyRecord(table.toCib(), newRecord, file.recipes));
  return {
    cib: merged,
    problems,
    kept: listKept(merged, newRecord),
    ignored,
    notes: file.notes,
    setUps: file.setUps,
    replaced: file.replaced,
  };
}

function nameOptions(cib: XmlElement, table: ObjectTable, object: CrmObject): CrmObject {
  const present = table.get(getObjectKey(object))?.element;
  if (present === undefined) return object;
  return {
    ...object,
    element: withStoredNames(object, hasModernSchema(cib) ? modernizeElement(present) : present),
  };
}

/** Such an object only holds parts, of which others can have written some. */
const isShared = (kind: ObjectKind): boolean =>
  isAttributeSet(kind) || kind === 'node' || kind === 'fencing_topology';

function dropObject({ table, record }: Merge, object: CrmObject): void {
  // Each monitoring account would get all rights. The result names the role among the kept objects.
  if (object.kind === 'role' && object.id === LIMIT_ROLE) return;

  const paths = record.get(getObjectKey(object)) ?? [];
  const element = dropParts(toSpot(object), spot => paths.includes(getRecordedPath(spot)), new Set());
  const isClusterNode = object.kind === 'node' && attribute(element, 'type') !== 'remote';
  if (isClusterNode || (isShared(object.kind) && hasParts(element))) table.put({ ...object, element });
  else table.delete(object);
}

/** The moves and bans of a deleted resource go with it. Any other reference is an error. */
function releaseReferences(table: ObjectTable, deleted: CrmObject): readonly ChangeProblem[] {
  if (table.get(deleted.id) !== undefined) return [];
  for (const referrer of table.listReferrers(deleted.id).filter(isStateObject)) table.delete(referrer);
  return table.listReferrers(deleted.id).map(({ id }) => ({
    object: id,
    message: `it refers to ${deleted.id}, which the file no longer has; change or delete ${id} first`,
  }));
}

function putObject(merge: Merge, object: CrmObject): void {
  const { table, file } = merge;
  const present = table.get(getObjectKey(object));
  const renewId = (part: XmlElement): XmlElement => {
    const id = idOf(part);
    if (id === undefined || part === object.element || !hasUniqueId(part) || file.referencedIds.has(id))
      return part;
    const newId = file.givenIds.has(id) ? createUniqueId(id, table.usedIds) : undefined;
    if (newId !== undefined) table.usedIds.add(newId);
    return withAttribute(part, 'id', newId);
  };
  const renew = (element: XmlElement): XmlElement => mapElements(element, renewId);
  const element =
    present === undefined ? renew(object.element) : mergePresent(merge, { object, present, renew });
  if (element !== present?.element)
    table.put({ ...object, element: assignIds(element, { usedIds: table.usedIds }) });
}

function mergePresent(
  { record, file: { referencedIds }, members, isModern }: Merge,
  { object, present, renew }: Readonly<Record<'object' | 'present', CrmObject>> & Pick<MergeRules, 'renew'>,
): XmlElement {
  const current = isModern ? modernizeElement(present.element) : present.element;
  const recordedPaths = new Set(record.get(getObjectKey(object)));
  const presentPaths = new Set(listRecordedPaths({ ...present, element: current }));
  const isRecorded = (spot: Spot): boolean => recordedPaths.has(getRecordedPath(spot));
  // The file has set this switch before, and an operator has changed it since.
  const isOverruled = (spot: Spot): boolean =>
    isSwitchSpot(spot) && isRecorded(spot) && !presentPaths.has(getRecordedPath(spot));
  const desired = toSpot({ ...object, element: dropParts(toSpot(object), isOverruled, referencedIds) });
  // A value in another set could override the file's.
  const newPaths = new Set(listParts(desired).flatMap(spot => (isRecorded(spot) ? [] : spot.path)));
  const isOwned = (spot: Spot): boolean =>
    (!isStoredSecret(spot) && (isRecorded(spot) || newPaths.has(spot.path))) ||
    (spot.element.name === MEMBER_REFERENCE && members.has(idOf(spot.element) ?? ''));
  const retimed = restoreIntervals(desired, toSpot({ ...present, element: current }), recordedPaths);
  const merged = mergeObject(desired, retimed, { isOwned, recordedPaths, referencedIds, renew });
  return isEqualTree(merged, current) ? present.element : merged;
}

const listKept = (cib: XmlElement, record: ApplyRecord): readonly string[] =>
  listObjects(cib).flatMap(object => {
    const paths = record.get(getObjectKey(object));
    if (paths === undefined && (!isShared(object.kind) || isStateObject(object)))
      return `${object.kind} ${object.id}`;
    const known = new Set([
      ...(paths ?? []),
      ...listParts(toSpot(object))
        .filter(isOfDaemons)
        .map(({ path }) => path),
    ]);
    const others = [...new Set(listRecordedPaths(object))].filter(path => !known.has(path));
    return others
      .filter(path => !others.some(parent => path.startsWith(`${parent}/`)))
      .map(path => describePath(object, path));
  });

/** A file without state and without secrets, whose application changes nothing. */
export function exportFile(cib: XmlElement, findProvider?: ProviderLookup): string {
  const [record, { referencedIds }] = [readApplyRecord(cib), createFormatContext(cib)];
  const objects = listObjects(cib).flatMap(object => {
    // An agent that this project does not know can keep a note in a set of its own.
    const isUnknown = ({ path }: Spot): boolean =>
      object.kind === 'property' && object.id !== DEFAULT_SET_IDS.property && !findOption('cluster', path);
    const isState = (spot: Spot): boolean =>
      isNoteSpot(spot) ||
      ((isSwitchSpot(spot) || isUnknown(spot)) &&
        !record.get(getObjectKey(object))?.includes(getRecordedPath(spot)));
    const element = dropParts(toSpot(object), isState, referencedIds);
    return isStateObject(object) || (isAttributeSet(object.kind) && !hasParts(element))
      ? []
      : { ...object, element };
  });
  // The order of resources decides between equal placements, so a new cluster must get the same one.
  return formatConfiguration(hideSecrets(replaceEntries(cib, objects)), { isSorted: false, findProvider });
}
