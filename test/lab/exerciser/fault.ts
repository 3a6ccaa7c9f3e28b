import type { Random } from '../../../src/core/base/random.ts';
import type { Hosts } from '../hosts.ts';
import type { SharedFolders } from './services.ts';

interface Fault {
  readonly description: string;
  cause(): Promise<void>;
}

export interface Target {
  /** The members of the cluster. */
  readonly hosts: Hosts;
  /** Further hosts, which are remote nodes. */
  readonly remotes: readonly string[];
  readonly folders: SharedFolders;
  /** Packages of the same programs with different versions, for upgrades. */
  readonly packageFiles: readonly string[];
}

/** Chooses the details of a fault. */
export type FaultKind = (target: Target, random: Random) => Fault;

/** Longer than Corosync takes to notice that a host does not answer. */
export const NOTICEABLE_MS = 4000;
