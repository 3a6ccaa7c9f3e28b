/** The other resources that the verified stop of a file system must leave alone: see `host/watch/service-disks.ts`. */
import type { ExecutorAction } from '../../messages/executor.ts';
import { findExecutorOptions } from '../../model/executor-options.ts';
import { isFilesystemAgent } from '../../model/mount-parameters.ts';
import type { ExecutorEffect } from '../contract.ts';
import type { ExecutorState } from './state.ts';

type Spares = NonNullable<Extract<ExecutorEffect, { readonly kind: 'spawn' }>['spares']>;
type NodeResources = Pick<ExecutorState, 'options' | 'resourceActions'>;

export const isDiskStop = ({ agent, operation }: ExecutorAction): boolean =>
  operation === 'stop' && isFilesystemAgent(agent);

/** Also the inactive ones: a person can have started one since its last monitor. */
export const listUnmanaged = ({ options, resourceActions }: NodeResources): readonly string[] =>
  [...resourceActions.keys()].filter(resource => findExecutorOptions(options, resource).isUnmanaged);

export function listSpares(state: ExecutorState, stop: ExecutorAction): Spares {
  const folders = [...state.activeResources.values()]
    .filter(({ resource, agent }) => resource !== stop.resource && isFilesystemAgent(agent))
    .flatMap(({ parameters }) => parameters.directory || []);

  // `pacemaker-remoted` has no table of options, and gets these names with the stop.
  const services = (stop.unmanaged ?? listUnmanaged(state))
    .flatMap(resource => state.resourceActions.get(resource) ?? [])
    .filter(({ resource }) => resource !== stop.resource)
    .map(({ resource, agent, parameters }) => ({ resource, agent, parameters }));
  return { folders, services };
}
