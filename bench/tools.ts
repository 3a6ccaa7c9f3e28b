/**
 * Measures the run time of commands at a node of the demo cluster, and of Debian's commands with the same CIB in a
 * file. Both run in turns, so that they have the same conditions.
 *
 *   node bench/tools.ts [RUNS (default 20)]
 */
import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NODE_FOLDER_VARIABLE } from '../src/core/model/node-paths.ts';
import { RunningDemo } from '../test/end-to-end/running-demo.ts';
import { median } from './median.ts';

const BIN = new URL('../bin/', import.meta.url).pathname;
const COMMANDS: readonly (readonly [string, ...string[]])[] = [
  ['crm_node', '-n'],
  ['crm_attribute', '-Q', '-n', 'stonith-enabled'],
  ['crm_mon', '-1'],
];

const RUNS = Number(process.argv[2] ?? 20);
const demo = await RunningDemo.start();
try {
  const [node = ''] = demo.nodes;
  const environment = { ...process.env, [NODE_FOLDER_VARIABLE]: demo.nodeFolder(node) };
  const file = join(demo.folder, 'cib-for-comparison.xml');
  // Debian's commands reject schemas after 3.9.
  const cib = await demo.runTool('cibadmin', ['-Q'], node);
  writeFileSync(file, cib.replace(/validate-with="[^"]*"/, 'validate-with="pacemaker-3.9"'));
  for (const [name, ...words] of COMMANDS) {
    const ownTimes: number[] = [];
    const debianTimes: number[] = [];
    const debianCommand = join('/usr/sbin', name);
    const isComparable = existsSync(debianCommand) && name !== 'crm_node';
    for (let i = 0; i < RUNS; i += 1) {
      ownTimes.push(measureRun(join(BIN, name), words, environment));
      if (isComparable)
        debianTimes.push(measureRun(debianCommand, words, { ...process.env, CIB_file: file }));
    }
    const comparison = isComparable ? `, Debian's (CIB_file) ${median(debianTimes).toFixed(1)} ms` : '';
    process.stdout.write(
      `${[name, ...words].join(' ').padEnd(38)} median ${median(ownTimes).toFixed(1)} ms${comparison}\n`,
    );
  }
} finally {
  await demo.stop();
  demo.remove();
}

function measureRun(program: string, words: readonly string[], env: NodeJS.ProcessEnv): number {
  const startedAt = performance.now();
  const { status, stderr } = spawnSync(program, words, { env, encoding: 'utf8' });
  if (status !== 0)
    throw new Error(`${program} ${words.join(' ')} failed with exit status ${status}: ${stderr}`);
  return performance.now() - startedAt;
}
