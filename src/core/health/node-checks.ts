/** The findings of the nodes' own checks. A result can be an hour old, so each finding counts only while the cluster still fits it. */

import { memoize } from '../base/memoize.ts';
import { formatList } from '../base/text.ts';
import { md5Of } from '../cib/digest.ts';
import { type HostFinding, INCOMPLETE, type NodeCheck, readNodeChecks } from '../cib/node-checks.ts';
import { sectionOf } from '../cib/sections.ts';
import { getIpParameter } from '../model/known-agents.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { hideValue } from '../model/secrets.ts';
import { isConnectionTest, readConnectionTest } from '../scheduler/explain/connectivity.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { getServiceId } from '../status/healing-settings.ts';
import { listRecords } from '../status/history/doubts.ts';
import { attribute, childrenNamed } from '../xml/element.ts';
import { applyAcceptance, findAcceptance } from './acceptance.ts';
import { findBarredPrimitives } from './barred-primitives.ts';
import { isServing, isStoppedOnPurpose } from './expectations.ts';
import { compareFacts, type Difference, findDeclarer, listSameFiles } from './host-facts.ts';
import type { FinderContext, Finding } from './problems.ts';
import {
  getPrimitiveId,
  indexResources,
  listPrimitiveIds,
  listTies,
  type Part,
  reverseTie,
  traceDependents,
} from './ties.ts';
import { readTimeout } from './timing.ts';

/** Two checks in a row are missing. */
const MAX_AGE_MS = 130 * 60_000;

export interface NodeFinding extends Difference {
  readonly node: NodeStatus;
  /** The id of a primitive in the configuration; absent for the node itself. */
  readonly resource?: string;
  /** The time of the check. */
  readonly time: number;
}

/** Without the passwords, which a digest would let a reader guess. */
export function digestService(status: ClusterStatus, resource: ResourceStatus, node: NodeStatus): string {
  const values = [...readParameters(status, resource, node)].map(
    ([name, value]) => `${name}=${hideValue(name, value)}`,
  );
  return md5Of([resource.agentKey, ...values.sort()].join('\n')).slice(0, 8);
}

/** A remote node has none, so the start of its connection stands for it. */
export function readIncarnation(status: ClusterStatus, { nodeState, connection }: NodeStatus): string {
  if (connection === undefined) return (nodeState && attribute(nodeState, 'incarnation')) ?? '';
  const records = connection.activeOn.flatMap(host => listRecords(status, connection, host));
  return String(records.findLast(({ interval }) => interval === 0)?.lastChange ?? '');
}

/** The nodes of the local bus, and the containers of bundles, are no hosts. */
export const listHostNodes = ({ nodes, options }: ClusterStatus): readonly NodeStatus[] =>
  options.values.get('cluster-infrastructure') === 'corosync'
    ? nodes.filter(({ connection }) => connection?.parent?.kind !== 'bundle')
    : [];

export const listActiveIds = memoize(
  (node: NodeStatus): ReadonlySet<string> =>
    new Set(node.activeResources.map(({ id }) => stripInstanceNumber(id))),
);

const isStale = ({ now }: ClusterStatus, { time }: NodeCheck): boolean => now - time > MAX_AGE_MS;

/** The checks of the online nodes. An old result counts as none if its node could not renew it: it has no timer, or it was offline. */
export const listCurrentChecks = memoize((status: ClusterStatus): ReadonlyMap<NodeStatus, NodeCheck> => {
  const checks = readNodeChecks(status.cib);
  return new Map(
    listHostNodes(status).flatMap(node => {
      const check = checks.get(node.name);
      if (check === undefined || !node.online || node.unclean) return [];
      const isRenewable = check.hasTimer && check.incarnation === readIncarnation(status, node);
      return isStale(status, check) && !isRenewable ? [] : [[node, check]];
    }),
  );
});

/** The findings of these results, and the differences between them, without those about an earlier definition of a service. */
export const listNodeFindings = (
  status: ClusterStatus,
  checks: ReadonlyMap<NodeStatus, NodeCheck>,
): readonly NodeFinding[] => listPossibleFindings(status, checks).filter(({ isDoubtful }) => !isDoubtful);

