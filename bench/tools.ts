/**
 * Measures the processor time of each command beside Debian's, on a small and a large CIB file. Both run in turns, so that
 * they have the same conditions. Run `npm run build` first. `npm run compare` measures commands on a running cluster.
 *
 *   node bench/tools.ts [RUNS (default 7)] [PATTERN OF COMMANDS]
 */
import { spawnSync } from 'node:child_process';
import { cpSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatXml } from '../src/core/xml/format.ts';
import { withTemporaryFolder } from '../src/system/temporary-folder.ts';
import { createLargeCib } from '../test/support/data/large-cib.ts';
import { median } from './median.ts';

const PROJECT = join(import.meta.dirname, '..');
const [runs = '7', pattern = ''] = process.argv.slice(2);
const SIZES = [
  { nodes: 2, resources: 2 },
  { nodes: 8, resources: 220 },
];
const COMMANDS = [
  'cibadmin -Q',
  `cibadmin -C -o resources -X '<primitive id="new" class="lsb" type="x"/>'`,
  'crm_attribute -G -n stonith-enabled',
  'crm_attribute -n cluster-delay -v 50s',
  'crm_diff -o cib.xml -n original.xml',
  'crm_error 5',
  'crm_failcount -G -r $RSC -N $NODE',
  'crm_master -r $RSC -N $NODE -v 5',
  'crm_mon -1',
  'crm_mon --output-as=xml',
  'crm_resource --list',
  'crm_resource --locate -r $RSC',
  'crm_resource --ban -r $RSC -N $NODE',
  'crm_rule -c -r cli-prefer-rule-$RSC',
  'crm_shadow --batch --force --create trial',
  'crm_simulate -S -x cib.xml',
  'crm_standby -G -N $NODE',
  'crm_ticket --force --grant -t site',
  'crm_verify -x cib.xml',
  'crmadmin -N',
  'iso8601 -d 2024-03-14 -D P1D',
].filter(command => new RegExp(pattern).test(command));

const SETUP = `export CIB_file=$PWD/cib.xml CIB_shadow_dir=$PWD
RSC=$(sed -n 's/.*<primitive id="\\([^"]*\\)".*/\\1/p' original.xml | tail -1)
NODE=$(sed -n 's/.*<node .*uname="\\([^"]*\\)".*/\\1/p' original.xml | head -1)
cp original.xml cib.xml; TIMEFORMAT='%3U %3S'`;

await withTemporaryFolder(async folder => {
  // Like a package: without the source, bin/launch does not search it for changes.
  for (const part of ['bin', 'dist', 'schema', 'scripts', 'agents', 'package.json'])
    cpSync(join(PROJECT, part), join(folder, part), { recursive: true, verbatimSymlinks: true });
  symlinkSync(join(PROJECT, 'node_modules'), join(folder, 'node_modules'));
  for (const { nodes, resources } of SIZES) {
    const cib = createLargeCib({ nodes, resources, kind: 'primitives', isRunning: true });
    writeFileSync(join(folder, 'original.xml'), formatXml(cib, { pretty: true }));
    measureRun(
      folder,
      'CIB_file=original.xml bin/crm_resource --move --force -r $RSC -N $NODE --lifetime P1D',
    );
    process.stdout.write(`${statSync(join(folder, 'original.xml')).size} bytes: ms, Debian's ms, ratio\n`);
    for (const command of COMMANDS) compareCommand(folder, command);
  }
});

function compareCommand(folder: string, command: string): void {
  const ownTimes: number[] = [];
  const debianTimes: number[] = [];
  for (let i = 0; i < Number(runs); i += 1) {
    ownTimes.push(measureRun(folder, `bin/${command}`));
    debianTimes.push(measureRun(folder, `PATH=/usr/sbin:/usr/bin ${command}`));
  }
  const [own, debian] = [median(ownTimes), median(debianTimes)];
  const figures = [own.toFixed(0), debian.toFixed(0), (own / debian).toFixed(2)];
  process.stdout.write(`${figures.map(figure => figure.padStart(7)).join('')}  ${command}\n`);
}

/** Milliseconds of processor time, including that of child processes. */
function measureRun(folder: string, command: string): number {
  const script = `${SETUP}\ntime ${command} >/dev/null`;
  const { status, stderr } = spawnSync('bash', ['-c', script], { cwd: folder, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} failed with exit status ${status}: ${stderr}`);
  const [user, system] = stderr.trim().split(/\s/).slice(-2);
  return (Number(user) + Number(system)) * 1000;
}
