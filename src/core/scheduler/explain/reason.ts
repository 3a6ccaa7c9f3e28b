import type { FencedFailure } from '../../cib/healing-notes.ts';
import type { OpenRetry } from '../../cib/retry-note.ts';
import type { ZonedTime } from '../../model/calendar.ts';
import type { AgentWords } from '../../model/operation-status-text.ts';
import type { Role } from '../../model/role.ts';
import type { SingleOrderOrigin } from '../model/origins.ts';
import type { Edit } from './edit.ts';

interface OnNode {
  readonly node: string;
}

interface OfResource {
  readonly resource: string;
}

interface OfResourceOnNode extends OfResource, OnNode {}

/** Something about a resource, on the node of the action that it explains if that has one. */
interface OfAction extends OfResource {
  readonly node?: string | undefined;
}

/** A part of the score that a node has for a resource. */
export interface ScorePart extends OfResourceOnNode {
  readonly score: number;
}

/** An action of the plan, as far as its name needs it. */
export interface ActionRef {
  readonly key: string;
  readonly task: string;
  readonly resource?: string | undefined;
  readonly node?: string | undefined;
  /** Milliseconds; 0 for an action that runs once. */
  readonly interval: number;
  /** The action of a fencing: `on`, `off` or `reboot`. */
  readonly fencing?: string | undefined;
}

/** Rules of the scheduler that order two actions. */
export type OrderRule = Extract<SingleOrderOrigin, string>;

/** Why one action comes before another: a rule, a constraint, or a colocation that follows from a group or bundle. */
export type OrderCause =
  | OrderRule
  | { readonly kind: 'order'; readonly constraint: string; readonly set?: string | undefined }
  | { readonly kind: 'colocation'; readonly constraint: string }
  | { readonly kind: 'implicit-colocation'; readonly dependent: string; readonly primary: string };

/** A node attribute that a rule reads. */
export interface AttributeValue {
  readonly name: string;
  readonly value: string | undefined;
}

export interface ColocationFact extends ScorePart {
  readonly constraint?: string | undefined;
  /** Id of a colocation without a constraint, such as `#group-members`. */
  readonly colocation: string;
  readonly dependent: string;
  readonly primary: string;
  readonly primaryRole?: Role | undefined;
  /** Score of the colocation itself. */
  readonly colocationScore: number;
  /** The other resource of the colocation, and the nodes that it is planned on in the required role. */
  readonly partner: string;
  readonly partnerNodes: readonly string[];
  /** The partner is planned on the node, but not the instance of it that this instance is paired with. */
  readonly isOtherInstance: boolean;
  /** The partner must be promoted on the node. */
  readonly needsPromotion: boolean;
}

/**
 * Every kind of reason with its data. The kinds are a closed list: they appear in JSON and XML output, so that
 * programs need not read sentences.
 */
