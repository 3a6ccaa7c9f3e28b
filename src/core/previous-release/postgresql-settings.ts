/**
 * A line with a default of PostgreSQL. After a downgrade, the agent of 0.8.0 finds it in the settings of a primary, and writes them
 * again. Otherwise the logical slots would go on waiting for physical ones that no standby uses any more.
 */
export const REWRITE_TRIGGER = "wal_recycle = 'on'\n";
