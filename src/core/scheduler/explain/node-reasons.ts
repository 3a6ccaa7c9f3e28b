import type { Node } from '../model/node.ts';
import type { Edit } from './edit.ts';
import { failedOperationReasons } from './failure-reasons.ts';
import { fencingObstacles } from './fencing-obstacles.ts';
import type { CommonFields, Reason } from './reason.ts';

/** States of a node that keep it from running any resource. */
export function nodeStateReasons(node: Node): readonly Reason[] {
  const { name } = node;
  const online: Edit = { kind: 'node-online', node: name };
  const reasons: Reason[] = [];
  if (node.unclean) reasons.push(uncleanReason(node), ...fencingObstacles(node));
  else if (node.pending) reasons.push({ kind: 'node-pending', node: name, undo: [online] });
  else if (!node.online) reasons.push({ kind: 'node-offline', node: name, undo: [online] });
  if (node.online && (node.shutdown || node.status.shutdown)) reasons.push(shutdownReason(node));
  if (!node.pending) reasons.push(...standbyReasons(node));
  return [...reasons, ...maintenanceReasons(node)];
}

export const shutdownReason = ({ name }: Node): Reason => ({
  kind: 'node-shutdown',
  node: name,
  undo: [{ kind: 'cancel-shutdown', node: name }],
});

function uncleanReason(node: Node): Reason {
  const { name, cluster } = node;
  const fencing = cluster.actions.find(action => action.task === 'stonith' && action.node === node);
  const fencingReason = fencing?.reason;
  const because = fencingReason === undefined ? [] : fencingFailureReasons(node, fencingReason);
  return {
    kind: 'node-unclean',
    node: name,
    fencingReason,
    undo: [...because.flatMap(({ undo = [] }) => undo), { kind: 'node-online', node: name }],
    because,
  };
}

/** Failed operations on a node; with a fencing reason, only those of the resources that it names. */
export const fencingFailureReasons = (node: Node, fencingReason: string | undefined): readonly Reason[] =>
  node.cluster.resources
    .flatMap(resource => failedOperationReasons(resource, node))
    .filter(
      ({ resource = '' }: CommonFields) =>
        fencingReason === undefined || fencingReason.split(' ').includes(resource),
    );

export function standbyReasons({ name, standby, status, cluster }: Node): readonly Reason[] {
  if (!standby) return [];
  const failures = cluster.status.failures.filter(({ node }) => node === status);
  const undo: readonly Edit[] = status.failStandby
    ? failures.map(({ resource }) => ({ kind: 'clear-failures', resource, node: name }))
    : [{ kind: 'end-standby', node: name }];
  return [{ kind: 'node-standby', node: name, afterFailure: status.failStandby, undo }];
}

export const maintenanceReasons = ({ name, maintenance }: Node): readonly Reason[] =>
  maintenance
    ? [{ kind: 'node-maintenance', node: name, undo: [{ kind: 'end-maintenance', node: name }] }]
    : [];

/** Why an action waits for the fencing of a node. If nothing can fence it, the state of the node has the obstacle. */
export function awaitedFencingReasons(node: Node): readonly Reason[] {
  const isPossible = fencingObstacles(node).length === 0;
  return [
    ...nodeStateReasons(node),
    ...(isPossible ? [{ kind: 'fencing-pending', node: node.name } as const] : []),
  ];
}
