/** Without `self-heal`, a promotion that fails is repeated without a pause, until the `migration-threshold`. */

import { isSafeToRetry } from '../model/known-agents.ts';
import { parseScore } from '../model/score.ts';
import { findResourceHistory } from '../operation-history/node-history.ts';
import { isLastFailure } from '../operation-history/operation-record.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from './cluster-status.ts';
import { isConfined } from './fenced-failures.ts';
import { getPlaceId, hasOwnSetting, healsItself } from './healing-settings.ts';

/** The agent prefers this node for its data, and some agents fail one promotion on purpose. */
const MAX_FAILED_PROMOTIONS = 3;

/** The instance continues as a replica. The next one is promoted; without one, the attempts have the usual pauses. */
export function isBarredFromPromotion(
  status: ClusterStatus,
  resource: ResourceStatus,
  node: NodeStatus,
): boolean {
  if (!healsItself(resource) || resource.failureTimeout > 0) return false;
  if (resource.role === 'Promoted' && !resource.flags.failed) return false;
  // The next replica may lack data.
  if (!(resource.agent && isSafeToRetry(resource.agent)) && !hasOwnSetting(status, resource)) return false;
  const id = getPlaceId(resource);
  const count = parseScore(node.attributes.get(`fail-count-${id}#promote_0`) ?? '') ?? 0;
  const failure = findResourceHistory(status.nodeHistories.get(node.name), id)?.records.find(isLastFailure);
  return (
    count >= MAX_FAILED_PROMOTIONS ||
    (failure?.operation === 'promote' && isConfined(status, { resource, node, record: failure }))
  );
}
