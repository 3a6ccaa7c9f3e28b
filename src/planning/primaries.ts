/** A plan assumes that promotion scores stay as they are. Agents change them, so a change can move a primary unplanned. */
import type { Effect } from '../core/rehearsal/effects.ts';
import { getPrimitives } from '../core/scheduler/explain/plan-queries.ts';
import { ORDER } from '../core/scheduler/model/flags.ts';
import { listOrigins } from '../core/scheduler/model/origins.ts';
import type { Resource } from '../core/scheduler/model/resource.ts';
import { getRootResource, getTopResource, getXmlId } from '../core/scheduler/model/tree.ts';
import type { Schedule } from '../core/scheduler/schedule.ts';
import type { Difference } from './statements.ts';

export interface Uncertainty {
  /** A promotable clone, or a bundle with one. */
  readonly resource: string;
  /** Primitives that move or restart if the primary moves. */
  readonly followers: readonly string[];
  readonly text: string;
}

/** For each promotable clone that the change alters, names in a constraint, or causes an action for. */
export function listUncertainties(
  { cluster }: Schedule,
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
  return cluster.resources
    .filter(root => getPrimitives(root).some(primitive => getTopResource(primitive).flags.promotable))
    .filter(root => listParts(root).some(isTouched))
    .map(root => describe(root.id, listFollowers(root)));
}

const listParts = (resource: Resource): readonly Resource[] => [
  resource,
  ...resource.children.flatMap(listParts),
];

function describe(resource: string, followers: readonly string[]): Uncertainty {
  const consequence =
    followers.length === 0 ? '' : `; if it moves, ${followers.join(', ')} may move or restart`;
  const text = `The agents of ${resource} decide on its primary, and can choose another node than this plan${consequence}`;
  return { resource, followers, text };
}

function listFollowers(root: Resource): readonly string[] {
  const followers = new Set(listDependents(root, { ofPrimary: true }));
  // The loop also visits the resources that it adds.
  for (const follower of followers)
    for (const next of listDependents(follower, { ofPrimary: false })) if (next !== root) followers.add(next);
  followers.delete(root);
  return [...new Set([...followers].flatMap(getPrimitives).map(getXmlId))];
}

/** The top-level resources that are colocated with a resource, or that restart after it. */
function listDependents(root: Resource, { ofPrimary }: { readonly ofPrimary: boolean }): readonly Resource[] {
  const parts = listParts(root);
  const colocated = parts
    .flatMap(({ withThisColocations }) => withThisColocations)
    .filter(({ primaryRole }) => !ofPrimary || primaryRole === 'Promoted')
    .map(({ dependent }) => dependent);
  const tasks = ofPrimary ? ['promote', 'promoted'] : ['start', 'running', 'promote', 'promoted'];
  const ordered = parts
    .flatMap(({ actions }) => actions.filter(({ task }) => tasks.includes(task)))
    .flatMap(({ outputs }) => outputs)
    .filter(
      ({ initialFlags }) => (initialFlags & (ORDER.firstImpliesThen | ORDER.firstImpliesSameNodeThen)) !== 0,
    )
    .filter(({ origin }) => listOrigins(origin).some(part => typeof part !== 'string'))
    .flatMap(({ second }) => second.resource ?? []);
  return [...colocated, ...ordered].map(getRootResource);
}
