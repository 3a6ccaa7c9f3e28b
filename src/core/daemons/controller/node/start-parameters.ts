import type { ControllerState } from '../state.ts';

/** The parameters with which a resource is active, or is being started. Its stop needs them, also after its deletion. */
export function findStartParameters(
  { running, runningParameters }: ControllerState['local'],
  resource: string,
): Readonly<Record<string, string>> | undefined {
  const start = [...running.values()].findLast(
    action =>
      action.resource === resource && (action.operation === 'start' || action.operation === 'migrate_from'),
  );
  return start?.parameters ?? runningParameters.get(resource);
}
