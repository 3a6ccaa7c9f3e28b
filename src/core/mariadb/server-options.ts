/** The options of MariaDB that the agent owns, and those with which it starts no server. docs/internals/mariadb.md has the rules. */

/** By their names with underscores. */
export type Options = Readonly<Record<string, string | undefined>>;

/** Both are in the data folder, so that the data and their history are moved and restored together. */
export const BINARY_LOG = 'pacemaker-bin';
export const RELAY_LOG = 'pacemaker-relay';

/** A confirmed commit depends on each of these, so each monitor restores them (rule 1). */
export const DURABLE_SETTINGS = {
  rpl_semi_sync_master_wait_point: 'AFTER_SYNC',
  // 49 days. After its timeout, the server confirms commits that the standby in the record lacks.
  rpl_semi_sync_master_timeout: '4294967295',
  rpl_semi_sync_master_wait_no_slave: 'ON',
  gtid_strict_mode: 'ON',
  binlog_format: 'ROW',
  sync_binlog: '1',
  sync_relay_log: '1',
  innodb_flush_log_at_trx_commit: '1',
} as const;

/** These also belong into a file of options, so that a start by hand accepts no write and keeps the history. */
export const FIXED_OPTIONS = {
  ...DURABLE_SETTINGS,
  log_bin: BINARY_LOG,
  log_bin_index: `${BINARY_LOG}.index`,
  log_slave_updates: 'ON',

  // Each of these would delete the relay log, or skip a part of it (rule 3).
  relay_log: RELAY_LOG,
  relay_log_index: `${RELAY_LOG}.index`,
  relay_log_recovery: 'OFF',
  skip_slave_start: 'ON',
  slave_skip_errors: 'OFF',
  slave_parallel_threads: '0',
  // The agent finds the events behind a damaged one by their checksums.
  binlog_checksum: 'CRC32',

  // Root and its events pass `read_only`, but not `transaction_read_only` (rule 7).
  read_only: 'ON',
  transaction_read_only: 'ON',
  init_slave: 'SET SESSION TRANSACTION READ WRITE',
  event_scheduler: 'OFF',

  // Before 10.11.9, a server that starts as a semi-synchronous replica also cuts its binary log (rule 4).
  init_rpl_role: 'MASTER',
  rpl_semi_sync_slave_enabled: 'OFF',
  rpl_semi_sync_master_enabled: 'OFF',
} as const;

export const CUT_OPTIONS = { init_rpl_role: 'SLAVE', rpl_semi_sync_slave_enabled: 'ON' } as const;

export const LINK_FILES = { master_info_file: 'master.info', relay_log_info_file: 'relay-log.info' } as const;

const TEN_DAYS_S = 864_000;

/** `configured` are the options of the administrator. */
export function listAgentOptions(configured: Options): Options {
  const hasExpiry = (configured.expire_logs_days ?? configured.binlog_expire_logs_seconds) !== undefined;
  return {
    ...FIXED_OPTIONS,
    ...LINK_FILES,
    // A promotion must stop the thread that receives. That is quick while it reads, but not once it connects again to a lost host.
    slave_net_timeout: '60',
    // Before its end, that thread also tries to reach the lost host.
    rpl_semi_sync_slave_kill_conn_timeout: '1',
    // After a crash, the agent reads the files that are left.
    max_relay_log_size: '16M',
    // A replica syncs each event. With the default of 8 kB, a large transaction would outlast the wait for the standby.
    binlog_row_event_max_size: configured.binlog_row_event_max_size ?? '1M',
    // From 11.4 on, a server without a replica of its own would never delete a binary log.
    loose_slave_connections_needed_for_purge: '0',
    ...(!hasExpiry && { binlog_expire_logs_seconds: String(TEN_DAYS_S) }),
  };
}

const FILTER = /^(?:binlog_(?:do|ignore)_db|replicate_(?:wild_)?(?:do|ignore|rewrite)_(?:db|table))$/;
const ENGINE_FOLDER = /^(?:innodb_(?:data_home_dir|log_group_home_dir|undo_directory)|aria_log_dir_path)$/;

const isOn = (value: string): boolean => !/^(?:0|off|false)$/i.test(value);

function explainRefusal(name: string, value: string, dataFolder: string): string | undefined {
  if (FILTER.test(name)) return 'a replica would lack confirmed commits';
  if (name === 'init_file') return 'its statements would also run on the replicas';
  if (name === 'wsrep_on' && isOn(value)) return 'Galera has a replication of its own';
  if (name === 'skip_networking' && isOn(value)) return 'the replicas could not connect';
  if (name === 'skip_grant_tables' && isOn(value)) return 'each replica could confirm commits';

  const isDataFolder = ['', '.', dataFolder].includes(value.replace(/\/+$/, ''));
  if (ENGINE_FOLDER.test(name) && !isDataFolder) return 'a new copy replaces only the data folder';
  return undefined;
}

/** One sentence for each option of the administrator with which the cluster cannot keep its promise. */
export const listRefusedOptions = (configured: Options, dataFolder: string): readonly string[] =>
  Object.entries(configured).flatMap(([name, value = '']) => {
    const reason = explainRefusal(name, value, dataFolder);
    return reason === undefined ? [] : `delete the option ${name} of MariaDB: ${reason}`;
  });
