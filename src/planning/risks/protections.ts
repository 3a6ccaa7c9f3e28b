/** The protections of data that a change removes. A protection that only changes its form, from a constraint to a group, stays. */

import { getContentKey } from '../../core/crm-language/assign-ids.ts';
import type { CrmObject } from '../../core/crm-language/objects.ts';
import { isAddress } from '../../core/health/addresses.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import type { Flaw } from '../../core/health/settings.ts';
import {
  findTicketDependents,
  getPrimitiveId,
  indexResources,
  listTies,
  type Part,
  type Tie,
  traceDependents,
} from '../../core/health/ties.ts';
import { isCommandId } from '../../core/model/command-ids.ts';
import { formatDataRisk } from '../../core/report/explanation/edit-text.ts';
import { findDataRisk, isStorage } from '../../core/scheduler/explain/data-risks.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { attribute, idOf } from '../../core/xml/element.ts';
import { formatNames } from '../base/names.ts';
import { listReferences } from '../details.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';
import { listLostFailovers, listNewFlaws, type Outlook } from './new-findings.ts';

const askAbout = (loss: Flaw): Finding => createFinding('lost-protection', loss);

export const listLostProtections = (
  comparison: Comparison,
  outlook: Outlook | undefined,
): readonly Finding[] => [
  ...listLostTickets(comparison).map(askAbout),
  ...listLostTies(comparison, 'colocation'),
  ...listLostTies(comparison, 'order'),
  ...listLostLocations(comparison),
  ...listNewFlaws(comparison).map(askAbout),
  ...(outlook && comparison.isInUse ? listLostFailovers(comparison, outlook).map(askAbout) : []),
];

function listLostTickets({ before, after, objects, remains }: Comparison): readonly Flaw[] {
  const freed = [...findTicketDependents(before)].flatMap(([ticket, parts]) => {
    const lost = [...parts].filter(part => !findTicketDependents(after).get(ticket)?.has(part));
    const ids = [...new Set(lost.map(getPrimitiveId))].filter(remains);
    const sources = listTies(before).flatMap(({ kind, required, source }) =>
      kind === 'ticket' && required === ticket ? (idOf(source) ?? []) : [],
    );
    const message = `${formatNames(ids)} would no longer need ticket ${ticket} (constraint ${formatNames([...new Set(sources)])}), and can then run at two sites`;
    return ids.length === 0 ? [] : { object: sources[0] ?? ticket, message };
  });
  const isFreezing = ({ element }: CrmObject) => attribute(element, 'loss-policy') === 'freeze';
  const frozen = objects
    .filter(change => change.before && change.after && !isFreezing(change.before) && isFreezing(change.after))
    .map(({ id }) => ({
      object: id,
      message: `with loss-policy=freeze, the services of ${id} continue without the ticket, and can run at two sites`,
    }));
  return [...freed, ...frozen];
}

/** A colocation keeps two resources together, whichever of them depends on the other. */
function selectTies(status: ClusterStatus, kind: Tie['kind']): readonly Tie[] {
  const ties = listTies(status).filter(tie => tie.kind === kind);
  return kind === 'order'
    ? ties
    : ties.flatMap(tie => [tie, { ...tie, dependent: tie.required, required: tie.dependent }]);
}

/** Resources that a group or a constraint has tied to a storage or a primary, and that nothing ties to it afterwards. */
function listLostTies({ before, after, remains }: Comparison, kind: Tie['kind']): readonly Finding[] {
  const newTies = selectTies(after, kind);
  const getKey = ({ dependent, required }: Tie): string => `${dependent} ${required}`;
  const keys = new Set(newTies.map(getKey));
  const traceAfter = traceDependents(newTies);
  const hasData = (part: Part): boolean => {
    const resource = indexResources(before).get(part);
    return resource === undefined ? part !== getPrimitiveId(part) : isStorage(resource);
  };
  return [...Map.groupBy(selectTies(before, kind), ({ source }) => source)]
    .filter(([, ties]) => !ties.every(tie => keys.has(getKey(tie))))
    .flatMap(([source, ties]) =>
      [...new Set(ties.map(({ required }) => required))].filter(hasData).flatMap(data => {
        const [object, id, kept] = [idOf(source) ?? '', getPrimitiveId(data), traceAfter([data])];
        const lost = [...traceDependents(ties)([data])].filter(part => !kept.has(part));
        const ids = [...new Set(lost.map(getPrimitiveId))].filter(remains);
        const danger =
          id === data
            ? `the storage ${id}; without that, a service can run without its data, or damage it`
            : `the primary of ${id}; without that, a service can use a replica instead`;
        if (ids.length === 0) return [];

        const message = `${object} would no longer tie ${formatNames(ids)} to ${danger}`;
        const writers = id === data ? ids.filter(other => mayWriteData(after, other)) : [];
        if (writers.length === 0) return askAbout({ object, message });
        const remedy = `"crm --wait resource stop ${writers.join(' ')}" stops it first`;
        return createFinding('untied-writer', { object, message: `${message}; ${remedy}` });
      }),
    );
}

/** Whether the cluster would run the resource, and it can use a disk. */
function mayWriteData(status: ClusterStatus, id: string): boolean {
  const resource = indexResources(status).get(id);
  return resource !== undefined && !isAddress(resource) && !isStoppedOnPurpose(resource);
}

/** Rules on the connectivity, and the constraint of DRBD. */
function listLostLocations({ before, objects, remains }: Comparison): readonly Finding[] {
  const added = new Set(
    objects.flatMap(({ after }) => (after?.kind === 'location' ? getContentKey(after.element) : [])),
  );
  const lost = objects
    .flatMap(change => (change.before?.kind === 'location' ? change.before : []))
    .filter(({ id, element }) => !isCommandId(id) && !added.has(getContentKey(element)))
    .filter(location => listReferences(location).length === 0 || listReferences(location).some(remains));
  if (lost.length === 0) return [];
  const { cluster } = schedule({ cib: before.cib, now: before.now });
  return lost.flatMap(({ id }) => {
    const risk = findDataRisk(cluster, { kind: 'delete-constraint', constraint: id });
    if (risk === undefined) return [];
    if (risk.kind !== 'outdated-replica') return askAbout({ object: id, message: formatDataRisk(risk) });

    const remedy = 'DRBD deletes it when that replica has caught up, which "drbdadm status" shows';
    return createFinding('outdated-replica', { object: id, message: `${formatDataRisk(risk)}; ${remedy}` });
  });
}
