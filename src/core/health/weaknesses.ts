/** Faults that no operation reports, and that turn the next failure into an outage. */

import { formatList } from '../base/text.ts';
import { listProcedures } from '../cib/procedure-records.ts';
import { sectionOf } from '../cib/sections.ts';
import { MISSING_VOTE } from '../model/quorum-device-attribute.ts';
import { parseRole } from '../model/role.ts';
import { parseScore } from '../model/score.ts';
import { getActiveNodes, getDisplayId, hasPart } from '../report/status/resource-properties.ts';
import { PROMOTION_SCORE_PREFIX } from '../scheduler/model/node.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { attribute, childrenNamed } from '../xml/element.ts';
import { findAcceptance } from './acceptance.ts';
import { isNoCandidate, isScoredAfterLoss } from './agent-designs.ts';
import { isHindered } from './databases.ts';
import { isServing, isStoppedOnPurpose } from './expectations.ts';
import type { Finding } from './problems.ts';
import { countVotesWithout } from './quorum.ts';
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

/** Whether a location constraint without a rule forbids the promotion on this node. */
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

/** A replica that is not ready, and one that stays stopped after a failure, have the same entry in the event history. */
export const identifyReplica = (id: string, node: string): string => `replica ${id} ${node}`;

function describeCause({ score, isHindered }: Pick<Instance, 'score' | 'isHindered'>): string {
  if (isHindered) return 'Its agent cannot do its work.';
  const cause = score === undefined ? 'no promotion score' : `the promotion score ${score}`;
  return `Its agent has set ${cause}: check the replication.`;
}

export const findUnreadyReplicas = (status: ClusterStatus): readonly Finding[] =>
  listPromotables(status).flatMap(clone =>
    listUnreadyReplicas(status, clone).map(({ node, isLastReserve, ...replica }): Finding => {
      const risk = isLastReserve ? ' No replica can replace the primary.' : '';
      const common = {
        kind: 'replica-not-ready',
        subject: clone.id,
        resources: [clone.id],
        nodes: [node],
        text: `${clone.id} on ${node} is not ready to take over`,
        weakness: { id: identifyReplica(clone.id, node) },
      } as const;
      if (
        listWarmingInstances(status).some(instance => instance.clone === clone && instance.node.name === node)
      )
        return {
          ...common,
          severity: 'note',
          noAlert: 'passing',
          details: `It has only just started.${risk}`,
        };
      return {
        ...common,
        severity: isLastReserve ? 'failed' : 'attention',
        details: `${describeCause(replica)}${risk}`,
      };
    }),
  );

export function findMissingVotes(status: ClusterStatus): readonly Finding[] {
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
        weakness: { id: `vote ${name}` },
      };
    });
}

/** One finding for all, so that they do not bury an outage. An accepted one stands alone, with its reason. */
export function findMissingMonitors(status: ClusterStatus): readonly Finding[] {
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
  return [
    {
      kind: 'no-monitor',
      severity: 'attention',
      subject: second ? '' : first.object,
      resources: flaws.map(({ object }) => object),
      text,
      details,
    },
  ];
}

export function findUnsafeSettings(status: ClusterStatus): readonly Finding[] {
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

export const findProcedures = ({ cib, now }: ClusterStatus): readonly Finding[] =>
  listProcedures(cib, now).map(({ state, command, text, details }) =>
    state === 'running'
      ? { kind: 'running-procedure', severity: 'note', text, details }
      : {
          kind: 'unfinished-procedure',
          severity: 'attention',
          text,
          details,
          weakness: { id: `procedure ${command}` },
        },
  );

export const listMarkEnds = ({ cib }: ClusterStatus): readonly number[] =>
  childrenNamed(sectionOf(cib, 'status') ?? cib, 'procedure').map(mark => Number(attribute(mark, 'expires')));
