/** The constraints that `resource move` and `resource ban` create. */

import { listObjects } from '../../core/crm-language/objects.ts';
import { classifyId, isMoveId } from '../../core/model/command-ids.ts';
import { attribute, walk } from '../../core/xml/element.ts';
import type { Session } from '../shell/session.ts';

/** Converts a lifetime to ISO 8601. Returns nothing for other words, such as the name of a node. */
export function parseLifetime(word: string): string | undefined {
  const [, count, unit] = /^(\d+)([smhd])(?:in)?$/.exec(word) ?? [];
  if (unit !== undefined) return `P${unit === 'd' ? '' : 'T'}${count}${unit.toUpperCase()}`;
  if (/^PT?\d|^\d{4}-/.test(word)) return word;
  return /^\d+[YMDHW]/.test(word) ? `P${word}` : undefined;
}

/** Prints the effect and the end of each such constraint of a resource. */
export async function reportMoveConstraints(session: Session, resource: string): Promise<void> {
  const cib = await session.queryCib();
  for (const { id, element } of cib === undefined ? [] : listObjects(cib)) {
    if (!isMoveId(id) || attribute(element, 'rsc') !== resource) continue;
    const findValue = (name: string) => [...walk(element)].flatMap(part => attribute(part, name) ?? [])[0];
    const node = findValue('node') ?? findValue('value');
    const effect =
      classifyId(id) === 'ban' ? `away from ${node}, even if no other node is left,` : `on ${node}`;
    const end = findValue('end') ?? `you type "crm resource clear ${resource}"`;
    const subject = attribute(element, 'role') === 'Promoted' ? `the promoted role of ${resource}` : resource;
    session.info(`the constraint ${id} keeps ${subject} ${effect} until ${end}`);
  }
}
