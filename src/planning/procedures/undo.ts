/** The changes of the configuration in the record of events, and their reversal. */

import { failWith, isExpectedFailure } from '../../core/base/failure.ts';
import type { Instant } from '../../core/base/time.ts';
import { withoutDeletionRequests } from '../../core/cib/deletion-request.ts';
import { checkReferences } from '../../core/crm-language/check-references.ts';
import { applyToTable } from '../../core/crm-language/edit/apply-statements.ts';
import { formatConfiguration } from '../../core/crm-language/format/format-configuration.ts';
import { ObjectTable } from '../../core/crm-language/object-table.ts';
import { type ChangeResult, getObjectKey } from '../../core/crm-language/objects.ts';
import { hasModernSchema } from '../../core/crm-language/parse/modernize.ts';
import { parseConfiguration } from '../../core/crm-language/parse/parse-configuration.ts';
import type { ClusterEvent } from '../../core/events/event.ts';
import { isAgentConstraint, isAgentNote } from '../../core/model/agent-notes.ts';
import { HIDDEN_VALUE } from '../../core/model/secrets.ts';
import { reuseEqualBranches } from '../../core/xml/edit.ts';
import {
  attribute,
  COMMENT,
  element,
  idOf,
  walk,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';
import { listChangedObjects } from '../base/intents.ts';
import { formatNames } from '../base/names.ts';
import { hideSecrets } from '../base/secrets.ts';
import type { Difference } from '../base/statements.ts';
import { keepTokens } from '../risks/access.ts';
import { isTemporaryObject } from './holds.ts';
import { isSameElement, revertElement } from './merge.ts';

export interface RecordedChange {
  /** The same on all nodes. */
  readonly id: string;
  readonly time: Instant;
  readonly user: string;
  readonly client: string;
  readonly node: string;
  readonly subjects: readonly string[];
  readonly summaries: readonly string[];
  /** The differences without passwords. Empty if the change was too large for the record. */
  readonly differences: readonly Difference[];
  /** Otherwise the change has only notes of agents or of the cluster, or the constraints of a procedure. */
  readonly isByAdministrator: boolean;
}

const ID_LENGTH = 6;

/** The oldest first. */
export const listChanges = (events: readonly ClusterEvent[]): readonly RecordedChange[] =>
  events.flatMap(event => {
    if (event.kind !== 'configuration') return [];
    const { time, user, client, node, subjects, summaries, differences } = event;
    const isOwn = differences.length === 0 || differences.some(isAdministrative);
    return {
      id: event.id.slice(-ID_LENGTH),
      ...{ time, user, client, node, subjects, summaries, differences },
      isByAdministrator: isOwn && !event.isByCluster && !event.isScore,
    };
  });

const isPassing = (id: string): boolean => isTemporaryObject(id) || isAgentConstraint(id);

function isAdministrative({ id, before, after }: Difference): boolean {
  if (isPassing(id)) return false;
  // Equal texts differ in a password.
  if (before === after) return true;
  const [old, current] = [before, after].map(text => dropState(parseStatement(text)));
  return !isSameElement(old, current) || (old === undefined && !/^(?:property|node) /.test(before || after));
}

const parseStatement = (text: string): XmlElement | undefined =>
  parseConfiguration(text, { nodes: [] }).statements[0]?.element;

/** Without the notes of agents and the requests for a restart, and without the sets that had nothing else. */
function dropState(statement: XmlElement | undefined): XmlElement | undefined {
  const hasNotes = statement?.name === 'node' || statement?.name === 'cluster_property_set';
  const drop = (part: XmlElement): readonly XmlElement[] => {
    if (part.name === 'nvpair' && hasNotes && isAgentNote(attribute(part, 'name'))) return [];
    if (isTemporaryObject(idOf(part) ?? '')) return [];
    const children = part.children.flatMap(drop);
    const isEmptied = children.length === 0 && /_attributes$|_set$/.test(part.name);
    return isEmptied ? [] : [withChildren(part, children)];
  };
  return statement && drop(statement)[0];
}

const formatObject = (cib: XmlElement, key: string): string =>
  formatConfiguration(cib, { isIncluded: object => getObjectKey(object) === key });

/** The differences between two saved CIBs. Unlike those in the record, they have the passwords, and no limit. */
export function listExactDifferences(older: XmlElement, newer: XmlElement): readonly Difference[] {
  const [before, after] = [withoutDeletionRequests(older), withoutDeletionRequests(newer)];
  return listChangedObjects(before, after)
    .flatMap(change => change.after ?? change.before ?? [])
    .map(getObjectKey)
    .map(id => ({ id, before: formatObject(before, id), after: formatObject(after, id) }));
}

export const hasHiddenValues = (differences: readonly Difference[]): boolean =>
  differences.some(({ before, after }) => `${before}${after}`.includes(HIDDEN_VALUE));

/** An undo deletes a password that the change has added, and is refused for one that it has deleted. */
const mayHaveChangedSecret = ({ before, after, changedSecrets }: Difference): boolean =>
  changedSecrets === undefined
    ? before.includes(HIDDEN_VALUE) && after.includes(HIDDEN_VALUE)
    : changedSecrets.length > 0;

/**
 * Sets each value that the change has touched back, unless a later change has touched it, too: that is a problem, and nothing
 * is changed. Returns the same CIB if the change has been taken back already. `areExact`: from `listExactDifferences`.
 */
export function undoDifferences(
  cib: XmlElement,
  differences: readonly Difference[],
  { areExact = false } = {},
): ChangeResult {
  if (differences.length === 0) return failWith('the change was too large for the record of events');
  const shown = areExact ? cib : hideSecrets(cib);
  const conflicts: string[] = [];
  const statements: XmlElement[] = [];
  const deleted = new Set<string>();
  for (const { id, before, after } of differences.filter(difference => !isPassing(difference.id))) {
    const [old, changed, present] = [before, after, formatObject(shown, id)].map(parseStatement);
    if ((before !== '' && old === undefined) || (after !== '' && changed === undefined))
      return failWith(`the record of ${id} cannot be read`);
    if (old?.name === 'node' && present === undefined)
      return failWith(`${id} has been removed; "crm cluster join" adds a node`);
    const reverted = revertElement(
      { before: dropState(old), after: dropState(changed), present },
      id,
      conflicts,
    );
    if (reverted === undefined) deleted.add(id);
    else if (!isSameElement(reverted, present)) statements.push(reverted);
  }
  if (conflicts.length > 0) return failWith(`a later change has changed ${conflicts.join(', ')}, too`);
  const reversal = applyReversal(cib, statements, deleted);
  if (isExpectedFailure(reversal)) return reversal;

  const result = keepTokens(cib, reversal.cib);
  if (areExact || !hasHiddenValues(differences)) return result.warnings.length > 0 ? result : reversal;
  const ids = differences.filter(mayHaveChangedSecret).map(({ id }) => id);
  const warning = `the passwords of ${formatNames(ids)} stay as they are, because the record of events has none; if the change has set one, enter the old one, too`;
  return differences.some(({ before, after }) => before === after)
    ? failWith('the change has set a password or a command line, and the record of events has neither')
    : { ...result, warnings: [...result.warnings, ...(ids.length === 0 ? [] : [warning])] };
}

function applyReversal(
  cib: XmlElement,
  statements: readonly XmlElement[],
  deleted: ReadonlySet<string>,
): ChangeResult {
  const table = new ObjectTable(cib);
  table.deleteAll(object => deleted.has(getObjectKey(object)));
  const lines = statements.map((element, line) => ({ element, line }));
  const [problem] = applyToTable(table, lines, { method: 'edit', isModern: hasModernSchema(cib) });
  if (problem !== undefined) return failWith(`${problem.word}: ${problem.message}`);
  const reverted = reuseEqualBranches(cib, table.toCib());
  const listErrors = (document: XmlElement) =>
    checkReferences(document).flatMap(({ severity, object, message }) =>
      severity === 'error' ? `${object}: ${message}` : [],
    );
  const known = new Set(listErrors(cib));
  const errors = listErrors(reverted).filter(error => !known.has(error));
  return errors.length === 0
    ? { cib: reverted }
    : failWith(`a later change depends on it: ${errors.join('; ')}`);
}

/** Whether one change is the reversal of another. */
export function isReversal(change: RecordedChange, earlier: RecordedChange): boolean {
  const listValues = (text: string) =>
    [...walk(dropState(parseStatement(text)) ?? element(COMMENT))]
      .filter(({ attributes }) => attributes.length > 0)
      .map(describePart);
  const describeEdit = (from: string, to: string) =>
    listValues(to)
      .filter(value => !listValues(from).includes(value))
      .sort()
      .join();
  const describe = (differences: readonly Difference[]) =>
    differences
      .filter(isAdministrative)
      .map(({ id, before, after }) => `${id} +${describeEdit(before, after)} -${describeEdit(after, before)}`)
      .sort()
      .join();
  const reversed = earlier.differences.map(({ id, before, after }) => ({ id, before: after, after: before }));
  return change.differences.length > 0 && describe(change.differences) === describe(reversed);
}

const describePart = ({ name, attributes }: XmlElement): string => `${name} ${attributes.join(' ')}`;
