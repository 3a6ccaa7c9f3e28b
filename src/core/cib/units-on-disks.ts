/**
 * The units that follow a file system in their group. A copy of one that was started outside the cluster has its files in the empty
 * mount point, and would keep them below the mount. So it is stopped before these starts: see `executor/stray-copies.ts`.
 *
 * | start of | is preceded by the stop of |
 * | --- | --- |
 * | a file system | all later units |
 * | the first unit after it | that unit and all later ones: a probe may have adopted the mount, or a copy has begun during it |
 *
 * The start of a further unit stops nothing. An earlier unit may have started it by `Requires=`, and would end with it.
 */

import { type Duration, milliseconds } from '../base/time.ts';
import { parseBoolean } from '../model/boolean.ts';
import { isManaged } from '../model/executor-options.ts';
import {
  DEFAULT_TIMEOUT,
  parseIntervalOrZero,
  parseValidTimeout,
  UNTYPED_STOP_TIMEOUT,
} from '../model/interval.ts';
import { isFileSystem, mayBeUnit } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { attribute, child, childrenNamed, idOf, type XmlElement } from '../xml/element.ts';
import { idIndexOf, resolveReference } from './id-index.ts';
import { addNvpairs } from './nvpairs.ts';
import { findResourcePart } from './resource-index.ts';
import { type ResourceMeta, readResourceMeta } from './resource-meta.ts';
import type { RuleContext } from './rules/context.ts';
import { sectionOf } from './sections.ts';

type Agent = NonNullable<RuleContext['agent']>;

export interface UnitOnDisk {
  readonly resource: string;
  readonly agent: Agent;
  readonly stopTimeout: Duration;
}

type Member = ResourceMeta & { readonly id: string; readonly agent: Agent };

/** The managed units to stop before the start of `resource`, in the order of their stops. */
export function listUnitsToStop(cib: XmlElement, resource: string, time: RuleContext): readonly UnitOnDisk[] {
  const id = stripInstanceNumber(resource);
  const members = listGroupMembers(cib, id, time);
  const position = members.findIndex(member => member.id === id);
  const started = members[position];
  if (started === undefined) return [];

  const previous = members
    .slice(0, position)
    .findLast(({ agent }) => isFileSystem(agent) || mayBeUnit(agent));
  const isFirstUnit = mayBeUnit(started.agent) && previous !== undefined && isFileSystem(previous.agent);
  if (!isFirstUnit && !isFileSystem(started.agent)) return [];

  // The members of one instance of a unique clone have the same number.
  const instanceSuffix = resource.slice(id.length);
  return members
    .slice(isFirstUnit ? position : position + 1)
    .filter(({ agent, meta }) => mayBeUnit(agent) && isManaged(meta))
    .map(unit => ({
      resource: `${unit.id}${instanceSuffix}`,
      agent: unit.agent,
      stopTimeout: readStopTimeout(cib, unit, time),
    }))
    .reverse();
}

/** The members of the group of a primitive, if they start on one node and in their order. */
function listGroupMembers(cib: XmlElement, id: string, time: RuleContext): readonly Member[] {
  const top = findResourcePart(cib, id)?.top;
  const group = top?.name === 'group' ? top : top && childrenNamed(top, 'group')[0];
  if (top === undefined || group === undefined) return [];

  const reader = { ids: idIndexOf(cib), time };
  const parents = [group === top ? undefined : top, sectionOf(cib, 'rsc_defaults')].filter(
    parent => parent !== undefined,
  );
  const { meta } = readResourceMeta(group, parents, reader);
  if (['ordered', 'collocated'].some(name => parseBoolean(meta.get(name)) === false)) return [];

  return childrenNamed(group, 'primitive').flatMap(xml => {
    const { agent, ...member } = readResourceMeta(xml, [group, ...parents], reader);
    return agent === undefined ? [] : { ...member, agent, id: idOf(xml) ?? '' };
  });
}

function readStopTimeout(cib: XmlElement, { expanded, agent }: Member, time: RuleContext): Duration {
  const ids = idIndexOf(cib);

  // The operation of the primitive follows that of its template, and replaces it.
  const stop = childrenNamed(expanded, 'operations')
    .flatMap(operations => childrenNamed(resolveReference(operations, ids), 'op'))
    .findLast(
      xml => attribute(xml, 'name') === 'stop' && parseIntervalOrZero(attribute(xml, 'interval')) === 0,
    );

  const meta = new Map<string, string>();
  const context = { ...time, agent, operation: { name: 'stop', interval: milliseconds(0) } };
  for (const source of [stop, sectionOf(cib, 'op_defaults')])
    if (source !== undefined) addNvpairs(meta, source, { setName: 'meta_attributes', context, ids });

  // The stop that follows the loss of a ticket waits for this one. Only the scheduler's thread knows which units depend on a ticket.
  const hasTickets = child(sectionOf(cib, 'constraints') ?? cib, 'rsc_ticket') !== undefined;
  const typed = parseValidTimeout((stop && attribute(stop, 'timeout')) ?? meta.get('timeout'));
  return typed ?? (hasTickets ? DEFAULT_TIMEOUT : UNTYPED_STOP_TIMEOUT);
}
