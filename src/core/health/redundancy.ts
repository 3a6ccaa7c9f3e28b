/** Reserves that are missing while all services run: instances of clones, and connections to a gateway. */

import { formatList } from '../base/text.ts';
import { sectionOf } from '../cib/sections.ts';
import { readServiceNotes } from '../cib/service-notes.ts';
import { mayBeUnit } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { getActiveNodes, getDisplayId, hasPart } from '../report/status/resource-properties.ts';
import { isConnectionTest, listFailedTests } from '../scheduler/explain/connectivity.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { getFailCount } from '../status/history/fail-counts.ts';
import { attribute, childrenNamed } from '../xml/element.ts';
import { describeLostCarrier } from './carriers.ts';
import { offerStep } from './corrections.ts';
import { isServing, isStoppedOnPurpose } from './expectations.ts';
import { listUnreachable } from './node-problems.ts';
import { findDeclaredCopies } from './plain-clones.ts';
import { hasCurrentNotes } from './probations.ts';
import type { FinderContext, Finding } from './problems.ts';
import { identifyReplica } from './weaknesses.ts';

/** A clone with fewer instances than its maximum is well if the other nodes are not meant to run it. */
export function findLostRedundancy(status: ClusterStatus, context: FinderContext): readonly Finding[] {
  if (listUnreachable(status, context).length > 0) return [];

  const short = status.resources.filter(clone => {
    const { length } = listServingNodes(clone);
    const max = clone.clone?.max ?? clone.bundle?.replicas.length ?? 0;
    const isService = !hasPart(clone, part => part.flags.fenceDevice || isConnectionTest(part));
    return length > 0 && listServingInstances(clone).length < max && isService && !isStoppedOnPurpose(clone);
  });
  return status.nodes.flatMap(node => {
    // A lost node may still run its instances.
    if (node.unclean && !node.online) return [];
    // A node that has left during a maintenance can still run its instance.
    const absent = short.filter(
      clone => !(node.online ? listServingNodes(clone) : getActiveNodes(clone)).includes(node),
    );
    const state = describeUnavailability(node);
    if (state === undefined) {
      const failed = absent.filter(clone => hasFailedOn(status, clone, node));
      return failed.map(clone => describeFailedInstance(status, clone, node));
    }
    const missing = node.kind === 'cluster' ? absent.filter(clone => isMeantFor(status, clone, node)) : [];
    const cause = `${node.name} is ${state}.`;
    if (missing.length === 0) return [];
    return {
      ...describeLoss(missing, { node, subject: node.name, cause }),
      noWarning: 'requested',
      noAlert: 'requested',
    };
  });
}

/** The copies of a unit share the load, so a missing one counts whatever its cause. Without any copy, the service is down. */
export function findMissingCopies(status: ClusterStatus, context: FinderContext): readonly Finding[] {
  if (listUnreachable(status, context).length > 0 || status.options.stopAll) return [];

  const changing = hasCurrentNotes(status) ? readServiceNotes(status.cib).changing : undefined;
  return status.resources.flatMap((clone): Finding | readonly [] => {
    const declared = findDeclaredCopies(clone);
    if (declared === undefined || isStoppedOnPurpose(clone) || changing?.has(clone.id)) return [];
    if (!hasPart(clone, ({ agent }) => agent !== undefined && mayBeUnit(agent))) return [];

    const { length } = listServingInstances(clone);
    if (length === 0 || length >= declared) return [];

    // The reboot of a host sends no alert, and a host that stays off has its own.
    const absent = status.nodes.filter(node => describeUnavailability(node) !== undefined);
    return {
      kind: 'missing-copies',
      severity: 'attention',
      subject: clone.id,
      text: `${clone.id} has only ${length} of its ${declared} copies`,
      details: `"crm_resource --why -r ${clone.id}" shows the reason.`,
      noAlert: length + absent.length >= declared ? 'incident' : undefined,
    };
  });
}

const listServingInstances = ({ bundle, children }: ResourceStatus): readonly ResourceStatus[] =>
  (bundle?.replicas.map(({ container }) => container) ?? children).filter(instance =>
    getActiveNodes(instance).some(({ online }) => online),
  );

const listServingNodes = (clone: ResourceStatus): readonly NodeStatus[] =>
  listServingInstances(clone).flatMap(getActiveNodes);

function describeUnavailability({ online, pending, standby, failStandby }: NodeStatus): string | undefined {
  if (!online) return pending ? undefined : 'offline';
  return standby || failStandby ? 'in standby' : undefined;
}

