/** Finds the mask of a secret in a changed CIB. */

import { HIDDEN_VALUE, isMasked } from '../../model/secrets.ts';
import { attribute, attributePairs, child, idOf, walk, type XmlElement } from '../../xml/element.ts';
import { hasExtendedMask } from './hide-command-lines.ts';

/** The status also has the messages of agents, whose passwords are masked for good. */
const STATUS_ATTRIBUTES: ReadonlySet<string> = new Set([
  'value',
  'op-digest',
  'op-restart-digest',
  'definition',
]);

function listPlaces(
  section: XmlElement | undefined,
  isMask: (name: string, value: string, part: XmlElement) => boolean,
): readonly string[] {
  return [...(section === undefined ? [] : walk(section))].flatMap(part =>
    [...attributePairs(part)]
      .filter(([name, value]) => isMask(name, value, part))
      .map(
        ([name]) =>
          `the ${name} of ${[attribute(part, 'name') ?? part.name, idOf(part)].filter(Boolean).join(' with the id ')}`,
      ),
  );
}

const listMasks = (cib: XmlElement): readonly string[] => [
  ...listPlaces(
    child(cib, 'configuration'),
    (name, value, part) => isMasked(value) || hasExtendedMask(part, name),
  ),
  ...listPlaces(child(cib, 'status'), (name, value) => value === HIDDEN_VALUE && STATUS_ATTRIBUTES.has(name)),
];

/** Names the first place that gets the mask. One that is stored already must not prevent other changes. */
export function findNewMask({
  before,
  after,
}: Readonly<Record<'before' | 'after', XmlElement>>): string | undefined {
  const stored = new Set(listMasks(before));
  return listMasks(after).find(place => !stored.has(place));
}
