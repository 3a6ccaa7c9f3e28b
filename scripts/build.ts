/**
 * Bundles each program into one file, so that it starts faster. `bin/launch` prefers the bundles to the source. For the
 * command-line tools, the compiled code of a typical run is cached, too, and for `pacemakerd` that of all functions:
 *
 * - `dist/NAME.cjs`: the starter, which loads the program with its compiled code
 * - `dist/program/NAME.cjs`: the program
 * - `dist/program/NAME.cjs.code`: the compiled code
 * - `dist/bundled-packages.json`: the folders of the npm packages in each bundle, for their licences and the SBOM
 * - `dist/bin/NAME`: a script in the place of the link `bin/NAME`, for the package of npm
 * - `dist/output/NAME.ARGUMENT`: the output of a call that always prints the same
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { buildPage } from './build-page.ts';

const ROOT = join(import.meta.dirname, '..');
const DIST = join(ROOT, 'dist');

/** Packages with native code or data files, which cannot be bundled. */
const EXTERNAL = ['koffi', 'libxml2-wasm', '@jellybrick/dbus-next', 'esbuild'];

/** The scripts for hosts, for `src/system/ssh/shell-files.ts`. */
const SHELL_FILES = JSON.stringify(
  Object.fromEntries(
    globSync('**/*.sh', { cwd: join(ROOT, 'src') })
      .sort()
      .map(path => [path, readFileSync(join(ROOT, 'src', path), 'utf8')]),
  ),
);

interface Program {
  readonly name: string;
  /** Source code of the entry point. */
  readonly source: string;
}

const createEntryPoint = (module: string): string =>
  `import { main } from './src/tools/shared/tool.ts'; import { tool } from '${module}'; void main(tool);`;

const tools = readdirSync(join(ROOT, 'src/tools'))
  .filter(file => isTool(file))
  .map((file): Program => {
    const stem = basename(file, '.ts');
    const name = stem === 'crmadmin' || stem === 'cibadmin' ? stem : stem.replace('-', '_');
    return { name, source: createEntryPoint(`./src/tools/${file}`) };
  });

/** The daemons, and the commands with the names of Pacemaker's other daemons. */
const daemons = readdirSync(join(ROOT, 'src/programs'))
  .map(file => basename(file, '.ts'))
  .filter(name => readdirSync(join(ROOT, 'bin')).includes(name));

const PROGRAMS: readonly Program[] = [
  ...tools,
  ...daemons.map(name => ({ name, source: createEntryPoint(`./src/programs/${name}.ts`) })),
  { name: 'scheduler-worker', source: `import './src/host/scheduler/scheduler-worker.ts';` },
  { name: 'planner-worker', source: `import './src/programs/planner-worker.ts';` },
  { name: 'postgresql-agent', source: `import './src/tools/postgresql-agent.ts';` },
  { name: 'mariadb-agent', source: `import './src/tools/mariadb-agent.ts';` },
  { name: 'redis-agent', source: `import './src/tools/redis-agent.ts';` },
  { name: 'database-setup', source: `import './src/tools/database-setup.ts';` },
  { name: 'inspect-host', source: `import './src/node-check/main.ts';` },
  { name: 'crm', source: `import './src/crmsh/main.ts';` },
  { name: 'pacemaker-demo', source: `import './src/demo/main.ts';` },
  { name: 'fence-bus', source: `import './src/demo/fence-bus.ts';` },
  { name: 'web-server', source: `import './src/demo/web-server.ts';` },
];

/** Whether a file in `src/tools` is a command-line tool: then it has a link in `bin`. */
function isTool(file: string): boolean {
  const links = readdirSync(join(ROOT, 'bin'));
  const stem = basename(file, '.ts');
  return file.endsWith('.ts') && (links.includes(stem) || links.includes(stem.replace('-', '_')));
}

/**
 * The starter. Node.js has a compile cache of its own, but it contains only code that was compiled before the program ran,
 * and almost no functions. V8 ignores compiled code of another version.
 */
const STARTER = (name: string): string => `const { readFileSync } = require('node:fs');
const { Script, constants } = require('node:vm');
const folder = __dirname + '/program';
const filename = folder + '/${name}.cjs';
const read = (path, encoding) => { try { return readFileSync(path, encoding); } catch {} };
const script = new Script(read(filename, 'latin1'), {
  filename,
  cachedData: read(filename + '.code'),
  importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
});
const program = { exports: {} };
script.runInThisContext()(program.exports, require, program, filename, folder);
module.exports = script;
`;

/** The starter reads a program as Latin-1. esbuild escapes other characters everywhere but in regular expressions. */
function escapeNonAscii(file: string): void {
  const toEscape = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  writeFileSync(file, readFileSync(file, 'utf8').replace(/[\u0080-\uffff]/g, toEscape));
}

/** Returns the paths of the files in the bundle. */
async function bundle({ name, source }: Program): Promise<readonly string[]> {
  const { metafile } = await build({
    metafile: true,
    stdin: { contents: source, resolveDir: ROOT, sourcefile: `${name}.ts`, loader: 'ts' },
    outfile: join(DIST, 'program', `${name}.cjs`),
    bundle: true,
    platform: 'node',
    format: 'cjs',
    target: 'node26',
    minifySyntax: true,
    minifyWhitespace: true,
    external: EXTERNAL,
    // The program sees the path of its starter, which is one folder higher.
    define: {
      'import.meta.main': 'false',
      'import.meta.url': '__bundle',
      'import.meta.dirname': '__dirname',
      SHELL_FILES,
    },
    // Wraps the program in a function. Doing this in the starter would copy the whole text at each start.
    banner: {
      js: `(function (exports, require, module, __filename, __dirname) {const __bundle = require('node:url').pathToFileURL(require('node:path').join(__dirname, '..', '${name}.cjs')).href;`,
    },
    footer: { js: '})' },
    logLevel: 'warning',
  });
  escapeNonAscii(join(DIST, 'program', `${name}.cjs`));
  writeFileSync(join(DIST, `${name}.cjs`), STARTER(name));
  return Object.keys(metafile.inputs);
}

