import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAgentOptions, listRefusedOptions } from './server-options.ts';

const countRefusals = options => listRefusedOptions(options, '/var/lib/mysql').length;

test('each filter is refused, and so is a folder of an engine beside the data', () => {
  for (const name of [
    'binlog_do_db',
    'replicate_wild_ignore_table',
    'replicate_rewrite_db',
    'init_file',
    'innodb_log_group_home_dir',
  ])
    assert.equal(countRefusals({ [name]: '/srv/other' }), 1, name);
});

test('options that change nothing are not refused', () => {
  assert.equal(
    countRefusals({
      wsrep_on: 'OFF',
      skip_networking: '0',
      innodb_data_home_dir: '/var/lib/mysql/',
      innodb_undo_directory: './',
    }),
    0,
  );
});

test('the binary log expires after ten days, unless the administrator has chosen a time', () => {
  assert.equal(listAgentOptions({}).binlog_expire_logs_seconds, '864000');
  assert.equal(listAgentOptions({ expire_logs_days: '0' }).binlog_expire_logs_seconds, undefined);
});
