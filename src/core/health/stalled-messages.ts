import { describeStall, MESSAGES_STALLED, STALL_ADVICE } from '../model/stalled-messages.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { FinderContext, Finding } from './problems.ts';

export function findStalledMessages(_: ClusterStatus, { stalledNode }: FinderContext): readonly Finding[] {
  if (stalledNode === undefined) return [];
  const text = describeStall(stalledNode);
  return [{ kind: MESSAGES_STALLED, severity: 'failed', subject: stalledNode, text, details: STALL_ADVICE }];
}

/** The DC cannot see this problem in the CIB, and must not end its alert. The node itself does: see `recorder/own-stall.ts`. */
export const listAllNodes = ({ nodes }: ClusterStatus): readonly string[] => nodes.map(({ name }) => name);
