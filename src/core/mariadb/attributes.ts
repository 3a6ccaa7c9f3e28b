/** The node attributes that the agent for MariaDB writes. Their names are a released format. `core/replication/states.ts` has the scores and the states. */
import { nameCopyAttributes } from '../cib/copy-attributes.ts';

export const AGENT = { provider: 'pacemaker', type: 'MariaDB' } as const;

export const nameAttributes = (resource: string) => ({
  ...nameCopyAttributes(resource),
  /** The newest folder that a repair has kept. */
  kept: `${resource}-kept`,
  /** The tables and events of a primary that a failover can damage or stop, as a list for people. */
  unsafeObjects: `${resource}-unsafe-objects`,
});

export const formatScript = (
  script: 'mariadb' | 'mariadb-takeover',
  clone: string,
  ...values: readonly string[]
): string => ['crm script run', script, ...(clone === 'mariadb' ? [] : [`id=${clone}`]), ...values].join(' ');
