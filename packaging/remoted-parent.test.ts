import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { compileRemotedParent } from './command-client.ts';

const IN_CONTAINER = ['--pid', '--fork', '--mount-proc'];
const noCompiler = spawnSync('cc', ['--version']).status !== 0 && 'there is no C compiler';
const skip =
  noCompiler ||
  (spawnSync('unshare', [...IN_CONTAINER, 'true']).status !== 0 && 'this account cannot create namespaces');

/** Leaves an orphan, waits until it is collected, and sends SIGTERM to process 1. */
const DAEMON = `#!/bin/sh
trap 'echo "terminated $PCMK_remote_pid1 $1"; exit 100' TERM
orphan=$(sh -c 'sleep 0.1 >/dev/null & echo $!')
while [ -e /proc/$orphan ]; do sleep 0.05; done
kill 1
while :; do sleep 0.05; done
`;

function buildParent(script: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'remoted-parent-'));
  after(() => rmSync(folder, { recursive: true }));
  const [daemon, parent] = [join(folder, 'daemon'), join(folder, 'parent')];
  writeFileSync(daemon, script, { mode: 0o755 });
  writeFileSync(parent, compileRemotedParent(daemon), { mode: 0o755 });
  return parent;
}

test('as process 1, the parent collects orphans, passes SIGTERM on, and exits like the daemon', {
  skip,
}, () => {
  const parent = buildParent(DAEMON);
  const options = { encoding: 'utf8', timeout: 60_000, killSignal: 'SIGKILL' } as const;
  const { status, stdout } = spawnSync('unshare', [...IN_CONTAINER, '--kill-child', parent, 'word'], options);
  assert.deepEqual([status, stdout], [100, 'terminated vars word\n']);
});

test('no diagnostic signal ends the parent', { skip: noCompiler }, () => {
  const parent = buildParent(
    '#!/bin/sh\nfor name in USR1 USR2 TRAP HUP PIPE; do kill -$name $PPID; done; exit 3',
  );
  assert.equal(spawnSync(parent, { env: { PCMK_remote_pid1: 'full' } }).status, 3);
});
