/** The findings of the health that a change adds. */

import { formatList } from '../../core/base/text.ts';
import { rehearseLoss } from '../../core/healing/node-losses.ts';
import { findAcceptance } from '../../core/health/acceptance.ts';
import {
  type Flaw,
  listMissingMonitors,
  listServices,
  listUnsafeSettings,
} from '../../core/health/settings.ts';
import { getPrimitiveId, indexResources, listPrimitiveIds } from '../../core/health/ties.ts';
import { listUnfenceableNodes } from '../../core/health/unfenceable-nodes.ts';
import { withoutDatabaseRecords } from '../../core/rehearsal/agent-attributes.ts';
import { nameCasualty } from '../../core/rehearsal/casualties.ts';
import { describeLosses, estimateRehearsal, listJudgedNodes } from '../../core/rehearsal/loss-findings.ts';
import { getActiveNodes, isActive } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { listReferences } from '../details.ts';
import type { Comparison } from './comparison.ts';
import { hasSameFailovers } from './same-failovers.ts';

function listNewUnsafeSettings({ before, after }: Comparison): readonly Flaw[] {
  const flaws = listUnsafeSettings(after).filter(
    ({ object, resource = object }) => findAcceptance(after, 'unsafe-setting', resource) === undefined,
  );
  const old = new Set((flaws.length === 0 ? [] : listUnsafeSettings(before)).map(({ message }) => message));
  return flaws.flatMap(({ object, message }) => (old.has(message) ? [] : { object, message }));
}

/** The missing monitors of the resources that had their monitors, or of new ones. */
export function listUnwatched(comparison: Comparison, which: 'existing' | 'new'): readonly Flaw[] {
  const { before, after, isInUse } = comparison;
  if (!isInUse) return [];
  const old = new Set(listMissingMonitors(before).map(({ object }) => object));
  return listMissingMonitors(after)
    .filter(({ object }) => !old.has(object) && indexResources(before).has(object) === (which === 'existing'))
    .filter(({ object }) => findAcceptance(after, 'no-monitor', object) === undefined)
    .map(({ object, message }) => ({ object, message: `${message}, so its failure is not noticed` }));
}

function listLostFencing({ before, after }: Comparison): readonly Flaw[] {
  const list = (status: ClusterStatus): readonly string[] =>
    listUnfenceableNodes(status).map(({ node }) => node);
  const nodes = listServices(after).length === 0 ? [] : list(after);
  const old = nodes.length === 0 ? [] : list(before);
  const added = nodes.filter(node => !old.includes(node));
  const message = `nothing could fence ${formatList(added)}, so no service would fail over from there`;
  return added[0] === undefined ? [] : [{ object: added[0], message }];
}

/** The defaults of a new cluster protect nothing yet. */
export const listNewFlaws = (comparison: Comparison): readonly Flaw[] =>
  comparison.isInUse || comparison.before.options.haveFencing
    ? [
        ...listNewUnsafeSettings(comparison),
        ...listLostFencing(comparison),
        ...listUnwatched(comparison, 'existing'),
      ]
    : [];

/** In the units of `estimateRehearsal`: a tenth of a second for a person who waits, and 16 nodes with 1,000 resources for a file. */
const BUDGETS = { brief: 4000, thorough: 320_000 } as const;
export type Effort = keyof typeof BUDGETS;

/** The cluster when it has nothing more to do, without the change and with it. */
export interface Outlook {
  readonly settleUnchanged: () => ClusterStatus;
  readonly changed: ClusterStatus;
  readonly effort: Effort;
}

/** The nodes of the changed resources come first, because the budget can end before the others. */
function selectNodes({ objects }: Comparison, { changed, effort }: Outlook): readonly string[] {
  const hosts = objects
    .flatMap(({ id, after }) => [id, ...(after === undefined ? [] : listReferences(after))])
    .flatMap(id => changed.resourceById.get(id) ?? [])
    .flatMap(resource => getActiveNodes(resource).map(({ name }) => name));
  const unfenceable = listUnfenceableNodes(changed).map(({ node }) => node);
  return listJudgedNodes(changed)
    .filter(node => !unfenceable.includes(node))
    .sort((left, right) => Number(hosts.includes(right)) - Number(hosts.includes(left)))
    .slice(0, BUDGETS[effort] / estimateRehearsal(changed));
}

/** Compares by service and not by node: a service without a spare node that only moves has lost nothing. */
export function listLostFailovers(comparison: Comparison, outlook: Outlook): readonly Flaw[] {
  if (hasSameFailovers(comparison.objects, outlook.changed, outlook.settleUnchanged)) return [];

  const changed = withoutDatabaseRecords(outlook.changed);
  const harmful = selectNodes(comparison, outlook)
    .map(node => rehearseLoss(changed, [node]))
    .filter(({ exposed }) => exposed.length > 0);
  if (harmful.length === 0) return [];
  const unchanged = outlook.settleUnchanged();
  const ids = harmful.flatMap(({ exposed }) =>
    exposed.flatMap(({ id }) => [id, ...listPrimitiveIds(changed, id)]),
  );
  const oldHosts = ids.flatMap(id => unchanged.resourceById.get(id) ?? []).flatMap(getActiveNodes);
  const relevant = new Set([
    ...harmful.flatMap(({ loss }) => loss.nodes),
    ...oldHosts.map(({ name }) => name),
  ]);
  const old = listJudgedNodes(unchanged).flatMap(node =>
    relevant.has(node) ? rehearseLoss(unchanged, [node]) : [],
  );
  if (old.length === 0) return [];
  const doomed = new Set(old.flatMap(({ casualties }) => casualties.flatMap(({ parts }) => parts)));
  // A service that starts during the standby of a node shares the weakness of the cluster, and does not cause it.
  const isWeak =
    old.some(({ loss }) => loss.obstacles) ||
    unchanged.nodes.some(
      ({ kind, online, standby, maintenance }) => kind === 'cluster' && (!online || standby || maintenance),
    );
  const isNew = (part: string): boolean => {
    const [before, after] = [unchanged, changed].map(status =>
      indexResources(status).get(getPrimitiveId(part)),
    );
    // To end the recovery is the purpose of a maintenance.
    if (doomed.has(part) || doomed.has(getPrimitiveId(part)) || !after?.flags.managed) return false;
    return !isWeak || (before !== undefined && isActive(before, 'any'));
  };
  const losses = harmful.flatMap(({ loss: { nodes, unready = [] }, exposed }) => {
    const names = exposed.filter(({ workingParts }) => workingParts.some(isNew)).map(nameCasualty);
    return names.length === 0
      ? []
      : {
          nodes,
          inactive: [],
          exposed: names,
          unready: unready
            .filter(({ name }) => names.includes(name))
            .map(({ name, reason }) => ({ name, reason: `${reason} (at the last check)` })),
        };
  });
  return describeLosses(losses).map(({ subject = '', text }) => ({
    object: subject,
    message: `with this, ${text}`,
  }));
}
