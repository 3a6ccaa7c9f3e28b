/** Faults that no operation reports, and that turn the next failure into an outage: see `events/weaknesses.ts`. */

import { formatList } from '../base/text.ts';
import { listProcedures } from '../cib/procedure-records.ts';
import { sectionOf } from '../cib/sections.ts';
import { type Assessment, formatWeaknessId, type Weakness } from '../events/weaknesses.ts';
import { MISSING_VOTE } from '../model/quorum-device-attribute.ts';
import { parseRole } from '../model/role.ts';
import { parseScore } from '../model/score.ts';
import { COMMITS_WAIT } from '../postgresql/attributes.ts';
import { getActiveNodes, getDisplayId, hasPart } from '../report/status/resource-properties.ts';
import { isConnectionTest } from '../scheduler/explain/connectivity.ts';
import { PROMOTION_SCORE_PREFIX } from '../scheduler/model/node.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { listUnreachableNodes } from '../status/unreachable-nodes.ts';
import { attribute, childrenNamed } from '../xml/element.ts';
import { findAcceptance } from './acceptance.ts';
import { isNoCandidate, isScoredAfterLoss } from './agent-designs.ts';
import { isWorkingCopy } from './copies.ts';
import { isStoppedOnPurpose, lacksPrimary } from './expectations.ts';
import { findHeldServices } from './held-services.ts';
import { isHindered, listStalledDatabases } from './postgresql.ts';
import type { Finding } from './problems.ts';
import { countVotesWithout } from './quorum.ts';
import { findLostConnections, hasFailedOn } from './redundancy.ts';
import { findRollFailures } from './roll-failures.ts';
import { findUnwatchedServices } from './service-problems.ts';
import { findGap, listSupplies } from './service-states.ts';
import { type Flaw, listMissingMonitors, listUnsafeSettings } from './settings.ts';
import { indexResources } from './ties.ts';
import { listWarmingInstances } from './warming-up.ts';

/** An active instance of a promotable clone or bundle. */
interface Instance {
  /** In a bundle, the host of the container. */
  readonly node: string;
  readonly isPrimary: boolean;
  /** The lowest promotion score of its primitives, if their agents have set any. */
  readonly score: number | undefined;
  readonly isCandidate: boolean;
  readonly isScoredLater: boolean;
  /** It keeps the score from before the fault. */
  readonly isHindered: boolean;
}

export const listPromotables = ({ resources }: ClusterStatus): readonly ResourceStatus[] =>
  resources.filter(({ clone, bundle }) => ((clone ?? bundle)?.promotedMax ?? 0) > 0);

const listInstances = (status: ClusterStatus, { bundle, children }: ResourceStatus): readonly Instance[] =>
  (bundle?.replicas.flatMap(({ child }) => child ?? []) ?? children).flatMap(instance =>
    getActiveNodes(instance)
      .filter(isServing)
      .map(node => readInstance(status, instance, node)),
  );

function isServing({ online, standby, shutdown }: NodeStatus): boolean {
  return online && !standby && !shutdown;
}

function readInstance(status: ClusterStatus, instance: ResourceStatus, node: NodeStatus): Instance {
  const host = (node.connection?.flags.bundled && node.connection.launcher?.activeOn[0]) || node;
  const parts = [instance, ...instance.children];
  const scores = parts.flatMap(part => {
    const name = `${PROMOTION_SCORE_PREFIX}${getDisplayId(part)}`;
    const text = node.attributes.get(name) ?? host.attributes.get(name);
    return text === undefined ? [] : (parseScore(text) ?? 0);
  });
  const isPrimary = hasPart(instance, ({ role }) => role === 'Promoted');
  return {
    node: host.name,
    isPrimary,
    score: scores.length === 0 ? undefined : Math.min(...scores),
    isCandidate: !parts.some(part => isNoCandidate(status, part, node)),
    isScoredLater: parts.some(part => isScoredAfterLoss(status, part, node)),
    isHindered: isHindered(instance, node),
  };
}

/** By a location constraint without a rule. */
const isNeverPromoted = ({ cib }: ClusterStatus, { id }: ResourceStatus, node: string): boolean =>
  childrenNamed(sectionOf(cib, 'constraints') ?? cib, 'rsc_location').some(
    location =>
      attribute(location, 'rsc') === id &&
      attribute(location, 'node') === node &&
      parseRole(attribute(location, 'role') ?? '') === 'Promoted' &&
      attribute(location, 'score') === '-INFINITY',
  );

