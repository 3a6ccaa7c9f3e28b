/**
 * A change that no majority has is dropped if the CIB of other nodes prevails.
 *
 * 1. The node of the client keeps the ids of the changed objects, on disk, until a majority has its CIB. If they are dropped,
 *    it saves its CIB in a file, and names both in the log and in a node attribute, which the history and the health show.
 * 2. Only the log names the record of a database. The health advises to repeat a change, which would vouch for an outdated copy.
 */
import { updateState } from '../../../base/turn.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { isReplicationRecord } from '../../../model/agent-notes.ts';
import { DROPPED_CHANGES } from '../../../model/dropped-changes.ts';
import { attribute, child, element, idOf, walk, type XmlElement } from '../../../xml/element.ts';
import { DAEMON_IDENTITIES } from '../daemon-identities.ts';
import { isEqual, keepBackup } from '../storage/local-cib.ts';
import { getAgreed, getCib, log, type Turn } from '../turn.ts';

/** Only the ids of the newest changes are kept. */
const MAX_IDS = 50;
const MAX_NOTE_LENGTH = 2000;

export function recordUnsharedChanges(turn: Turn): void {
  const { view, pending, unshared } = turn.state;
  if (view.hasMajority) return;
  const ids = [...pending.values()].flatMap(({ change }) => (change ? listChangedIds(...change) : []));
  if (ids.some(id => !unshared?.includes(id)))
    updateState(turn, { unshared: [...new Set([...(unshared ?? []), ...ids])].slice(-MAX_IDS) });
}

const indexChildren = (parent: XmlElement | undefined): ReadonlyMap<string, XmlElement> =>
  new Map(parent?.children.map(xml => [`${xml.name} ${idOf(xml)}`, xml]));

/** The innermost objects that differ, but only the outermost of a new or deleted one. Of the status, only tickets count. */
function listChangedIds(before: XmlElement | undefined, after: XmlElement | undefined): readonly string[] {
  const xml = after ?? before;
  if (xml === undefined || xml.name === 'node_state' || isEqual(before, after)) return [];

  // The id of a new or deleted set of attributes would not tell an administrator which values it had.
  const id = idOf(xml);
  const isSet = xml.children.some(({ name }) => name === 'nvpair');
  const isNewOrDeleted = before === undefined || after === undefined;
  if (id !== undefined && !isSet && isNewOrDeleted) return [id];
  const [old, current] = [indexChildren(before), indexChildren(after)];
  const keys = new Set([...old.keys(), ...current.keys()]);
  const inner = [...keys].flatMap(key => listChangedIds(old.get(key), current.get(key)));
  return inner.length > 0 || id === undefined ? inner : [id];
}

function findObject(cib: XmlElement, id: string): XmlElement | undefined {
  const parts = [sectionOf(cib, 'configuration'), child(sectionOf(cib, 'status') ?? cib, 'tickets')];
  for (const part of parts) for (const xml of part ? walk(part) : []) if (idOf(xml) === id) return xml;
  return undefined;
}

/** Called before the CIB of a peer replaces the local one. */
export function reportDroppedChanges(turn: Turn, peerCib: XmlElement): void {
  const { unshared = [], droppedChanges } = turn.state;
  const cib = getCib(turn);
  // A change that the peer's CIB has, too, is not dropped.
  const dropped = unshared.filter(id => !isEqual(findObject(cib, id), findObject(peerCib, id)));
  if (dropped.length === 0) return;

  const names = dropped.map(id => {
    // An object that was deleted here is only in the peer's CIB.
    const xml = findObject(cib, id) ?? findObject(peerCib, id);
    return (xml?.name === 'nvpair' && attribute(xml, 'name')) || id;
  });
  const file = keepBackup(turn);
  const formatNote = (list: readonly string[]): string =>
    `${[...new Set(list)].join(', ')} (saved in ${file})`;
  const reason = 'other nodes have continued without it';
  log(turn, 'err', `changes of this node are dropped, because ${reason}: ${formatNote(names)}`);
  updateState(turn, { unshared: unshared.filter(id => !dropped.includes(id)) });

  // The health advises to repeat the changes in the note. A repeated record of a database would vouch for an outdated copy.
  const repeatable = names.filter(name => !isReplicationRecord(name));
  if (repeatable.length > 0)
    updateState(turn, { droppedChanges: { note: joinNotes(droppedChanges?.note, formatNote(repeatable)) } });
}

const joinNotes = (earlier: string | undefined, note: string): string =>
  (earlier === undefined ? note : `${earlier}; ${note}`).slice(-MAX_NOTE_LENGTH);

/** Ends each step. Writes the attribute once in each round of the agreement, until a write succeeds. */
export function publishDroppedChanges(turn: Turn): void {
  const { droppedChanges, unsent } = turn.state;
  const agreed = getAgreed(turn);
  // Without a term of these peers, the CIB of other nodes can still prevail, and the note would be dropped like the changes.
  if (droppedChanges === undefined || !agreed?.hasOwnTerm) return;
  // The note is deleted when its write succeeds. Until then, each step would request it again.
  const isRequested = droppedChanges.round === agreed.round;
  if (isRequested) return;

  // The DC adds the entry of a new node later.
  const { id } = turn.env.node;
  const node = child(sectionOf(getCib(turn), 'nodes') ?? element('nodes'), 'node', id);
  if (node === undefined) return;

  // The write of an earlier round can have been applied without an answer. The note must not appear twice.
  const pair = [...walk(node)].find(xml => attribute(xml, 'name') === DROPPED_CHANGES);
  const earlier = pair && attribute(pair, 'value');
  const value = earlier?.endsWith(droppedChanges.note) ? earlier : joinNotes(earlier, droppedChanges.note);

  const setId = `${DROPPED_CHANGES}-${id}`;
  const pairs = [element('nvpair', { id: `${setId}-note`, name: DROPPED_CHANGES, value })];
  const input = element('node', { id }, [element('instance_attributes', { id: setId }, pairs)]);
  const request = {
    requester: { kind: 'daemon', name: 'cib', request: 0 },
    body: { kind: 'cib', operation: 'modify', section: 'nodes', input },
    identity: DAEMON_IDENTITIES.controller,
  } as const;
  updateState(turn, {
    unsent: [...unsent, request],
    droppedChanges: { ...droppedChanges, round: agreed.round },
  });
}
