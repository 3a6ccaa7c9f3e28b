/** The event for a write that has changed the configuration. Its cost depends on the changed objects alone. */

import {
  DELETION_PREFIX,
  listDeletionRequests,
  withoutDeletionRequests,
} from '../../cib/deletion-request.ts';
import { sectionOf } from '../../cib/sections.ts';
import { formatConfiguration } from '../../crm-language/format/format-configuration.ts';
import {
  hideValues,
  indexSecrets,
  listChangedSecrets,
  SECRECY,
} from '../../crm-language/format/hidden-values.ts';
import { type CrmObject, getObjectKey, isConstraint, listObjects } from '../../crm-language/objects.ts';
import type { EventOfKind, Fact, FactOfKind } from '../../events/event.ts';
import { describeScore } from '../../events/sentences.ts';
import { classifyId } from '../../model/command-ids.ts';
import { DROPPED_CHANGES } from '../../model/dropped-changes.ts';
import { isEqualTree } from '../../xml/edit.ts';
import { attribute, element, idOf, walk, withChildren, type XmlElement } from '../../xml/element.ts';
import type { ConfigurationWrite } from '../daemon-messages.ts';
import { listChangedChildren } from './changed-children.ts';
import { identifyCib } from './nodes.ts';
import { observeFact, type Turn, toPrintableLine } from './state.ts';

const MAX_SUMMARIES = 5;
const MAX_STATEMENT_LENGTH = 100;
const MAX_DROP_LENGTH = 2500;
const MAX_SUBJECTS = 2000;
/** A part of the differences would be undone like the whole change, so there are all or none. */
const MAX_DIFFERENCES = 200;
const MAX_DIFFERENCES_SIZE = 64 * 1024;

/** The objects of the changed parts of a configuration. */
interface Side {
  readonly cib: XmlElement;
  readonly objects: ReadonlyMap<string, CrmObject>;
  /** The resources that are stopped for their deletion. */
  readonly stopped: readonly string[];
}

function readSide(sections: readonly XmlElement[]): Side {
  const whole = element('cib', {}, [element('configuration', {}, sections)]);
  // An undo must not bring the requests back.
  const cib = withoutDeletionRequests(whole);
  return {
    cib,
    stopped: listDeletionRequests(whole).flatMap(request => request.stopped),
    objects: new Map(listObjects(cib).map(object => [getObjectKey(object), object])),
  };
}

/** The configuration before and after a write, each reduced to the children of its sections that differ. */
function selectChangedParts(before: XmlElement, after: XmlElement): readonly [Side, Side] {
  const sections = listChangedChildren(sectionOf(before, 'configuration'), sectionOf(after, 'configuration'));
  const parts = sections.map(pair => ({ pair, children: listChangedChildren(...pair) }));
  const select = (side: 0 | 1): Side =>
    readSide(
      parts.flatMap(({ pair: { [side]: section }, children }) => {
        // All levels of the topology are one object.
        if (section === undefined || section.name === 'fencing-topology') return section ?? [];
        return withChildren(
          section,
          children.flatMap(pair => pair[side] ?? []),
        );
      }),
    );
  return [select(0), select(1)];
}

export function observeConfiguration(turn: Turn, write: ConfigurationWrite): void {
  const fact = describeWrite(write);
  if (fact !== undefined)
    observeFact(turn, `${identifyCib(write.after)} ${attribute(write.after, 'cib-last-written')}`, fact);
}

/** An object of the configuration before and after a write. A new one has no `old`, and a deleted one no `current`. */
interface ObjectChange {
  readonly key: string;
  readonly old: CrmObject | undefined;
  readonly current: CrmObject | undefined;
}

function listObjectChanges(before: Side, after: Side): readonly ObjectChange[] {
  return [...new Set([...before.objects.keys(), ...after.objects.keys()])]
    .map(key => ({ key, old: before.objects.get(key), current: after.objects.get(key) }))
    .filter(
      ({ old, current }) =>
        old === undefined || current === undefined || !isEqualTree(old.element, current.element),
    );
}

function chooseVerb(changes: readonly ObjectChange[]): EventOfKind<'configuration'>['verb'] {
  if (changes.every(({ old }) => old === undefined)) return 'added';
  return changes.every(({ current }) => current === undefined) ? 'deleted' : 'changed';
}

