/**
 * Saves the parts of the status that no node could report again after a restart of all `pacemakerd`: tickets, and which nodes
 * are expected. Each node saves its own history (`controller/node/saved-history.ts`) and the attributes. Invariants:
 *
 * 1. A node is saved as down, with its shutdown locks, only while it is no peer. Any other expected node is saved as pending
 *    and without a history, so that its resources count as unknown until it has joined or was fenced.
 *    A remote node is saved with its history only while it has no holder; see also `saved-remote-histories.ts`.
 * 2. The saved status ranks with its term and the writes that it contains, but never with a configuration that neither the
 *    disk nor `/run` has. Until the disk has a new term or configuration, the status keeps its rank with the previous one.
 */

import { updateState } from '../../../base/turn.ts';
import { formatTrailer, parseTrailer } from '../../../cib/files/trailer.ts';
import type { Lineage } from '../../../cib/lineage.ts';
import { isRemoteState, readRemoteState } from '../../../cib/remote-states.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { versionOf } from '../../../cib/version.ts';
import { isEqualTree } from '../../../xml/edit.ts';
import {
  attribute,
  child,
  childrenNamed,
  element,
  idOf,
  withAttribute,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../../xml/element.ts';
import type { StoredCib } from '../state.ts';
import type { Turn } from '../turn.ts';
import { clearStatus, mustPersist, withStatus } from './local-cib.ts';
import { addSavedHistory, saveRemoteHistories } from './saved-remote-histories.ts';

const NAME = 'cluster';
const COPY = 'unstored';
const PENDING = { in_ccm: 'true', crmd: 'online', join: 'down', expected: 'member' };

/** While the disk is late, the configuration and its term are saved, too. Without them, the status would lose its rank. */
function saveCib(turn: Turn): void {
  const { cib, lineage, isDiskLate, savedCib } = turn.state;
  const copy = isDiskLate && cib !== undefined ? { cib, lineage } : undefined;
  if (isSameCopy(copy, savedCib)) return;

  // Without content, the effect deletes the copy.
  updateState(turn, { savedCib: copy });
  const content =
    copy &&
    element(COPY, { lineage: formatTrailer(lineage, '').replaceAll('\n', '') }, [clearStatus(copy.cib)]);
  turn.effects.push({ kind: 'save-status', name: COPY, content });
}

function isSameCopy(copy: StoredCib | undefined, saved: StoredCib | undefined): boolean {
  if (copy === undefined || saved === undefined) return copy === saved;
  return (
    copy.lineage.term === saved.lineage.term &&
    copy.lineage.previous === saved.lineage.previous &&
    !mustPersist(saved.cib, copy.cib)
  );
}

export function saveStatus(turn: Turn): void {
  saveCib(turn);

  const { cib, view, lineage, savedStatus: saved } = turn.state;
  const hasSameInputs = saved?.cib === cib && saved?.view === view && saved.lineage === lineage;
  if (cib === undefined || hasSameInputs) return;

  const content = withAttribute(selectSavedStatus(cib, view.peers), 'base', formatBase(cib, lineage));
  const ranks = listRanks(turn, cib);
  updateState(turn, { savedStatus: { cib, view, lineage, content, ranks } });

  // At the first step of a process the CIB has not changed yet. A save could replace the saved count of writes with that of the disk.
  if (saved === undefined) return;
  saveRemoteHistories(turn, saved.cib, cib);

  // Most writes change only an operation history, which is no part of this content.
  if (isEqualTree(saved.content, content)) return;
  const fields = { ranks: [...ranks].map(rank => rank.join('=')).join(' ') };
  turn.effects.push({ kind: 'save-status', name: NAME, content: withAttributes(content, fields) });
}

/** The count of writes for each configuration that a new `pacemakerd` can find on the disk. */
function listRanks({ state }: Turn, cib: XmlElement): ReadonlyMap<string, number> {
  const { lineage, savedStatus: saved, stored, storing } = state;
  const ranks = new Map<string, number>();
  for (const disk of [stored, storing]) {
    const base = disk && formatBase(disk.cib, disk.lineage);
    const writes = base && saved?.ranks.get(base);
    if (base && typeof writes === 'number') ranks.set(base, writes);
  }

  // One message can have a write to the status and then a change. A CIB with that change wins the tie by its `epoch`.
  if (saved?.lineage.term === lineage.term) {
    const base = formatBase(saved.cib, saved.lineage);
    if (ranks.has(base)) ranks.set(base, Math.min(saved.lineage.writes + 1, lineage.writes));
  }

  return ranks.set(formatBase(cib, lineage), lineage.writes);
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
  const [id, uname, expected] = [idOf(part), attribute(part, 'uname'), attribute(part, 'expected')];

  // This node may run services. With an outdated history, the next DC would start them elsewhere without a fencing.
  if (expected === 'member') {
    return [element('node_state', { id, uname, ...PENDING, incarnation: attribute(part, 'incarnation') })];
  }

  if (isRemoteState(part)) {
    const isConnected = readRemoteState(part).holder !== undefined;
    return [withChildren(part, isConnected ? [] : childrenNamed(part, 'lrm'))];
  }

  // A peer can join and start a service at any moment, so it must not be found as down after a restart.
  if (expected !== 'down' || peers.includes(uname ?? '')) return [];
  return [withChildren(part, childrenNamed(part, 'lrm'))];
}

/** The copy that the previous `pacemakerd` has saved in the place of a late disk, unless the disk has got a later CIB. */
export function findSavedCib(stored: StoredCib, parts: readonly XmlElement[]): StoredCib | undefined {
  const part = parts.find(({ name }) => name === COPY);
  const cib = part && child(part, 'cib');
  if (part === undefined || cib === undefined) return undefined;

  const { lineage } = parseTrailer(attribute(part, 'lineage') ?? '');
  const isOutdated =
    lineage.term < stored.lineage.term || versionOf(cib).adminEpoch < versionOf(stored.cib).adminEpoch;
  return isOutdated ? undefined : { cib: withAttribute(cib, 'dc-uuid', undefined), lineage };
}

/** Adds the status that the previous `pacemakerd` has saved to the CIB from the disk. */
export function restoreStatus({ cib, lineage }: StoredCib, parts: readonly XmlElement[]): StoredCib {
  const saved = parts.find(({ name }) => name === NAME);
  if (saved === undefined) return { cib, lineage };

  // `num_updates` is 1, so that this CIB wins over the equal configuration of a rebooted node, which has no status.
  const states = saved.children.map(state => addSavedHistory(state, parts));
  const updated = withStatus(cib, element('status', {}, states), 1);
  const restored = withAttribute(updated, 'have-quorum', attribute(saved, 'have-quorum') ?? '0');

  // A file of 0.2.0 has only one rank.
  const ranks = attribute(saved, 'ranks') ?? `${attribute(saved, 'base')}=${attribute(saved, 'writes')}`;
  const rank = ranks.split(' ').find(text => text.startsWith(`${formatBase(cib, lineage)}=`));
  const writes = Number(rank?.split('=')[1]);
  return { cib: restored, lineage: writes > lineage.writes ? { ...lineage, writes } : lineage };
}
