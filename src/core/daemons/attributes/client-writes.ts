/**
 * Some clients, such as crmsh, write transient attributes into the status section of the CIB. The node of the client turns
 * such a write into updates of the table. A copy of an earlier status changes no attribute: it would bring back old fail
 * counts and promotion scores, or a request for fencing.
 */
import { addDuration, seconds } from '../../base/time.ts';
import { sectionOf } from '../../cib/sections.ts';
import { formatVersion } from '../../cib/version.ts';
import type { AttributeUpdate } from '../../messages/attributes.ts';
import { child, walk } from '../../xml/element.ts';
import type { ClientStatusWrite } from '../daemon-messages.ts';
import { findNodeIds, readTransientAttributes } from './cib-writes.ts';
import { multicast, type Turn } from './state.ts';

/** Until the updates arrive, the table is not written: that would undo the client's write. */
const MAX_UPDATE_DELAY = seconds(2);

export function adoptClientWrite(turn: Turn, write: ClientStatusWrite): void {
  const updates = isCopyOfStatus(write) ? [] : listUpdates(turn, write);
  if (updates.length === 0) return;

  turn.state = { ...turn.state, retryAt: addDuration(turn.env.now, MAX_UPDATE_DELAY) };

  // Each node gets this event, and only that of the client sends the updates. The refresh after them ends the delay on all nodes.
  if (write.origin !== turn.env.node.name) return;
  for (const update of updates) multicast(turn, update);
  multicast(turn, { kind: 'refresh' });
}

/** Whether the write brings the copy of an earlier status, or erases the CIB. */
function isCopyOfStatus({ request: { operation, input }, before }: ClientStatusWrite): boolean {
  if (operation === 'erase') return true;
  if (input === undefined) return false;

  // A whole CIB with the present version is an edit of the present status.
  const hasStatus = input.name === 'cib' && child(input, 'status') !== undefined;
  if (hasStatus && formatVersion(input) === formatVersion(before)) return false;
  if (operation === 'replace' && (input.name === 'cib' || input.name === 'status')) return true;

  // A client that only sets an attribute sends no operation history.
  return [...walk(input)].some(({ name }) => name === 'lrm');
}

const isOfDaemon = (name: string): boolean => name === 'shutdown' || name.startsWith('#');

/** The updates of the table that equal the client's change of the CIB. */
function listUpdates({ state }: Turn, { before, after }: ClientStatusWrite): readonly AttributeUpdate[] {
  const status = sectionOf(after, 'status');
  return [...findNodeIds(after, state.members)].flatMap(([node, id]) => {
    const previous = readTransientAttributes(before, id);
    const next = readTransientAttributes(after, id);
    if (previous === next) return [];

    // The deletion of a whole `node_state` changes no value of the table, so its attributes are written again.
    if (status === undefined || child(status, 'node_state', id) === undefined) return [];

    const changes = [...next]
      .filter(([name, { value }]) => previous.get(name)?.value !== value)
      .map(([name, { value, setName }]): AttributeUpdate => {
        const update = { kind: 'update', operation: 'update', names: { name }, node, value } as const;
        return setName === 'utilization' ? { ...update, utilization: true } : update;
      });

    // A client that deletes all attributes of a node must not end its shutdown, or delete another attribute of the daemons.
    const deletesAll = next.size === 0;
    const deletions = [...previous.keys()]
      .filter(name => !next.has(name) && !(deletesAll && isOfDaemon(name)))
      .map((name): AttributeUpdate => ({ kind: 'update', operation: 'delete', names: { name }, node }));
    return [...changes, ...deletions];
  });
}