/** The event for a write, or `undefined` if it has changed no object. */
export function describeWrite(write: ConfigurationWrite): Fact | undefined {
  const [before, after] = selectChangedParts(write.before, write.after);
  const changes = listObjectChanges(before, after);

  // The stops before a deletion are temporary objects, which the two sides lack.
  const [first] = changes;
  if (first === undefined) return describeDeletionRequest(write, before, after);

  // An event has no secret (invariant 3 of `recorder.ts`). Of too many changes, only those for the summaries are formatted.
  const hiddenBefore = hideValues(before.cib, SECRECY);
  const hiddenAfter = hideValues(after.cib, SECRECY);
  const hasTooMany = changes.length > MAX_DIFFERENCES;
  const differences = (hasTooMany ? changes.slice(0, MAX_SUMMARIES) : changes).map(change => ({
    id: change.key,
    before: formatStatement(hiddenBefore, change.key),
    after: formatStatement(hiddenAfter, change.key),
    ...describeSecrets(change),
  }));
  const summaries = differences
    .slice(0, MAX_SUMMARIES)
    .map(part => toPrintableLine(summarize(before.objects.get(part.id), after.objects.get(part.id), part)));

  const size = differences.reduce((sum, part) => sum + part.before.length + part.after.length, 0);
  const keepsDifferences = !hasTooMany && size <= MAX_DIFFERENCES_SIZE;

  // Promotion scores and the note on dropped changes are written by programs, and have sentences of their own.
  // Those replace the summaries. So they are not used for scores beside another change, or for a person's edit of the note.
  const scores = changes.length === 1 ? describeScores(first.old, first.current) : undefined;
  const drop = write.isByCluster ? describeDrop(first.old, first.current) : undefined;

  return {
    kind: 'configuration',
    ...describeWriter(write),
    subjects: changes.slice(0, MAX_SUBJECTS).map(({ key, old, current }) => (current ?? old)?.id ?? key),
    verb: chooseVerb(changes),
    summaries,
    differences: keepsDifferences ? differences.filter(part => part.before + part.after !== '') : [],
    ...scores,
    ...(drop !== undefined && { isDrop: true, summaries: [drop] }),
  };
}

/** Two masks look the same, so an undo cannot find out whether it leaves a password of the change behind. */
function describeSecrets({ old, current }: ObjectChange): { readonly changedSecrets?: readonly string[] } {
  if (old === undefined || current === undefined || indexSecrets(old.element).size === 0) return {};
  return { changedSecrets: listChangedSecrets(old.element, current.element) };
}

const describeWriter = ({ identity, origin, isByCluster }: ConfigurationWrite) => ({
  user: identity.sudoUser ?? identity.user,
  client: toPrintableLine(identity.name ?? 'unknown'),
  node: origin,
  ...(isByCluster && { isByCluster }),
});

/** The event for a write that only requests or withdraws the stops before a deletion, if it does that. */
function describeDeletionRequest(write: ConfigurationWrite, before: Side, after: Side): Fact | undefined {
  const subjects = [...before.stopped, ...after.stopped]
    .filter(id => before.stopped.includes(id) !== after.stopped.includes(id))
    .slice(0, MAX_SUBJECTS);
  if (subjects.length === 0) return undefined;

  const summaries = subjects.slice(0, MAX_SUMMARIES).map(id => {
    const verb = after.stopped.includes(id) ? 'requested' : 'withdrew';
    return toPrintableLine(`${verb} the stop of ${id} for its deletion`);
  });

  // This is the id of a temporary object, so an undo skips the event.
  const differences = [{ id: `${DELETION_PREFIX}request`, before: '', after: '' }];
  return {
    kind: 'configuration',
    ...describeWriter(write),
    subjects,
    verb: 'changed',
    summaries,
    differences,
  };
}

const formatStatement = (cib: XmlElement, key: string): string =>
  formatConfiguration(cib, { isIncluded: object => getObjectKey(object) === key });

const readPairs = (object: XmlElement): ReadonlyMap<string, string | undefined> =>
  new Map(
    [...walk(object)].flatMap(pair =>
      pair.name === 'nvpair' ? [[attribute(pair, 'name') ?? '', attribute(pair, 'value')] as const] : [],
    ),
  );

