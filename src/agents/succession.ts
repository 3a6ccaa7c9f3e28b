/** Bans, rules, colocations and maintenance can all keep the promoted role from a node. Only the scheduler weighs them all. */

import { nameCopyAttributes } from '../core/cib/copy-attributes.ts';
import { sectionOf } from '../core/cib/sections.ts';
import { listNodesAtOtherSites } from '../core/health/database-sites.ts';
import { CibDraft } from '../core/injection/cib-draft.ts';
import { findPlaces } from '../core/rehearsal/pins.ts';
import { SCORES } from '../core/replication/states.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { attribute, childrenNamed, type XmlElement } from '../core/xml/element.ts';
import { hostTime } from '../system/clock.ts';

interface Succession {
  readonly resource: string;
  readonly primary: string;
  readonly standby: string;
}

/** A standby, a failure or a ban by a command does not count: the copy returns after it. */
export const listCopyNodes = (cib: XmlElement, resource: string): readonly string[] =>
  (findPlaces(schedule({ cib, ...hostTime() }).cluster).get(resource) ?? []).map(({ name }) => name);

export function isFencingOn(cib: XmlElement): boolean {
  const { fencingEnabled, haveFencing } = readClusterStatus({ cib, ...hostTime() }).options;
  return fencingEnabled && haveFencing;
}

export const readNodesAtOtherSites = (
  cib: XmlElement,
  place: Parameters<typeof listNodesAtOtherSites>[1],
): readonly string[] => listNodesAtOtherSites(readClusterStatus({ cib, ...hostTime() }), place);

/** Schedules with the scores of a failover in which only `standby` is in the record. */
export function wouldPromote(cib: XmlElement, { resource, primary, standby }: Succession): boolean {
  const draft = new CibDraft(cib);
  const states = childrenNamed(sectionOf(cib, 'status') ?? cib, 'node_state');
  for (const node of states.flatMap(state => attribute(state, 'uname') ?? [])) {
    draft.setTransientAttribute(
      node,
      nameCopyAttributes(resource).score,
      node === standby ? SCORES.recorded : SCORES.never,
    );
    if (node === primary) draft.setTransientAttribute(node, 'standby', 'on');
  }
  return schedule({ cib: draft.toCib(), ...hostTime() }).cluster.resources.some(({ children }) =>
    children.some(
      ({ id, nextRole, assignedNode }) =>
        id.split(':')[0] === resource && nextRole === 'Promoted' && assignedNode?.name === standby,
    ),
  );
}
