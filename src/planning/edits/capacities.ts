/** `crm cluster capacity`: gives the nodes the capacity `memory` by the checks of their hosts, and lets the scheduler count it. */

import { type Failure, failWith } from '../../core/base/failure.ts';
import { formatList } from '../../core/base/text.ts';
import { readNodeChecks } from '../../core/cib/node-checks.ts';
import { addNodeEntries } from '../../core/cib/node-entries.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { hasCapacity, MEMORY } from '../../core/health/capacities.ts';
import { findNodeByName, stripInstanceNumber } from '../../core/model/names.ts';
import type { Resource } from '../../core/scheduler/model/resource.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { Step } from '../base/steps.ts';

export interface Capacities {
  readonly cib: XmlElement;
  /** One line for each change. */
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
}

/** For the kernel, the cluster's daemons and the page cache. */
const RESERVE_SHARE = 0.1;
const MIN_RESERVE_MIB = 512;

/** A capacity in GiB or in KiB differs from the MiB of its host by more than this factor. */
const OTHER_UNIT_FACTOR = 100;

const subtractReserve = (memoryMiB: number): number =>
  Math.max(0, memoryMiB - Math.max(MIN_RESERVE_MIB, Math.ceil(memoryMiB * RESERVE_SHARE)));

/** Without a name, among all nodes. The container of a bundle runs no other service. */
export const listNodesWithoutCapacity = ({ nodes }: ClusterStatus, name?: string): readonly NodeStatus[] =>
  nodes
    .filter(node => name === undefined || node === findNodeByName(nodes, name))
    .filter(node => node.connection?.parent?.kind !== 'bundle' && !hasCapacity(node));

export function planCapacities(input: ScheduleInput, { subject, node: name }: Step): Capacities | Failure {
  const status = readClusterStatus(input);
  if (subject !== MEMORY) return failWith(`the hosts report only their ${MEMORY}`);
  if (name !== undefined && findNodeByName(status.nodes, name) === undefined)
    return failWith(`there is no node ${name}`);
  const refusal = refuseOtherUnit(status);
  if (refusal !== undefined) return refusal;

  const checks = readNodeChecks(input.cib);
  const draft = new Draft(input.cib);
  const notes: string[] = [];
  const silent: string[] = [];
  for (const node of listNodesWithoutCapacity(status, name)) {
    const memoryMiB = checks.get(node.name)?.memoryMiB;
    if (memoryMiB === undefined) {
      silent.push(node.name);
      continue;
    }

    const capacity = subtractReserve(memoryMiB);
    const location = { kind: 'node', object: node.name, set: 'utilization', name: MEMORY } as const;
    draft.cib = setAttributeValue(addNodeEntries(draft.cib, [node.name]), location, String(capacity));
    notes.push(`${node.name}: ${capacity} of its ${memoryMiB} MiB are for services`);
  }

  const warnings = silent.length === 0 ? [] : [describeSilence(silent)];
  if (notes.length === 0 && !status.nodes.some(hasCapacity)) return failWith(describeSilence(silent));
  if (status.options.placementStrategy !== 'default') return { cib: draft.cib, notes, warnings };

  draft.load('property placement-strategy=utilization', 'update');
  notes.push('placement-strategy=utilization: a service starts only on a node with room for it');
  return refuseStops(input, draft.cib) ?? { cib: draft.cib, notes, warnings };
}

const describeSilence = (names: readonly string[]): string =>
  `no check has reported the memory of ${formatList(names)}; run "crm cluster health", and repeat this. "crm node utilization NODE set memory MIB" sets a capacity by hand`;

/** Beside a capacity of 32 for GiB, a new node with 30000 would take all services. */
function refuseOtherUnit({ cib, nodes }: ClusterStatus): Failure | undefined {
  const checks = readNodeChecks(cib);
  const other = nodes.find(({ name, utilization }) => {
    const share = Number(utilization.get(MEMORY)) / (checks.get(name)?.memoryMiB ?? Number.NaN);
    return share > OTHER_UNIT_FACTOR || (share > 0 && share < 1 / OTHER_UNIT_FACTOR);
  });
  if (other === undefined) return undefined;
  return failWith(
    `${other.name} has the capacity memory=${other.utilization.get(MEMORY)}, which is not in MiB; convert all values to MiB, or set the missing capacities with "crm node utilization"`,
  );
}

const listPlacedIds = ({ id, kind, children, assignedNode }: Resource): readonly string[] =>
  kind === 'primitive' && assignedNode !== undefined ? [id] : children.flatMap(listPlacedIds);

/** The scheduler has ignored each utilization so far, also one such as `cpu`, for which no node has a capacity. */
function refuseStops(input: ScheduleInput, changed: XmlElement): Failure | undefined {
  const listPlaced = (cib: XmlElement): readonly string[] =>
    schedule({ ...input, cib }).cluster.resources.flatMap(listPlacedIds);
  const kept = new Set(listPlaced(changed));
  const lost = new Set(
    listPlaced(input.cib)
      .filter(id => !kept.has(id))
      .map(stripInstanceNumber),
  );
  if (lost.size === 0) return undefined;
  return failWith(
    `no node would have room for the utilization of ${formatList([...lost])}; correct it with "crm resource utilization", or set the capacities with "crm node utilization"`,
  );
}
