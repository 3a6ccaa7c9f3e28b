/** This node's copy of the CIB: its changes, and the part of it that belongs on the disk. */

import { memoize } from '../../../base/memoize.ts';
import { updateState } from '../../../base/turn.ts';
import { versionOf } from '../../../cib/version.ts';
import { isEqualTree } from '../../../xml/edit.ts';
import {
  attribute,
  child,
  element,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../../xml/element.ts';
import { hostNow } from '../../host-clock.ts';
import { getCib, log, type Turn } from '../turn.ts';

/** Keeps the local CIB in a file of its own, which the rotation of the backups never overwrites. Returns its name. */
export function keepBackup(turn: Turn): string {
  // An earlier backup is still to be stored, so the present CIB has never been on this disk.
  if (turn.state.backup !== undefined) return turn.state.backup.file;

  const file = `cib.replaced.${Math.floor(hostNow(turn.env) / 1000)}.xml`;
  updateState(turn, { backup: { file, cib: clearStatus(getCib(turn)), lineage: turn.state.lineage } });
  const text = `the local configuration is not the cluster's: it is replaced, and kept as ${file} beside cib.xml`;
  log(turn, 'warning', text);
  return file;
}

/** Reports the changes since `before` to daemons and subscribed clients. */
export function announceChange(turn: Turn, before: XmlElement): void {
  const after = getCib(turn);
  if (isEqual(before, after)) return;
  turn.effects.push({ kind: 'announce', body: { kind: 'cib-changed', before, after } });
}

const EMPTY_STATUS = element('status');

export function withStatus(cib: XmlElement, status: XmlElement, numUpdates: number): XmlElement {
  const sections = cib.children.map(section => (section.name === 'status' ? status : section));
  return withChildren(withAttribute(cib, 'num_updates', String(numUpdates)), sections);
}

/** The CIB as it is stored: without status, which each start of the cluster collects again. */
export const clearStatus = memoize((cib: XmlElement) => withStatus(cib, EMPTY_STATUS, 0));

/** Whether the change must be persisted: the configuration, its version or its schema changed. Status is not persisted. */
export function mustPersist(before: XmlElement, after: XmlElement): boolean {
  if (before === after) return false;
  const [old, present] = [versionOf(before), versionOf(after)];
  return (
    old.adminEpoch !== present.adminEpoch ||
    old.epoch !== present.epoch ||
    !isEqual(child(before, 'configuration'), child(after, 'configuration')) ||
    attribute(before, 'validate-with') !== attribute(after, 'validate-with')
  );
}

export const isEqual = (element: XmlElement | undefined, other: XmlElement | undefined): boolean =>
  element === other || (element !== undefined && other !== undefined && isEqualTree(element, other));
