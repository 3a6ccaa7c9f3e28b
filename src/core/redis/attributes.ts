/** The values of the node attributes that the agent for Redis writes. They are a released format, apart from the details of a state. */
import { joinState } from '../cib/copy-attributes.ts';
import type { Mark } from './mark.ts';

export const AGENT = { provider: 'pacemaker', type: 'Redis' } as const;
/** The agent of the distributions, which the change-over replaces. */
export const STOCK_AGENT = { provider: 'heartbeat', type: 'redis' } as const;

export const formatScript = (
  script: 'redis' | 'redis-takeover',
  clone: string,
  ...values: readonly string[]
): string => ['crm script run', script, ...(clone === 'redis' ? [] : [`id=${clone}`]), ...values].join(' ');

/** Scores only guide the scheduler. The action `promote` decides again. */
export const SCORES = {
  primary: '1000',
  /** After a restart, it has the writes that no replica has received. */
  formerPrimary: '200',
  ready: '100',
  /** Another replica has received more since the last mark. */
  runnerUp: '90',
  /** It cannot save, and refuses writes. So it gives way to each replica but one that cannot save either. */
  refusingPrimary: '50',
  unsaved: '40',
  /** A constraint would outweigh any other negative score. */
  never: '-INFINITY',
} as const;

export type Condition =
  /** It has details if it refuses writes. */
  | 'primary'
  /** It is in the record, or can be promoted now. */
  | 'replica'
  /** It follows the primary, but does not have its latest writes. */
  | 'unlisted'
  | 'loading'
  | 'stopped'
  /** There is no primary, and this copy cannot become it. */
  | 'waiting'
  /** Its keys are no copy of this store. */
  | 'conflict'
  /** The agent gets no answer, or cannot log in. */
  | 'hindered';

export const formatState: (condition: Condition, details?: string) => string = joinState;

export interface Report {
  readonly node: string;
  /** A `stray` server accepts writes without a promotion, until the cluster demotes it. An `unknown` one gives the agent no facts. */
  readonly state: 'primary' | 'replica' | 'loading' | 'stray' | 'unknown' | 'stopped';
  readonly port?: number | undefined;
  readonly mark?: Mark | undefined;
  readonly hasKeys?: boolean;
  /** Whether it keeps an append-only file or a dump. */
  readonly saves?: boolean;
  /** Its last write to one of them has failed. */
  readonly cannotSave?: boolean;
  /** Its place in the stream of a primary, if it has received that since its start. */
  readonly stream?: { readonly id: string; readonly offset: number } | undefined;
}
