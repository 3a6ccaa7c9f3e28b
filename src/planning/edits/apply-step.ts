/** The changes of the configuration that steps cause. */

import { failWith } from '../../core/base/failure.ts';
import { formatList } from '../../core/base/text.ts';
import { type Instant, instant } from '../../core/base/time.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { readHealingNotes } from '../../core/cib/healing-notes.ts';
import { createMoveConstraint } from '../../core/cib/move-constraint.ts';
import { addNodeEntries } from '../../core/cib/node-entries.ts';
import { acceptsRequest, isOpenRetry } from '../../core/cib/retry-note.ts';
import { getAttributeValue, setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { removeObjects } from '../../core/crm-language/edit/remove-objects.ts';
import {
  type ChangeResult,
  type CrmObject,
  type Entry,
  getMemberIds,
  getObjectKey,
  isResource,
  listEntries,
  listObjects,
  replaceEntries,
  splitIntoObjects,
} from '../../core/crm-language/objects.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { formatBanId, isMoveId } from '../../core/model/command-ids.ts';
import { formatDate } from '../../core/model/iso8601.ts';
import { formatOutlook } from '../../core/report/status/retries.ts';
import { findTickets } from '../../core/status/tickets.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import {
  type AttributeVerb,
  DEFAULT_LIFETIME_MS,
  isAttributeVerb,
  isNodeVerb,
  isTicketVerb,
  type Step,
  VERB_ATTRIBUTES,
  type Verb,
} from '../base/steps.ts';
import { yieldMoveToWatches } from '../procedures/watched-moves.ts';

/** Gives the names of nodes the spelling of the CIB. */
export const resolveStep = (cib: XmlElement, step: Step): Step => ({
  ...step,
  ...(isNodeVerb(step.verb) && { subject: resolveNodeNameInCib(cib, step.subject) }),
  ...(step.node !== undefined && { node: resolveNodeNameInCib(cib, step.node) }),
});

/** Applies a step to the CIB. If the step is a request, only its names are checked. */
export function applyStep(cib: XmlElement, givenStep: Step, now: Instant): ChangeResult {
  const step = resolveStep(cib, givenStep);
  const { verb, subject, node } = step;
  if (isTicketVerb(verb))
    return findTickets(cib).some(({ id }) => id === subject)
      ? { cib }
      : failWith(`there is no ticket ${subject}`);
  const withNodes = addNodeEntries(cib, [...(isNodeVerb(verb) ? [subject] : []), ...(node ? [node] : [])]);
  const objects = listObjects(withNodes);
  const isSubject = (candidate: CrmObject): boolean =>
    candidate.id === subject || (verb === 'delete' && getObjectKey(candidate) === subject);
  const object = objects.find(candidate => isSubject(candidate) && acceptsVerb(candidate, verb));
  // A deleted resource whose stop has failed is only in the history.
  if (object === undefined && (verb === 'cleanup' || verb === 'refresh') && hasHistory(cib, subject))
    return { cib };
  if (object === undefined)
    return failWith(`there is no ${isNodeVerb(verb) ? 'node' : 'resource'} ${subject}`);
  if (node !== undefined && !objects.some(({ kind, id }) => kind === 'node' && id === node))
    return failWith(`there is no node ${node}`);
  if ((verb === 'promote' || verb === 'demote' || step.role !== undefined) && !isPromotable(object))
    return failWith(`${subject} is not a promotable clone`);
  if (verb === 'retry') return checkRetry(cib, subject);
  if (isAttributeVerb(verb)) return { cib: setAttribute(withNodes, object, verb) };
  if (verb === 'delete') return { cib: removeObjects(cib, [getObjectKey(object)]).cib };
  if (verb === 'clear')
    return {
      cib: replaceEntries(
        cib,
        listEntries(cib).filter(entry => !isMoveOf(entry, subject)),
      ),
    };
  return verb === 'move' || verb === 'ban' ? addMove(cib, object, step, now) : { cib };
}

function checkRetry(cib: XmlElement, id: string): ChangeResult {
  const outages = readHealingNotes(cib).retries.filter(isOpenRetry);
  const retry = outages.find(other => other.id === id);
  if (retry !== undefined && acceptsRequest(retry)) return { cib };
  if (retry !== undefined) return failWith(`${id} ${formatOutlook(retry, { now: retry.at, zoneOffset: 0 })}`);
  const others =
    outages.length === 0 ? '' : `; self-heal works on ${formatList(outages.map(other => other.id))}`;
  return failWith(`${id} does not wait for an attempt${others}`);
}

const hasHistory = (cib: XmlElement, id: string): boolean =>
  [...walk(cib)].some(part => part.name === 'lrm_resource' && attribute(part, 'id') === id);

const acceptsVerb = ({ kind }: CrmObject, verb: Verb): boolean =>
  isNodeVerb(verb) ? kind === 'node' : verb === 'delete' ? kind !== 'node' : isResource(kind);

export const isPromotable = ({ element }: CrmObject): boolean =>
  element.name === 'master' ||
  (element.name === 'bundle' &&
    element.children.some(
      part => Number(attribute(part, 'promoted-max') ?? attribute(part, 'masters')) > 0,
    )) ||
  isTrue(getAttributeValue(element, 'meta_attributes', 'promotable'));

const isMoveOf = (entry: Entry, resource: string): boolean =>
  entry.kind === 'location' && isMoveId(entry.id) && attribute(entry.element, 'rsc') === resource;

/** The members of a group or clone at any depth. */
export function listMembers(objects: readonly CrmObject[], container: CrmObject): readonly CrmObject[] {
  const ids = getMemberIds(container);
  const members = objects.filter(({ id, kind }) => isResource(kind) && ids.includes(id));
  return members.flatMap(member => [member, ...listMembers(objects, member)]);
}

/** Deletes the values of members, which would override that of their group or clone. */
function setAttribute(cib: XmlElement, object: CrmObject, verb: AttributeVerb): XmlElement {
  const { name, value } = VERB_ATTRIBUTES[verb];
  const set = object.kind === 'node' ? 'instance_attributes' : 'meta_attributes';
  const locate = ({ kind, id }: CrmObject) => ({ kind, object: id, set, name });
  return listMembers(listObjects(cib), object).reduce(
    (changed, member) => setAttributeValue(changed, locate(member), undefined),
    setAttributeValue(cib, locate(object), value),
  );
}

function addMove(cib: XmlElement, object: CrmObject, step: Step, now: Instant): ChangeResult {
  const { verb, node, lifetimeMs = DEFAULT_LIFETIME_MS } = step;
  if (node === undefined) return failWith(`${verb} needs a node`);
  const constraints = splitIntoObjects(
    createMoveConstraint({
      resource: object.id,
      node,
      role: step.role ?? 'Started',
      score: verb === 'ban' ? '-INFINITY' : 'INFINITY',
      end: lifetimeMs === 0 ? undefined : formatDate(instant(now + lifetimeMs)),
    }),
  );
  const replacedIds = [formatBanId(object.id, node), ...constraints.map(({ id }) => id)];
  const others = listEntries(cib).filter(
    entry => entry.kind !== 'location' || !replacedIds.includes(entry.id),
  );
  const changed = replaceEntries(cib, [...others, ...constraints]);
  return { cib: verb === 'move' ? yieldMoveToWatches({ cib: changed, now }, object.id) : changed };
}