/** Undefined unless only promotion scores of a node have changed. The subjects are that node and the scored resources. */
function describeScores(
  old: CrmObject | undefined,
  current: CrmObject | undefined,
): Pick<FactOfKind<'configuration'>, 'isScore' | 'subjects' | 'summaries'> | undefined {
  if (old === undefined || current?.kind !== 'node') return undefined;
  const [before, after] = [readPairs(old.element), readPairs(current.element)];
  const names = [...new Set([...before.keys(), ...after.keys()])].filter(
    name => before.get(name) !== after.get(name),
  );
  if (names.length === 0 || !names.every(name => name.startsWith('master-'))) return undefined;

  const resources = names.map(name => name.slice('master-'.length));
  return {
    isScore: true,
    subjects: [current.id, ...resources].slice(0, MAX_SUBJECTS),
    summaries: names
      .slice(0, MAX_SUMMARIES)
      .map(name => toPrintableLine(describeScore({ node: current.id, name, value: after.get(name) }))),
  };
}

/** The newest part of a node's note about dropped changes, if that note has grown. */
function describeDrop(old: CrmObject | undefined, current: CrmObject | undefined): string | undefined {
  if (old === undefined || current?.kind !== 'node') return undefined;
  const note = readPairs(current.element).get(DROPPED_CHANGES);
  if (note === undefined || note === readPairs(old.element).get(DROPPED_CHANGES)) return undefined;
  return toPrintableLine(
    `dropped changes that were made on ${current.id}: ${note.split('; ').at(-1)}`,
    MAX_DROP_LENGTH,
  );
}

const isRestartPart = (part: XmlElement): boolean => classifyId(idOf(part) ?? '') === 'restart';

const countRestartParts = (object: CrmObject | undefined): number =>
  object === undefined ? 0 : [...walk(object.element)].filter(isRestartPart).length;

/** A phrase for the change of one object: `set standby=on for node1`, `added location cli-prefer-web web inf: node2`. */
function summarize(
  old: CrmObject | undefined,
  current: CrmObject | undefined,
  difference: EventOfKind<'configuration'>['differences'][number],
): string {
  if (current === undefined) return `deleted ${old?.kind} ${old?.id}`;
  const { kind, id, element } = current;

  // A restart works by temporary parts of the configuration, which would mean nothing to a reader.
  if (countRestartParts(current) > countRestartParts(old))
    return `requested a restart of ${attribute(element, 'rsc') ?? id}`;

  const withoutComments = difference.after.replace(/^\s*#.*\n/gm, '').replaceAll('\\\n', ' ');
  const statement = toPrintableLine(withoutComments, MAX_STATEMENT_LENGTH) || `${kind} ${id}`;

  // The first option of the cluster creates its set. For a reader, that is a setting like any later one.
  const isOptionSet = /^(?:property|rsc_defaults|op_defaults)$/.test(kind);
  if (old === undefined && !isOptionSet) return `added ${statement}`;

  // A change without a new or deleted value, and any change of a constraint, is shown as the whole statement.
  const settings = describeSettings(old, current);
  if (settings.length === 0 || isConstraint(kind)) return `changed ${id} to: ${statement}`;
  return `${settings.join(' and ')} for ${nameOwner(current)}`;
}

/** The phrases for the values that were set, and for those that were deleted. */
function describeSettings(old: CrmObject | undefined, current: CrmObject): readonly string[] {
  const before = old === undefined ? new Map() : readPairs(old.element);
  const after = readPairs(current.element);

  // The real values show a changed password, and the hidden ones are printed.
  const shown = readPairs(hideValues(current.element, SECRECY));
  const assignments = [...after]
    .filter(([name, value]) => before.get(name) !== value)
    .map(([name]) => `${name}=${shown.get(name)}`);
  const deleted = [...before.keys()].filter(name => !after.has(name));

  return [
    ...(assignments.length > 0 ? [`set ${assignments.join(' ')}`] : []),
    ...(deleted.length > 0 ? [`deleted ${deleted.join(', ')}`] : []),
  ];
}

function nameOwner({ kind, id }: CrmObject): string {
  if (kind === 'property') return 'the cluster';
  return kind.endsWith('_defaults') ? kind : id;
}
