/** A rehearsal runs no agent, so the node attributes of agents do not follow their resources. These assumptions replace them. */

import { memoize } from '../base/memoize.ts';
import { pathOfSection, sectionOf } from '../cib/sections.ts';
import { isScoredAfterLoss } from '../health/agent-designs.ts';
import { listDatabases, listWithdrawnScores } from '../health/databases.ts';
import { isStoppedOnPurpose } from '../health/expectations.ts';
import { listServices, readConnectionValues } from '../health/settings.ts';
import { listPrimitiveIds } from '../health/ties.ts';
import { listWarmingInstances } from '../health/warming-up.ts';
import { listPromotables } from '../health/weaknesses.ts';
import { CibDraft } from '../injection/cib-draft.ts';
import { isAgentNote, isReplicationRecord } from '../model/agent-notes.ts';
import { getActiveNodes, getDisplayId, isActive } from '../report/status/resource-properties.ts';
import { isConnectionTest, readConnectionTest } from '../scheduler/explain/connectivity.ts';
import { PROMOTION_SCORE_PREFIX } from '../scheduler/model/node.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { updateElementAt } from '../xml/edit.ts';
import { attribute, element, idOf, walk, withChildren, type XmlElement } from '../xml/element.ts';

const listValues = (root: XmlElement | undefined, name: string): readonly string[] =>
  [...(root ? walk(root) : [])].flatMap(part => attribute(part, name) ?? []);

const listConfiguredAttributes = memoize(
  ({ cib }: ClusterStatus): ReadonlySet<string> =>
    new Set(listValues(sectionOf(cib, 'nodes'), 'name').filter(name => !isAgentNote(name))),
);

/** The node attributes in a location constraint or a rule whose values the configuration does not decide. */
export const listChangingAttributes = (status: ClusterStatus, rule: XmlElement): readonly string[] =>
  listValues(rule, 'attribute').filter(
    name => !/^#(?!health)/.test(name) && !listConfiguredAttributes(status).has(name),
  );

/** The health and the connections of a node stay as they are when a resource moves. */
const followsAgent = (status: ClusterStatus, rule: XmlElement): boolean =>
  listChangingAttributes(status, rule).some(
    name => !/^#|^pingd$/.test(name) && !readConnectionValues(status).has(name),
  );

/** Makes each location rule on an attribute of an agent allow all nodes. */
export function releaseFollowers(status: ClusterStatus, cib: XmlElement): XmlElement {
  const path = pathOfSection(cib, 'constraints');
  const isFollower = (constraint: XmlElement): boolean =>
    constraint.name === 'rsc_location' && followsAgent(status, constraint);
  if (path === undefined || !sectionOf(cib, 'constraints')?.children.some(isFollower)) return cib;
  const release = (rule: XmlElement): XmlElement => {
    if (!followsAgent(status, rule)) return rule;
    const operation = attribute(rule, 'score')?.startsWith('-') ? 'not_defined' : 'defined';
    return withChildren(rule, [
      element('expression', { id: `${idOf(rule)}-assumed`, attribute: '#uname', operation }),
    ]);
  };
  return updateElementAt(cib, path, section =>
    withChildren(
      section,
      section.children.map(xml => (isFollower(xml) ? withChildren(xml, xml.children.map(release)) : xml)),
    ),
  );
}

/** Of the usual agents, only those with a primary and `ocf:pacemaker:attribute` set an attribute after a failover. */
const hasMovingAttributes = (status: ClusterStatus): boolean =>
  listPromotables(status).length > 0 ||
  listServices(status).some(
    ([, { agent }]) =>
      agent?.type === 'attribute' || !/^(?:heartbeat|pacemaker)?$/.test(agent?.provider ?? ''),
  );

const listScoreNames = (status: ClusterStatus, clone: string): readonly string[] =>
  listPrimitiveIds(status, clone).map(id => `${PROMOTION_SCORE_PREFIX}${id}`);

