/** The one judgement of the cluster's problems, for the tools, the page, the addresses of load balancers and the metrics. */

import { formatDuration } from '../base/duration-text.ts';
import { milliseconds } from '../base/time.ts';
import { wasNeverSeen } from '../cib/node-state.ts';
import type { HoldKind } from '../cib/retry-note.ts';
import { sectionOf } from '../cib/sections.ts';
import { CERTIFICATE_EXPIRY, describeExpiry } from '../model/certificate-expiry.ts';
import { classifyId } from '../model/command-ids.ts';
import { DROPPED_CHANGES } from '../model/dropped-changes.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { parseRole } from '../model/role.ts';
import { parseMissingSecret } from '../model/secrets.ts';
import { STORAGE_PROBLEM } from '../model/storage-attributes.ts';
import { formatSecretRepair } from '../report/explanation/edit-text.ts';
import { adviseOnQuorumWait } from '../report/explanation/quorum-text.ts';
import { isFailedProbe } from '../report/status/failed-probes.ts';
import type { FencingEvent } from '../report/status/fencing-history.ts';
import { formatIsoTime, formatOutcome, getChangeTime } from '../report/status/operation-text.ts';
import { getActiveNodes } from '../report/status/resource-properties.ts';
import type { ClusterStatus, FailedOperation, NodeStatus } from '../status/cluster-status.ts';
import { isShownOnline } from '../status/node-state.ts';
import { listUnreachableNodes } from '../status/unreachable-nodes.ts';
import { attribute, childrenNamed, type XmlElement } from '../xml/element.ts';
import { applyAcceptance } from './acceptance.ts';
import { describeFencing, findFailedAttempt, findFailedUnfencings } from './fencing-attempts.ts';
import { findHeldServices } from './held-services.ts';
import { findIgnoredOptions } from './ignored-options.ts';
import { findInternalErrors } from './internal-errors.ts';
import { findCheckProblems } from './node-checks.ts';
import { findDatabaseProblems, isHindrance } from './postgresql.ts';
import { findLostConnections, findLostRedundancy } from './redundancy.ts';
import { findFencedFailures, findRetries, isBarring, recommendHealing } from './retries.ts';
import type { ResourceRow, Viewpoint } from './rows.ts';
import { findIncompleteInstances, findServiceProblems, findUnwatchedServices } from './service-problems.ts';
import { isBeforeJoin } from './service-states.ts';
import { findNotChecked, findNotServing } from './serving.ts';
import { findStalledActions } from './stalled-actions.ts';
import { findStalls } from './stalls.ts';
import { findTicketProblems } from './tickets.ts';
import { listUnfenceableNodes } from './unfenceable-nodes.ts';
import { findUnhealthyNodes } from './unhealthy-nodes.ts';
import { findUnverifiedStops } from './unverified-stops.ts';
import { findWeaknesses } from './weaknesses.ts';

export const PROBLEM_KINDS = [
  'no-quorum',
  'not-running',
  'no-primary',
  'unstable',
  'not-serving',
  'not-checked',
  'multiply-active',
  'blocked',
  'broken-colocation',
  'unchecked',
  'retry',
  'no-retry',
  'healing-disabled',
  'failed-operation',
  'fenced-failure',
  'lost-redundancy',
  'replica-not-ready',
  'database-copy',
  'missing-vote',
  'no-failover',
  'last-resort',
  'no-monitor',
  'unsafe-setting',
  'running-procedure',
  'unfinished-procedure',
  'lost-connection',
  'lost-carrier',
  'stalled-transition',
  'node-lost',
  'node-offline',
  'failure-standby',
  'node-unreachable',
  'node-never-joined',
  'service-check',
  'node-check',
  'node-unchecked',
  'node-storage',
  'node-stalled',
  'node-unhealthy',
  'dropped-changes',
  'internal-error',
  'node-certificate',
  'node-ignores-options',
  'unverified-stop',
  'node-unfenceable',
  'unfencing-failed',
  'no-fence-device',
  'fencing-disabled',
  'ticket-expired',
  'ticket-nowhere',
  'ticket-standby',
  'ticket-elsewhere',
  'maintenance',
  'move-constraint',
] as const;

