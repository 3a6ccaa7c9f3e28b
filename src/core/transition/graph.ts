import { optional, record, TEXT, type TypeOf } from '../base/shape.ts';
import type { Instant } from '../base/time.ts';

/** The actions that the scheduler planned, with their order: Pacemaker's `transition_graph`. */
export interface TransitionGraph {
  readonly id: number;
  /** Attributes of the element in document order: cluster-delay, fencing-timeout, batch-limit … */
  readonly settings: Readonly<Record<string, string>>;
  readonly synapses: readonly Synapse[];
  /** When the scheduler must run again even without an event. */
  readonly recheckAt?: Instant;
  /** The scheduler must not run again without an event: it would start the resources that `multiple-active=stop_only` has stopped. */
  readonly isFinal?: true;
}

/** Actions that may start once all inputs have succeeded. */
export interface Synapse {
  readonly id: number;
  readonly priority: number;
  readonly actions: readonly GraphAction[];
  readonly inputs: readonly GraphInput[];
}

/** Another action of the graph that must be complete. */
export interface GraphInput {
  readonly kind: ActionKind;
  readonly id: number;
  /** Attributes of the action's element, in order. */
  readonly attributes: Readonly<Record<string, string>>;
}

export type ActionKind = 'rsc_op' | 'pseudo_event' | 'crm_event';

export interface GraphAction {
  /** `cib`: the action only changes the CIB and does not involve the executor. */
  readonly mode?: string;
  /** Start of the resource's shutdown lock, in seconds since 1970. */
  readonly shutdownLock?: string;
  readonly kind: ActionKind;
  readonly id: number;
  /** start, stop, promote, demote, monitor, notify, delete, cancel, stonith, clear_failcount, lrm_delete … */
  readonly operation: string;
  readonly operationKey: string;
  /** The scheduler's own key for the action of an anonymous clone instance, if it differs. */
  readonly internalOperationKey?: string;
  readonly node?: { readonly name: string; readonly uuid: string };
  /** The cluster node that connects to the remote node of the action. */
  readonly routerNode?: string;
  readonly resource?: GraphResource;
  /** CRM_meta_* and instance attributes, sorted by name. */
  readonly attributes: readonly (readonly [name: string, value: string])[];
  /** Ids of the nodes that the action takes down. */
  readonly downed?: readonly string[];
  readonly maintenance?: readonly { readonly id: string; readonly maintenance: string }[];
}

/** The `primitive` element of a resource action. */
export const GRAPH_RESOURCE = record({
  id: TEXT,
  longId: optional(TEXT),
  class: TEXT,
  provider: optional(TEXT),
  type: TEXT,
});
export type GraphResource = TypeOf<typeof GRAPH_RESOURCE>;
