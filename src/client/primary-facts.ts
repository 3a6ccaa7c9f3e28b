/** The present facts of a PostgreSQL primary that a plan ends. The CIB has its logical slots as of its last monitor, and lacks its unlogged tables. */

import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { createSlotRenewal, listPrimaryMonitors } from '../planning/procedures/slot-renewal.ts';
import { type PrimaryChange, readHeldSlots } from '../planning/risks/primary-changes.ts';
import type { UnloggedTables } from '../planning/risks/unlogged-tables.ts';
import type { ProcedureClient } from './procedure.ts';
import { readReport } from './standby-trial.ts';

/** A server that hangs is a reason for a move, so it must not hold that up. */
const RENEWAL_MS = 4000;
const POLL_MS = 50;

type Client = Pick<ProcedureClient, 'request' | 'readInput' | 'sleep' | 'elapsedMs'>;

export interface PrimaryFacts extends Pick<PrimaryChange, 'slots'> {
  readonly tables: UnloggedTables;
}

/** Runs the monitors of the primaries now, and returns the CIB with their slots. Without the permission for that, the last monitor counts. */
export async function renewSlots(
  client: Client,
  primaries: readonly Pick<PrimaryChange, 'id'>[],
): Promise<ScheduleInput> {
  const input = await client.readInput();
  const databases = primaries.map(({ id }) => id);
  const renewal = databases.length === 0 ? undefined : createSlotRenewal(input, databases);
  if (renewal === undefined || !(await client.request(renewal)).ok) return input;

  const countResults = (state: ScheduleInput): number =>
    listPrimaryMonitors(readClusterStatus(state), databases).length;
  const expected = countResults(input);
  for (const end = client.elapsedMs() + RENEWAL_MS; ; await client.sleep(POLL_MS)) {
    const renewed = await client.readInput();
    if (countResults(renewed) >= expected || client.elapsedMs() >= end) return renewed;
  }
}

/** The tables for a caller that cannot read the host. The report is up to 20 s old, and also counts a table whose rows were deleted. */
export async function readReportedTables(
  client: Pick<Client, 'request'>,
  { server, primary }: Pick<PrimaryChange, 'server' | 'primary'>,
): Promise<UnloggedTables> {
  const { mayHaveUnloggedRows } = await readReport(client, server, primary);
  return mayHaveUnloggedRows ? 'unnamed' : [];
}

/** A preview requests no monitor: the page plans each edit of a draft. */
export async function querySlots(
  client: Client,
  change: PrimaryChange,
  { isPreview }: { readonly isPreview: boolean },
): Promise<PrimaryChange['slots']> {
  if (isPreview || change.successor === undefined) return change.slots;

  const status = readClusterStatus(await renewSlots(client, [change]));
  // An empty CIB from a lost connection does not show that the slots are gone.
  const isKnown = status.nodeByName.has(change.primary);
  return isKnown ? readHeldSlots(status, change.server, change.primary) : change.slots;
}