rmSync(DIST, { recursive: true, force: true });
mkdirSync(join(DIST, 'program'), { recursive: true });
const inputs = await Promise.all([...PROGRAMS.map(bundle), buildPage(join(DIST, 'page'))]);
const findPackage = (path: string): string | readonly string[] =>
  /(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/.exec(path)?.[0].slice(0, -1) ?? [];
const packages = inputs.map((paths, i) => [
  PROGRAMS[i]?.name ?? 'page',
  [...new Set(paths.flatMap(findPackage))].sort(),
]);
writeFileSync(join(DIST, 'bundled-packages.json'), JSON.stringify(Object.fromEntries(packages)));

/** Arguments for a typical run of each tool, on an example CIB. Default: `--version`. */
const TYPICAL_ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  cibadmin: ['-Q'],
  crm: ['status'],
  crm_attribute: ['-G', '-n', 'stonith-enabled'],
  crm_diff: ['-O', '<a x="1"/>', '-N', '<a x="2"/>'],
  crm_error: ['-n', '201'],
  crm_failcount: ['-G', '-r', 'res-Mysql', '-N', 'n1'],
  crm_master: ['-G', '-r', 'res-Mysql', '-N', 'n1'],
  crm_mon: ['-1'],
  crm_node: ['-l'],
  crm_resource: ['--ban', '-r', 'res-Mysql', '-N', 'n2'],
  crm_rule: ['-c', '-r', 'rule'],
  crm_simulate: ['-L', '-S', '-s'],
  crm_standby: ['-G', '-N', 'n1'],
  crm_ticket: ['-l'],
  crm_verify: ['-L'],
  crmadmin: ['-N'],
  iso8601: ['-d', '2024-06-01 12:00', '-D', 'P1M'],
};

/** The options that `bin/launch` passes to Node.js. V8 only uses compiled code that was created with the same options. */
function readNodeOptions(file: 'node-options' | 'daemon-options'): readonly string[] {
  const text = readFileSync(join(ROOT, 'scripts', file), 'utf8');
  return [...text.matchAll(/^option (\S+)/gm)].map(([, option = '']) => option);
}

/** Runs each tool once and saves the code that V8 has compiled. */
function saveCompiledCode(): void {
  const folder = mkdtempSync(join(tmpdir(), 'build-'));
  const file = join(folder, 'cib.xml');
  const options = readNodeOptions('node-options');
  const runNode = (program: readonly string[]) =>
    spawnSync(process.execPath, [...options, ...program], {
      env: { ...process.env, CIB_file: file },
      encoding: 'utf8',
    });
  const run = (name: string, ...words: readonly string[]) => runNode([join(DIST, `${name}.cjs`), ...words]);
  try {
    writeFileSync(file, run('cibadmin', '--empty').stdout);
    run('crm', 'configure', 'load', 'update', join(ROOT, 'scripts/sample-cluster.crm'));
    run('crm_simulate', '-L', '--in-place', '--node-up=n1', '--node-up=n2');
    for (const { name } of [
      ...tools,
      { name: 'crm' },
      { name: 'postgresql-agent' },
      { name: 'mariadb-agent' },
      { name: 'redis-agent' },
    ]) {
      runNode([
        join(ROOT, 'scripts/save-compiled-code.cjs'),
        join(DIST, `${name}.cjs`),
        ...(TYPICAL_ARGUMENTS[name] ?? ['--version']),
      ]);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Much of this code runs for the first time during a recovery, which would have to wait for the compiler. */
function compileRecoveryCode(): void {
  const command = [...readNodeOptions('daemon-options'), join(ROOT, 'scripts/compile-all-functions.cjs')];
  for (const name of ['pacemakerd', 'scheduler-worker'])
    execFileSync(process.execPath, [...command, join(DIST, 'program', `${name}.cjs`)]);
}

/** Calls that always print the same: `bin/launch` prints the saved output without starting Node.js. */
const CONSTANT_CALLS: readonly (readonly [command: string, argument: string])[] = [
  ['pacemakerd', '--version'],
  ['pacemakerd', '--features'],
  ['pacemaker-controld', 'version'],
  ['pacemaker-based', 'metadata'],
  ['pacemaker-controld', 'metadata'],
  ['pacemaker-fenced', 'metadata'],
  ['pacemaker-schedulerd', 'metadata'],
];

function saveConstantOutput(): void {
  mkdirSync(join(DIST, 'output'));
  for (const [command, argument] of CONSTANT_CALLS) {
    const output = execFileSync(process.execPath, [join(DIST, `${command}.cjs`), argument]);
    writeFileSync(join(DIST, 'output', `${command}.${argument}`), output);
  }
}

function writeCommandScripts(): void {
  mkdirSync(join(DIST, 'bin'));
  for (const name of readdirSync(join(ROOT, 'bin')).filter(name => name !== 'launch')) {
    const script = `#!/bin/sh\nexec "\${0%/*}/../../bin/launch" ${name} "$@"\n`;
    writeFileSync(join(DIST, 'bin', name), script, { mode: 0o755 });
  }
}

writeCommandScripts();
// `bin/launch` passes the options of V8 only to this version.
if (process.versions.node.startsWith('26.')) {
  saveCompiledCode();
  compileRecoveryCode();
}
saveConstantOutput();
process.stdout.write(`Built ${PROGRAMS.length} programs in ${DIST}\n`);