export interface Facts {
  // State of a node
  'node-offline': OnNode;
  'node-unclean': OnNode & { readonly fencingReason?: string | undefined };
  'node-pending': OnNode;
  'node-standby': OnNode & { readonly afterFailure: boolean };
  'node-maintenance': OnNode;
  'node-shutdown': OnNode;
  'remote-connection': OnNode & { readonly resource?: string | undefined };
  // Parts of a score
  location: ScorePart & {
    readonly constraint: string;
    readonly rule?: string | undefined;
    readonly values: readonly AttributeValue[];
    /** The constraint holds only for the Promoted role. */
    readonly isForPromoted: boolean;
    readonly end?: RuleEnd;
  };
  'unsatisfied-rule': OfResourceOnNode & {
    readonly constraint: string;
    readonly rule: string;
    readonly values: readonly AttributeValue[];
  };
  /** `resource` tests a connection, and sets an attribute that a rule reads. */
  'connection-test': OfResourceOnNode & { readonly attribute: string; readonly isRunning: boolean };
  health: ScorePart & { readonly strategy: string; readonly attributes: readonly string[] };
  colocation: ColocationFact;
  ticket: OfResource &
    Partial<ScorePart> & {
      readonly constraint: string;
      readonly ticket: string;
      readonly state: 'standby' | 'not-granted';
      /** The constraint has loss-policy=freeze. */
      readonly freezes: boolean;
    };
  stickiness: ScorePart;
  /** The words are those of the last failure on the node. */
  failures: ScorePart &
    AgentWords & {
      readonly failCount: number;
      readonly threshold: number;
    };
  'failed-operation': OfResourceOnNode &
    AgentWords & {
      /** Absent if the history rules the node out and no failed operation is recorded. */
      readonly operation?: string | undefined;
      readonly exitStatus?: number;
      readonly executionStatus?: number;
      readonly score?: number | undefined;
    };
  'self-heal': OfResource & { readonly retry: OpenRetry; readonly now: number; readonly zoneOffset: number };
  'fenced-failure': OfResourceOnNode & { readonly failure: FencedFailure };
  'crash-loop': OfResourceOnNode;
  'not-opted-in': OfResourceOnNode;
  'exclusive-discovery': ScorePart & { readonly constraint: string };
  'shutdown-lock': ScorePart & { readonly lockedTo?: string | undefined };
  'partial-migration': ScorePart;
  'no-capacity': ScorePart & {
    /** `free` is the capacity that the plan leaves. Without `needed`, the resource alone would fit. */
    readonly amounts: readonly {
      readonly name: string;
      readonly needed?: number;
      readonly free: number;
      readonly total: number;
    }[];
  };
  'promotion-score': ScorePart;
  'node-full': ScorePart & { readonly clone: string };
  'all-instances-placed': ScorePart & { readonly clone: string };
  'unsupported-node': OfResourceOnNode & {
    readonly limit: 'no-remote-node' | 'own-container' | 'not-a-candidate';
    readonly score?: number | undefined;
  };
  'node-score': ScorePart;
  // Comparison of nodes
  'lower-score': OfResourceOnNode & {
    readonly nodeScore: number;
    readonly betterNode: string;
    readonly betterScore: number;
  };
  tie: OfResourceOnNode & {
    readonly otherNode: string;
    readonly decidedBy: 'current-node' | 'capacity' | 'load';
    readonly placementStrategy: string;
  };
  'only-node': OfResourceOnNode;
  // State of a resource or of the cluster
  'target-role': OfResource & {
    readonly owner: string;
    readonly role?: 'Unpromoted';
    /** The command that has set the role for a while. */
    readonly request?: 'restart' | 'delete';
  };
  /** The changes of the resource wait for a running action that no ordering of the graph puts before them. */
  held: { readonly resource: string; readonly action: ActionRef; readonly seconds: number | undefined };
  'pending-operation': OfResourceOnNode & {
    readonly operation: string;
    readonly seconds: number | undefined;
  };
  'not-promoted': OfResourceOnNode & {
    readonly clone: string;
    readonly obstacle:
      | { readonly kind: 'no-score' | 'other' }
      | { readonly kind: 'negative-score'; readonly score: number }
      | { readonly kind: 'limit'; readonly limit: number; readonly nodes: readonly string[] };
  };
  'not-promotable': OfResource & { readonly lacks: 'promotable' | 'promoted-max' | 'clone' };
  'failure-policy': OfResource;
  unmanaged: OfResource;
  /** A maintenance without a resource is that of the whole cluster. */
  maintenance: { readonly resource?: string | undefined };
  blocked: OfResource & {
    readonly node?: string | undefined;
    readonly cause?: 'multiply-active' | 'failed-operation' | undefined;
    readonly nodes: readonly string[];
  };
  removed: OfResource & {
    readonly node?: string | undefined;
    readonly effect: 'stopped' | 'left-running' | 'history-deleted';
  };
  'no-fencing': object;
  'stop-all': object;
  /** `awaited`: the nodes for which Corosync waits. */
  'no-quorum': { readonly freezes: boolean; readonly awaited?: readonly string[] };
  'no-compatible-instance': OfResource & {
    readonly partner: string;
    readonly constraint?: string | undefined;
    readonly order: readonly OrderCause[];
  };
  'multiply-active': OfAction & { readonly nodes: readonly string[] };
  'active-unmanaged': ScorePart & { readonly isInMaintenance?: boolean };
  // Causes of actions
  'role-change': OfAction & { readonly role: Role; readonly nextRole: Role };
  move: OfAction & { readonly from?: string | undefined; readonly to?: string | undefined };
  recovery: OfAction;
  'definition-changed': OfAction & { readonly change: 'parameters' | 'reloadable-parameters' | 'agent' };
  migration: OfAction;
  'state-unknown': OfAction;
  operation: OfAction & {
    readonly task: string;
    readonly interval: number;
    /** Id of the `op` element, if it has one. */
    readonly operation?: string | undefined;
    readonly isCancelled: boolean;
  };
  ordering: {
    readonly action: ActionRef;
    readonly constraint?: string | undefined;
    readonly order: readonly OrderCause[];
    readonly effect: 'requires' | 'blocks';
  };
  /** All instances of the clone `resource` follow each instance of the clone `partner`. */
  'not-interleaved': OfResource & { readonly partner: string };
  waiting: { readonly action: ActionRef };
  'order-loop': {
    readonly actions: readonly ActionRef[];
    readonly constraint?: string | undefined;
    readonly order: readonly OrderCause[];
  };
  'member-action': OfResource & { readonly action: ActionRef };
  notification: OfAction & { readonly clone: string };
  fencing: OnNode & {
    readonly fencingReason?: string | undefined;
    /** The container of a guest node; the node is "fenced" by recovering it. */
    readonly guestOf?: string | undefined;
  };
  'fencing-impossible': OnNode & {
    readonly obstacle: 'disabled' | 'no-quorum' | 'no-device' | 'no-user' | 'no-level' | 'failed-devices';
    /** The fence devices that could be used without the obstacle. */
    readonly devices: readonly string[];
  };
  'fencing-pending': OnNode;
  'unfencing-pending': OnNode;
  unfencing: OnNode & { readonly fencingReason?: string | undefined };
  shutdown: OnNode;
  'history-cleanup': OfAction & { readonly cause: 'failures-expired' | 'lock-ended' };
  'capacity-order': OnNode;
}