function listPossibleFindings(
  status: ClusterStatus,
  checks: ReadonlyMap<NodeStatus, NodeCheck>,
): readonly NodeFinding[] {
  const services = [...checks].flatMap(([node, check]) =>
    check.services.flatMap(service => {
      const resource = indexResources(status).get(service.id);
      const isSame = resource !== undefined && service.definition === digestService(status, resource, node);
      if (!isSame) return [];
      // The digest has no meta attributes, so a path can have left `same-files` since.
      const facts = service.facts.filter(
        ({ name, need }) => need !== 'declared' || listSameFiles(resource).includes(name),
      );
      return { ...service, facts, node, name: node.name, check, resource, declarer: findDeclarer(resource) };
    }),
  );
  const active = new Map(
    services.flatMap(service => (listActiveIds(service.node).has(service.id) ? [[service.id, service]] : [])),
  );

  // Each member of a group has the `same-files` of that group, and would repeat the sentence.
  const sentences = new Set<string>();
  const isNew = ({ node, resource }: (typeof services)[number], { text }: Difference): boolean => {
    const sentence = `${node.name} ${getServiceId(resource)} ${text}`;
    const isKnown = sentences.has(sentence);
    sentences.add(sentence);
    return !isKnown;
  };

  return [
    ...[...checks].flatMap(([node, { findings, time }]) =>
      findings.map(finding => ({ ...finding, node, time })),
    ),
    ...services.flatMap(service => {
      const { id, node, check, findings, declarer } = service;
      const model = active.get(id);
      const isSpare = model !== undefined && !listActiveIds(node).has(id) && !isBarred(status, id, node);
      // A missing program also fails its test.
      const isExplained = findings.some(({ obstacle }) => obstacle !== undefined);
      const differences = isSpare && !isExplained ? compareFacts(id, service, model) : [];
      const notes = (isSpare ? (service.notes ?? []) : []).map(text => ({
        level: 'note' as const,
        text: `for ${declarer}, ${text}`,
      }));
      const comparisons = [...differences, ...notes].filter(difference => isNew(service, difference));
      return [...findings, ...comparisons].map(finding => ({
        ...finding,
        node,
        resource: id,
        time: service.time ?? check.time,
      }));
    }),
  ];
}

const isBarred = (status: ClusterStatus, id: string, node: NodeStatus): boolean =>
  findBarredPrimitives(status).get(node)?.has(id) === true;

/** A host that fails or reboots stops answering while it still counts as online. Its end explains such a finding. */
export function hasPeerLeft(status: ClusterStatus, { peer }: Pick<HostFinding, 'peer'>): boolean {
  if (peer === undefined) return false;
  const node = status.nodes.find(({ name }) => name === peer.name);
  return !node?.online || node.unclean || node.shutdown || readIncarnation(status, node) !== peer.incarnation;
}

export function stillHolds(status: ClusterStatus, finding: NodeFinding): boolean {
  const { node, resource: id = '', alert } = finding;
  if (hasPeerLeft(status, finding)) return false;
  if (alert !== undefined)
    return childrenNamed(sectionOf(status.cib, 'alerts') ?? status.cib, 'alert').some(
      xml => attribute(xml, 'path') === alert,
    );
  const resource = indexResources(status).get(id);
  if (resource === undefined) return true;
  // An administrator works on it.
  if (!resource.flags.managed || node.maintenance) return false;
  if (finding.leastStopMs !== undefined)
    return readTimeout(status, resource, { operation: 'stop', interval: 0 }) < finding.leastStopMs;
  // A later probe, start or stop has found the second copy, or has ended it.
  if (finding.isStray) return !listActiveIds(node).has(id) && listLaterRecords(status, finding).length === 0;
  if (finding.obstacle === undefined) return true;
  if (finding.allowsStart && isLinkBack(status, resource, finding)) return false;
  if (!listActiveIds(node).has(id)) return !isStoppedOnPurpose(resource) && !isBarred(status, id, node);
  if (finding.allowsStart) return true;
  // A start that has succeeded since shows a repair.
  return !listLaterRecords(status, finding).some(
    ({ operation, exitStatus }) => operation === 'start' && exitStatus === 0,
  );
}

/** A resource that watches the link has newer knowledge than the check. */
function isLinkBack(status: ClusterStatus, address: ResourceStatus, { node, link }: NodeFinding): boolean {
  const own = readParameters(status, address, node);
  return node.activeResources.filter(isConnectionTest).some(watch => {
    const parameters = readParameters(status, watch, node);
    const { attribute: name, fullValue } = readConnectionTest(watch, parameters);
    const isSameLink = parameters.has('ip')
      ? parameters.get('ip') === getIpParameter(own)
      : link !== undefined && parameters.get('interface') === link;
    return isSameLink && node.attributes.get(name) === fullValue;
  });
}

const listLaterRecords = ({ nodeHistories }: ClusterStatus, { node, resource, time }: NodeFinding) =>
  (nodeHistories.get(node.name)?.resources ?? [])
    .flatMap(({ id, records }) => (stripInstanceNumber(id) === resource ? records : []))
    .filter(({ interval, lastChange }) => interval === 0 && Number(lastChange) * 1000 > time);

