/** Which units and disks of the cluster stay together, and which units can move away from their files. */

import { memoize } from '../../core/base/memoize.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { findBarredPrimitives } from '../../core/health/barred-primitives.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { findPlainClone, runsOnAllNodes } from '../../core/health/plain-clones.ts';
import { listServices } from '../../core/health/settings.ts';
import {
  getPrimitiveId,
  indexResources,
  listCompanions,
  listTies,
  reverseTie,
  traceDependents,
} from '../../core/health/ties.ts';
import type { Layout, Mover } from '../../core/messages/inspection.ts';
import { isCommandId } from '../../core/model/command-ids.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { compareConfigurations } from '../risks/comparison.ts';
import { classifyStorage, listFoldersOf, listRequired } from './host-services.ts';

function listParts(status: ClusterStatus, service: ResourceStatus): readonly string[] {
  const { agent, flags } = service;
  if (agent === undefined || !(flags.managed || flags.maintenance)) return [];
  if (mayBeUnit(agent)) return [agent.type];
  return agent.type === 'Filesystem'
    ? [readParameters(status, service, undefined).get('directory') ?? '']
    : [];
}

export function describeLayout(status: ClusterStatus): Layout {
  // Two services that are both tied to a clone need not share a host.
  const isInClone = (part: string): boolean => {
    const resource = indexResources(status).get(getPrimitiveId(part));
    return resource !== undefined && findPlainClone(resource) !== undefined;
  };
  const ties = listTies(status).filter(
    ({ kind, dependent, required }) => kind === 'colocation' && isInClone(dependent) === isInClone(required),
  );
  const traceCompanions = traceDependents([...ties, ...ties.map(reverseTie)]);

  const { clones = [], others = [] } = Object.groupBy(listServices(status), ([, service]) =>
    runsOnAllNodes(status, service) ? 'clones' : 'others',
  );
  const byFirstId = Map.groupBy(others, ([id]) => [...traceCompanions([id])].sort()[0]);
  const listAll = (members: typeof others) => members.flatMap(([, service]) => listParts(status, service));
  return {
    services: [...byFirstId.values()].map(listAll).filter(parts => parts.length > 0),
    clones: listAll(clones),
  };
}

const traceEarlier = memoize((status: ClusterStatus) =>
  traceDependents(
    listTies(status)
      .filter(({ kind }) => kind === 'order')
      .map(reverseTie),
  ),
);

/** A disk that can be on another host, or that is mounted only after the unit has started, leaves it an empty folder. */
function listOwnFolders(status: ClusterStatus, id: string): readonly string[] {
  const earlier = [...traceEarlier(status)([id])].flatMap(part => indexResources(status).get(part) ?? []);
  if (listFoldersOf(status, earlier).length === 0) return [];

  const companions = listCompanions(status, id);
  const isOnSameHost = (resource: ResourceStatus): boolean =>
    findPlainClone(resource) !== undefined || companions.has(stripInstanceNumber(resource.id));
  return listFoldersOf(status, earlier.filter(isOnSameHost));
}

/** The units that can run on several hosts, one at a time, and whose files must follow them. */
function listMovers(status: ClusterStatus): readonly Mover[] {
  const barred = findBarredPrimitives(status);
  return listServices(status).flatMap(([id, { agent, meta, parent }]) => {
    if (agent === undefined || !mayBeUnit(agent) || meta.get('storage') === 'external') return [];

    // Each instance of a clone has its own files.
    const copies = (parent?.parent ?? parent)?.clone?.max ?? 1;
    const hosts = listHostNodes(status).filter(node => !barred.get(node)?.has(id));
    if (copies > 1 || hosts.length < 2) return [];

    const storage = classifyStorage(listRequired(status, id), new Set());
    return { id, type: agent.type, disks: { storage, folders: listOwnFolders(status, id) } };
  });
}

/** The ban of a command is temporary, and the unit could move before it. */
const formatLastingConstraints = (cib: XmlElement): string =>
  (sectionOf(cib, 'constraints')?.children ?? [])
    .filter(constraint => !isCommandId(idOf(constraint) ?? ''))
    .map(constraint => formatXml(constraint))
    .join();

/** The units that are new, that can move only now, or that may lose a disk. */
export function listChangedMovers(input: ScheduleInput, changed: XmlElement): readonly Mover[] {
  const isSame =
    sectionOf(input.cib, 'resources') === sectionOf(changed, 'resources') &&
    formatLastingConstraints(input.cib) === formatLastingConstraints(changed);
  if (isSame) return [];

  // By the unit: a new id adds no harm.
  const { before, after } = compareConfigurations(input, changed);
  const formerByType = new Map(listMovers(before).map(({ type, disks }) => [type, disks]));

  return listMovers(after).flatMap(mover => {
    const formerDisks = formerByType.get(mover.type);
    if (formerDisks === undefined) return mover;

    const { storage, folders } = mover.disks;
    const losesFolder = formerDisks.folders.some(folder => !folders.includes(folder));
    return losesFolder || formerDisks.storage !== storage ? { ...mover, formerDisks } : [];
  });
}
