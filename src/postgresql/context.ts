import type { Cluster } from './cluster.ts';
import type { Instance } from './instance.ts';
import type { RunFolder } from './run-state.ts';

/** The surroundings of one action. */
export interface Context {
  readonly instance: Instance;
  readonly run: RunFolder;
  readonly cluster: Cluster;
  readonly node: string;
  readonly isStrict: boolean;
  /** The name of the node attribute with the site of each node. */
  readonly siteAttribute?: string | undefined;
  readonly timeoutMs: number;
  /** The value of `OCF_RESKEY_CRM_meta_NAME`, or an empty text. */
  readonly readMeta: (name: string) => string;
  /** A recurring monitor calls it if it leaves nothing to do. */
  readonly onSettled?: (restingPids?: readonly number[]) => void;
}

/** The result of the care for a copy that leaves the agent nothing to do. */
export interface Settlement {
  /** Present if the copy is at rest: see rest.ts. */
  readonly restingPids: readonly number[] | undefined;
}

/** What an action adds to the usual care for a copy. */
export interface Occasion {
  /** Only a recurring monitor begins work in the background, so that no transition waits for it. */
  readonly mayRepair?: boolean;
  /** It is about to be promoted, and must be in the record for that. */
  readonly successor?: string | undefined;
}
