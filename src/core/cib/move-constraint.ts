/** The location constraints that a move or a ban of a resource creates. */
import { formatBanId, formatPreferId } from '../model/command-ids.ts';
import { element, type XmlElement } from '../xml/element.ts';

export interface MoveConstraint {
  readonly resource: string;
  readonly node: string;
  readonly role: 'Started' | 'Promoted';
  readonly score: 'INFINITY' | '-INFINITY';
  /** The date at which the constraint expires. */
  readonly end: string | undefined;
}

export function createMoveConstraint({ resource, node, role, score, end }: MoveConstraint): XmlElement {
  const isBan = score === '-INFINITY';
  const id = isBan ? formatBanId(resource, node) : formatPreferId(resource);
  if (end === undefined) return element('rsc_location', { id, rsc: resource, role, node, score });
  const formatPartId = (part: string) =>
    isBan ? `cli-ban-${resource}-on-${node}-${part}` : `cli-prefer-${part}-${resource}`;
  return element('rsc_location', { id, rsc: resource, role }, [
    element('rule', { id: formatPartId('rule'), score, 'boolean-op': 'and' }, [
      element('expression', {
        id: formatPartId('expr'),
        attribute: '#uname',
        operation: 'eq',
        value: node,
        type: 'string',
      }),
      element('date_expression', {
        id: formatPartId(isBan ? 'lifetime' : 'lifetime-end'),
        operation: 'lt',
        end,
      }),
    ]),
  ]);
}
