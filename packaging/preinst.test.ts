/** Runs the script with stand-ins for the programs of the host. `test/lab/upgrade.test.ts` runs it beside the real releases. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { encodeMessage } from '../src/core/messages/json.ts';
import { element } from '../src/core/xml/element.ts';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const SCRIPT = readFileSync(new URL('deb/preinst', import.meta.url), 'utf8');

interface Host {
  readonly installed?: string;
  readonly state?: string;
  /** The refusal of a request for a log, by the node. Absent: pacemakerd has no socket. */
  readonly refusals?: Readonly<Record<string, string>>;
}

function serveClient(socket: Socket, refusals: Readonly<Record<string, string>>): void {
  const nodes = Object.keys(refusals).map(uname => element('node', { id: uname, uname }));
  createInterface({ input: socket }).on('line', line => {
    const { request, body } = JSON.parse(line);
    if (body === undefined) return;
    const reply =
      body.kind === 'cib'
        ? { ok: true, output: element('nodes', {}, nodes) }
        : { ok: false, refusal: refusals[body.node] };
    socket.write(`${encodeMessage({ request, reply })}\n`);
  });
}

/** Returns the refusal, or undefined if the installation continues. */
async function runScript(context: TestContext, host: Host): Promise<string | undefined> {
  const { installed = 'pacemaker-ts 0.8.0', state = 'active', refusals } = host;
  const folder = createTestFolder(context);
  const programs = {
    pacemakerd: `echo 'Pacemaker 2.1.5 (Build: ${installed}):'`,
    systemctl: `echo ${state}`,
    timeout: 'shift; exec "$@"',
    sleep: '',
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(`${folder}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });

  if (refusals !== undefined) {
    const server = createServer(socket => serveClient(socket, refusals));
    context.after(() => server.close());
    await once(server.listen(`${folder}/pacemakerd.socket`), 'listening');
  }

  const script = SCRIPT.replace(/\/run\/systemd\/system|\/usr\/sbin|\/run\/crm/g, folder)
    .replace('/usr/lib/pacemaker-ts/node_modules/node/bin/node', process.execPath)
    .replace('-le 10', '-le 2');
  const env = { PATH: `${folder}:/usr/bin:/bin` };
  return new Promise(resolve =>
    execFile('sh', ['-c', script], { env }, (error, _, stderr) => resolve(error ? stderr : undefined)),
  );
}

const CURRENT = 'no-such-object';

for (const [situation, host] of [
  ['an old release is stopped', { installed: 'pacemaker-ts 0.1.0', state: 'inactive' }],
  ['Pacemaker runs', { installed: 'a3f44794f94' }],
  ['this release runs', { installed: 'pacemaker-ts 0.9.0' }],
  ['each online node has the release before', { refusals: { a: CURRENT, b: 'not-connected', c: CURRENT } }],
] as const)
  test(`the installation continues if ${situation}`, async context => {
    assert.equal(await runScript(context, host), undefined);
  });

for (const [situation, host, reason] of [
  ['this host has 0.7.0', { installed: 'pacemaker-ts 0.7.0' }, /This host runs pacemaker-ts 0.7.0/],
  ['a third node has 0.7.0', { refusals: { a: CURRENT, b: CURRENT, c: 'unsupported' } }, /runs on: c\./],
  ['an older pacemakerd was not replaced', { refusals: { a: 'invalid' } }, /runs on: a\./],
  ['a node does not answer', { refusals: { a: CURRENT, b: 'timeout' } }, /are unknown/],
  ['pacemakerd does not answer', {}, /are unknown/],
] as const)
  test(`the installation is refused if ${situation}`, async context => {
    const refusal = (await runScript(context, host)) ?? '';
    assert.match(refusal, reason);
    assert.match(refusal, /Nothing was changed.*Install 0.8.0 on all nodes first/s);
  });
