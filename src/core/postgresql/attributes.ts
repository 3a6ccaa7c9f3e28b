/**
 * The node attributes that the agent for PostgreSQL writes. Their values are a released format.
 * `core/replication/states.ts` has the scores and the states.
 */
import { nameCopyAttributes } from '../cib/copy-attributes.ts';

export const AGENT = { provider: 'pacemaker', type: 'PostgreSQL' } as const;

/** The parameter that names the node attribute with the site of each node. */
export const SITE_PARAMETER = 'site_attribute';

export const nameAttributes = (resource: string) => ({
  ...nameCopyAttributes(resource),
  /** The newest folder that a repair has kept. */
  kept: `${resource}-kept`,
  /** The archive is `forked`, or has a hole that is `pending` or `lost`. The details follow a colon. */
  archive: `${resource}-wal-archive`,
  /** A primary sets this if its archiver is `failing` or `stalled`, with details. */
  archiver: `${resource}-wal-archiver`,
  /** Logical slots: `held` by a primary, with their names, or `left` on a standby, with details. */
  slots: `${resource}-wal-slots`,
  /** Why the copy has refused the settings in the CIB. */
  refusedSettings: `${resource}-refused-settings`,
  /** The names of the settings with whose present value no server has started. */
  untriedSettings: `${resource}-untried-settings`,
  /** The limit of a server whose connections have been used up for a minute. */
  connections: `${resource}-used-up-connections`,
});
