import { type ProcessEntry, sendSignal } from './process-table.ts';
import { waitUntil } from './wait-until.ts';

/** Kills the listed processes until the list is empty, since a process can fork meanwhile. */
export async function killAll(
  list: () => readonly ProcessEntry[],
  patienceMs = Number.POSITIVE_INFINITY,
): Promise<void> {
  await waitUntil(() => list().map(({ pid }) => sendSignal(pid, 'SIGKILL')).length === 0, patienceMs);
}
