import type { ProcessEntry } from '../../system/process-table.ts';
import { ServiceProcesses } from './service-processes.ts';
import { ServiceRecords } from './service-records.ts';
import { ServiceUnits } from './service-units.ts';

interface Member {
  readonly resource: string;
  /** Present if the agent is a systemd unit. */
  readonly unit: string | undefined;
}

/** Lists the processes of a resource from the saved records, and changes none of them. A stop or a kill is therefore not affected. */
export async function listMembers(
  stateFolder: string,
  { resource, unit }: Member,
): Promise<readonly ProcessEntry[]> {
  if (unit !== undefined) return new ServiceUnits().listProcesses(unit);

  // The executor has logged an unreadable record at its start.
  const processes = new ServiceProcesses(stateFolder, new ServiceRecords(stateFolder, () => undefined));
  return processes.select(await processes.census.search(), resource);
}
