import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { test } from 'node:test';
import { createCopy } from '../../test/support/hosts/fake-postgresql.ts';
import { readClusterFile } from './cluster-file.ts';

test('only a file that a cluster has written has settings to take over', context => {
  const db = createCopy(context);
  const settings = "archive_command = 'push ''%p'''\n";
  assert.deepEqual(readClusterFile(db.context.instance), {});

  mkdirSync(db.locate('data/conf.d'));
  db.write('data/conf.d/cluster.conf', settings);
  assert.deepEqual(readClusterFile(db.context.instance), {});

  const header = '# The cluster writes this file. Change it with "crm service set".\n';
  db.write('data/conf.d/cluster.conf', `${header}${settings}`);
  assert.deepEqual(readClusterFile(db.context.instance), { archive_command: "push '%p'" });
});
