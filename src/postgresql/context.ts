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
  readonly timeoutMs: number;
  /** The value of `OCF_RESKEY_CRM_meta_NAME`, or an empty text. */
  readonly readMeta: (name: string) => string;
  /** A recurring monitor calls it if it leaves nothing to do. */
  readonly onSettled?: () => void;
}

/** What an action adds to the usual care for a copy. */
export interface Occasion {
  /** Only a recurring monitor begins work in the background, so that no transition waits for it. */
  readonly mayRepair?: boolean;
  /** It is about to be promoted, and must be in the record for that. */
  readonly successor?: string | undefined;
}
