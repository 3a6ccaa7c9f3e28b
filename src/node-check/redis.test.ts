import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { listHostServices } from '../planning/agents/host-services.ts';
import { hostTime } from '../system/clock.ts';
import { checkAppendOnlyFile, checkQuotedPassword } from './redis.ts';

const TEXT = `node 1: node1 attributes master-cache=1\nnode 2: node2\nproperty stonith-enabled=false
primitive cache redis\nclone caches cache meta promotable=true`;
const status = readClusterStatus({ cib: startOnPaper(TEXT, hostTime().now).cib, ...hostTime() });

/** The real script runs for a server with these open files. */
function listFindings(node: string, files: string): readonly string[] {
  const check = checkAppendOnlyFile(listHostServices(status, status.nodeByName.get(node)));
  if (check === undefined) return [];
  const script = `cat() { echo 7; }; ls() { echo '${files}'; }\n${check.script}`;
  return check.read(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).map(([, { text }]) => text);
}

test('a primary without an append-only file is named with its command', () =>
  assert.match(
    listFindings('node1', 'socket:[1]').join(),
    /without appendonly.*"crm script run redis id=caches"/,
  ));

test('a primary with an append-only file is not named', () =>
  assert.deepEqual(listFindings('node1', 'socket:[1] appendonly.aof.1.incr.aof'), []));

test('a replica is not named, because it closes that file during a copy', () =>
  assert.deepEqual(listFindings('node2', 'socket:[1]'), []));

test('a password that CONFIG REWRITE has quoted is named, and the named command repairs it', context => {
  const folder = mkdtempSync(`${tmpdir()}/redis-`);
  context.after(() => rmSync(folder, { recursive: true }));
  const file = `${folder}/redis.conf`;
  const [service] = listHostServices(status, status.nodeByName.get('node1'));
  const check = checkQuotedPassword([{ ...service, parameters: new Map([['config', file]]) }]);
  const run = (script: string) => execFileSync('sh', ['-c', script], { encoding: 'utf8' });
  const find = () => check.read(run(check.script)).map(([, { text }]) => text);

  writeFileSync(file, 'requirepass old\nrequirepass "n3w"\nreplicaof node1 6379\n');
  const [finding] = find();
  assert.doesNotMatch(finding, /n3w/);

  run(finding.split('"').at(-2));
  assert.equal(readFileSync(file, 'utf8'), 'requirepass old\nrequirepass n3w\n');
  assert.deepEqual(find(), []);
});
