/** The source of the page's data: a server, or the simulation of the playground. */

import { ABILITIES, type Ability, type Login } from '../../core/api/inventory.ts';
import type { Overview } from '../../core/health/overview.ts';
import type { Argument, Kind, Result } from '../../planning/planner.ts';
import { Store, useStore } from './store.ts';

export interface Live {
  readonly overview?: Overview | undefined;
  /** `stale`: the shown states may have changed. `refused`: a login is required. `denied`: the ACLs hide everything. */
  readonly connection: 'connecting' | 'live' | 'stale' | 'refused' | 'denied';
  /** The clock of the cluster at its last event. */
  readonly time: number;
  /** How far the clock of the cluster is ahead of the browser's. Leases and time rules depend on it. */
  readonly clockOffsetMs: number;
  /** Changes with the history. */
  readonly revision: number;
  readonly login?: Login;
  /** The playground permits everything. */
  readonly abilities: readonly Ability[];
}

export const live = new Store<Live>({
  connection: 'connecting',
  time: Date.now(),
  clockOffsetMs: 0,
  revision: 0,
  abilities: ABILITIES,
});
export const publish = (change: Partial<Live>): void => live.set({ ...live.get(), ...change });
export const useLive = (): Live => useStore(live);

/** `admin_epoch.epoch`. */
export const useConfigurationVersion = (): string => useLive().overview?.version.replace(/\.\d+$/, '') ?? '';

export interface RequestOptions {
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: object;
  /** The version of the configuration that the body is based on. */
  readonly version?: string;
}

/** The connection has failed, so the server may or may not have carried out the request. */
export class NoAnswerError extends Error {}

export interface Backend {
  readonly query: <Name extends Kind>(kind: Name, argument: Argument<Name>) => Promise<Result<Name>>;
  /** `line` is a method and a path of the HTTP API: `GET history`. Rejects with the message of a refusal. */
  readonly request: <Reply>(line: string, options?: RequestOptions) => Promise<Reply>;
}

export let backend: Backend;

export function setBackend(value: Backend): void {
  backend = value;
}

/** The error of the last action of the user. */
export const notice = new Store('');

export const showFailure = (action: Promise<unknown>): void =>
  void action.then(
    () => notice.set(''),
    (error: Error) => notice.set(error.message),
  );
