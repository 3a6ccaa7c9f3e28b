/** The configuration hides its command lines from readers, and loses none of them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { hideSecretsInCib } from '../../core/cib/access/hide-secrets.ts';
import { findNewMask } from '../../core/cib/access/stored-masks.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { exportFile, mergeFile } from '../apply/merge-file.ts';
import { hideSecrets, hideSecretsAndDigests } from '../base/secrets.ts';
import { formatText } from '../change.ts';
import { createPlan } from '../plan.ts';
import { fillMasks, listMasks } from './import-masks.ts';

const now = Date.UTC(2030, 0, 1);
const BUNDLE = 'bundle box docker image=box options="-e APP_KEY=s3c1" run-command="serve s3c2"';
const FILE = `node 1: n1 attributes open=weekdays
property stonith-enabled=false
primitive wiki ocf:heartbeat:docker params image=wiki run_opts="-e KEY=s3c3 -e PASSWORD=s3c4"
primitive db ocf:pacemaker:Dummy meta setting-archive_command="push s3c5 %p"
primitive disk ocf:heartbeat:Filesystem params device=/dev/sdb directory=/srv fstype=xfs options=noatime
${BUNDLE}
script gate resource=wiki close="mysql -ps3c6 -e 'PAUSE' --x=\\"s3c7\\"" open=-ps3c8`;

const APPLIED = mergeFile(emptyCib(), { text: FILE }).cib;

test('no reader gets a command line, not from the record of apply either', () => {
  assert.equal(new Set(formatXml(APPLIED).match(/s3c\d/g)).size, 8);
  const views = [hideSecrets(APPLIED), hideSecretsInCib(APPLIED, { now })].map(cib => formatXml(cib));
  for (const text of [...views, exportFile(APPLIED)]) {
    assert.doesNotMatch(text, /s3c/);
    assert.match(text, /weekdays.*noatime/s);
  }
});

test('the same file, an export, and an export that hides only passwords change nothing', () => {
  assert.equal(mergeFile(APPLIED, { text: FILE }).cib, APPLIED);

  const exported = exportFile(APPLIED);
  for (const text of [
    exported,
    exported.replace('run_opts="******"', 'run_opts="-e KEY=s3c3 -e PASSWORD=******"'),
  ]) {
    const { cib, problems } = mergeFile(APPLIED, { text });
    assert.deepEqual([formatText(cib), problems], [formatText(APPLIED), []]);
  }
});

test('a new cluster refuses each mask of an export, and the page asks for the values of a bundle', () => {
  const { problems } = mergeFile(emptyCib(), { text: exportFile(APPLIED) });
  assert.equal(problems.filter(({ message }) => /the value is hidden/.test(message)).length, 6);

  const imported = { file: exportFile(load(emptyCib(), BUNDLE)), text: '' };
  assert.equal(listMasks(imported).filter(({ isMissing }) => isMissing).length, 2);
  assert.match(fillMasks(imported, ['-e A=1', 'serve']), /options="-e A=1" run-command=serve/);
});

test('a mask with further words is refused, in a file and by the daemon', () => {
  const text = exportFile(APPLIED).replaceAll('"******"', '"****** --init"');
  const { problems } = mergeFile(APPLIED, { text });
  assert.equal(problems.filter(({ message }) => /has further words/.test(message)).length, 6);

  for (const secret of ['serve s3c2', 'push s3c5 %p']) {
    const after = parseXml(formatXml(APPLIED).replace(secret, '****** --init')).root;
    assert.notEqual(findNewMask({ before: APPLIED, after }), undefined, secret);
  }
});

test('a plan names a changed command line, and hides both values', () => {
  const { cib } = startOnPaper(`node 1: n1\nproperty stonith-enabled=false\n${BUNDLE}`, now);
  const plan = createPlan({ cib, now }, load(cib, BUNDLE.replace('s3c1', 's3c9')));
  assert.deepEqual(
    plan.differences.map(({ changedSecrets }) => changedSecrets),
    [['container-options']],
  );
  assert.notDeepEqual(plan.actions, []);
  assert.doesNotMatch(JSON.stringify([plan.differences, plan.actions]), /s3c/);
});

test('a reader without the command lines plans no restart', () => {
  const { cib } = startOnPaper(FILE.replace(/^script.*/m, ''), now);
  assert.match(formatXml(cib), /box-docker-0_start_0/);
  const countActions = shown => schedule({ cib: shown, now }).graph.synapses.length;
  assert.equal(countActions(hideSecretsAndDigests({ cib, now })), countActions(cib));
  assert.equal(countActions(hideSecretsInCib(cib, { now })), countActions(cib));
});