const hasFailedOn = ({ failures }: ClusterStatus, clone: ResourceStatus, node: NodeStatus): boolean =>
  failures.some(
    failure =>
      failure.node === node &&
      hasPart(clone, part => stripInstanceNumber(part.id) === stripInstanceNumber(failure.resource)),
  );

/** A failure below the threshold can be long over, while a ban or the node's health keeps the instance away. */
function describeFailedInstance({ now }: ClusterStatus, clone: ResourceStatus, node: NodeStatus): Finding {
  const query = { now: Math.floor(now / 1000), effective: true };
  const isBarring = hasPart(
    clone,
    part =>
      part.kind === 'primitive' &&
      part.migrationThreshold > 0 &&
      getFailCount(part, node, query).count >= part.migrationThreshold,
  );
  const cause = isBarring ? 'It has failed there.' : `"crm_resource --why -r ${clone.id}" shows the reason.`;
  // A replica that cannot start is no better than one that is not ready.
  const isReplica = hasPart(clone, ({ role, activeOn }) => role === 'Promoted' && activeOn.some(isServing));
  return {
    ...describeLoss([clone], { node, subject: clone.id, cause }),
    ...(isBarring && offerStep({ verb: 'cleanup', subject: clone.id, node: node.name })),
    failure: { node: node.name, isBarring },
    noWarning: isReplica && isBarring ? undefined : 'incident',
    noAlert: isReplica && isServing(node) ? undefined : 'incident',
    weakness: {
      id: identifyReplica(clone.id, node.name),
      text: `${clone.id} on ${node.name} is not ready to take over`,
    },
  };
}

/** Whether a clone is meant for a node, by the location constraints without rules. */
function isMeantFor({ cib, options }: ClusterStatus, clone: ResourceStatus, { name }: NodeStatus): boolean {
  const scores = childrenNamed(sectionOf(cib, 'constraints') ?? cib, 'rsc_location')
    .filter(location => attribute(location, 'node') === name)
    .filter(location => !/^(?:Promoted|Master)$/.test(attribute(location, 'role') ?? ''))
    .filter(location => hasPart(clone, part => getDisplayId(part) === attribute(location, 'rsc')))
    .map(location => attribute(location, 'score') ?? '');
  return !scores.some(score => score.startsWith('-')) && (options.symmetric || scores.length > 0);
}

function describeLoss(
  clones: readonly ResourceStatus[],
  { node, subject, cause }: { readonly node: NodeStatus; readonly subject: string; readonly cause: string },
): Finding {
  const single = clones.filter(clone => listServingInstances(clone).length === 1).map(({ id }) => id);
  const names = formatList(clones.map(({ id }) => id));
  return {
    kind: 'lost-redundancy',
    severity: 'attention',
    subject,
    resources: clones.map(({ id }) => id),
    nodes: [node.name],
    text: `${names} ${clones.length === 1 ? 'has' : 'have'} no instance on ${node.name}`,
    details: single.length === 0 ? cause : `${cause} Only one instance of ${formatList(single)} is left.`,
  };
}

export const findLostCarriers = (status: ClusterStatus): readonly Finding[] =>
  status.nodes.flatMap(node =>
    listFailedTests(status, node)
      .filter(({ test }) => test.agent?.type === 'carrier')
      .map(({ test }) => describeLostCarrier(status, test, node)),
  );

/** The nodes on which a running `ping` or `ethmonitor` reports less than its full value. */
export const findLostGateways = (status: ClusterStatus): readonly Finding[] =>
  status.nodes.flatMap(node =>
    listFailedTests(status, node)
      .filter(({ test }) => test.agent?.type !== 'carrier')
      .map(({ test, name, value, fullValue }): Finding => {
        const isLink = test.agent?.type === 'ethmonitor';
        const loss = isLink
          ? 'has lost a network link'
          : `reaches ${value === 0 ? 'none' : 'only some'} of its gateways`;
        return {
          kind: 'lost-connection',
          severity: 'attention',
          subject: node.name,
          resources: [getDisplayId(test)],
          nodes: [node.name],
          text: `${node.name} ${loss}`,
          details: `${getDisplayId(test)} reports ${name}=${value} there, in the place of ${fullValue}.`,
        };
      }),
  );

export const findLostConnections = (status: ClusterStatus): readonly Finding[] => [
  ...findLostCarriers(status),
  ...findLostGateways(status),
];
