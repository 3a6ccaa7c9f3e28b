/** The id of an object that a command creates begins with `cli-` and a word for its kind, as in `cli-ban-web-on-node1`. */

/** The ids of the constraints by which a procedure holds services on their nodes, or moves them, begin with these. */
export const SWITCHOVER_PREFIX = 'cli-switchover-';
/** A rebalancing consists of switchovers. No id of a service begins with a dot. */
export const REBALANCE_PREFIX = `${SWITCHOVER_PREFIX}.rebalance-`;
export const DRAIN_PREFIX = 'cli-drain-';
/** With the id of a service, it is the id of the progress of its deployment. */
export const DEPLOY_PREFIX = 'cli-deploy-';

/** The id of one service can be the beginning of another. */
export const formatDeployHoldPrefix = (service: string): string => `${DEPLOY_PREFIX}${service}.hold-`;

const KINDS = ['ban', 'prefer', 'switchover', 'drain', 'deploy', 'restore', 'delete', 'restart'] as const;

/** Nothing for the id of an object that no command has created. */
export function classifyId(id: string): (typeof KINDS)[number] | 'other' | undefined {
  if (!id.startsWith('cli-')) return undefined;
  return KINDS.find(kind => id.startsWith(`cli-${kind}-`)) ?? 'other';
}

export const isCommandId = (id: string): boolean => classifyId(id) !== undefined;

/** The constraint of a move or a ban, which stays until an administrator clears it. */
export const isMoveId = (id: string): boolean => classifyId(id) === 'ban' || classifyId(id) === 'prefer';

export const formatPreferId = (resource: string): string => `cli-prefer-${resource}`;
export const formatBanId = (resource: string, node: string): string => `cli-ban-${resource}-on-${node}`;
