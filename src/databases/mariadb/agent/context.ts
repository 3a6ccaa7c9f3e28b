import type { Problem } from '../../../agents/action.ts';
import type { Leader } from '../../../agents/background-job.ts';
import type { ClusterLink } from '../../../agents/cluster-link.ts';
import { type CommonState, StateFolder } from '../../../agents/state-folder.ts';
import type { Gtid } from '../../../core/mariadb/gtid.ts';
import type { Position } from '../../../core/replication/position.ts';
import type { Instance } from '../instance.ts';

/** A value that is too costly for each monitor. */
interface Cached<Value> {
  readonly value: Value;
  /** The value is computed again when this changes. */
  readonly key: string;
  readonly until: number;
}

export interface CachedValues {
  readonly address: string;
  readonly sources: readonly string[];
  /** Those of the ready replicas that the scheduler would promote. */
  readonly promotable: readonly string[];
  readonly unsafeObjects: string;
}

/** Times are seconds since the boot. */
interface RunState extends CommonState {
  /** False while the node has no data of its own, gets a new copy, or awaits the promotion of its successor. */
  readonly expectsServer: boolean;
  /** The process that the agent has started. */
  readonly server?: Leader | undefined;
  /** It has answered once. A crash recovery before that can take any time. */
  readonly isOpen?: boolean;
  /** Its recovery cuts the binary log. If it refuses that, it is started again. */
  readonly isCutting?: boolean;
  readonly silentSince?: number | undefined;
  /** Since when a crashed primary has left its start for later. */
  readonly deferredSince?: number | undefined;
  readonly cache?: { readonly [name in keyof CachedValues]?: Cached<CachedValues[name]> };

  /** The generation of the write with which the agent has promoted this server. */
  readonly generation?: number | undefined;
  /** The promotion has reached its end. */
  readonly isServing?: boolean;
  /** The position after the commit of that promotion. */
  readonly promotedAt?: Position;
  /** The primary is read-only until it has a standby: see `strict-copy.ts`. */
  readonly waitsForCopy?: boolean;
  /** Replicas that are about to stop. */
  readonly leaving?: { readonly nodes: readonly string[]; readonly until: number } | undefined;
  /** Two earlier positions of the primary. */
  readonly samples?: { readonly older: number; readonly newer: number; readonly newerAt: number };
  /** Since when this invited replica has had no link. */
  readonly unlinked?: { readonly node: string; readonly since: number } | undefined;
  /** Since when commits have waited, while the server has counted no further confirmation. */
  readonly waiting?: { readonly confirmed: number; readonly since: number } | undefined;
  readonly setbacks?: readonly string[];
  /** The jobs that send a copy, by the id of their request. */
  readonly donors?: Readonly<Record<string, Leader>> | undefined;

  /** Since when a replica has received no transaction and no heartbeat. */
  readonly lastReceipt?: { readonly sign: string; readonly since: number } | undefined;
  /** The end of the relay log that a replica applies by file and position. */
  readonly rescued?: readonly Gtid[] | undefined;
  /** The errors of the replication at one position. */
  readonly failures?: { readonly lsn: number; readonly count: number; readonly reason: string } | undefined;
  /** The job that receives a copy from this timeline. */
  readonly repair?: (Leader & { readonly id: string; readonly timeline: number }) | undefined;
  /** The repairs since the replica has last followed a primary. */
  readonly attempts?:
    | { readonly count: number; readonly next: number; readonly hasFailed: boolean }
    | undefined;
}

/** `progress` has the `Progress` of the repair as JSON. Without the file `open`, the agent's script answers each notification by itself. */
export class RunFolder extends StateFolder<RunState, 'progress' | 'open'> {}

/** The surroundings of one action. */
export interface Context {
  readonly instance: Instance;
  readonly cluster: ClusterLink;
  readonly run: RunFolder;
  /** The id of the primitive. */
  readonly resource: string;
  readonly node: string;
  /** Commits wait while there is no standby. */
  readonly isStrict: boolean;
  readonly timeoutMs: number;
  /** Returns a meta attribute of the action. */
  readonly readMeta: (name: string) => string;
}

export const isPromoted = ({ run }: Context): boolean => run.state?.generation !== undefined;

/** Unlike any other error, this one fails the monitor: only a restart of the server helps. */
export class ServerFault extends Error {}

/** An exit status of OCF, or that with its reason. */
export type Result = Promise<number | Problem>;
