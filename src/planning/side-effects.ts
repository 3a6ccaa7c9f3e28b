/** The interruptions of services that a change does not name. */
import { listObjects } from '../core/crm-language/objects.ts';
import { stripInstanceNumber } from '../core/model/names.ts';
import type { Interruption } from '../core/rehearsal/interruptions.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { listMembers } from './apply-step.ts';
import { listReferences } from './details.ts';
import { listChangedObjects } from './intents.ts';
import type { Plan } from './plan.ts';
import type { Step } from './steps.ts';

interface PlannedChange {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly steps: readonly Step[];
}

/** A change names the objects that it alters, the resources in its constraints, and the members of all these. */
export function listUnnamedInterruptions(
  { interruptions }: Plan,
  { before, after, steps }: PlannedChange,
): readonly Interruption[] {
  const changed = listChangedObjects(before, after).flatMap(change =>
    [change.before ?? [], change.after ?? []].flat(),
  );
  const ids = new Set([
    ...steps.map(({ subject }) => subject),
    ...changed
      .filter(({ kind }) => kind !== 'node')
      .flatMap(object => [object.id, ...listReferences(object)]),
  ]);
  const objects = listObjects(before);
  const members = objects.flatMap(object => (ids.has(object.id) ? listMembers(objects, object) : []));
  const named = new Set([...ids, ...members.map(({ id }) => id)]);
  // The cluster derives the ids of a bundle's containers, addresses and connections from that of the bundle.
  const bundles = objects.filter(({ id, kind }) => kind === 'bundle' && named.has(id));
  return interruptions.filter(
    ({ resource }) =>
      !named.has(stripInstanceNumber(resource)) && !bundles.some(({ id }) => resource.startsWith(`${id}-`)),
  );
}
