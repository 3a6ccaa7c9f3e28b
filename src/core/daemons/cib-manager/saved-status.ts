/**
 * Saves the parts of the status that no node could report again after a restart of all `pacemakerd`: tickets, and which nodes
 * are expected. Each node saves its own history (`controller/node/saved-history.ts`) and the attributes. Invariants:
 *
 * 1. A change is saved before this node confirms the write.
 * 2. A node is saved as down, with its shutdown locks, only while it is no peer. Any other expected node is saved as pending
 *    and without a history, so that its resources count as unknown until it has joined or was fenced.
 *    A remote node is saved with its history only while it has no holder.
 * 3. The saved status ranks with the writes that it contains, but never with a configuration that the disk lacks.
 */

import { updateState } from '../../base/turn.ts';
import type { Lineage } from '../../cib/lineage.ts';
import { isRemoteState, readRemoteState } from '../../cib/remote-states.ts';
import { sectionOf } from '../../cib/sections.ts';
import { isEqualTree } from '../../xml/edit.ts';
import { attribute, element, withAttribute, withChildren, type XmlElement } from '../../xml/element.ts';
import type { Turn } from './turn.ts';

const NAME = 'cluster';
const PENDING = { in_ccm: 'true', crmd: 'online', join: 'down', expected: 'member' };

export function saveStatus(turn: Turn): void {
  const { cib, view, lineage, savedStatus: saved } = turn.state;
  if (cib === undefined || (saved?.cib === cib && saved.view === view && saved.lineage === lineage)) return;
  const content = withAttribute(selectSavedStatus(cib, view.peers), 'base', formatBase(cib, lineage));
  updateState(turn, { savedStatus: { cib, view, lineage, content } });
  // A new process that has not changed its CIB yet must not replace the count of writes with that of the disk.
  if (saved === undefined || isEqualTree(saved.content, content)) return;
  turn.effects.push({
    kind: 'save-status',
    name: NAME,
    content: withAttribute(content, 'writes', String(lineage.writes)),
  });
}

function selectSavedStatus(cib: XmlElement, peers: readonly string[]): XmlElement {
  const parts = (sectionOf(cib, 'status')?.children ?? []).flatMap(part => selectPart(part, peers));
  return element(NAME, { 'have-quorum': attribute(cib, 'have-quorum') }, parts);
}

/** Identifies a configuration on disk. */
const formatBase = (cib: XmlElement, { term }: Lineage): string =>
  [term, attribute(cib, 'admin_epoch'), attribute(cib, 'epoch')].join('.');

function selectPart(part: XmlElement, peers: readonly string[]): readonly XmlElement[] {
  if (part.name !== 'node_state') return [part];
  const [id, uname, expected, incarnation, features] = [
    'id',
    'uname',
    'expected',
    'incarnation',
    'features',
  ].map(name => attribute(part, name));
  if (expected === 'member') return [element('node_state', { id, uname, ...PENDING, incarnation, features })];
  if (isRemoteState(part)) {
    if (readRemoteState(part).holder !== undefined) return [withChildren(part, [])];
  } else if (expected !== 'down' || peers.includes(uname ?? '')) return [];
  return [
    withChildren(
      part,
      part.children.filter(({ name }) => name === 'lrm'),
    ),
  ];
}

interface LoadedCib {
  readonly cib: XmlElement;
  readonly lineage: Lineage;
}

/** Adds the status that the previous `pacemakerd` has saved to the CIB from the disk. */
export function restoreStatus({ cib, lineage }: LoadedCib, parts: readonly XmlElement[]): LoadedCib {
  const saved = parts.find(({ name }) => name === NAME);
  if (saved === undefined) return { cib, lineage };
  const status = element('status', {}, saved.children);
  let restored = withChildren(
    cib,
    cib.children.map(section => (section.name === 'status' ? status : section)),
  );
  // Of two CIBs that are equal otherwise, the one with a status wins over that of a rebooted node.
  restored = withAttribute(restored, 'num_updates', '1');
  restored = withAttribute(restored, 'have-quorum', attribute(saved, 'have-quorum') ?? '0');
  const writes =
    attribute(saved, 'base') === formatBase(cib, lineage) ? Number(attribute(saved, 'writes')) : 0;
  return { cib: restored, lineage: writes > lineage.writes ? { ...lineage, writes } : lineage };
}
