/** A rehearsal runs no agent, so an instance that starts in it gets no promotion score. In the cluster it can become the primary. */
import type { Edit } from '../scheduler/explain/edit.ts';
import { findResource, getPlannedActions, getPrimitives } from '../scheduler/explain/plan-queries.ts';
import { isPromotable, listFollowers } from '../scheduler/explain/primaries.ts';
import type { UndecidedPrimary } from '../scheduler/explain/remedy.ts';
import type { Resource } from '../scheduler/model/resource.ts';
import { getRootResource, getTopResource, getXmlId } from '../scheduler/model/tree.ts';
import type { SettledCluster } from './settle.ts';

/** Lists only the clones that matter to the primitive `subject`. */
export function listUndecidedPrimaries(
  settled: SettledCluster,
  changes: readonly Edit[],
  subject: string,
): readonly UndecidedPrimary[] {
  const { cluster } = settled.scheduleEnd();
  const resource = findResource(cluster, subject);
  const promotable = cluster.resources.filter(isPromotable);
  if (resource === undefined || promotable.length === 0) return [];
  const started = listStartedClones(settled);
  return promotable
    .filter(root => started.has(root.id) && !isDecidedByConfiguration(root, changes))
    .flatMap((root): readonly UndecidedPrimary[] => {
      if (root === getRootResource(resource))
        return getTopResource(resource).flags.promotable ? [{ clone: root.id, relation: 'part' }] : [];
      return listFollowers(root).includes(getXmlId(resource))
        ? [{ clone: root.id, relation: 'follower' }]
        : [];
    });
}

const listStartedClones = ({ transitions }: SettledCluster): ReadonlySet<string> =>
  new Set(
    transitions
      .flatMap(({ cluster }) => getPlannedActions(cluster))
      .flatMap(({ task, resource }) =>
        task === 'start' && resource !== undefined && getTopResource(resource).flags.promotable
          ? getRootResource(resource).id
          : [],
      ),
  );

/** The constraint of a move outweighs each score, and `target-role=Unpromoted` allows no primary. */
const isDecidedByConfiguration = (root: Resource, changes: readonly Edit[]): boolean =>
  changes.some(edit => edit.kind === 'move' && edit.resource === root.id) ||
  getPrimitives(root).some(({ meta }) => /^(?:unpromoted|slave)$/i.test(meta.get('target-role') ?? ''));
