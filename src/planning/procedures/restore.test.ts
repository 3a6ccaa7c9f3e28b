import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCib } from '../../playground/example.ts';
import { formatText } from '../change.ts';
import { restoreConfiguration } from './restore.ts';

const BACKUP = createCib(`node 1: a attributes site=east master-db=9 db-data-status=LATEST mark=old standby=on
primitive db Dummy
location east db rule 10: site eq east
location cli-drain-db db inf: a
location drbd-fence-by-handler-r0-db db -inf: a
property dc-version=old no-quorum-policy=freeze
property notes: db_REPL_INFO=a`);

function restore(present: string) {
  const { cib, kept } = restoreConfiguration(createCib(present), BACKUP);
  return { text: formatText(cib).replace(/ \\\n\s*/g, ' '), kept };
}

test('an empty cluster gets all attributes but the notes of agents, and keeps the ids of its nodes', () => {
  assert.equal(
    restore('node 7: a\nproperty dc-version=new').text,
    `node 7: a attributes site=east mark=old standby=on
primitive db Dummy
location east db rule 10: site eq east
property cib-bootstrap-options: dc-version=new no-quorum-policy=freeze
`,
  );
});

test('a running cluster keeps its nodes, its maintenance, and each attribute that an agent may have written', () => {
  const { text, kept } = restore(`node 1: a attributes site=west master-db=1 mark=new
node 2: b
primitive db Dummy params x=1
primitive other Dummy
location drbd-fence-by-handler-r0-db db -inf: b
property maintenance-mode=true symmetric-cluster=false
property notes: db_REPL_INFO=b`);
  assert.equal(
    text,
    `node 1: a attributes site=east master-db=1 mark=new
node 2: b
primitive db Dummy
location drbd-fence-by-handler-r0-db db -inf: b
location east db rule 10: site eq east
property cib-bootstrap-options: no-quorum-policy=freeze maintenance-mode=true
property notes: db_REPL_INFO=b
`,
  );
  assert.ok(kept.includes('standby of a') && kept.includes('db_REPL_INFO'));
});
