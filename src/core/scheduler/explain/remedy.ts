/** The result of `rehearsal/find-remedy.ts`, as part of an answer. */
import type { DataRisk } from './data-risks.ts';
import type { Edit } from './edit.ts';
import type { Placement } from './plan-queries.ts';

export interface Advice {
  /** The smallest change, and for a lost node the confirmation of its fencing. */
  readonly remedies: readonly Remedy[];
  /** Without a remedy: the protections of data among the causes. Their removal is never advised. */
  readonly protections: readonly DataRisk[];
  /** The cluster is so large that only the first candidates were rehearsed. */
  readonly isCutShort: boolean;
}

/** The smallest change found that alters an answer, and the plan that results. */
export interface Remedy {
  readonly changes: readonly Edit[];
  readonly outcome: Outcome;
  /** Dangers to data that the cluster cannot check, and harm to nodes and other services. */
  readonly risks: readonly DataRisk[];
}

/** The part of a plan that a question is about. */
export type Outcome =
  | { readonly kind: 'action'; readonly action: string; readonly isPlanned: boolean }
  | {
      readonly kind: 'placements';
      readonly resource: string;
      readonly placements: readonly Placement[];
      readonly isBlocked: boolean;
      /** The resource would restart for a clone on another node, and now continues. */
      readonly avoidsRestart?: true;
      /** The nodes that are fenced before the resource gets there. */
      readonly fencedNodes: readonly string[];
      /** The placements assume the present promotion scores of these clones, and are no promise in that respect. */
      readonly undecidedPrimaries: readonly UndecidedPrimary[];
    };

/** A promotable clone with an instance that starts. Its agent sets a promotion score only then, which can move the primary. */
export interface UndecidedPrimary {
  readonly clone: string;
  /** The resource of the question is a part of the clone, or moves or restarts with its primary. */
  readonly relation: 'part' | 'follower';
}
