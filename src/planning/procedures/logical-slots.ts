/** A planned move of a primary leaves no logical slot behind unasked: its consumer would miss changes. */
import { listDatabases } from '../../core/health/postgresql.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { nameAttributes } from '../../core/postgresql/attributes.ts';
import { parseHeldSlots } from '../../core/postgresql/logical-slots.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { listServices } from './copies.ts';
import { type Decision, type Past, stop, waitAtMost } from './decision.ts';
import { createMonitorRequest } from './monitor-request.ts';
import { findNodeOf, lookAhead } from './outlook.ts';
import { applyStage, type Procedure, type Stage } from './stage.ts';
import { listRuns } from './watch.ts';

const SLOT_WAIT_MS = 60_000;

export interface LeftSlot {
  readonly name: string;
  /** The id of the clone. */
  readonly database: string;
  readonly source: string;
  readonly target: string;
  /** `accepted`: the request gives it up. `pending`: PostgreSQL can still synchronize it. */
  readonly fate: 'accepted' | 'pending' | 'lost';
}

/** The slots of which the next primary would have no copy after this stage. */
export function listLeftSlots(
  input: ScheduleInput,
  status: ClusterStatus,
  { request, prefix }: Procedure,
  stage: Stage,
): readonly LeftSlot[] {
  return listDatabases(status).flatMap(({ id: database, server }) => {
    const source = findNodeOf(listServices(status), database);
    const slots = parseHeldSlots(
      status.nodeByName.get(source ?? '')?.attributes.get(nameAttributes(server).slots) ?? '',
    );
    if (source === undefined || slots.length === 0) return [];

    // A primary also moves with the standby of its node, or with a service that it follows.
    const target = findNodeOf(lookAhead(input, applyStage(input.cib, prefix, stage)).services, database);
    if (target === undefined || target === source) return [];

    return slots
      .filter(({ copies }) => !copies?.includes(target))
      .map(({ name, copies }): LeftSlot => {
        const slot = { name, database, source, target };
        if (request.mayLose?.includes(name)) return { ...slot, fate: 'accepted' };
        return { ...slot, fate: copies === undefined ? 'lost' : 'pending' };
      });
  });
}

export function describeLeftSlot({ name, database, source, target, fate }: LeftSlot): string {
  const slot = `the logical slot ${name} of ${database}`;
  if (fate === 'accepted') return `${slot} stays behind on ${source}, so its consumer misses changes`;

  const cause =
    fate === 'pending'
      ? `${target} has no copy of it yet, for which its consumer must run; the log of PostgreSQL there has any other reason`
      : 'only a slot with "failover" follows, from PostgreSQL 17 on';
  return `${slot} would stay behind on ${source}, and its consumer would miss changes: ${cause}; --may-lose ${name} accepts that`;
}

/** Completes "waiting for". Nothing if no slot is pending. */
export function describeSlotWait(slots: readonly LeftSlot[]): string | undefined {
  // One text for all slots, so that the wait has one limit.
  return slots.some(({ fate }) => fate === 'pending') ? 'the copies of the logical slots' : undefined;
}

/** Nothing if the stage may begin. */
export function requireSlots(slots: readonly LeftSlot[], past: Past<unknown>): Decision<never> | undefined {
  const needed = slots.filter(({ fate }) => fate !== 'accepted');
  if (needed.length === 0) return undefined;

  // No wait helps a slot that PostgreSQL does not synchronize.
  const activity = needed.some(({ fate }) => fate === 'lost') ? undefined : describeSlotWait(needed);
  const wait = activity === undefined ? undefined : waitAtMost(past, activity, SLOT_WAIT_MS);
  return wait ?? stop(...needed.map(describeLeftSlot));
}

/** A script can create a slot just before its switchover. The cluster is busy until these monitors have reported it. */
export function createSlotRenewal(
  input: ScheduleInput,
  databases: readonly string[],
): ClientRequest | undefined {
  const present = schedule(input);
  const monitors = listRuns(present.status)
    .filter(({ service, isPromoted }) => isPromoted && databases.includes(service))
    .flatMap(({ monitor }) => monitor ?? []);
  return monitors.length === 0 ? undefined : createMonitorRequest(input, present, monitors);
}
