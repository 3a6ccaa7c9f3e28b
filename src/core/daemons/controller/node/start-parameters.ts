import { lookUp } from '../../../base/table.ts';
import type { ResourceOrder } from '../../../messages/controller.ts';
import { OCF } from '../../../model/operation-status.ts';
import { lastRecordId } from '../../../operation-history/format-record.ts';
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

/**
 * The scheduler repeats a pending start, with the present parameters. If these have changed, the first start would never
 * get its stop: an address, for example, would stay on the node.
 */
export function isStartedWithOtherParameters(
  local: ControllerState['local'],
  { operation, resource, attributes }: ResourceOrder,
): boolean {
  if (operation !== 'start') return false;
  const record = local.history?.get(resource.id)?.records.get(lastRecordId(resource.id));
  const parameters = findStartParameters(local, resource.id);
  if (record?.operation !== 'start' || record.exitStatus !== OCF.ok || parameters === undefined) return false;
  return Object.keys({ ...parameters, ...attributes }).some(
    name =>
      !/^(?:CRM_meta_|crm_feature_set$)/.test(name) && lookUp(parameters, name) !== lookUp(attributes, name),
  );
}
