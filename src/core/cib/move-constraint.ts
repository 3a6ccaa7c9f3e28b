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
  /** The constraint does not hold while one of these node attributes is 0. */
  readonly watched?: readonly string[];
}

export function createMoveConstraint(move: MoveConstraint): XmlElement {
  const { resource, node, role, score, end, watched = [] } = move;
  const isBan = score === '-INFINITY';
  const id = isBan ? formatBanId(resource, node) : formatPreferId(resource);
  if (end === undefined && watched.length === 0)
    return element('rsc_location', { id, rsc: resource, role, node, score });

  const formatPartId = (part: string) =>
    isBan ? `cli-ban-${resource}-on-${node}-${part}` : `cli-prefer-${part}-${resource}`;
  const place = {
    id: formatPartId('expr'),
    attribute: '#uname',
    operation: 'eq',
    value: node,
    type: 'string',
  };
  // `ne` also holds for a node without the attribute, so the start or the stop of a watch moves nothing.
  const watches = watched.map((name, i) =>
    element('expression', { id: `${place.id}.watch${i + 1}`, attribute: name, operation: 'ne', value: 0 }),
  );
  const lifetime = { id: formatPartId(isBan ? 'lifetime' : 'lifetime-end'), operation: 'lt', end };
  return element('rsc_location', { id, rsc: resource, role }, [
    element('rule', { id: formatPartId('rule'), score, 'boolean-op': 'and' }, [
      element('expression', place),
      ...watches,
      ...(end === undefined ? [] : [element('date_expression', lifetime)]),
    ]),
  ]);
}
