/** A plan assumes that promotion scores stay as they are. Agents change them, so a change can move a primary unplanned. */
import { listUnscoredClones } from '../../core/rehearsal/agent-attributes.ts';
import type { Effect } from '../../core/rehearsal/effects.ts';
import { isPromotable, listFollowers, listParts } from '../../core/scheduler/explain/primaries.ts';
import type { Resource } from '../../core/scheduler/model/resource.ts';
import { getXmlId } from '../../core/scheduler/model/tree.ts';
import type { Schedule } from '../../core/scheduler/schedule.ts';
import type { Difference } from '../base/statements.ts';

export interface Uncertainty {
  /** A promotable clone, or a bundle with one. */
  readonly resource: string;
  /** Primitives that move or restart if the primary moves. */
  readonly followers: readonly string[];
  readonly text: string;
}

/** The uncertainties for each promotable clone that the change alters, names in a constraint, or causes an action for. */
export function listUncertainties(
  { cluster, status }: Schedule,
  {
    effects,
    differences,
  }: { readonly effects: readonly Effect[]; readonly differences: readonly Difference[] },
): readonly Uncertainty[] {
  const touched = new Set([
    ...effects.flatMap(({ subject, isDueAnyway }) => (isDueAnyway ? [] : subject)),
    ...differences.flatMap(({ before, after }) => `${before} ${after}`.split(/[^\p{L}\p{N}_.-]+/u)),
  ]);
  const isTouched = (part: Resource): boolean => touched.has(part.id) || touched.has(getXmlId(part));
  const unscored = listUnscoredClones(status);
  return cluster.resources
    .filter(isPromotable)
    .filter(root => listParts(root).some(isTouched))
    .map(root => (unscored.includes(root.id) ? describeFirstStart : describe)(root.id, listFollowers(root)));
}

function describeFirstStart(resource: string, followers: readonly string[]): Uncertainty {
  const missing = followers.length === 0 ? '' : ` and the start of ${followers.join(', ')}`;
  const text = `The agents of ${resource} choose its primary after their start, so this plan lacks the promotion${missing}`;
  return { resource, followers, text };
}

function describe(resource: string, followers: readonly string[]): Uncertainty {
  const consequence =
    followers.length === 0 ? '' : `; if it moves, ${followers.join(', ')} may move or restart`;
  const text = `The agents of ${resource} decide on its primary, and can choose another node than this plan${consequence}`;
  return { resource, followers, text };
}
