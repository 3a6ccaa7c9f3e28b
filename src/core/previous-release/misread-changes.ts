/** The changes of the configuration that a node of 0.8.0 would get wrong, and the nodes that have that release. */
import { findLimit, LIMIT_ROLE } from '../cib/access/permissions.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../xml/element.ts';
import { listIgnoredSettings } from './postgresql-settings.ts';

export interface MisreadChange {
  readonly object: string;
  /** It follows the names of the nodes. */
  readonly mistake: string;
}

/** Only an addition counts: a removal takes the cause of the mistake away. */
export function listMisreadChanges(before: XmlElement, after: XmlElement): readonly MisreadChange[] {
  const addsLimit = findLimit(before) === undefined && findLimit(after) !== undefined;
  const mistake = 'would ignore this role, so each member of haclient would keep all rights there';
  return [...(addsLimit ? [{ object: LIMIT_ROLE, mistake }] : []), ...listIgnoredSettings(before, after)];
}

/** `BOOT/PROCESS`, without the protocol. A node of Pacemaker has no incarnation. */
const PREVIOUS_INCARNATION = /^[^/]+\/[\da-f]+$/;

/** The cluster nodes that are online with 0.8.0. A remote node has no `crmd`. */
export function listPreviousNodes(cib: XmlElement): readonly string[] {
  return childrenNamed(child(cib, 'status') ?? cib, 'node_state')
    .filter(state => attribute(state, 'crmd') === 'online')
    .filter(state => PREVIOUS_INCARNATION.test(attribute(state, 'incarnation') ?? ''))
    .flatMap(state => attribute(state, 'uname') ?? []);
}
