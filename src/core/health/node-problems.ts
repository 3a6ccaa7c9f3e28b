/** The problems of the quorum and of single nodes. */

import { formatList } from '../base/text.ts';
import { wasNeverSeen } from '../cib/node-state.ts';
import { QUORUM_WAIT } from '../events/weaknesses.ts';
import { CERTIFICATE_EXPIRY, describeExpiry } from '../model/certificate-expiry.ts';
import { DROPPED_CHANGES } from '../model/dropped-changes.ts';
import { STORAGE_PROBLEM } from '../model/storage-attributes.ts';
import { adviseOnQuorumWait } from '../report/explanation/quorum-text.ts';
import type { ClusterStatus, NodeStatus } from '../status/cluster-status.ts';
import { isShownOnline } from '../status/node-state.ts';
import { listUnreachableNodes } from '../status/unreachable-nodes.ts';
import { offerStep } from './corrections.ts';
import { describeFencing, findFailedAttempt } from './fencing-attempts.ts';
import type { FinderContext, Finding } from './problems.ts';
import { isBeforeJoin } from './service-states.ts';
import { listInterruptedServices } from './unknown-subjects.ts';

export const listUnreachable = (
  status: ClusterStatus,
  { isSimulated }: FinderContext,
): readonly NodeStatus[] => (isSimulated ? [] : listUnreachableNodes(status));

export function findQuorumProblem(status: ClusterStatus, context: FinderContext): readonly Finding[] {
  const { quorate, options } = status;
  if (quorate) return [];
  const nodes = status.nodes.filter(({ kind }) => kind === 'cluster');
  const count = nodes.filter(node => node.online).length;
  // Before its first join, a node has not even itself as online.
  const online = `${count === 0 ? 'Too few' : `${count} of ${nodes.length}`} nodes are online`;
  const details =
    listUnreachable(status, context).length > 0
      ? `${online} in this partition, so it starts no service. Whether the services run on other nodes is unknown from here.`
      : `${online}.${options.noQuorumPolicy === 'ignore' ? '' : ' No service is started until a majority is.'}`;
  return [
    {
      kind: 'no-quorum',
      severity: 'failed',
      text: 'The cluster has no quorum',
      details: `${details} ${adviseOnQuorumWait(status)}`.trim(),
      ...describeQuorumWait(status, context),
    },
  ];
}

/** A node that has booted alone has seen no fault. Its services are the subjects, so the incident lasts until they run. */
function describeQuorumWait(status: ClusterStatus, { lostNodes = [] }: FinderContext): Partial<Finding> {
  const nodes = listUnreachableNodes(status).map(({ name }) => name);
  const resources = listInterruptedServices(status);
  if (lostNodes.length > 0) return { nodes, resources, noAlert: 'incident' };
  if (nodes.length === 0 || resources.length === 0) return { nodes, resources, noAlert: 'requested' };

  const text = `no quorum without ${formatList(nodes)}, so ${formatList(resources)} may be down`;
  return { nodes, resources, weakness: { id: QUORUM_WAIT, text, subjects: resources } };
}

export function findNodeProblems(status: ClusterStatus, context: FinderContext): readonly Finding[] {
  const unreachable = listUnreachable(status, context);
  return status.nodes.flatMap((node): readonly Finding[] => {
    const { name: subject } = node;
    const finding: Finding | undefined = unreachable.includes(node)
      ? {
          kind: 'node-unreachable',
          severity: 'attention',
          text: `The state of ${subject} is unknown from here`,
        }
      : judgeNode(status, node, context);
    return finding === undefined ? [] : [{ ...finding, subject, nodes: [subject] }];
  });
}

export const hasNeverJoined = (node: NodeStatus): boolean =>
  !node.online && !node.pending && node.kind === 'cluster' && wasNeverSeen(node.nodeState);

