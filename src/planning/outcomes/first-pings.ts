/**
 * A new ping sets its node attribute only after its first run. Until then, a ban by that attribute would stop a running service
 * everywhere. So each online node gets the value of a good ping before the change, and the first real one replaces it.
 */

import { sectionOf } from '../../core/cib/sections.ts';
import { findBarredPrimitives } from '../../core/health/barred-primitives.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { listConstraints, listServices } from '../../core/health/settings.ts';
import { indexResources } from '../../core/health/ties.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { type NodeName, nodeName } from '../../core/model/names.ts';
import { isActive } from '../../core/report/status/resource-properties.ts';
import { readConnectionTest } from '../../core/scheduler/explain/connectivity.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { listNewPings } from './new-pings.ts';

export interface FirstPing {
  readonly node: NodeName;
  readonly name: string;
  readonly value: string;
}

/** A service that has yet to start can wait for the first real value. */
const guardsActiveService = (status: ClusterStatus, name: string): boolean =>
  listConstraints(status, 'rsc_location').some(location => {
    const service = indexResources(status).get(attribute(location, 'rsc') ?? '');
    const readsValue = [...walk(location)].some(part => attribute(part, 'attribute') === name);
    return readsValue && service !== undefined && isActive(service, 'any');
  });

export function listFirstPings(input: ScheduleInput, changed: XmlElement): readonly FirstPing[] {
  const ids = listNewPings(sectionOf(input.cib, 'resources'), sectionOf(changed, 'resources'));
  if (ids.length === 0) return [];

  const status = readClusterStatus({ ...input, cib: changed });
  // A value that no ping will replace would hide a broken network for ever.
  const pings = listServices(status).filter(([id, ping]) => ids.includes(id) && !isStoppedOnPurpose(ping));
  return pings.flatMap(([id, ping]) =>
    status.nodes
      .filter(node => node.online && !findBarredPrimitives(status).get(node)?.has(id))
      .flatMap(node => {
        const { attribute: name, fullValue } = readConnectionTest(ping, readParameters(status, ping, node));
        const isNeeded = !node.attributes.has(name) && guardsActiveService(status, name);
        return isNeeded ? { node: nodeName(node.name), name, value: fullValue } : [];
      }),
  );
}

/** The changed CIB, as the scheduler will get it. */
export function assumeFirstPings(input: ScheduleInput, changed: XmlElement): XmlElement {
  const pings = listFirstPings(input, changed);
  if (pings.length === 0) return changed;

  const draft = new CibDraft(changed);
  for (const { node, name, value } of pings) draft.setTransientAttribute(node, name, value);
  return draft.toCib();
}
