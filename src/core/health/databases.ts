/** The replicated PostgreSQL and MariaDB of a cluster, and the states that their agents publish as node attributes. */

import { nameCopyAttributes, parseState } from '../cib/copy-attributes.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { findProduct, type Product } from '../replication/products.ts';
import { findRecord, listRecordedNodes } from '../replication/record.ts';
import { readCopyState } from '../replication/states.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { isRedisCopy } from './redis.ts';

export const isCopy = ({ agent }: ResourceStatus): boolean => findProduct(agent) !== undefined;

export interface Database {
  /** The id of the clone. */
  readonly id: string;
  /** The id of the primitive. */
  readonly server: string;
  readonly product: Product;
  readonly primitive: ResourceStatus;
  readonly instances: readonly ResourceStatus[];
}

export const listDatabases = ({ resources }: ClusterStatus): readonly Database[] =>
  resources.flatMap(({ id, children }) => {
    const primitive = children.find(isCopy);
    const product = findProduct(primitive?.agent);
    return primitive === undefined || product === undefined
      ? []
      : { id, server: getDisplayId(primitive), product, primitive, instances: children };
  });

/** Only these have an archive, logical slots, unlogged tables, sites, and settings in the CIB. */
export const listPostgresqlDatabases = (status: ClusterStatus): readonly Database[] =>
  listDatabases(status).filter(({ product }) => product === 'PostgreSQL');

/** The agent for Redis publishes the state of its copy in the same attribute. */
export const hasCopyState = (instance: ResourceStatus): boolean => isCopy(instance) || isRedisCopy(instance);

export interface Copy {
  readonly node: string;
  readonly state: string;
  /** Those of its node. */
  readonly attributes: NodeStatus['attributes'];
}

export const listCopies = (instances: readonly ResourceStatus[]): readonly Copy[] =>
  instances
    .filter(hasCopyState)
    .flatMap(instance =>
      instance.activeOn.flatMap(({ name, online, attributes }) => {
        const state = attributes.get(nameCopyAttributes(getDisplayId(instance)).state);
        return online && state !== undefined ? { node: name, state, attributes } : [];
      }),
    )
    .sort((left, right) => (left.node < right.node ? -1 : 1));

/** The states of the copies, for the instances or their clone, whose row is folded at first. Empty for another agent. */
export const describeCopies = (resources: readonly ResourceStatus[]): string =>
  listCopies(resources.flatMap(resource => [resource, ...resource.children]))
    .map(({ node, state }) => `${node} ${state}`)
    .join('; ');

/**
 * Whether a load balancer should send no reads to the copy, although the cluster has started it. Without a primary, the data of each
 * running standby are as new as they get. False for another agent.
 */
export const isUnfitForReads = (status: ClusterStatus, resource: string, node: string): boolean =>
  listDatabases(status).some(({ id, server, instances }) => {
    const state = listCopies(instances).find(copy => copy.node === node)?.state;
    if (state === undefined || ![id, server].includes(stripInstanceNumber(resource))) return false;
    const hasPrimary = instances.some(
      ({ role, activeOn }) => role === 'Promoted' && activeOn.some(({ online }) => online),
    );
    const { condition, lacksServer, isStreaming, isStandby } = readCopyState(state);
    if (condition === 'waiting') return hasPrimary || lacksServer;
    return hasPrimary ? !isStreaming : !isStandby;
  });

/** Its agent can neither promote that copy, nor release the commits that wait for a lost standby. */
export const isHindered = (instance: ResourceStatus, { attributes }: NodeStatus): boolean =>
  hasCopyState(instance) &&
  parseState(attributes.get(nameCopyAttributes(getDisplayId(instance)).state) ?? '').condition === 'hindered';

/** The promotion scores that the agent withdraws when its primary is lost: only a node in the record takes over. */
export const listWithdrawnScores = (status: ClusterStatus) =>
  listDatabases(status).flatMap(({ server }) => {
    const record = findRecord(status, server);
    if (record === undefined) return [];
    return status.nodes
      .filter(({ name, online }) => online && !listRecordedNodes(record).includes(name))
      .map(({ name }) => ({ node: name, name: nameCopyAttributes(server).score }));
  });
