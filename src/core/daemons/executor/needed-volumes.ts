/** The file systems that the host thaws before an action: see `core/cib/needed-volumes.ts`. */
import type { ExecutorAction } from '../../messages/executor.ts';
import { type ExecutorOptionTable, findExecutorOptions } from '../../model/executor-options.ts';
import { isBindMount } from '../../model/mount-parameters.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import type { ExecutorState } from './state.ts';

export function listNeededVolumes(
  options: ExecutorOptionTable,
  { resource, operation }: ExecutorAction,
): readonly string[] {
  if (operation !== 'stop' && operation !== 'demote') return [];
  return findExecutorOptions(options, resource).neededVolumes?.split(' ') ?? [];
}

export function listNeededFolders(state: ExecutorState, action: ExecutorAction): readonly string[] {
  // `pacemaker-remoted` has no table of options, and gets these names with the action.
  const volumes = action.volumes ?? listNeededVolumes(state.options, action);
  if (volumes.length === 0) return [];

  return [...state.activeResources.values()]
    .filter(
      ({ resource, parameters }) =>
        volumes.includes(stripInstanceNumber(resource)) && !isBindMount(parameters),
    )
    .flatMap(({ parameters }) => parameters.directory || []);
}
