import type { ClusterLink } from '../../../agents/cluster-link.ts';
import type { Installation } from '../installation.ts';

/** The surroundings of one action. */
export interface Context {
  readonly installation: Installation;
  readonly cluster: ClusterLink;
  /** The id of the primitive. */
  readonly resource: string;
  readonly node: string;
  /** Under /run, for the notes on the process, and the resident. */
  readonly runFolder: string;
  readonly timeoutMs: number;
}
