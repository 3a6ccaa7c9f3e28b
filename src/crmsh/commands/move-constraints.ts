/** The constraints that `resource move` and `resource ban` create. */

import { readHealingNotes } from '../../core/cib/healing-notes.ts';
import type { Place } from '../../core/cib/note-fields.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { classifyId, isMoveId } from '../../core/model/command-ids.ts';
import { formatAvoidance } from '../../core/report/status/retries.ts';
import { attribute, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import { localTimeZone, systemTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';

/** Converts a lifetime to ISO 8601. Returns nothing for other words, such as the name of a node. */
export function parseLifetime(word: string): string | undefined {
  const [, count, unit] = /^(\d+)([smhd])(?:in)?$/.exec(word) ?? [];
  if (unit !== undefined) return `P${unit === 'd' ? '' : 'T'}${count}${unit.toUpperCase()}`;
  if (/^PT?\d|^\d{4}-/.test(word)) return word;
  return /^\d+[YMDHW]/.test(word) ? `P${word}` : undefined;
}

/** The resource, or a member of it, that `self-heal` keeps from the node. */
function findAvoider(cib: XmlElement, { resource, node }: Place): string | undefined {
  const ids = listObjects(cib).flatMap(({ id, element }) =>
    id === resource ? [...walk(element)].map(idOf) : [],
  );
  return readHealingNotes(cib).loops.find(loop => ids.includes(loop.resource) && loop.avoided.includes(node))
    ?.resource;
}

/** The scheduler is loaded only for a move. */
async function findObstacle(cib: XmlElement, place: Place): Promise<string | undefined> {
  const { explainIdleMove } = await import('../../planning/risks/idle-moves.ts');
  return explainIdleMove({ cib, now: systemTime(), timeZone: localTimeZone }, place);
}

/** Prints the effect and the end of each such constraint of a resource. `name` is the typed name of the resource. */
export async function reportMoveConstraints(
  session: Session,
  { resource, name }: Readonly<Record<'resource' | 'name', string>>,
): Promise<void> {
  const cib = await session.queryCib();
  if (cib === undefined) return;
  for (const { id, element } of listObjects(cib)) {
    if (!isMoveId(id) || attribute(element, 'rsc') !== resource) continue;
    const findValue = (key: string) => [...walk(element)].flatMap(part => attribute(part, key) ?? [])[0];
    const node = findValue('node') ?? findValue('value') ?? '';
    const avoider = classifyId(id) === 'ban' ? undefined : findAvoider(cib, { resource, node });
    if (avoider !== undefined) {
      session.warn(
        `${formatAvoidance({ resource: avoider, node })}: ${id} takes effect after "crm resource cleanup ${avoider} ${node}"`,
      );
      continue;
    }
    const obstacle = classifyId(id) === 'ban' ? undefined : await findObstacle(cib, { resource, node });
    if (obstacle !== undefined) {
      session.warn(
        `${resource} ${obstacle}. The constraint ${id} takes effect when that ends; "crm resource clear ${name}" deletes it`,
      );
      continue;
    }
    const effect =
      classifyId(id) === 'ban' ? `away from ${node}, even if no other node is left,` : `on ${node}`;
    const end = findValue('end') ?? `you type "crm resource clear ${name}"`;
    const subject = attribute(element, 'role') === 'Promoted' ? `the promoted role of ${resource}` : resource;
    const isWatched = [...walk(element)].some(part => attribute(part, 'operation') === 'ne');
    const condition = isWatched ? ', unless a watch fails there' : '';
    session.info(`the constraint ${id} keeps ${subject} ${effect} until ${end}${condition}`);
  }
}