/** Something that an administrator should look at. */
export interface Problem {
  readonly kind: (typeof PROBLEM_KINDS)[number];
  /** `failed`: a service or the protection of data is missing. `note`: a setting that can be forgotten. */
  readonly severity: 'failed' | 'attention' | 'note';
  /** Id of the resource or name of the node; empty for the cluster. */
  readonly subject: string;
  /** The problem as a sentence without its full stop. */
  readonly text: string;
  /** Further sentences, or empty. */
  readonly details: string;
  /** Command that corrects it, or empty. */
  readonly command: string;
  /** When it began (ISO 8601), if that is known. */
  readonly since: string | null;
  /** Of `failed-operation`, and of `lost-redundancy` after a failure: its node, and whether the resource may no longer run there. */
  readonly failure?: { readonly node: string; readonly isBarring: boolean } | undefined;
  /** Of `retry` and `no-retry`: the attempts so far, the time of the next one until it is due, or why there is none. */
  readonly retry?:
    | { readonly attempts: number; readonly next: string | null; readonly hold: HoldKind | null }
    | undefined;
}

interface ProblemInput extends Viewpoint {
  readonly status: ClusterStatus;
  readonly rows: readonly ResourceRow[];
  readonly fencing: readonly FencingEvent[];
  readonly failovers?: readonly Finding[] | undefined;
}

const SEVERITIES: readonly Problem['severity'][] = ['failed', 'attention', 'note'];

/** The most urgent problems first. */
export function findProblems(input: ProblemInput): readonly Problem[] {
  const problems = [
    ...findQuorumProblem(input),
    ...findTicketProblems(input.status),
    ...findServiceProblems(input.status, input.rows),
    ...(input.isSimulated ? [] : [...findNotServing(input.status), ...findNotChecked(input.status)]),
    ...(listUnreachable(input).length > 0 ? [] : findIncompleteInstances(input.status, input.rows)),
    ...(input.isSimulated ? [] : [...findRetries(input.status), ...recommendHealing(input.status)]),
    ...findNodeProblems(input),
    ...(input.isSimulated ? [] : [...findUnwatchedServices(input.status), ...findHeldServices(input.status)]),
    ...findFailedUnfencings(input.status, input.fencing),
    ...findStalls(input.status),
    ...findUnhealthyNodes(input.status),
    ...findExpiringCertificates(input),
    ...findIgnoredOptions(input.status),
    ...findUnverifiedStops(input.status),
    ...findDroppedChanges(input),
    ...findInternalErrors(input.status),
    ...findFailures(input),
    ...findFencedFailures(input.status),
    ...findLostConnections(input.status),
    ...findStalledActions(input.status),
    ...(listUnreachable(input).length > 0 ? [] : findLostRedundancy(input.status)),
    ...(input.isSimulated ? (input.failovers ?? []) : findCheckProblems(input.status, input.failovers)),
    ...(input.isSimulated ? [] : findDatabaseProblems(input.status)),
    ...(input.isSimulated ? [] : findWeaknesses(input.status)),
    ...findFencingSettings(input),
    ...findForgottenSettings(input),
  ].map(problem => ({
    subject: '',
    details: '',
    command: '',
    since: null,
    ...applyAcceptance(input.status, problem),
  }));
  const judged = problems.some(({ kind }) => kind === 'running-procedure')
    ? problems.map(tolerateSideEffect)
    : problems;
  return SEVERITIES.flatMap(severity => judged.filter(problem => problem.severity === severity));
}

const SIDE_EFFECTS: readonly Problem['kind'][] = [
  'no-failover',
  'last-resort',
  'lost-redundancy',
  'replica-not-ready',
];

/** A procedure takes a node or a replica away for a while, and waits for its return. */
const tolerateSideEffect = (problem: Problem): Problem =>
  SIDE_EFFECTS.includes(problem.kind) ? { ...problem, severity: 'note' } : problem;

