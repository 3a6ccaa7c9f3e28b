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
  if (write.origin !== turn.env.node.name) return;
  for (const update of updates) multicast(turn, update);
  multicast(turn, { kind: 'refresh' });
}

/** A whole CIB with the present version is an edit of the present status. */
function isCopyOfStatus({ request: { operation, input }, before }: ClientStatusWrite): boolean {
  if (operation === 'erase') return true;
  if (input === undefined) return false;
  if (
    input.name === 'cib' &&
    child(input, 'status') !== undefined &&
    formatVersion(input) === formatVersion(before)
  )
    return false;
  if (operation === 'replace' && (input.name === 'cib' || input.name === 'status')) return true;
  return [...walk(input)].some(({ name }) => name === 'lrm');
}

/** The daemons need these, so a client that deletes all attributes of a node does not delete them. */
const isOfDaemon = (name: string): boolean => name === 'shutdown' || name.startsWith('#');

function listUpdates({ state }: Turn, { before, after }: ClientStatusWrite): readonly AttributeUpdate[] {
  const status = sectionOf(after, 'status');
  return [...findNodeIds(after, state.members)].flatMap(([node, id]) => {
    const [previous, next] = [readTransientAttributes(before, id), readTransientAttributes(after, id)];
    if (previous === next || status === undefined || child(status, 'node_state', id) === undefined) return [];
    const changes = [...next]
      .filter(([name, { value }]) => previous.get(name)?.value !== value)
      .map(
        ([name, { value, setName }]): AttributeUpdate => ({
          ...{ kind: 'update', operation: 'update', names: { name }, node, value },
          ...(setName === 'utilization' ? { utilization: true } : {}),
        }),
      );
    const deletions = [...previous.keys()]
      .filter(name => !next.has(name) && !(next.size === 0 && isOfDaemon(name)))
      .map((name): AttributeUpdate => ({ kind: 'update', operation: 'delete', names: { name }, node }));
    return [...changes, ...deletions];
  });
}
