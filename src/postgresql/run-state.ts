/** The state of a started resource between its actions. */

import type { Leader } from '../agents/background-job.ts';
import { type CommonState, StateFolder } from '../agents/state-folder.ts';
import type { ClusterSettings } from '../core/postgresql/cluster-settings.ts';
import type { SettingsReport } from '../core/replication/settings-report.ts';

/** Times are seconds since the boot. */
interface RunState extends CommonState {
  /** False while the copy has no usable data, is being repaired, or awaits the monitor after its demotion or crash. */
  readonly expectsServer: boolean;
  readonly hasCrashed?: boolean;
  /** It stays if the action fails, because the server can still complete the promotion. */
  readonly isPromotionOrdered?: boolean;
  /** The generation of the write with which the agent has promoted this server. */
  readonly generation?: number;
  /** The time of the file whose password the role for the replication has got. */
  readonly passwordFileMs?: number | undefined;
  readonly hasCheckpoint?: boolean;
  /** Standbys that are about to stop. */
  readonly leaving?: { readonly nodes: readonly string[]; readonly until: number } | undefined;
  readonly silentSince?: number | undefined;
  /** A process has waited for the disk of the WAL since then, and the flushed position has not moved. */
  readonly stall?:
    | {
        readonly flushed: number;
        readonly since: number;
        /** The disk of the synchronous standby has answered since then. */
        readonly survivedSince?: number | undefined;
        /** The monitor has failed for it. */
        readonly isFatal?: boolean;
      }
    | undefined;
  /** Since when the server has had no connection for a further client. */
  readonly fullSince?: number | undefined;
  /** The last test write of a standby. */
  readonly diskTest?: Leader;
  /** When the agent has first killed the hung server. */
  readonly killedAt?: number;
  /** The address at which the standbys connect to a primary. */
  readonly address?: { readonly host: string; readonly until: number };
  /** A standby that does not stream has the address of its primary, the time of the next trial, and the error of the last one. */
  readonly disconnection?:
    | { readonly host: string; readonly next: number; readonly error?: string | undefined }
    | undefined;
  /** The last sign of progress of a server that accepts no connections yet. */
  readonly recovery?: { readonly sign: string; readonly since: number };
  readonly repair?: Leader | undefined;
  readonly archiving?: Leader & { readonly next: number };
  /** The scheduler's last answers about the standbys. */
  readonly promotable?: readonly {
    readonly node: string;
    readonly isPromotable: boolean;
    readonly epoch: string | undefined;
    readonly until: number;
  }[];
  /** The nodes at another site than this primary. */
  readonly distant?: {
    readonly nodes: readonly string[];
    readonly epoch: string | undefined;
    readonly until: number;
  };
  /** From when each standby may replace the synchronous one because of its site. */
  readonly probations?: readonly (readonly [node: string, end: number | 'away'])[] | undefined;
  /** The nodes on which this version of the configuration allows a copy. */
  readonly allowed?: { readonly epoch: string | undefined; readonly nodes: readonly string[] };
  /** While a standby is away: the further WAL that the primary keeps. It is 0 after the disk has run low. */
  readonly walRaiseBytes?: number | undefined;
  /** The logical slots of a primary send no change that one of these physical slots has not confirmed. */
  readonly awaitedSlots?: readonly string[];
  /** The settings of the CIB, and the time before which they are not tested or inspected again. */
  readonly settings?: SettingsReport & { readonly until: number };
  /** The settings with which the server with this pid has started, or a peer since then. `settings-trial.ts` describes the values. */
  readonly tried?: { readonly pid: number; readonly values: ClusterSettings | undefined };
  /** The names of the untried settings. Unlike the report, they outlast a refusal, after which the file still has them. */
  readonly untriedSettings?: string | undefined;
  /** The last look at the files of the unlogged tables. */
  readonly unlogged?: { readonly mayHaveRows: boolean; readonly until: number };
  /** The repairs since the standby has last streamed. */
  readonly attempts?:
    | {
        readonly count: number;
        readonly next: number;
        readonly decision?: string | undefined;
        readonly hasFailed?: boolean;
      }
    | undefined;
}

type RunFile =
  | 'postgresql.conf'
  | 'candidate.conf'
  | 'progress'
  | 'stamp'
  | 'archive-problem'
  /** With this file, the agent's script answers a notification without a start of Node.js. */
  | 'server-ended';

export class RunFolder extends StateFolder<RunState, RunFile> {}
