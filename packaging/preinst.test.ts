/** Runs the script with stand-ins for the programs of the host. `test/lab/upgrade.test.ts` runs it beside the real releases. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { PROTOCOL } from '../src/core/cluster/protocol.ts';
import { type AttributeValues, element } from '../src/core/xml/element.ts';
import { formatXml } from '../src/core/xml/format.ts';
import { PREVIOUS } from '../test/lab/releases.ts';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const SCRIPT = readFileSync(new URL('deb/preinst', import.meta.url), 'utf8');

interface Host {
  readonly installed?: string;
  readonly state?: string;
  /** The `node_state` of each node. Absent: pacemakerd does not answer. */
  readonly nodes?: Readonly<Record<string, AttributeValues>>;
}

/** Returns the refusal, or undefined if the installation continues. */
function runScript(context: TestContext, host: Host): string | undefined {
  const { installed = 'pacemaker-ts 0.9.0', state = 'active', nodes } = host;
  const folder = createTestFolder(context);
  const states = Object.entries(nodes ?? {}).map(([uname, fields]) =>
    element('node_state', { id: uname, uname, ...fields }),
  );
  const programs = {
    pacemakerd: `echo 'Pacemaker 2.1.5 (Build: ${installed}):'`,
    cibadmin: nodes === undefined ? 'exit 102' : `echo '${formatXml(element('status', {}, states))}'`,
    systemctl: `echo ${state}`,
    timeout: 'shift; exec "$@"',
    sleep: '',
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(`${folder}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });

  const script = SCRIPT.replace(/\/run\/systemd\/system|\/usr\/sbin/g, folder).replace('-le 30', '-le 2');
  const env = { PATH: `${folder}:/usr/bin:/bin` };
  const { status, stderr } = spawnSync('sh', ['-c', script], { env, encoding: 'utf8' });
  return status === 0 ? undefined : stderr;
}

const ONLINE = { in_ccm: true, crmd: 'online', join: 'member', expected: 'member' };
const OF_PREVIOUS = { ...ONLINE, incarnation: 'boot/1f/6' };
const OF_OLDER = { ...ONLINE, incarnation: 'boot/1f' };
const RESTARTING = { crmd: 'offline', join: 'down' };

test('the script names the release before, and the oldest protocol of this release', () => {
  assert.ok(SCRIPT.includes(`\nprevious=${PREVIOUS.version}\nprevious_protocol=${PROTOCOL.oldest}\n`));
});

for (const [situation, host] of [
  ['an old release is stopped', { installed: 'pacemaker-ts 0.1.0', state: 'inactive' }],
  ['Pacemaker runs', { installed: 'a3f44794f94' }],
  ['0.10.0 runs', { installed: 'pacemaker-ts 0.10.0' }],
  ['each node has the release before', { nodes: { a: OF_PREVIOUS, b: OF_PREVIOUS } }],
  ['a node has protocol 10', { nodes: { a: OF_PREVIOUS, b: { ...ONLINE, incarnation: 'boot/1f/10' } } }],
  ['a remote node is online', { nodes: { a: OF_PREVIOUS, b: { remote_node: true, in_ccm: true } } }],
  ['0.8.0 is stopped', { nodes: { a: OF_PREVIOUS, b: { ...OF_OLDER, ...RESTARTING, expected: 'down' } } }],
  ['0.8.0 is lost', { nodes: { a: OF_PREVIOUS, b: { ...OF_OLDER, ...RESTARTING, in_ccm: false } } }],
] as const)
  test(`the installation continues if ${situation}`, context => {
    assert.equal(runScript(context, host), undefined);
  });

for (const [situation, host, reason] of [
  ['this host has 0.8.0', { installed: 'pacemaker-ts 0.8.0' }, /This host runs pacemaker-ts 0.8.0/],
  ['two nodes have 0.8.0', { nodes: { a: OF_PREVIOUS, b: OF_OLDER, c: OF_OLDER } }, /runs on: b c\./],
  ['0.8.0 restarts', { nodes: { a: OF_PREVIOUS, b: { ...OF_OLDER, ...RESTARTING } } }, /runs on: b\./],
  ['an older pacemakerd was not replaced', { nodes: { a: OF_OLDER } }, /runs on: a\./],
  ['a node has not joined', { nodes: { a: OF_PREVIOUS, b: { ...OF_PREVIOUS, join: 'pending' } } }, /unknown/],
  ['the cluster has no DC yet', { nodes: {} }, /are unknown/],
  ['pacemakerd does not answer', {}, /are unknown/],
] as const)
  test(`the installation is refused if ${situation}`, context => {
    const refusal = runScript(context, host) ?? '';
    assert.match(refusal, reason);
    assert.match(refusal, /Nothing was changed.*Install 0.9.0 on all nodes first/s);
  });