export const listCurrentFindings = memoize((status: ClusterStatus): readonly NodeFinding[] =>
  listNodeFindings(status, listCurrentChecks(status)).filter(finding => stillHolds(status, finding)),
);

export interface Obstacle {
  /** The id of a primitive in the configuration. */
  readonly resource: string;
  readonly node: string;
  /** Such as `/usr/bin/shop is missing on node2`. */
  readonly text: string;
}

/** Why services would not serve on the online nodes where they are not active now. */
export const listStartObstacles = memoize(
  (status: ClusterStatus): readonly (Obstacle & { readonly time: number })[] =>
    listCurrentFindings(status).flatMap(({ resource, node, obstacle, time }) => {
      if (resource === undefined || obstacle === undefined || listActiveIds(node).has(resource)) return [];
      if (findAcceptance(status, 'service-check', resource) !== undefined) return [];
      return { resource, node: node.name, text: `${obstacle} on ${node.name}`, time };
    }),
);

const listNeededParts = (status: ClusterStatus, parts: readonly Part[]): ReadonlySet<Part> =>
  traceDependents(listTies(status).map(reverseTie))(parts);

/** The cause of a `no-failover` that these obstacles explain. */
export const UNREADY_SPARE = 'unready-spare';

/** The obstacles on the remaining nodes for these parts, and for the services that they need. */
export function listObstaclesAfterLoss(
  status: ClusterStatus,
  parts: readonly Part[],
  lostNodes: readonly string[],
): readonly (Obstacle & { readonly time: number })[] {
  const obstacles = listStartObstacles(status).filter(
    ({ node }) => !lostNodes.includes(node) && !status.nodeByName.get(node)?.standby,
  );
  if (obstacles.length === 0) return [];

  const needed = listNeededParts(status, parts);
  return obstacles.filter(({ resource }) => needed.has(resource));
}

export function formatAge({ now }: ClusterStatus, time: number): string {
  const minutes = Math.max(Math.round((now - time) / 60_000), 0);
  return minutes < 120 ? `${minutes} min ago` : `${Math.floor(minutes / 60)} h ago`;
}

export const describeAge = (status: ClusterStatus, sentence: string, time: number) => ({
  text: `${sentence} (checked ${formatAge(status, time)})`,
  details: 'After a repair, "crm cluster health" checks again.',
});

/** Each cause has its own alert, so that a finding that stays open hides no later one. All obstacles to a start are one problem. */
function findCause({ resource, cause = '', isStray, obstacle, counterpart }: NodeFinding): string {
  if (resource === undefined) return cause;
  if (isStray) return 'stray';
  if (counterpart !== undefined) return 'difference';
  return obstacle === undefined ? 'setting' : '';
}

/** A difference between two nodes stays the same problem when the service moves from one to the other. */
function identifyDifference({ resource, node, counterpart }: NodeFinding): Finding['weakness'] {
  if (resource === undefined || counterpart === undefined) return undefined;
  return { id: `service-check difference ${resource}`, subjects: [resource, node.name, counterpart] };
}

function describeFinding(status: ClusterStatus, finding: NodeFinding): Finding {
  const { level, node, resource, obstacle, text, time } = finding;
  // A node that only votes is in standby for ever, and has no software.
  const isIdle = obstacle !== undefined && node.standby;
  const isNote = level === 'note' || level === 'advice' || isIdle;
  // Its alert would be resolved and repeated when the upgraded node reports the cause.
  const isOfOlderRelease = resource === undefined && finding.cause === undefined;
  const sentence =
    obstacle === undefined
      ? `${node.name}: ${text}`
      : `${node.name} is not ready for ${resource}: ${obstacle}`;
  return {
    kind: resource === undefined ? 'node-check' : 'service-check',
    severity: isNote ? 'note' : 'attention',
    subject: resource ?? node.name,
    resources: resource === undefined ? [] : [resource],
    nodes: [node.name],
    cause: findCause(finding),
    noAlert: isIdle || isOfOlderRelease ? 'passing' : undefined,
    weakness: { text: sentence, ...identifyDifference(finding) },
    ...describeAge(status, sentence, time),
  };
}

/** All findings of one node, also those that a forecast stands for in the list of problems. */
export const describeFindingsOf = (
  status: ClusterStatus,
  name: string,
): readonly Pick<Finding, 'severity' | 'text'>[] =>
  listCurrentFindings(status)
    .filter(({ node }) => node.name === name)
    .map(finding => applyAcceptance(status, describeFinding(status, finding)))
    .map(({ severity, text, weakness }) => ({ severity, text: weakness?.text ?? text }));

