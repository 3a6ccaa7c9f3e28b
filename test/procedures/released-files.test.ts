/** A backup and a stopped roll that the package 0.3.0 has written on two lab hosts. The files must never be edited. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { emptyCib } from '../../src/core/cib/empty.ts';
import { listProcedures } from '../../src/core/cib/procedure-records.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import {
  formatBackup,
  parseBackup,
  readContent,
  selectHost,
} from '../../src/crmsh/procedures/backup-file.ts';
import { createWrite, formatText } from '../../src/planning/change.ts';
import { createRestoredCib } from '../../src/planning/procedures/restore/steps.ts';
import { readProgress, writeProgress } from '../../src/planning/procedures/roll/progress.ts';
import { ProcedureSite } from '../support/hosts/procedure-site.ts';

const read = (name: string): string =>
  readFileSync(`${import.meta.dirname}/../releases/0.3.0/${name}`, 'utf8');

test('a backup of 0.3.0 opens whole', () => {
  const backup = parseBackup(read('cluster.backup'));
  assert.equal(formatBackup(backup), read('cluster.backup'));
  const secret = selectHost(backup, 'node2').files.find(({ path }) => path.endsWith('/web/passwd'));
  assert.equal(readContent(secret), 'precious\n');
  const { cib } = createRestoredCib(emptyCib({ schema: 'pacemaker-3.9' }), parseXml(backup.cib).root);
  assert.match(formatText(cib), /primitive web .*clone db store .*location web-home web 50: node1/s);
});

test('a roll that 0.3.0 has stopped shows with its reason, and continues at its step', async () => {
  const text = read('stopped-roll.xml');
  const [{ state, details }] = listProcedures(parseXml(text).root, 0);
  assert.equal(state, 'stopped');
  assert.match(details, /the command has failed on node1 with exit status 1/);

  const site = new ProcedureSite();
  const progress = readProgress(parseXml(text.replaceAll('node1', 'b').replaceAll('node2', 'a')).root);
  await site.crm('node drain b');
  const { cib } = site.readStatus();
  assert.ok(site.cluster.request(site.cluster.node('a'), createWrite(cib, writeProgress(cib, progress))).ok);
  const { status, errors } = await site.crm('cluster roll patch --continue');
  assert.equal(status, 0, errors);
  assert.match(errors, /this command skips a,/);
  assert.deepEqual(site.log, ['command b', 'start-cluster b']);
  assert.doesNotMatch(site.readConfiguration(), /cli-|standby/);
});
