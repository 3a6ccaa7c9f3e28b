/** The cluster that `crm cluster init` describes. */

import type { QuorumDevice } from '../../core/corosync/quorum-device.ts';
import type { Timing } from '../../core/corosync/timing.ts';
import type { LinkOptions } from './links.ts';
import type { SbdOptions } from './sbd/changes.ts';

export interface InitOptions extends LinkOptions {
  readonly clusterName: string;
  /** Names or addresses of the other hosts. */
  readonly otherHosts: readonly string[];
  /** An address that always belongs to a running node. */
  readonly adminAddress?: string;
  readonly quorumDevice?: QuorumDevice;
  readonly sbd?: SbdOptions;
  readonly timing: Timing;
  /** Replaces any cluster of the hosts. */
  readonly erases: boolean;
  readonly usesAgent: boolean;
}
