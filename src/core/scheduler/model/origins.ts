import type { Action } from './action.ts';
import type { Colocation, Location, Ticket } from './constraints.ts';
import type { Resource } from './resource.ts';
import type { SummedAddends } from './score-sum.ts';

/**
 * Where scores, orderings and required actions come from, for explanations. An origin is a constraint or the name of
 * a scheduler rule. Recording one costs only a reference.
 */

/** Rules that change a score. */
export type ScoreRule =
  /** The node is offline or shutting down. */
  | 'node'
  /** The operation history of the resource on the node. */
  | 'history'
  | 'stickiness'
  /** The fail count has reached `migration-threshold`. */
  | 'failures'
  | 'exclusive-discovery'
  /** Remote connections and fence devices cannot run on remote nodes. */
  | 'remote-node'
  /** A resource inside a container runs only on the guest node of that container. */
  | 'in-container'
  | 'shutdown-lock'
  /** Without quorum, no resource moves to a remote node. */
  | 'frozen-partition'
  /** The target role is Stopped. */
  | 'target-role'
  /** A live migration to another node has begun. */
  | 'partial-migration'
  | 'no-capacity'
  | 'promotion-score'
  | 'all-instances-placed'
  | 'node-full'
  | 'node-unavailable'
  | 'removed'
  /** The clone or bundle itself is banned from the node. */
  | 'collective'
  /** The resource inside a bundle replica runs only on the guest node of that replica. */
  | 'replica';

export type ScoreOrigin = ScoreRule | Location | Colocation | Ticket;

/** One part of a score, linked to the parts that were added before it. Copied candidate tables share these lists. */
export interface Addend {
  readonly origin: ScoreOrigin;
  readonly value: number;
  readonly previous: Addends | undefined;
}

/** The parts of a score: the newest one, or the newest ones if they were added as a sum. */
export type Addends = Addend | (SummedAddends & { readonly previous: Addends | undefined });

/** Rules that order one action before another. */
type OrderRule =
  | 'stop-before-start'
  | 'roles-in-order'
  | 'history-cleared-first'
  | 'probe-before-change'
  | 'guest-first'
  | 'capacity-first'
  | 'container-first'
  | 'connection-first'
  | 'connection-last'
  | 'group-order'
  | 'group-bounds'
  | 'clone-order'
  | 'clone-bounds'
  | 'promotion-order'
  | 'bundle-bounds'
  | 'address-before-container'
  | 'recurring-after-start'
  | 'recurring-follows-role'
  | 'notification'
  | 'migration-steps'
  | 'reload-instead'
  | 'history-cleared-between'
  | 'unfencing-first'
  | 'fencing-first'
  | 'fencing-is-stop'
  | 'one-fencing-at-a-time'
  | 'dc-last'
  | 'stop-before-shutdown'
  | 'failures-after-fencing'
  | 'failures-before-reconnect';

/** An ordering constraint, or one of its resource sets. */
export interface OrderConstraint {
  readonly kind: 'order';
  readonly constraint: string;
  readonly set?: string | undefined;
}

/** The origins of several relations between the same two actions, which were merged into one. */
interface OrderOrigins {
  readonly kind: 'several';
  readonly origins: readonly SingleOrderOrigin[];
}

/** An anti-colocation is an origin, too: one resource leaves the node before the other one starts there. */
export type SingleOrderOrigin = OrderRule | OrderConstraint | Colocation;
export type OrderOrigin = SingleOrderOrigin | OrderOrigins;

/** Rules that make an action required. */
export type DemandRule =
  | 'history'
  | 'role'
  | 'move'
  | 'recovery'
  | 'blocked'
  | 'multiply-active'
  | 'migration-failed'
  | 'migration-leftover'
  | 'nowhere-to-run'
  | 'definition-changed'
  | 'agent-changed'
  | 'agent-reloads'
  | 'removed'
  | 'failures-cleared'
  | 'lock-ended'
  | 'state-unknown'
  | 'operation-configured'
  | 'operation-ends'
  | 'notification'
  | 'fencing'
  | 'unfencing'
  | 'shutdown'
  | 'capacity'
  | 'instances';

/** Rules that make an action unrunnable. */
export type ObstacleRule =
  | 'no-node'
  | 'node-offline'
  | 'node-pending'
  | 'guest-not-fenceable'
  | 'no-quorum'
  | 'quorum-freeze'
  | 'nowhere-to-run'
  | 'unmanaged'
  | 'start-impossible'
  | 'first-action-missing'
  | 'not-enough-instances'
  | 'instances';

/** Another action, and the ordering or colocation through which it has its effect. */
export interface ActionCause {
  readonly action: Action;
  readonly origin: OrderOrigin;
}

/** Why an optional action became required. */
export type Demand = DemandRule | ActionCause;
/** Why a runnable action became unrunnable. */
export type Obstacle = ObstacleRule | ActionCause;

/** Why a resource lost its node: the resource that it depends on cannot run there. */
export interface Displacement {
  readonly partner: Resource;
  readonly origin: OrderOrigin;
}

/** Returns the origins of two merged relations. */
export function mergeOrigins(first: OrderOrigin, second: OrderOrigin): OrderOrigin {
  if (first === second) return first;
  const origins = [...new Set([...listOrigins(first), ...listOrigins(second)])];
  return { kind: 'several', origins };
}

export const listOrigins = (origin: OrderOrigin): readonly SingleOrderOrigin[] =>
  typeof origin !== 'string' && origin.kind === 'several' ? origin.origins : [origin];