function listUnreadyReplicas(status: ClusterStatus, clone: ResourceStatus) {
  const instances = listInstances(status, clone).filter(
    ({ node, isPrimary, isCandidate }) => isPrimary || (isCandidate && !isNeverPromoted(status, clone, node)),
  );
  // Without a primary, nothing replicates.
  if (!instances.some(({ isPrimary }) => isPrimary)) return [];
  // Some agents set no scores at all, and leave the choice to constraints.
  if (instances.every(({ score }) => score === undefined)) return [];
  const unready = instances.filter(
    ({ isPrimary, isScoredLater, isHindered, score = 0 }) =>
      !isPrimary && (isHindered || (!isScoredLater && score <= 0)),
  );
  return unready.map(replica => ({ ...replica, isLastReserve: instances.length - unready.length === 1 }));
}

const describeReplica = (id: string, node: string): Weakness => ({
  id: formatWeaknessId('replica', id, node),
  text: `${id} on ${node} is not ready to take over`,
  subjects: [id, node],
});

function describeCause({ score, isHindered }: Pick<Instance, 'score' | 'isHindered'>): string {
  if (isHindered) return 'Its agent cannot do its work.';
  const cause = score === undefined ? 'no promotion score' : `the promotion score ${score}`;
  return `Its agent has set ${cause}: check the replication.`;
}

const findUnreadyReplicas = (status: ClusterStatus): readonly Finding[] =>
  listPromotables(status).flatMap(clone =>
    listUnreadyReplicas(status, clone).map(({ node, isLastReserve, ...replica }): Finding => {
      const risk = isLastReserve ? ' No replica can replace the primary.' : '';
      const common = {
        kind: 'replica-not-ready',
        subject: clone.id,
        text: describeReplica(clone.id, node).text,
      } as const;
      if (
        listWarmingInstances(status).some(instance => instance.clone === clone && instance.node.name === node)
      )
        return { ...common, severity: 'note', details: `It has only just started.${risk}` };
      return {
        ...common,
        severity: isLastReserve ? 'failed' : 'attention',
        details: `${describeCause(replica)}${risk}`,
      };
    }),
  );

function findMissingVotes(status: ClusterStatus): readonly (Finding & { readonly subject: string })[] {
  const online = status.nodes.filter(node => node.kind === 'cluster' && node.online);
  return online
    .filter(({ attributes }) => attributes.has(MISSING_VOTE))
    .map(({ name }) => {
      const isNeeded = online.some(
        lost => !countVotesWithout(status, lost.name === name ? [] : [lost.name]).isQuorate,
      );
      return {
        kind: 'missing-vote',
        severity: isNeeded ? 'failed' : 'attention',
        subject: name,
        text: `${name} has no vote from the quorum device`,
        details: `${isNeeded ? 'It loses the quorum if another node fails. ' : ''}Check corosync-qdevice on ${name}, and corosync-qnetd on the host of the device.`,
      };
    });
}

/** One finding for all, so that they do not bury an outage. An accepted one stands alone, with its reason. */
function findMissingMonitors(status: ClusterStatus): readonly Finding[] {
  const flaws = listMissingMonitors(status).filter(({ object }) => {
    const service = indexResources(status).get(object);
    return service?.flags.managed && !isStoppedOnPurpose(service);
  });
  const { accepted = [], open = [] } = Object.groupBy(flaws, ({ object }) =>
    findAcceptance(status, 'no-monitor', object) === undefined ? 'open' : 'accepted',
  );
  return [open, ...accepted.map(flaw => [flaw])].flatMap(describeMissingMonitors);
}

function describeMissingMonitors(flaws: readonly Flaw[]): readonly Finding[] {
  const [first, second] = flaws;
  if (first === undefined) return [];
  const text = second ? `${formatList(flaws.map(({ object }) => object))} lack a monitor` : first.message;
  const details =
    'A service without one counts as started after its crash. "crm configure monitor" adds one; a promotable clone needs one for each role.';
  return [{ kind: 'no-monitor', severity: 'attention', subject: second ? '' : first.object, text, details }];
}

function findUnsafeSettings(status: ClusterStatus): readonly Finding[] {
  const isPair = status.nodes.filter(({ kind }) => kind === 'cluster').length <= 2;
  // Disabled fencing has its own kind. Of two nodes, each has the quorum anyway.
  return listUnsafeSettings(status)
    .filter(({ object }) => object !== 'fencing-enabled' && !(object === 'no-quorum-policy' && isPair))
    .map(({ object, resource = object, message }) => ({
      kind: 'unsafe-setting',
      severity: 'attention',
      subject: indexResources(status).has(resource) ? resource : '',
      text: `Unsafe setting: ${message}`,
    }));
}

