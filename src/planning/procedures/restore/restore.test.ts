import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROLL_SET } from '../../../core/cib/procedure-records.ts';
import { createCib } from '../../../playground/example.ts';
import { formatText } from '../../change.ts';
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

test('a remote node of the backup returns, and a removed cluster node, which would be fenced, does not', () => {
  const backup = createCib('node 1: a\nnode 2: removed\nnode far:remote attributes site=east');
  assert.equal(
    formatText(restoreConfiguration(createCib('node 1: a'), backup).cib)
      .match(/^node \S+/gm)
      .join(),
    'node 1:,node far:remote',
  );
});

test('a restore brings back no request for a restart, which would keep the resource stopped', () => {
  const backup = createCib('primitive db Dummy meta $id=cli-restart-db target-role=Stopped');
  assert.equal(
    formatText(restoreConfiguration(createCib('node 1: a'), backup).cib),
    'node 1: a\nprimitive db Dummy\n',
  );
});

test('the record of a roll stays, and the constraint of an agent goes with its resource', () => {
  const { text } = restore(`primitive other Dummy
location drbd-fence-by-handler-r1-other other -inf: b
property ${ROLL_SET}: position=1`);
  assert.match(text, new RegExp(`property ${ROLL_SET}: position=1`));
  assert.doesNotMatch(text, /other/);
});
