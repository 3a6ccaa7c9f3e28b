/** Some agents keep their state in the configuration, such as the name of the last primary. An old value can get the wrong replica promoted. */

import { DROPPED_CHANGES } from './dropped-changes.ts';

/** The node attributes and cluster properties that the agents of the distributions write. */
const NOTE =
  /^(?:master-|rmq-node-attr-|lpa_|hana_|db2hadr_|azure-events)|(?:_REPL_INFO|-data-status|-no-grastate)$/;

export const isAgentNote = (name: string | undefined): boolean => NOTE.test(name ?? '');

/** The cluster property in which the agent of a database names its primary. */
export const isReplicationRecord = (name: string): boolean => name.endsWith('_REPL_INFO');

/** The daemons and the procedures set these. */
export const isDaemonNote = (name: string): boolean =>
  name === DROPPED_CHANGES ||
  /^(?:dc-version|cluster-(?:infrastructure|name)|have-watchdog|last-lrm-refresh|cli-procedure)$/.test(name);

/** The constraint with which DRBD keeps the primary away from an outdated replica. */
export const isAgentConstraint = (id: string): boolean => id.startsWith('drbd-fence-by-handler-');

/** Agents whose permanent promotion score vouches for the data of a node, and that cannot withdraw it while the node is absent. */
export const hasPerishableScore = (type: string | undefined): boolean => type === 'pgsqlms';