function judgeNode(status: ClusterStatus, node: NodeStatus, { fencing }: FinderContext): Finding | undefined {
  const { name } = node;
  if (hasNeverJoined(node)) {
    if (isBeforeJoin(status))
      return {
        kind: 'node-never-joined',
        severity: node.unclean ? 'failed' : 'attention',
        text: `${name} has not joined a DC yet`,
      };
    const advice = node.unclean
      ? `No service starts until it has joined or is fenced. ${describeFencing(fencing, name)}`
      : 'Start the cluster on it, or remove it from the configuration.';
    const details = `It is configured, but is no member. ${advice}`.trim();
    // Without a DC, no node has joined yet.
    const severity = status.dc === undefined && !node.unclean ? 'attention' : 'failed';
    return {
      kind: 'node-never-joined',
      severity,
      text: `${name} has never joined since the cluster started`,
      details,
    };
  }
  if (node.unclean) {
    const details = `Other nodes cannot take its resources over until it is fenced. ${describeFencing(fencing, name)}`;
    // An online node is unclean after a failed stop, for example.
    const text = node.online ? `${name} must be fenced` : `${name} is lost`;
    const hasFailed = findFailedAttempt(fencing, name) !== undefined;
    return {
      kind: 'node-lost',
      severity: 'failed',
      text,
      details: details.trim(),
      ...(hasFailed && offerStep({ verb: 'fence', subject: name })),
    };
  }
  // Corosync needs seconds to notice that the host is off.
  if (
    node.online &&
    fencing.some(({ target, state, action }) => target === name && state === 'pending' && action !== 'on')
  )
    return { kind: 'node-unreachable', severity: 'failed', text: `${name} is being fenced` };
  const storage = node.online ? node.attributes.get(STORAGE_PROBLEM) : undefined;
  if (storage !== undefined) {
    const text = `${name} cannot save the configuration`;
    return { kind: 'node-storage', severity: 'failed', text, details: `${storage}.` };
  }
  if (node.online && node.failStandby) {
    const text = `${name} is in standby after a failure`;
    const details =
      'The operation has on-fail=standby. A cleanup of its failure ends that; "crm node online" does not.';
    return { kind: 'failure-standby', severity: 'attention', text, details };
  }
  // A guest node is offline because its resource is stopped, and the resource is judged.
  if (isShownOnline(node) || node.pending || node.kind === 'guest') return undefined;
  // `findMissingNodes` decides about the alert.
  return { kind: 'node-offline', severity: 'attention', text: `${name} is offline`, noAlert: 'requested' };
}

export const findExpiringCertificates = (status: ClusterStatus): readonly Finding[] =>
  status.nodes.flatMap(({ name, kind, online, attributes }): readonly Finding[] => {
    const expiry = attributes.get(CERTIFICATE_EXPIRY) ?? '';
    const description = online ? describeExpiry(expiry, status.now) : undefined;
    if (description === undefined) return [];
    const advice = kind === 'cluster' ? '' : ' Then move the connection: it keeps the old certificate.';
    return [
      {
        kind: 'node-certificate',
        severity: Date.parse(expiry) <= status.now ? 'failed' : 'attention',
        subject: name,
        text: `The certificate of ${name} ${description}`,
        details: `Without it no connection to a remote node opens, and that node is fenced at its next move or failover. Renew it.${advice}`,
      },
    ];
  });

export const findDroppedChanges = (status: ClusterStatus): readonly Finding[] =>
  status.nodes
    .filter(({ attributes }) => attributes.has(DROPPED_CHANGES))
    .map(({ name, attributes }) => ({
      kind: 'dropped-changes',
      severity: 'attention',
      subject: name,
      text: `Changes that were made on ${name} were dropped`,
      details: `Other nodes had continued without it. Dropped: ${attributes.get(DROPPED_CHANGES)}. The file is beside cib.xml on ${name}. Repeat the changes that you need, then delete this note.`,
      command: `crm node attribute ${name} delete ${DROPPED_CHANGES}`,
    }));
