import type { ClusterStatus } from '../../status/cluster-status.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { type Outline, section } from '../outline.ts';
import {
  findLocationScores,
  type LocationScore,
  lastConstraintFirst,
} from '../simulation/location-scores.ts';
import { formatNodeName } from './node-text.ts';
import { getTopResource } from './resource-properties.ts';
import { isShown, type View } from './view.ts';

/** Location constraints that ban resources from nodes, the last one in the configuration first. */
function findBans(status: ClusterStatus, view: View): readonly LocationScore[] {
  const scores = findLocationScores(status).map(score => ({
    ...score,
    resource: findBannedResource(status, score.resource),
  }));
  return lastConstraintFirst(scores).filter(({ id, resource, score }) => {
    const of = status.resourceById.get(resource);
    return (
      score < 0 && id.startsWith(view.banPrefix ?? '') && (of === undefined || isShown(status, of, view))
    );
  });
}

/** A constraint for a cloned resource applies to its clone. */
function findBannedResource({ resourceById }: ClusterStatus, id: string): string {
  const instance = resourceById.has(id) ? undefined : resourceById.get(`${id}:0`);
  return instance === undefined ? id : getTopResource(instance).id;
}

export function banOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const lines = findBans(status, view).map(({ id, resource, node, promotedOnly }) => {
    const as = promotedOnly ? ' in Promoted role' : '';
    return `${id}\tprevents ${resource} from running${as} on ${formatNodeName(node, view)}`;
  });
  return lines.length === 0 ? [] : [section('Negative Location Constraints', lines)];
}

export function bansElement(status: ClusterStatus, view: View): readonly XmlElement[] {
  const bans = findBans(status, view).map(({ id, resource, node, score, promotedOnly }) =>
    element('ban', {
      id,
      resource,
      node: node.name,
      weight: score,
      'promoted-only': promotedOnly,
      master_only: promotedOnly,
    }),
  );
  return bans.length === 0 ? [] : [element('bans', {}, bans)];
}