/** The cluster is well if there is none. */
export const selectFailures = (problems: readonly Problem[]): readonly Problem[] =>
  problems.filter(({ severity }) => severity === 'failed');

const WEAKNESSES: readonly Problem['kind'][] = [
  'unchecked',
  'replica-not-ready',
  'missing-vote',
  'no-failover',
  'last-resort',
  'no-monitor',
  'unsafe-setting',
  'unfinished-procedure',
  'service-check',
  'node-check',
  'node-unchecked',
  'lost-carrier',
  'failure-standby',
];

/** For `CLUSTER WARN`. */
export const selectWarnings = (problems: readonly Problem[]): readonly Problem[] =>
  problems.filter(
    problem =>
      problem.severity === 'failed' ||
      (problem.severity !== 'note' && (WEAKNESSES.includes(problem.kind) || isHindrance(problem))),
  );

export type Finding = Pick<Problem, 'kind' | 'severity' | 'text'> & Partial<Problem>;

const listUnreachable = ({ status, isSimulated }: ProblemInput): readonly NodeStatus[] =>
  isSimulated ? [] : listUnreachableNodes(status);

function findQuorumProblem(input: ProblemInput): readonly Finding[] {
  const { quorate, options } = input.status;
  if (quorate) return [];
  const nodes = input.status.nodes.filter(({ kind }) => kind === 'cluster');
  const count = nodes.filter(node => node.online).length;
  // Before its first join, a node has not even itself as online.
  const online = `${count === 0 ? 'Too few' : `${count} of ${nodes.length}`} nodes are online`;
  const details =
    listUnreachable(input).length > 0
      ? `${online} in this partition, so it starts no service. Whether the services run on other nodes is unknown from here.`
      : `${online}.${options.noQuorumPolicy === 'ignore' ? '' : ' No service is started until a majority is.'}`;
  return [
    {
      kind: 'no-quorum',
      severity: 'failed',
      text: 'The cluster has no quorum',
      details: `${details} ${adviseOnQuorumWait(input.status)}`.trim(),
    },
  ];
}

/**
 * For the end of a simulation: ids of the resources that should run and do not. The members of an inactive group are
 * not listed again.
 */
export function listInactive(rows: readonly ResourceRow[]): readonly string[] {
  const isInactive = ({ state, cells }: ResourceRow): boolean =>
    (state === 'failed' || state === 'unknown') && Object.keys(cells).length === 0;
  const inactive = new Set(rows.filter(isInactive).map(({ id }) => id));
  return rows
    .filter(({ id, parent }) => inactive.has(id) && (parent === null || !inactive.has(parent)))
    .map(({ id }) => id);
}

function findNodeProblems(input: ProblemInput): readonly Finding[] {
  const unreachable = listUnreachable(input);
  return input.status.nodes.flatMap((node): readonly Finding[] => {
    const { name: subject } = node;
    const finding: Finding | undefined = unreachable.includes(node)
      ? {
          kind: 'node-unreachable',
          severity: 'attention',
          text: `The state of ${subject} is unknown from here`,
        }
      : judgeNode(node, input);
    return finding === undefined ? [] : [{ ...finding, subject }];
  });
}

