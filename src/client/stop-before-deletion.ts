/** Stops the resources that a change is about to delete: see `planning/deletion-stops.ts`. */
import { formatList } from '../core/base/text.ts';
import { createPatchset } from '../core/cib/patchset/create.ts';
import { type Schedule, schedule } from '../core/scheduler/schedule.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { assumeStops, selectActive, selectDueStops } from '../planning/deletion-stops.ts';
import type { ProcedureClient } from './procedure.ts';
import { DEFAULT_TIMEOUT_MS, waitFor } from './procedure-runner.ts';

/** Returns why the resources must not be deleted. Only these resources change, so a patchset that deletes them still applies. */
export async function stopBeforeDeletion(
  client: ProcedureClient,
  deletedIds: readonly string[],
): Promise<string | undefined> {
  const input = await client.readInput();
  const ids = selectDueStops(readClusterStatus(input), deletedIds);
  if (ids.length === 0) return undefined;
  const patchset = createPatchset(input.cib, assumeStops(input.cib, ids), { withoutVersions: true });
  const reply = patchset && (await client.request({ kind: 'cib', operation: 'patch', input: patchset }));
  if (reply?.ok === false) return `the cluster refused to stop ${formatList(ids)}: ${reply.message}`;
  const problem = await awaitStops(client, ids);
  return (
    problem && `${problem}. Nothing was deleted; "crm resource start ${ids.join(' ')}" withdraws the stop`
  );
}

async function awaitStops(client: ProcedureClient, ids: readonly string[]): Promise<string | undefined> {
  const { facts, end } = await waitFor(client, {
    observe: async () => schedule(await client.readInput()),
    findActivity: present =>
      selectActive(present.status, ids).length > 0 && isBusy(present)
        ? `the stop of ${formatList(ids)}`
        : undefined,
    timeoutMs: DEFAULT_TIMEOUT_MS,
  });
  if (end !== undefined) return end.lines.join('; ');
  const active = selectActive(facts.status, ids);
  return active.length === 0 ? undefined : `the cluster cannot stop ${formatList(active)}`;
}

const isBusy = ({ graph, status }: Schedule): boolean =>
  graph.synapses.some(({ actions }) => actions.some(({ kind }) => kind !== 'pseudo_event')) ||
  [...status.resourceById.values()].some(({ pendingAction }) => pendingAction !== undefined);
