/** Runs the script with stand-ins for the host. `test/lab/upgrade.test.ts` runs it under dpkg, with the real release before. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const SCRIPT = readFileSync(new URL('keep-agents', import.meta.url), 'utf8');

interface Host {
  /** Absent: the node is stopped. */
  readonly live?: string;
  readonly stored?: string;
  readonly otherAgents?: readonly string[];
}

/** The installed package has the agents `Dummy` and `Redis`. */
function runScript(context: TestContext, { live, stored, otherAgents = ['Dummy', 'Redis2'] }: Host) {
  const folder = createTestFolder(context);
  const agents = `${folder.slice(1)}/agents`;
  for (const name of ['agents', 'tmp.ci']) mkdirSync(`${folder}/${name}`);
  const files = {
    'agents/Dummy': '',
    'agents/Redis': '',
    'tmp.ci/prerm': '',
    'tmp.ci/md5sums': otherAgents.map(agent => `0123  ${agents}/${agent}\n`).join(''),
    timeout: '#!/bin/sh\nshift; exec "$@"\n',
    cibadmin: `#!/bin/sh\n${live === undefined ? 'exit 102' : `echo '${live}'`}\n`,
    ...(stored !== undefined && { 'cib.xml': stored }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(`${folder}/${name}`, text, { mode: 0o755 });

  const script = SCRIPT.replace('usr/lib/pacemaker-ts/agents/ocf/pacemaker', agents).replace(
    /\/usr\/sbin|\/var\/lib\/pacemaker\/cib/g,
    folder,
  );
  const env = { PATH: `${folder}:/usr/bin:/bin`, DPKG_ADMINDIR: folder };
  const { status, stderr } = spawnSync('sh', ['-c', script], { env, encoding: 'utf8' });
  return { status, stderr, hasFallback: existsSync(`${folder}/tmp.ci/prerm`) };
}

const CACHE = '<primitive id="cache" class="ocf" provider="pacemaker" type="Redis"/>';
const WEB = '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>';

for (const [situation, host] of [
  ['no resource has the lost agent', { live: WEB }],
  ['the other package has that agent', { live: CACHE, otherAgents: ['Dummy', 'Redis'] }],
  ['another provider has an agent of that name', { live: CACHE.replace('pacemaker', 'site') }],
  ['only the stored copy of a running node has the resource', { live: WEB, stored: CACHE }],
  ['the host has no CIB', {}],
] as const)
  test(`the package is replaced if ${situation}`, context => {
    assert.deepEqual(runScript(context, host), { status: 0, stderr: '', hasFallback: true });
  });

for (const [situation, host] of [
  ['a running node', { live: `<clone id="caches">${CACHE}</clone>${WEB}` }],
  ['a stopped node', { stored: `${WEB}${CACHE}` }],
  ['a template', { live: '<template type="Redis" provider="pacemaker" class="ocf" id="cache"/>' }],
] as const)
  test(`a package that lacks the agent is refused for ${situation}`, context => {
    const { stderr, ...outcome } = runScript(context, host);
    assert.deepEqual(outcome, { status: 1, hasFallback: false });
    assert.match(
      stderr,
      /^The other package lacks the agent ocf:pacemaker:Redis of cache.\nNothing was changed/,
    );
  });
