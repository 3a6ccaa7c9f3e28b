/** Resources whose agent tests a connection, and reports the result in a node attribute that location rules read. */
import { memoize } from '../../base/memoize.ts';
import { isConnectionAgent, nameConnectionAttribute } from '../../model/connection-agents.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../../status/cluster-status.ts';
import { readParameters } from '../../status/configuration/attribute-sets.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import { getParameters } from '../model/parameters.ts';
import type { Resource } from '../model/resource.ts';
import { getPrimitives } from './plan-queries.ts';

export interface ConnectionTest {
  /** A primitive, or an instance of a clone. */
  readonly resource: Resource;
  readonly attribute: string;
  /** The value of the attribute while all connections work. */
  readonly fullValue: string;
}

export const isConnectionTest = ({ agent }: ResourceStatus): boolean => isConnectionAgent(agent?.type);

const listTestingResources = memoize((cluster: Cluster): readonly Resource[] =>
  cluster.resources.flatMap(getPrimitives).filter(({ status }) => isConnectionTest(status)),
);

export const listConnectionTests = (cluster: Cluster, node: Node | undefined): readonly ConnectionTest[] =>
  listTestingResources(cluster).map(resource => ({
    resource,
    ...readConnectionTest(resource.status, getParameters(resource, node)),
  }));

export function readConnectionTest(
  { agent }: ResourceStatus,
  parameters: ReadonlyMap<string, string>,
): Omit<ConnectionTest, 'resource'> {
  const attribute = nameConnectionAttribute(agent?.type, parameters);
  if (agent?.type === 'carrier') return { attribute, fullValue: '1' };
  const isLink = agent?.type === 'ethmonitor';
  const targets = isLink ? 1 : (parameters.get('host_list') ?? '').trim().split(/\s+/).length;
  return {
    attribute,
    fullValue: String(targets * (Number.parseInt(parameters.get('multiplier') ?? '', 10) || 1)),
  };
}

/** The running tests of the node that report less than their full value. */
export const listFailedTests = (status: ClusterStatus, node: NodeStatus) =>
  (node.online ? node.activeResources.filter(isConnectionTest) : []).flatMap(test => {
    const { attribute: name, fullValue } = readConnectionTest(test, readParameters(status, test, node));
    const value = Number(node.attributes.get(name) ?? fullValue);
    return value < Number(fullValue) ? { test, name, value, fullValue } : [];
  });
