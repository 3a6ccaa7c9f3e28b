/** The package that npm creates, from a tarball and from git, in a folder and with `-g`. Needs the registry or npm's cache. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { HOST_PATH as PATH } from '../support/hosts/host-path.ts';

const PROJECT = join(import.meta.dirname, '../..');
const FOLDER = mkdtempSync(join(tmpdir(), 'npm-'));
const NOBODY = 65534;
chmodSync(FOLDER, 0o755);
after(() => rmSync(FOLDER, { recursive: true, force: true }));

/** As in a user's terminal: the host's own Node.js, and no settings of an outer npm that concern this project. */
const ENVIRONMENT = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(?:npm_(?!config)|npm_config_(?:local_)?prefix|NODE_(?:TEST|COMPILE))/.test(name),
    ),
  ),
  PATH,
  // With --prefix, npm would not read the host's settings, such as its proxy and certificates.
  npm_config_globalconfig: execFileSync('npm', ['config', 'get', 'globalconfig'], {
    env: { ...process.env, PATH },
    encoding: 'utf8',
  }).trim(),
};

function run(cwd: string, [program = '', ...args]: readonly string[], options = {}): string {
  const { status, stdout, stderr } = spawnSync(program, args, {
    cwd,
    env: ENVIRONMENT,
    encoding: 'utf8',
    ...options,
  });
  assert.equal(status, 0, `${program} ${args.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

function createFolder(name: string): string {
  const folder = join(FOLDER, name);
  mkdirSync(folder);
  chmodSync(folder, 0o777);
  return folder;
}

/** A repository with the files of the working tree, whether they are committed or not. */
function createRepository(): string {
  const repository = createFolder('repository');
  const list = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: PROJECT,
  });
  for (const path of list
    .toString()
    .split('\0')
    .filter(path => path !== '' && existsSync(join(PROJECT, path))))
    cpSync(join(PROJECT, path), join(repository, path), { verbatimSymlinks: true });
  run(repository, [
    'sh',
    '-c',
    'git init -q && git add -A && git -c user.name=test -c user.email=test@example.org commit -qm all',
  ]);
  return repository;
}

const install = (folder: string, ...words: readonly string[]): string =>
  run(folder, ['npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', ...words]);

/** Runs the commands without root, and without anything of the project in the path. */
function checkCommands(bin: string, name: string): void {
  const folder = createFolder(name);
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
  const call = (words: readonly string[], variables = {}) =>
    run(folder, words, { ...user, env: { PATH: `${bin}:/usr/bin:/bin`, HOME: folder, ...variables } });
  const cib = { CIB_file: join(folder, 'cib.xml') };
  call(['sh', '-c', 'cibadmin --empty >cib.xml']);
  call(['crm', 'configure', 'property', 'stonith-enabled=false'], cib);
  call(['crm', 'configure', 'primitive', 'web', 'ocf:pacemaker:Dummy'], cib);
  assert.match(
    call(['crm_simulate', '-x', 'cib.xml', '--quorum=true', '--node-up=n1', '--run']),
    /Start +web +\( +n1 \)/,
  );
  assert.match(call(['pacemaker-demo', '--check']), /res-Web.*Started/);
}

const skip = !existsSync(join(PROJECT, '.git')) && 'the project is not a clone';

test('package.json names each command in bin/', () => {
  const { bin } = JSON.parse(readFileSync(join(PROJECT, 'package.json'), 'utf8'));
  assert.deepEqual(
    Object.keys(bin),
    readdirSync(join(PROJECT, 'bin'))
      .filter(name => name !== 'launch')
      .sort(),
  );
});

test('the commands work after an installation with npm', { skip, timeout: 900_000 }, async context => {
  const repository = createRepository();
  await context.test('from the tarball of npm pack, in an empty folder', () => {
    // This saves the installation of the dependencies, which the other test covers.
    symlinkSync(join(PROJECT, 'node_modules'), join(repository, 'node_modules'));
    const tarball = run(repository, ['npm', 'pack', '--silent']).trim().split('\n').at(-1) ?? '';
    const folder = createFolder('local');
    install(folder, '--prefix', folder, join(repository, tarball));
    checkCommands(join(folder, 'node_modules/.bin'), 'local-use');
    assert.ok(existsSync(join(folder, 'node_modules/pacemaker-ts/dist/page/manual/docs/README.html')));
  });
  await context.test('from git, with -g', () => {
    const prefix = createFolder('global');
    install(prefix, '-g', '--prefix', prefix, `git+file://${repository}`);
    checkCommands(join(prefix, 'bin'), 'global-use');
  });
});
