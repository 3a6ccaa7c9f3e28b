/** Where the timeout of an operation comes from. */

import { parseValidTimeout } from '../model/interval.ts';
import type { ClusterStatus, ResourceStatus } from './cluster-status.ts';
import { readAttributeSets } from './configuration/attribute-sets.ts';
import { findOperation, readOwnMeta } from './operations.ts';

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

/** Whether the stop has a valid timeout from the configuration. The scheduler also reads that of a disabled operation. */
export function hasGivenStopTimeout(status: ClusterStatus, resource: ResourceStatus): boolean {
  const operation = { name: 'stop', interval: 0 };
  const config = findOperation(resource, 'stop', 0, { includeDisabled: true })?.xml;
  const own = readOwnMeta(status.rules, config, { agent: resource.agent, operation }).get('timeout');
  return parseValidTimeout(own ?? findDefaultTimeout(status, resource, operation)) !== undefined;
}
