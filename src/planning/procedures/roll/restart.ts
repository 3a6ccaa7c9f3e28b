/**
 * A repeated roll begins again on all hosts. A pipeline always runs the same command, so its digest does not show whether the finished
 * hosts have the present input.
 */
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import { hasDataBans, listServicesWithData } from './bad-release.ts';
import { findPartlyChangedNode, listChangedNodes, type Progress } from './progress.ts';

interface Restart {
  /** The hosts of the repetition, in the order of a new roll. */
  readonly nodes: readonly string[];
  /** A reboot alone installs no release. */
  readonly hadCommand: boolean;
}

export function beginRollAgain(
  status: ClusterStatus,
  saved: Progress,
  { nodes, hadCommand }: Restart,
): Progress {
  const { boot, skippedNodes = [], earlierNodes = [], ...kept } = saved;
  const changed = hadCommand ? listChangedNodes(saved) : [...new Set([...earlierNodes, ...skippedNodes])];
  const isInStandby = (name: string): boolean => status.nodeByName.get(name)?.standby === true;
  const current = saved.nodes.slice(saved.position, saved.position + 1);
  const drained = current.filter(isInStandby);

  // The unfinished host may be the last good one, so the changed ones come first.
  // But if a service may have migrated its data there, their drain would give those data to the old release.
  const mayHaveMigrated =
    hasDataBans(status.cib) || listServicesWithData(status).some(({ node }) => changed.includes(node ?? ''));
  const unchanged = [...saved.nodes, ...nodes].filter(name => !changed.includes(name));
  const others = mayHaveMigrated ? [...unchanged, ...changed] : [...changed, ...unchanged];
  const order = [...new Set([...drained, ...others])].filter(name => nodes.includes(name));

  const isOwnStandby = (name: string): boolean =>
    drained.includes(name) && !saved.standbyNodes.includes(name);
  return {
    ...kept,
    nodes: order,
    standbyNodes: order.filter(name => isInStandby(name) && !isOwnStandby(name)),
    position: 0,
    // That step also drains the host, and records that it may have half a release.
    step: order[0] === findPartlyChangedNode(saved) ? 'command' : 'drain',
    earlierNodes: changed,
  };
}