const findProcedures = ({ cib, now }: ClusterStatus): readonly Finding[] =>
  listProcedures(cib, now).map(({ state, text, details }) =>
    state === 'running'
      ? { kind: 'running-procedure', severity: 'note', text, details }
      : { kind: 'unfinished-procedure', severity: 'attention', text, details },
  );

export const findWeaknesses = (status: ClusterStatus): readonly Finding[] => [
  ...findUnreadyReplicas(status),
  ...findMissingVotes(status),
  ...findProcedures(status),
  ...findRollFailures(status),
  ...findMissingMonitors(status),
  ...findUnsafeSettings(status),
];

/** For the recorder, with each transition. It reads the procedures itself, because their marks expire without one. */
export function assessWeaknesses(status: ClusterStatus): Assessment {
  const clones = listPromotables(status);
  const replicas = clones.flatMap(clone => {
    const isAccepted = findAcceptance(status, 'replica-not-ready', clone.id) !== undefined;
    const unready = isAccepted ? [] : listUnreadyReplicas(status, clone).map(({ node }) => node);
    return [...unready, ...listFailedReplicas(status, clone)].map(node => describeReplica(clone.id, node));
  });
  const interrupted = listSupplies(status)
    .filter(
      supply =>
        supply.needed.some(part => !part.flags.fenceDevice && !isConnectionTest(part)) &&
        findGap(supply, isWorkingCopy),
    )
    .map(({ top }) => top.id);
  return {
    weaknesses: [
      ...replicas,
      ...listLostCarriers(status),
      ...listUnwatched(status),
      ...listHeld(status),
      ...listStalledDatabases(status).map(id => ({
        id: formatWeaknessId('commits', id),
        text: `${id} is down for writes: ${COMMITS_WAIT}`,
        subjects: [id],
      })),
      ...listQuorumWaits(status, interrupted),
      ...findRollFailures(status).map(({ text, subject }) => ({
        id: formatWeaknessId('roll', subject),
        text,
        subjects: [subject],
      })),
      ...findMissingVotes(status).map(({ text, subject }) => ({
        id: formatWeaknessId('vote', subject),
        text,
        subjects: [subject],
      })),
    ],
    unjudged: [
      ...interrupted,
      ...status.nodes.flatMap(node => (isServing(node) ? [] : node.name)),
      ...clones.flatMap(clone => (lacksPrimary(status, clone) ? clone.id : [])),
    ],
  };
}

/** A node that has booted alone has seen no fault. Its services are the subjects, so the incident lasts until they run. */
function listQuorumWaits(status: ClusterStatus, interrupted: readonly string[]): readonly Weakness[] {
  const missing = listUnreachableNodes(status).map(({ name }) => name);
  if (missing.length === 0 || interrupted.length === 0) return [];
  const text = `no quorum without ${formatList(missing)}, so ${formatList(interrupted)} may be down`;
  return [{ id: formatWeaknessId('quorum'), text, subjects: interrupted }];
}

function listUnwatched(status: ClusterStatus): readonly Weakness[] {
  const subjects = findUnwatchedServices(status).map(({ subject }) => subject);
  const text = `a node has left without a stop of ${formatList(subjects)}, which may be down`;
  return subjects.length === 0 ? [] : [{ id: formatWeaknessId('unwatched'), text, subjects }];
}

/** The cluster itself ends the second copy of a managed service. */
const listHeld = (status: ClusterStatus): readonly Weakness[] =>
  findHeldServices(status)
    .filter(({ subject }) => !status.resourceById.get(subject)?.flags.managed)
    .map(({ subject, text }) => ({ id: formatWeaknessId('held', subject), text, subjects: [subject] }));

/** One for each node: several addresses can share its cable. */
function listLostCarriers(status: ClusterStatus): readonly Weakness[] {
  const findings = findLostConnections(status).filter(({ kind }) => kind === 'lost-carrier');
  return [...Map.groupBy(findings, ({ subject = '' }) => subject)].map(([node, local]) => ({
    id: formatWeaknessId('carrier', node),
    text: local.map(({ text }) => text).join('; '),
    subjects: [node],
  }));
}

/** The nodes whose replica has not returned after a failure. The health has them as lost redundancy. */
function listFailedReplicas(status: ClusterStatus, clone: ResourceStatus): readonly string[] {
  const instances = listInstances(status, clone);
  if (instances.length >= (clone.clone?.max ?? 0) || !instances.some(({ isPrimary }) => isPrimary)) return [];
  return status.nodes
    .filter(node => isServing(node) && hasFailedOn(status, clone, node))
    .map(({ name }) => name)
    .filter(name => !instances.some(({ node }) => node === name));
}
