/** Promotable clones, and the resources that depend on the node of their primary. */
import { ORDER } from '../model/flags.ts';
import { listOrigins } from '../model/origins.ts';
import type { Resource } from '../model/resource.ts';
import { getRootResource, getTopResource, getXmlId } from '../model/tree.ts';
import { getPrimitives } from './plan-queries.ts';

/** Whether a top-level resource is a promotable clone, or a bundle with one. */
export const isPromotable = (root: Resource): boolean =>
  getPrimitives(root).some(primitive => getTopResource(primitive).flags.promotable);

export const listParts = (resource: Resource): readonly Resource[] => [
  resource,
  ...resource.children.flatMap(listParts),
];

/** The primitives that move or restart if the primary moves. */
export function listFollowers(root: Resource): readonly string[] {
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
