/** Which units and disks of the cluster stay together, and which units can move away from their files. */

import { sectionOf } from '../../core/cib/sections.ts';
import { findBarredPrimitives } from '../../core/health/barred-primitives.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { findPlainClone, runsOnAllNodes } from '../../core/health/plain-clones.ts';
import { listServices } from '../../core/health/settings.ts';
import {
  getPrimitiveId,
  indexResources,
  listTies,
  reverseTie,
  traceDependents,
} from '../../core/health/ties.ts';
import type { Layout, Mover, Moves } from '../../core/messages/inspection.ts';
import { isCommandId } from '../../core/model/command-ids.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { compareConfigurations } from '../risks/comparison.ts';
import { classifyStorage, listDiskFolders, listRequired } from './host-services.ts';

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

/** The units that can run on several hosts, one at a time, and whose files must follow them. */
function listMovers(status: ClusterStatus): readonly Mover[] {
  const barred = findBarredPrimitives(status);
  return listServices(status).flatMap(([id, { agent, meta, parent }]) => {
    if (agent === undefined || !mayBeUnit(agent) || meta.get('storage') === 'external') return [];

    // Each instance of a clone has its own files.
    const copies = (parent?.parent ?? parent)?.clone?.max ?? 1;
    const hosts = listHostNodes(status).filter(node => !barred.get(node)?.has(id));
    if (copies > 1 || hosts.length < 2) return [];

    return { id, type: agent.type, storage: classifyStorage(listRequired(status, id), new Set()) };
  });
}

/** The ban of a command is temporary, and the unit could move before it. */
const formatLastingConstraints = (cib: XmlElement): string =>
  (sectionOf(cib, 'constraints')?.children ?? [])
    .filter(constraint => !isCommandId(idOf(constraint) ?? ''))
    .map(constraint => formatXml(constraint))
    .join();

/** The units that are new, that can move only now, or that may lose a disk. Nothing if there is none. */
export function findMoves(input: ScheduleInput, changed: XmlElement): Moves | undefined {
  const isSame =
    sectionOf(input.cib, 'resources') === sectionOf(changed, 'resources') &&
    formatLastingConstraints(input.cib) === formatLastingConstraints(changed);
  if (isSame) return undefined;

  const { before, after } = compareConfigurations(input, changed);
  const [formerFolders, folders] = [listDiskFolders(before), listDiskFolders(after)];
  const losesFolder = formerFolders.some(folder => !folders.includes(folder));

  // By the unit: a new id adds no harm.
  const formerStorages = new Map(listMovers(before).map(({ type, storage }) => [type, storage]));
  const movers = listMovers(after).flatMap(mover => {
    const formerStorage = formerStorages.get(mover.type);
    if (formerStorage === undefined) return mover;
    return losesFolder || formerStorage !== mover.storage ? { ...mover, formerStorage } : [];
  });
  return movers.length === 0 ? undefined : { movers, folders, formerFolders };
}
