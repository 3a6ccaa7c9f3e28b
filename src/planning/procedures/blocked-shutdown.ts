/** A node leaves only after its services have stopped. In a group, an unmanaged member keeps those before it from that. */

import { assumeRepeatedStops } from '../../core/cib/healing-notes.ts';
import { listTies, traceDependents } from '../../core/health/ties.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { findNodeByName, stripInstanceNumber } from '../../core/model/names.ts';
import { listPlannedActions } from '../../core/rehearsal/timeline.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';

const isHeld = ({ flags }: ResourceStatus): boolean => !flags.managed || flags.blocked;
const getId = ({ id }: ResourceStatus): string => stripInstanceNumber(id);

/** Rehearses the stop of these nodes. Has a sentence for each resource for which one of them would wait. */
export function describeBlockedShutdown(status: ClusterStatus, names: readonly string[]): readonly string[] {
  const held = status.nodes.flatMap(({ activeResources }) => activeResources.filter(isHeld));
  if (held.length === 0 || status.options.maintenanceMode) return [];
  const nodes = names
    .flatMap(name => findNodeByName(status.nodes, name) ?? [])
    .filter(({ online }) => online);
  const draft = new CibDraft(assumeRepeatedStops(status.cib));
  for (const { name } of nodes)
    draft.setTransientAttribute(name, 'shutdown', String(Math.floor(status.now / 1000)));
  const actions = listPlannedActions(
    schedule({ cib: draft.toCib(), now: status.now, timeZone: status.timeZone }),
  );
  const trace = traceDependents(listTies(status).filter(({ kind }) => kind !== 'ticket'));
  return nodes.flatMap(({ name, activeResources }) => {
    const planned = actions.filter(({ node }) => node === name);
    if (planned.some(({ operation }) => operation === 'do_shutdown')) return [];
    const stopped = planned.flatMap(({ operation, resource }) =>
      operation === 'stop' ? stripInstanceNumber(resource) : [],
    );
    const staying = activeResources
      .filter(({ flags }) => flags.managed || flags.blocked)
      .map(getId)
      .filter(id => !stopped.includes(id));
    const dependents = trace(staying);
    const blockers = held.filter(resource => dependents.has(getId(resource)));
    return [
      ...new Set(
        blockers.map(
          resource =>
            `the stop of ${name} waits for ${staying.join(', ')}, because ${describeHold(resource)} on ${name}`,
        ),
      ),
    ];
  });
}

function describeHold(resource: ResourceStatus): string {
  const [id, { failed, blocked, maintenance }] = [getId(resource), resource.flags];
  if (blocked && failed)
    return `${id} is blocked after a failure; end it by hand, and type "crm resource cleanup ${id}"`;
  return maintenance
    ? `${id} must stop first, and is in maintenance; end that with a command`
    : `${id} must stop first, and is unmanaged; type "crm resource manage ${id}"`;
}
