import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { instant } from '../../core/base/time.ts';
import { pathsOf } from '../../core/model/node-paths.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { createCollectScript } from './collect-script.ts';
import { STORED_SECRETS } from './mask.ts';
import { parseReportTime } from './report-time.ts';
import { unpackNode } from './write-report.ts';

const folder = mkdtempSync(join(tmpdir(), 'report-'));
after(() => rmSync(folder, { recursive: true, force: true }));

test('the report of a stopped node has its configuration without passwords, and its log of that time', {
  skip: needsLinux,
}, async () => {
  const paths = pathsOf(join(folder, 'node'));
  for (const path of [paths.cibFolder, paths.logFolder, join(folder, 'result')])
    mkdirSync(path, { recursive: true });
  writeFileSync(
    join(paths.cibFolder, 'cib.xml'),
    '<nvpair id="x" name="passwd" value="geheim"/><nvpair value="geheim" name="password" id="y"/><nvpair name="ip" value="1.2.3.4"/>',
  );
  const lines = ['12:59:59', '13:00:01', '13:00:02', '13:10:01'].map(
    time => `Dec 17 ${time} n pacemakerd notice: ${time}`,
  );
  writeFileSync(
    join(paths.logFolder, 'pacemakerd.log'),
    [...lines.slice(0, 2), 'continued', ...lines.slice(2)].join('\n'),
  );
  const atTime = (time: string) => instant(new Date(`2020-12-17T${time}`).getTime());
  const script = createCollectScript({
    node: 'n',
    from: atTime('13:00:00'),
    to: atTime('13:05:00'),
    paths,
    logFiles: [],
    logPatterns: [],
  });
  // No cluster answers in a folder without nodes.
  const result = await runCommand({ script: `export PCMK_node_folder=${folder}\n${script}` });
  assert.equal(await unpackNode(join(folder, 'result'), result), undefined);
  const read = (name: string): string => readFileSync(join(folder, 'result', 'n', name), 'utf8');
  assert.equal(
    read('cib.xml'),
    '<nvpair id="x" name="passwd" value="****"/><nvpair value="****" name="password" id="y"/><nvpair name="ip" value="1.2.3.4"/>',
  );
  assert.equal(read('STOPPED'), '');
  assert.equal(read('cluster-log.txt'), `${[lines[1], 'continued', lines[2]].join('\n')}\n`);
});

test('times are read like those of Pacemaker', () => {
  const now = instant(new Date('2026-12-17T12:00:00').getTime());
  const read = (text: string): string | undefined => {
    const time = parseReportTime(text, now);
    return time === undefined ? undefined : new Date(time).toString().slice(4, 24).trim();
  };
  assert.equal(read('2026-12-1 3:04:05'), 'Dec 01 2026 03:04:05');
  assert.equal(read('2026-12-01'), 'Dec 01 2026 00:00:00');
  assert.equal(read('11:30'), 'Dec 17 2026 11:30:00');
  assert.equal(read('13:30'), 'Dec 16 2026 13:30:00');
  assert.equal(read('yesterday'), undefined);
});

test('a report masks the values of cibsecret in logs, and in a CIB from before their stash', {
  skip: needsLinux,
}, async () => {
  const root = join(folder, 'secrets');
  const paths = pathsOf(root);
  const values = [
    'pacemaker',
    'pacemaker-2',
    'a&b"c',
    String.raw`^$.*+?()[]{}|/\n'é`,
    'ate',
    'two lines\nof a key',
  ];
  for (const [i, value] of values.entries())
    new SecretStore(paths.secretFolder).write({ resource: `r${i}`, parameter: 'login' }, value);
  for (const path of [paths.cibFolder, paths.logFolder]) mkdirSync(path, { recursive: true });
  const formatCib = (value: string) =>
    `<primitive provider="pacemaker"><nvpair name="login" value="${value}"/></primitive>`;
  writeFileSync(join(paths.cibFolder, 'cib.xml'), formatCib('a&amp;b&quot;c'));
  writeFileSync(join(paths.logFolder, 'pacemakerd.log'), `Dec 17 13:00:00 late: ${values.join(' ')}\n`);
  const year = { from: instant(0), to: instant(366 * 86_400_000) };
  const script = createCollectScript({
    ...year,
    node: 'n',
    paths,
    logFiles: [],
    logPatterns: [],
  });
  const programs =
    'ps() { echo curl -u admin:pacemaker; }; timeout() { [ "$2" = journalctl ] && ps; }; journalctl() { :; }';
  assert.equal(await unpackNode(root, await runCommand({ script: `${programs}\n${script}` })), undefined);
  const read = (name: string): string => readFileSync(join(root, 'n', name), 'utf8');
  assert.equal(read('cluster-log.txt'), 'Dec 17 13:00:00 late: **** **** **** **** **** ****\n****\n');
  assert.equal(read('cib.xml'), formatCib('****'));
  for (const name of ['sysstats.txt', 'journal.log']) assert.match(read(name), /admin:\*{4}\n/);
  assert.ok(!existsSync(join(root, 'n', STORED_SECRETS)));
});
