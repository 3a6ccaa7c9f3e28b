/** The event for a write that has changed the configuration. Its cost depends on the changed objects alone. */

import {
  DELETION_PREFIX,
  listDeletionRequests,
  withoutDeletionRequests,
} from '../../cib/deletion-request.ts';
import { sectionOf } from '../../cib/sections.ts';
import { formatConfiguration } from '../../crm-language/format/format-configuration.ts';
import { hideValues, SECRECY } from '../../crm-language/format/hidden-values.ts';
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

function selectChangedParts(before: XmlElement, after: XmlElement): readonly [Side, Side] {
  const sections = listChangedChildren(sectionOf(before, 'configuration'), sectionOf(after, 'configuration'));
  const parts = sections.map(pair => ({ pair, children: listChangedChildren(...pair) }));
  const select = (side: 0 | 1): Side =>
    readSide(
      parts.flatMap(({ pair: { [side]: section }, children }) => {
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

/** Returns `undefined` if no object has changed. */
export function describeWrite(write: ConfigurationWrite): Fact | undefined {
  const [before, after] = selectChangedParts(write.before, write.after);
  const keys = [...new Set([...before.objects.keys(), ...after.objects.keys()])].filter(key => {
    const [old, current] = [before.objects.get(key), after.objects.get(key)];
    return old === undefined || current === undefined || !isEqualTree(old.element, current.element);
  });
  if (keys.length === 0) return describeDeletionRequest(write, before, after);
  const [oldHidden, hidden] = [hideValues(before.cib, SECRECY), hideValues(after.cib, SECRECY)];
  const differences = keys
    .slice(0, keys.length > MAX_DIFFERENCES ? MAX_SUMMARIES : undefined)
    .map(id => ({ id, before: formatStatement(oldHidden, id), after: formatStatement(hidden, id) }));
  const size = differences.reduce((sum, part) => sum + part.before.length + part.after.length, 0);
  const { isByCluster } = write;
  const scores =
    keys.length === 1
      ? describeScores(before.objects.get(keys[0] ?? ''), after.objects.get(keys[0] ?? ''))
      : undefined;
  const drop = describeDrop(before.objects.get(keys[0] ?? ''), after.objects.get(keys[0] ?? ''));
  return {
    kind: 'configuration',
    ...describeWriter(write),
    subjects: keys
      .slice(0, MAX_SUBJECTS)
      .map(key => (after.objects.get(key) ?? before.objects.get(key))?.id ?? key),
    verb: keys.every(key => !before.objects.has(key))
      ? 'added'
      : keys.every(key => !after.objects.has(key))
        ? 'deleted'
        : 'changed',
    summaries: differences
      .slice(0, MAX_SUMMARIES)
      .map(part => toPrintableLine(summarize(before.objects.get(part.id), after.objects.get(part.id), part))),
    differences:
      keys.length > MAX_DIFFERENCES || size > MAX_DIFFERENCES_SIZE
        ? []
        : differences.filter(part => part.before + part.after !== ''),
    ...scores,
    ...(isByCluster && drop !== undefined && { isDrop: true, summaries: [drop] }),
  };
}

const describeWriter = ({ identity, origin, isByCluster }: ConfigurationWrite) => ({
  user: identity.sudoUser ?? identity.user,
  client: toPrintableLine(identity.name ?? 'unknown'),
  node: origin,
  ...(isByCluster && { isByCluster }),
});

function describeDeletionRequest(write: ConfigurationWrite, before: Side, after: Side): Fact | undefined {
  const subjects = [...before.stopped, ...after.stopped]
    .filter(id => before.stopped.includes(id) !== after.stopped.includes(id))
    .slice(0, MAX_SUBJECTS);
  if (subjects.length === 0) return undefined;
  const summaries = subjects
    .slice(0, MAX_SUMMARIES)
    .map(id =>
      toPrintableLine(
        `${after.stopped.includes(id) ? 'requested' : 'withdrew'} the stop of ${id} for its deletion`,
      ),
    );
  // The id of a temporary object: an undo skips the event.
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

/** `set standby=on for node1`, `added location cli-prefer-web web inf: node2`. */
function summarize(
  old: CrmObject | undefined,
  current: CrmObject | undefined,
  difference: EventOfKind<'configuration'>['differences'][number],
): string {
  if (current === undefined) return `deleted ${old?.kind} ${old?.id}`;
  const { kind, id, element } = current;
  const [oldRestarts, restarts] = [old?.element, element].map(
    object => [...(object ? walk(object) : [])].filter(isRestartPart).length,
  );
  if ((restarts ?? 0) > (oldRestarts ?? 0))
    return `requested a restart of ${attribute(element, 'rsc') ?? id}`;
  const statement =
    toPrintableLine(
      difference.after.replace(/^\s*#.*\n/gm, '').replaceAll('\\\n', ' '),
      MAX_STATEMENT_LENGTH,
    ) || `${kind} ${id}`;
  if (old === undefined && !/^(?:property|rsc_defaults|op_defaults)$/.test(kind)) return `added ${statement}`;
  const [before, after] = [old === undefined ? new Map() : readPairs(old.element), readPairs(element)];
  const shown = readPairs(hideValues(element, SECRECY));
  const set = [...after]
    .filter(([name, value]) => before.get(name) !== value)
    .map(([name]) => `${name}=${shown.get(name)}`);
  const deleted = [...before.keys()].filter(name => !after.has(name));
  const changes = [
    ...(set.length > 0 ? [`set ${set.join(' ')}`] : []),
    ...(deleted.length > 0 ? [`deleted ${deleted.join(', ')}`] : []),
  ];
  if (changes.length === 0 || isConstraint(kind)) return `changed ${id} to: ${statement}`;
  return `${changes.join(' and ')} for ${kind === 'property' ? 'the cluster' : kind.endsWith('_defaults') ? kind : id}`;
}
