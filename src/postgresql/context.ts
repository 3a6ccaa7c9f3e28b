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
}