/** Adds the attributes that the agents of a running cluster would set. An instance that has yet to start gets a promotion score. */
export function assumeAgentAttributes(status: ClusterStatus, cib: XmlElement): XmlElement {
  if (!hasMovingAttributes(status)) return cib;
  const draft = new CibDraft(releaseFollowers(status, cib));
  for (const clone of listPromotables(status)) {
    const active = getActiveNodes(clone);
    const spares = status.nodes.filter(
      node => node.online && !node.connection?.flags.bundled && !active.includes(node),
    );
    for (const name of listScoreNames(status, clone.id))
      if (active.some(({ attributes }) => attributes.has(name)))
        for (const node of spares.filter(({ attributes }) => !attributes.has(name)))
          draft.setTransientAttribute(node.name, name, '1');
  }
  for (const node of status.nodes)
    for (const standby of node.activeResources.filter(part => isScoredAfterLoss(status, part, node)))
      draft.setTransientAttribute(node.name, `${PROMOTION_SCORE_PREFIX}${getDisplayId(standby)}`, '1');
  for (const { node, name } of listWithdrawnScores(status))
    draft.setTransientAttribute(node, name, '-INFINITY');
  return draft.toCib();
}

/** The promotable clones that have yet to start, and have no promotion score. No rehearsal promotes them. */
export const listUnscoredClones = (status: ClusterStatus): readonly string[] =>
  listPromotables(status)
    .filter(clone => !isActive(clone, 'any') && !isStoppedOnPurpose(clone))
    .map(({ id }) => id)
    .filter(id =>
      listScoreNames(status, id).every(name => status.nodes.every(node => !node.attributes.has(name))),
    );

/** Gives these clones a score on each node. A forecast that uses the result must name that assumption. */
export function assumeFirstScores(status: ClusterStatus): {
  readonly cib: XmlElement;
  readonly unscored: readonly string[];
} {
  const unscored = listUnscoredClones(status);
  if (unscored.length === 0) return { cib: status.cib, unscored };
  const draft = new CibDraft(releaseFollowers(status, status.cib));
  for (const name of unscored.flatMap(id => listScoreNames(status, id)))
    for (const node of status.nodes) draft.setTransientAttribute(node.name, name, '1');
  return { cib: draft.toCib(), unscored };
}

export const formatUnscored = (id: string): string =>
  `if the agents of ${id} choose a primary; it has no promotion scores yet`;

/** The status without the records of the agents for PostgreSQL and MariaDB, which would adapt them to a planned change. */
export function withoutDatabaseRecords(status: ClusterStatus): ClusterStatus {
  const path = pathOfSection(status.cib, 'crm_config');
  if (path === undefined || listDatabases(status).length === 0) return status;
  const isKept = (pair: XmlElement): boolean => !isReplicationRecord(attribute(pair, 'name') ?? '');
  const cib = updateElementAt(status.cib, path, section =>
    withChildren(
      section,
      section.children.map(set => withChildren(set, set.children.filter(isKept))),
    ),
  );
  return { ...status, cib };
}

/** The status after the first good monitors of the instances that have just started. Nothing if there is none. */
export function assumeFirstMonitors(status: ClusterStatus): ClusterStatus | undefined {
  const instances = listWarmingInstances(status);
  if (instances.length === 0) return undefined;
  const hasNewCopy = listDatabases(status).some(({ id }) => instances.some(({ clone }) => clone.id === id));
  const draft = new CibDraft((hasNewCopy ? withoutDatabaseRecords(status) : status).cib);
  for (const { primitive, node } of instances) {
    if (isConnectionTest(primitive)) {
      const { attribute: name, fullValue } = readConnectionTest(
        primitive,
        readParameters(status, primitive, node),
      );
      // A stop deletes the value, so any value is a result.
      if (!node.attributes.has(name)) draft.setTransientAttribute(node.name, name, fullValue);
    } else draft.setTransientAttribute(node.name, `${PROMOTION_SCORE_PREFIX}${getDisplayId(primitive)}`, '1');
  }
  return readClusterStatus({ cib: draft.toCib(), now: status.now, timeZone: status.timeZone });
}
