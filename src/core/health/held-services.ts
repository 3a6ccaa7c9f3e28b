/** Services whose agents all report "runs", although they are in a state that the cluster would never choose. */

import { formatList } from '../base/text.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { isWorkingCopy, listCopies, listLeaves } from './copies.ts';
import type { Finding } from './problems.ts';
import { findGap, listSupplies, type Supply } from './service-states.ts';
import { listColocatedPairs } from './ties.ts';

type HeldService = Finding & { readonly subject: string };

const BLOCKED = 'The cluster does not recover it, and may not notice a crash.';
const referToWhy = (id: string): string => `See "crm_resource --why -r ${id}".`;

/** The cluster itself ends the second copy of a managed service. */
export const findHeldServices = (status: ClusterStatus): readonly HeldService[] =>
  listHeldServices(status).map(finding =>
    status.resourceById.get(finding.subject)?.flags.managed
      ? { ...finding, noAlert: 'incident' }
      : { ...finding, weakness: { id: `held ${finding.subject}`, subjects: [finding.subject] } },
  );

const listHeldServices = (status: ClusterStatus): readonly HeldService[] => [
  ...listSupplies(status).flatMap(supply => {
    const doubles = listLeaves(supply.top).flatMap(leaf => findSecondCopy(status, leaf));
    return doubles.length > 0 ? doubles : findBlock(supply);
  }),
  ...findPartedServices(status),
];

export const hasSecondCopy = (status: ClusterStatus, { top }: Supply): boolean =>
  listLeaves(top).some(leaf => findSecondCopy(status, leaf).length > 0);

function findSecondCopy(status: ClusterStatus, resource: ResourceStatus): readonly HeldService[] {
  const { activeOn, flags, migrations, pendingAction = '' } = resource;
  if (activeOn.length < 2 || flags.fenceDevice || flags.remoteConnection || flags.removed) return [];
  // During a live migration, the history has it on both nodes.
  if (migrations.length > 0 || pendingAction.startsWith('migrate')) return [];
  const nodes = listCopies(status, resource).flatMap(copy => (isWorkingCopy(copy) ? copy.node.name : []));
  if (nodes.length < 2) return [];
  const subject = getDisplayId(resource);
  const text = `${subject} is active on ${formatList(nodes.toSorted())} at once`;
  const details = flags.managed ? '' : `${BLOCKED} ${referToWhy(subject)}`;
  return [
    { kind: 'multiply-active', severity: 'failed', subject, resources: [subject], nodes, text, details },
  ];
}

/** A service that is down has that problem, and a clone can do without a blocked instance. */
function findBlock(supply: Supply): readonly HeldService[] {
  if (!supply.needed.some(({ flags }) => flags.blocked) || findGap(supply, isWorkingCopy)) return [];
  const gap = findGap(supply, copy => isWorkingCopy(copy) && !copy.resource.flags.blocked);
  return (gap?.parts ?? []).map(subject => ({
    kind: 'blocked',
    severity: 'failed',
    subject,
    text: `${subject} is blocked`,
    details: `${BLOCKED} ${referToWhy(subject)}`,
  }));
}

/** An unmanaged service stays behind when its address moves. */
function findPartedServices(status: ClusterStatus): readonly HeldService[] {
  if (listSupplies(status).every(({ needed }) => needed.every(({ flags }) => flags.managed))) return [];
  const findings = listColocatedPairs(status).flatMap(([dependent, required]): readonly HeldService[] => {
    const [[here], [there]] = [dependent.activeOn, required.activeOn];
    if (dependent.flags.managed || dependent.flags.failed || !here?.online || !there?.online) return [];
    // A resource in a guest also counts as being with the virtual machine.
    if (here.kind === 'guest' || there.kind === 'guest') return [];
    if (dependent.activeOn.some(node => required.activeOn.includes(node))) return [];
    const text = `${dependent.id} is on ${here.name}, but must run with ${required.id}, which is on ${there.name}`;
    const details = 'The cluster does not move it while it is not managed.';
    return [{ kind: 'broken-colocation', severity: 'failed', subject: dependent.id, text, details }];
  });
  return [...new Map(findings.map(finding => [finding.subject, finding])).values()];
}