function judgeNode(node: NodeStatus, { status, fencing }: ProblemInput): Finding | undefined {
  const { name } = node;
  if (!node.online && !node.pending && node.kind === 'cluster' && wasNeverSeen(node.nodeState)) {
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
      command: hasFailed ? `crm node fence ${name}` : '',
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
  return { kind: 'node-offline', severity: 'attention', text: `${name} is offline` };
}

const findExpiringCertificates = ({ status }: ProblemInput): readonly Finding[] =>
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

const findDroppedChanges = ({ status }: ProblemInput): readonly Finding[] =>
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

function findFailures({ status, rows }: ProblemInput): readonly Finding[] {
  const failures = status.failures.filter(({ record }) => !isFailedProbe(record));
  const newest = new Map(failures.map(failure => [`${failure.resource} ${failure.node.name}`, failure]));
  const rowById = new Map(rows.map(row => [row.id, row]));
  return [...newest.values()].map(failure => {
    const row = rowById.get(failure.resource) ?? rowById.get(stripInstanceNumber(failure.resource));
    const cells = Object.values(row?.cells ?? {});
    const isDown = row?.cells[failure.node.name] === 'failed' && cells.every(cell => cell === 'failed');
    const place = { node: failure.node.name, isBarring: isBarring(status, failure) };
    return { ...describeFailure(failure, isDown ? 'failed' : 'attention'), failure: place };
  });
}

function describeFailure(
  { resource, node, record }: FailedOperation,
  severity: Problem['severity'],
): Finding {
  const interval = record.interval > 0 ? ` every ${formatDuration(milliseconds(record.interval))}` : '';
  const secret = parseMissingSecret(record.exitReason);
  const advice = secret === undefined ? '' : ` First ${formatSecretRepair(resource, secret)}.`;
  return {
    kind: 'failed-operation',
    severity,
    subject: resource,
    text: `${resource} failed on ${node.name}`,
    details: `The ${record.operation}${interval} ${formatOutcome(record)}.${advice}`,
    command: `crm resource cleanup ${resource} ${node.name}`,
    since: formatIsoTime(getChangeTime(record)),
  };
}

function findFencingSettings({ status }: ProblemInput): readonly Finding[] {
  const { fencingEnabled, haveFencing } = status.options;
  const details =
    'A node that does not answer cannot be switched off, so its services are not recovered safely.';
  if (!fencingEnabled)
    return [{ kind: 'fencing-disabled', severity: 'attention', text: 'Fencing is disabled', details }];
  if (!haveFencing)
    return [{ kind: 'no-fence-device', severity: 'failed', text: 'No fence device is configured', details }];
  return listUnfenceableNodes(status).map(({ node, reason }) => ({
    kind: 'node-unfenceable',
    severity: 'failed',
    subject: node,
    text: `Nothing can fence ${node}`,
    details: `${reason} If the node fails, its services are not recovered.`,
  }));
}

function describeMove({ resourceById }: ClusterStatus, location: XmlElement, verb: 'ban' | 'prefer'): string {
  const id = attribute(location, 'rsc') ?? '';
  const node = attribute(location, 'node');
  // Its rule has a lifetime, which may be over.
  if (node === undefined) return `${id} has a constraint from an earlier ${verb === 'ban' ? 'ban' : 'move'}`;
  if (parseRole(attribute(location, 'role') ?? '') === 'Promoted')
    return `The primary of ${id} ${verb === 'ban' ? 'is banned from' : 'prefers'} ${node}`;
  if (verb === 'ban') return `${id} is banned from ${node}`;
  const resource = resourceById.get(id);
  const isElsewhere = resource !== undefined && getActiveNodes(resource).some(({ name }) => name !== node);
  return `${id} ${isElsewhere ? 'prefers' : 'is kept on'} ${node}`;
}

/** Settings for a limited time that are easily forgotten. */
function findForgottenSettings({ status }: ProblemInput): readonly Finding[] {
  const constraints = sectionOf(status.cib, 'constraints');
  const locations = constraints === undefined ? [] : childrenNamed(constraints, 'rsc_location');
  const moves = locations.flatMap((location): readonly Finding[] => {
    const resource = attribute(location, 'rsc') ?? '';
    const verb = classifyId(attribute(location, 'id') ?? '');
    if (verb !== 'ban' && verb !== 'prefer') return [];
    return [
      {
        kind: 'move-constraint',
        severity: 'note',
        subject: resource,
        text: describeMove(status, location, verb),
        details: 'The constraint remains from a command that moved the resource.',
        command: `crm resource clear ${resource}`,
      },
    ];
  });
  if (!status.options.maintenanceMode) return moves;
  return [
    {
      kind: 'maintenance',
      severity: 'attention',
      text: 'The cluster is in maintenance mode',
      details: 'Failed services are not recovered.',
      command: 'crm configure property maintenance-mode=false',
    },
    ...moves,
  ];
}