export type ReasonKind = keyof Facts;

export type Fact<Kind extends ReasonKind = ReasonKind> = {
  [K in Kind]: Facts[K] & { readonly kind: K };
}[Kind];

/** A fact that explains a decision. Plain data: `core/report/explanation/` puts it into words. */
export type Reason = Fact & {
  /** Changes of the CIB each of which removes the cause, the most likely first. */
  readonly undo?: readonly Edit[];
  /** Reasons for this reason. */
  readonly because?: readonly Reason[];
};

/** Ids that reasons of several kinds name. */
export interface CommonFields {
  readonly kind: ReasonKind;
  readonly resource?: string | undefined;
  readonly node?: string | undefined;
  readonly score?: number | undefined;
  readonly constraint?: string | undefined;
  readonly rule?: string | undefined;
}

/** Drops reasons that state the same fact as an earlier one, or as one of `known`. */
export function distinctReasons(
  reasons: readonly Reason[],
  excluded: readonly Reason[] = [],
): readonly Reason[] {
  const facts = new Set(excluded.map(factKey));
  return reasons.filter(reason => {
    const key = factKey(reason);
    const isNew = !facts.has(key);
    facts.add(key);
    return isNew;
  });
}

const factKey = ({ undo: _, because: __, ...fact }: Reason): string => JSON.stringify(fact);

/** All reasons of a list and below it, each before its own reasons. */
export function flattenReasons(reasons: readonly Reason[]): readonly Reason[] {
  return reasons.flatMap(reason => [reason, ...flattenReasons(reason.because ?? [])]);
}

/** When a rule stops matching. */
export interface RuleEnd extends ZonedTime {
  /** The cluster sets no timer for a `date_spec`. */
  readonly awaitsRecheck: boolean;
}
