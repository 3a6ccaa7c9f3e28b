/** The settings of the whole cluster that need attention: fencing, maintenance, and the constraints of moves. */

import { sectionOf } from '../cib/sections.ts';
import { classifyId } from '../model/command-ids.ts';
import { isStorageAgent } from '../model/known-agents.ts';
import { parseRole } from '../model/role.ts';
import { getActiveNodes, hasPart } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { attribute, childrenNamed, walk, type XmlElement } from '../xml/element.ts';
import { offerStep, offerUpdate } from './corrections.ts';
import type { Finding } from './problems.ts';
import { listUnfenceableNodes } from './unfenceable-nodes.ts';

export function findFencingSettings(status: ClusterStatus): readonly Finding[] {
  const { fencingEnabled, haveFencing } = status.options;
  const details =
    'A node that does not answer cannot be switched off, so its services are not recovered safely.';
  if (!fencingEnabled) {
    const hasData = status.resources.some(top => !top.flags.removed && hasPart(top, isStorageOrPrimary));
    const noWarning = hasData ? undefined : 'requested';
    return [
      { kind: 'fencing-disabled', severity: 'attention', text: 'Fencing is disabled', details, noWarning },
    ];
  }
  if (!haveFencing)
    return [{ kind: 'no-fence-device', severity: 'failed', text: 'No fence device is configured', details }];
  return listUnfenceableNodes(status).map(({ node, reason }) => ({
    kind: 'node-unfenceable',
    severity: 'failed',
    subject: node,
    text: `Nothing can fence ${node}`,
    details: `${reason} If the node fails, its services are not recovered.`,
  }));
}

/** Two copies of a service without data do no lasting harm. Two mounts of a disk, or two primaries, do. */
const isStorageOrPrimary = ({ agent, flags, bundle }: ResourceStatus): boolean =>
  flags.promotable || (bundle?.promotedMax ?? 0) > 0 || isStorageAgent(agent);

function describeMove({ resourceById }: ClusterStatus, location: XmlElement, verb: 'ban' | 'prefer'): string {
  const id = attribute(location, 'rsc') ?? '';
  const parts = [...walk(location)];
  const place = parts.find(
    part => attribute(part, 'attribute') === '#uname' && attribute(part, 'operation') === 'eq',
  );
  const node = place === undefined ? attribute(location, 'node') : attribute(place, 'value');
  // A lifetime may be over.
  if (node === undefined || parts.some(({ name }) => name === 'date_expression'))
    return `${id} has a constraint from an earlier ${verb === 'ban' ? 'ban' : 'move'}`;
  if (parseRole(attribute(location, 'role') ?? '') === 'Promoted')
    return `The primary of ${id} ${verb === 'ban' ? 'is banned from' : 'prefers'} ${node}`;
  if (verb === 'ban') return `${id} is banned from ${node}`;
  const resource = resourceById.get(id);
  const isElsewhere = resource !== undefined && getActiveNodes(resource).some(({ name }) => name !== node);
  return `${id} ${isElsewhere ? 'prefers' : 'is kept on'} ${node}`;
}

/** Settings for a limited time that are easily forgotten. */
export function findForgottenSettings(status: ClusterStatus): readonly Finding[] {
  const constraints = sectionOf(status.cib, 'constraints');
  const locations = constraints === undefined ? [] : childrenNamed(constraints, 'rsc_location');
  const moves = locations.flatMap((location): readonly Finding[] => {
    const resource = attribute(location, 'rsc');
    const verb = classifyId(attribute(location, 'id') ?? '');
    if (verb !== 'ban' && verb !== 'prefer') return [];

    // The constraint of a move names one resource. A pattern or a set is from a person.
    if (resource === undefined) return [];

    return [
      {
        kind: 'move-constraint',
        severity: 'note',
        subject: resource,
        text: describeMove(status, location, verb),
        details: 'The constraint remains from a command that moved the resource.',
        ...offerStep({ verb: 'clear', subject: resource }),
      },
    ];
  });
  if (!status.options.maintenanceMode) return moves;
  return [
    {
      kind: 'maintenance',
      severity: 'attention',
      text: 'The cluster is in maintenance mode',
      details: 'Failed services are not recovered.',
      ...offerUpdate('property maintenance-mode=false'),
    },
    ...moves,
  ];
}