/** No node of a cluster that has just started has a result, which needs no note. */
function findMissingChecks(status: ClusterStatus): readonly Finding[] {
  const checks = listCurrentChecks(status);
  const stale = [...checks]
    .filter(([, check]) => isStale(status, check))
    .map(
      ([{ name }, { time }]): Finding => ({
        kind: 'node-unchecked',
        severity: 'attention',
        subject: name,
        text: `The last check of ${name} was ${formatAge(status, time)}`,
        details:
          'Each node should check itself once an hour. "systemctl status pacemaker-check.timer pacemaker-check" there shows why it does not.',
      }),
    );
  const names = listHostNodes(status).flatMap(node =>
    node.online && !node.unclean && !checks.has(node) ? node.name : [],
  );
  if (names.length === 0 || readNodeChecks(status.cib).size === 0) return stale;
  const note: Finding = {
    kind: 'node-unchecked',
    severity: 'note',
    subject: names.length === 1 ? names.join() : '',
    nodes: names,
    text: `${formatList(names)} ${names.length === 1 ? 'has' : 'have'} not been checked`,
    details: 'A node checks itself about two minutes after its start, unless it has Pacemaker.',
  };
  return [...stale, note];
}

/** Returns the `failovers` of the rehearsal, too. One that names an obstacle stands for its finding, and gets its age. */
export function findCheckProblems(
  status: ClusterStatus,
  { failovers = [], isSimulated }: FinderContext,
): readonly Finding[] {
  if (isSimulated) return failovers;

  const named = new Set<string>();
  const forecasts = failovers.map((failover): Finding => {
    const { cause, resources = [], nodes = [] } = failover;
    const parts = resources.flatMap(id => listPrimitiveIds(status, id));
    const obstacles = cause === UNREADY_SPARE ? listObstaclesAfterLoss(status, parts, nodes) : [];
    const noWarning = isExpectedExposure(status, failover) ? 'requested' : undefined;
    if (obstacles.length === 0) return { ...failover, noWarning };

    // A forecast without a warning must not take the place of a finding that has one.
    for (const { resource, node } of noWarning ? [] : obstacles)
      if (resources.includes(resource)) named.add(`${resource} ${node}`);
    const time = Math.min(...obstacles.map(obstacle => obstacle.time));
    return { ...failover, noWarning, ...describeAge(status, failover.text, time) };
  });

  const others = listCurrentFindings(status)
    .filter(
      ({ resource, node, obstacle }) => obstacle === undefined || !named.has(`${resource} ${node.name}`),
    )
    .map(finding => describeFinding(status, finding));
  return [...forecasts, ...others, ...findMissingChecks(status)];
}

/** A spare is missing because its node is offline, which has its own warning, or because a person has asked for that. */
function isExpectedExposure(status: ClusterStatus, { kind, resources = [] }: Finding): boolean {
  if (kind !== 'no-failover') return false;
  const isAway = (node: NodeStatus): boolean =>
    !isServing(node) || node.unclean || node.failStandby || node.maintenance;
  if (status.options.maintenanceMode || status.nodes.some(node => node.kind !== 'guest' && isAway(node)))
    return true;

  const needed = listNeededParts(
    status,
    resources.flatMap(id => listPrimitiveIds(status, id)),
  );
  return [...needed].some(part => indexResources(status).get(getPrimitiveId(part))?.flags.managed === false);
}

/** The nodes without a complete result, as after a restart of the whole cluster. */
export const listUncheckedNodes = (status: ClusterStatus): readonly string[] =>
  listHostNodes(status).flatMap(node => {
    const isComplete = listCurrentChecks(status)
      .get(node)
      ?.findings.every(({ cause }) => cause !== INCOMPLETE);
    return isComplete ? [] : node.name;
  });

/** The finding about a service also needs its present definition, and the result of a node where it is active. */
export function listUncheckedSubjects(status: ClusterStatus): readonly string[] {
  const checks = [...listCurrentChecks(status)];
  const outdated = checks.flatMap(([node, { services }]) =>
    services.filter(({ id, definition, time }) => {
      const resource = indexResources(status).get(id);
      // A result that was kept from before a move lacks the files.
      const isKept = time !== undefined;
      return resource !== undefined && (isKept || definition !== digestService(status, resource, node));
    }),
  );
  const doubtful = listPossibleFindings(status, listCurrentChecks(status)).flatMap(
    ({ isDoubtful, obstacle, resource = [] }) => (isDoubtful && obstacle !== undefined ? resource : []),
  );

  const compared = new Set(checks.flatMap(([node]) => [...listActiveIds(node)]));
  const uncompared = [...indexResources(status)].filter(
    ([id, resource]) => !resource.flags.managed || (!compared.has(id) && !isStoppedOnPurpose(resource)),
  );
  return [
    ...listUncheckedNodes(status),
    ...outdated.map(({ id }) => id),
    ...doubtful,
    ...uncompared.map(([id]) => id),
  ];
}
