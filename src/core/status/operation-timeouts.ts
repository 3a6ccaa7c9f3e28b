/** Where the timeout of an operation comes from. */

import { attribute } from '../xml/element.ts';
import type { ClusterStatus, ResourceStatus } from './cluster-status.ts';
import { readAttributeSets } from './configuration/attribute-sets.ts';

/** The timeout that `op_defaults` has for this operation, by its rules. */
export function findDefaultTimeout(
  { rules, operationDefaults }: ClusterStatus,
  { agent }: ResourceStatus,
  operation: { readonly name: string; readonly interval: number },
): string | undefined {
  const meta = new Map<string, string>();
  readAttributeSets(rules, operationDefaults, 'meta_attributes', meta, { agent, operation });
  return meta.get('timeout');
}

/** Otherwise the stop has the cluster's own default. */
export const hasGivenStopTimeout = (status: ClusterStatus, resource: ResourceStatus): boolean =>
  resource.operations.some(({ name, xml }) => name === 'stop' && attribute(xml, 'timeout') !== undefined) ||
  findDefaultTimeout(status, resource, { name: 'stop', interval: 0 }) !== undefined;
