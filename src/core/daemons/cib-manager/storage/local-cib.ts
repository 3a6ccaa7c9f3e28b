/** This node's copy of the CIB, in memory and on disk. */

import { assert } from '../../../base/assert.ts';
import { memoize } from '../../../base/memoize.ts';
import { updateState } from '../../../base/turn.ts';
import { compareMarks } from '../../../cib/lineage.ts';
import { compareVersions, versionOf } from '../../../cib/version.ts';
import { isEqualTree } from '../../../xml/edit.ts';
import {
  attribute,
  child,
  element,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../../xml/element.ts';
import type { EffectId } from '../../contract.ts';
import { hostNow } from '../../host-clock.ts';
import type { Agreed } from '../state.ts';
import type { Turn } from '../turn.ts';
import { getAgreed, getCib, log, updateAgreed } from '../turn.ts';

export function replaceCib(turn: Turn, after: XmlElement): void {
  const before = getCib(turn);
  updateState(turn, { cib: after });
  announceChange(turn, before);
}

/** Keeps the local CIB in a file of its own, which the rotation of the backups never overwrites. Returns its name. */
export function keepBackup(turn: Turn): string {
  // An earlier backup is still to be stored, so the present CIB has never been on this disk.
  if (turn.state.backup !== undefined) return turn.state.backup.file;
  const file = `cib.replaced.${Math.floor(hostNow(turn.env) / 1000)}.xml`;
  updateState(turn, { backup: { file, cib: clearStatus(getCib(turn)), lineage: turn.state.lineage } });
  log(
    turn,
    'warning',
    `the local configuration is not the cluster's: it is replaced, and kept as ${file} beside cib.xml`,
  );
  return file;
}

/** Reports the changes since `before` to daemons and subscribed clients. */
export function announceChange(turn: Turn, before: XmlElement): void {
  const after = getCib(turn);
  if (isEqual(before, after)) return;
  turn.effects.push({ kind: 'announce', body: { kind: 'cib-changed', before, after } });
}

const EMPTY_STATUS = element('status');

/** The CIB as it is stored: without status, which each start of the cluster collects again. */
export const clearStatus = memoize((cib: XmlElement) =>
  withChildren(
    withAttribute(cib, 'num_updates', '0'),
    cib.children.map(child => (child.name === 'status' ? EMPTY_STATUS : child)),
  ),
);

/** A file written by an administrator may have no `status` section. */
export const addMissingStatus = memoize((cib: XmlElement) =>
  child(cib, 'status') === undefined ? withChildren(cib, [...cib.children, EMPTY_STATUS]) : cib,
);

/** Whether the change must be persisted: the configuration or its version changed. Status is not persisted. */
export function mustPersist(before: XmlElement, after: XmlElement): boolean {
  if (before === after) return false;
  const order = compareVersions(
    { ...versionOf(before), numUpdates: 0 },
    { ...versionOf(after), numUpdates: 0 },
  );
  return (
    order !== 0 ||
    !isEqual(child(before, 'configuration'), child(after, 'configuration')) ||
    attribute(before, 'validate-with') !== attribute(after, 'validate-with')
  );
}

export const isEqual = (element: XmlElement | undefined, other: XmlElement | undefined): boolean =>
  element === other || (element !== undefined && other !== undefined && isEqualTree(element, other));

/** Stores the newest CIB, unless a store is running or will be retried. */
export function storeCibIfNeeded(turn: Turn): void {
  const agreed = getAgreed(turn);
  const { storing, storageProblem, stored, lineage, unshared } = turn.state;
  if (agreed === undefined || storing !== undefined || storageProblem !== undefined) return;
  const isOutdated =
    agreed.lastPersistentWrite > agreed.storedUpTo ||
    unshared !== stored?.lineage.unshared ||
    compareMarks(lineage.confirmed, stored?.lineage.confirmed) > 0;
  if (isOutdated) startStore(turn, agreed);
}

export function startStore(turn: Turn, agreed: Agreed): void {
  const { nextEffect: effect, unshared, backup } = turn.state;
  const lineage = { ...turn.state.lineage, ...(unshared && { unshared }) };
  const { round, applied: count } = agreed;
  assert(turn.state.storing === undefined, 'one store runs at a time');
  const startedAt = turn.env.now;
  updateState(turn, {
    storing: { effect, startedAt, round, count, cib: getCib(turn), lineage, backup },
    nextEffect: effect + 1,
  });
  turn.effects.push({
    kind: 'store-cib',
    effect,
    cib: clearStatus(getCib(turn)),
    lineage,
    ...(backup && { backup }),
  });
}

export function finishStore(turn: Turn, effect: EffectId): void {
  const { storing } = turn.state;
  if (storing?.effect !== effect) return;
  const { cib, lineage, round, count } = storing;
  updateState(turn, { storing: undefined, stored: { cib, lineage } });
  if (storing.backup === turn.state.backup) updateState(turn, { backup: undefined });
  const agreed = getAgreed(turn);
  // The term can have become final during the store.
  const isCurrent = lineage.previous === turn.state.lineage.previous;
  if (agreed?.round === round && isCurrent) updateAgreed(turn, agreed, { storedUpTo: count });
  storeCibIfNeeded(turn);
}
