/** Tab after `crm`, in real shells on a terminal. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pathsOf } from '../src/core/model/node-paths.ts';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const BIN = join(import.meta.dirname, '../bin');
const CRMSH_SCRIPT = '/usr/share/bash-completion/completions/crm';
const CIB = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/>
  <resources><primitive id="shop" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/></configuration><status/></cib>`;

/** The typed text, and the line after Tab. */
const COMPLETIONS = [
  ['crm conf', 'crm configure '],
  ['crm -F resource clean', 'crm -F resource cleanup '],
  ['crm resource stop sh', 'crm resource stop shop '],
  ['crm ra info ocf:pacemaker:Statef', 'crm ra info ocf:pacemaker:Stateful '],
];
/** crmsh's script adds a blank to each word, and has its own list of options. */
const OWN_COMPLETIONS = [
  ['crm configure property no-quo', 'crm configure property no-quorum-policy='],
  ['crm --pla', 'crm --plan '],
  ['crm -f cib.x', 'crm -f cib.xml '],
];

const findLack = (...programs: string[]) =>
  programs.some(name => spawnSync(name, ['--version']).status !== 0) && `it needs ${programs.join(' and ')}`;

/** Types each text and Tab. Then it turns the line into a call of `echo`, which shows its end. */
async function completeInShell(context, shell: string, setUp: string, texts: readonly string[]) {
  const cwd = createTestFolder(context);
  writeFileSync(join(cwd, 'cib.xml'), CIB);
  copyFileSync(join(import.meta.dirname, 'manual/crm-completion.zsh'), join(cwd, '_crm'));
  const env = { PATH: `${BIN}:${process.env.PATH}`, HOME: cwd, TERM: 'vt100', CIB_file: 'cib.xml' };
  const terminal = spawn('script', ['-qec', shell, '/dev/null'], { cwd, env, timeout: 120_000 });
  context.after(() => terminal.kill());

  let output = '';
  terminal.stdout.on('data', data => (output += data));
  async function type(keys: string): Promise<string> {
    output = '';
    terminal.stdin.write(`${keys}; echo "RE""ADY"\n`);
    while (!/READY[\s\S]*PROMPT>/.test(output)) await once(terminal.stdout, 'data');
    return output;
  }

  await type(`PS1='PROMPT''>'; ${setUp}`);
  const lines = [];
  for (const text of texts)
    lines.push(/^LINE (.*)%/m.exec(await type(`${text}\t%"\x01echo; echo "LINE \x05`))?.[1]);
  return lines;
}

for (const [title, shell, setUp, cases, skip] of [
  [
    'bash',
    'bash --norc',
    `. ${import.meta.dirname}/manual/crm-completion.bash`,
    [...COMPLETIONS, ...OWN_COMPLETIONS],
    findLack('script', 'bash'),
  ],
  [
    "bash with crmsh's script",
    'bash --norc',
    `shopt -s extglob; . /usr/share/bash-completion/bash_completion; . ${CRMSH_SCRIPT}`,
    COMPLETIONS,
    findLack('script') ||
      (![CRMSH_SCRIPT, '/usr/share/bash-completion/bash_completion'].every(existsSync) &&
        'it needs crmsh and bash-completion'),
  ],
  [
    'zsh',
    'zsh -f',
    'bindkey -e; fpath=($PWD $fpath); autoload compinit; compinit -u',
    [...COMPLETIONS, ...OWN_COMPLETIONS],
    findLack('script', 'zsh'),
  ],
])
  test(`Tab completes levels, commands, resources and agents in ${title}`, { skip }, async context => {
    const texts = cases.map(([text]) => text);
    assert.deepEqual(
      await completeInShell(context, shell, setUp, texts),
      cases.map(([, line]) => line),
    );
  });

test('--compgen completes at the cursor, and refuses a call without a line', () => {
  const call = (...words: string[]) => spawnSync(`${BIN}/crm`, ['--compgen', ...words], { encoding: 'utf8' });
  assert.equal(call('8', 'crm conf show').stdout, 'configure\n');
  assert.equal(call('20', 'crm configure "open').stdout, '');
  assert.equal(call('crm conf').status, 64);
});

test('--compgen ends although pacemakerd does not answer', async context => {
  const folder = createTestFolder(context);
  const socket = pathsOf(folder).clientSocket;
  mkdirSync(dirname(socket), { recursive: true });
  const server = createServer(connection => connection.resume()).listen(socket);
  context.after(() => server.close());

  const line = `crm -H ${folder} resource stop `;
  const child = spawn(`${BIN}/crm`, ['--compgen', String(line.length), line], { timeout: 60_000 });
  assert.deepEqual(await once(child, 'exit'), [1, null]);
});
