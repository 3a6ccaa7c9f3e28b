/** A rehearsal runs no agent, but the checks of the nodes show that some starts would fail. Only forecasts may use this. */

import { createMoveConstraint } from '../cib/move-constraint.ts';
import { pathOfSection } from '../cib/sections.ts';
import { listObstaclesAfterLoss, listStartObstacles } from '../health/node-checks.ts';
import { indexResources } from '../health/ties.ts';
import { getTopResource } from '../report/status/resource-properties.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { updateElementAt } from '../xml/edit.ts';
import { idOf, withChildren, type XmlElement } from '../xml/element.ts';
import type { Casualty } from './casualties.ts';

/** Bans each service from the nodes that are not ready for it. A ban pins nothing, and `self-heal` does not lift it. */
export function assumeFailingStarts(status: ClusterStatus, cib: XmlElement): XmlElement {
  const bans = new Map(
    listStartObstacles(status).map(({ resource: id, node }) => {
      const primitive = indexResources(status).get(id);
      const top = primitive && getTopResource(primitive);
      const resource = top?.kind === 'clone' ? top.id : id;
      const ban = createMoveConstraint({
        resource,
        node,
        role: 'Started',
        score: '-INFINITY',
        end: undefined,
      });
      return [idOf(ban), ban];
    }),
  );
  const path = pathOfSection(cib, 'constraints');
  if (bans.size === 0 || path === undefined) return cib;
  return updateElementAt(cib, path, section =>
    withChildren(section, [...section.children.filter(xml => !bans.has(idOf(xml))), ...bans.values()]),
  );
}

const MAX_REASONS = 3;

/** The findings of the remaining nodes for a casualty, or for a service that it needs. Empty if it has another cause. */
export function explainUnreadiness(
  status: ClusterStatus,
  { parts }: Casualty,
  lostNodes: readonly string[],
): string {
  const texts = listObstaclesAfterLoss(status, parts, lostNodes).map(({ text }) => text);
  return [...new Set(texts)].slice(0, MAX_REASONS).join(' and ');
}
