/** The orders to the two jobs of a new copy, and the answer of the receiving one. */
import type { Leader } from '../../../agents/background-job.ts';
import type { Instance } from '../instance.ts';

export interface DonorJob {
  readonly instance: Instance;
  /** That of the request. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
}

export interface ReceiverJob {
  readonly instance: Instance;
  readonly runFolder: string;
  /** Names the request. A sender for an earlier one is not admitted. */
  readonly id: string;
  /** The address of this node. */
  readonly host: string;
  readonly source: { readonly node: string; readonly domain: number; readonly timeline: number };
  readonly server: Leader | undefined;
}

export interface Progress {
  readonly step: 'listening' | 'receiving' | 'preparing' | 'failed';
  readonly percent?: number;
  readonly error?: string;
}
