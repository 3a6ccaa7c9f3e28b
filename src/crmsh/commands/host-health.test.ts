import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DatabaseHosts, FACTS, NODES } from '../../../test/support/hosts/database-hosts.ts';
import { PLAIN_LOGIN, withFakeSsh } from '../../../test/support/hosts/fake-ssh.ts';
import { answerProbes, NEW_HOST } from '../../../test/support/hosts/probe-outputs.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { type HostCommand, quoteForShell } from '../../system/ssh/host-command.ts';
import { runCommand, withOpenShells } from '../../system/ssh/run-command.ts';
import type { ShellIo } from '../session/session.ts';
import { checkHosts } from './host-health.ts';

const ENTRIES = ['a', 'b', 'c'].map((name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\n}\n`);
const COROSYNC = parseDocument(`nodelist {\n${ENTRIES.join('')}}\n`).document;

const CLUSTER = `${NODES}property cluster-infrastructure=corosync
primitive postgresql-server ocf:pacemaker:PostgreSQL params pgdata=/data
clone postgresql postgresql-server meta promotable=true`;

/** Host c has a full disk and an unsafe database. */
function answer({ host, operation }: HostCommand): string {
  if (operation === undefined)
    return JSON.stringify({ ...FACTS, problems: host === 'c' ? ['fsync is off'] : [] });
  if (operation.kind === 'resolve-names') return 'a\na\nb\nc\n';
  if (!('probes' in operation)) return '';

  const probes = operation.probes as readonly string[];
  return answerProbes(probes, {
    ...Object.fromEntries(probes.map(name => [name, ''])),
    ...NEW_HOST,
    account: '0',
    units: 'active corosync\nactive pacemaker\nenabled corosync\nenabled pacemaker',
    usedPercent: host === 'c' ? '99%' : '10%',
  });
}

/** The answers are made up, but each takes the real way through ssh. */
function check(io: Partial<ShellIo>, login = PLAIN_LOGIN) {
  const { status, cib } = new DatabaseHosts({ text: CLUSTER });
  const { session, takeErrors } = createTestSession(
    command => runCommand({ ...command, script: `printf %s ${quoteForShell(answer(command))}` }),
    {
      connect: async () => ({ request: async () => ({ ok: true, output: cib }), close: () => undefined }),
      clock: { sleep: async () => undefined },
      ...io,
    },
  );
  return withFakeSsh(login, async listCalls => {
    await checkHosts(session, COROSYNC, status);
    return { findings: takeErrors(), commands: listCalls().toSorted() };
  });
}

test('a host without ssh leaves the findings of the others', async () => {
  const login = `[ $host != b ] || { echo 'ssh: connect to host b: Connection refused' >&2; exit 255; }; ${PLAIN_LOGIN}`;
  const { findings } = await check({ withOpenShells }, login);
  assert.match(findings, /cannot connect to b over ssh: .*Connection refused/);
  assert.match(findings, /c: the file system .* is 99 % full.*on c: fsync is off/s);
});

test('each host gets one ssh command for its checks and one for the audit beside them, with the same findings', async () => {
  // This run also makes the logins.
  const separate = await check({});
  assert.match(separate.findings, /c: the file system .* is 99 % full.*on c: fsync is off/s);
  assert.ok(separate.commands.length > 10);

  const shared = await check({ withOpenShells });
  assert.deepEqual(shared.commands, ['b', 'b', 'c', 'c']);
  assert.equal(shared.findings, separate.findings);
});
