/** Puts the archives of all nodes into one folder, compares them, and packs the folder. */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { MONTH_NAMES } from '../../core/model/calendar.ts';
import { writePrivateFile } from '../../system/private-file.ts';
import { describeFailure, type HostResult, quoteForShell } from '../../system/ssh/host-command.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { type MaskOptions, maskNode } from './mask.ts';

/** Unpacks the output of the collecting script, and masks its secrets. Returns the reason if the node did not deliver an archive. */
export async function unpackNode(
  folder: string,
  result: HostResult,
  options: MaskOptions = {},
): Promise<string | undefined> {
  if (result.status !== 0 || result.output.trim() === '') return describeFailure(result);
  // No file with a secret gets into the report, even if this process is killed.
  const unmasked = await mkdtemp(join(tmpdir(), 'crm-report-'));
  try {
    const input = Buffer.from(result.output, 'base64');
    const unpacked = await runCommand({ script: `tar -xzf - -C ${quoteForShell(unmasked)}`, input });
    if (unpacked.status !== 0) return describeFailure(unpacked);
    for (const node of await readdir(unmasked))
      await maskNode({ source: join(unmasked, node), target: join(folder, node) }, options);
    return undefined;
  } catch (error) {
    return `cannot mask its files: ${(error as Error).message}`;
  } finally {
    await rm(unmasked, { recursive: true, force: true });
  }
}

/** Files that should be the same on all nodes. */
const COMMON_FILES = ['members.txt', 'cib.xml', 'corosync.conf', 'crm_verify.txt'];

/** Writes `analysis.txt` and `events.txt` with the lines of all nodes, and the differences between them. */
export async function summarizeReport(folder: string): Promise<void> {
  const nodes = listNodes(folder);
  const lines: string[] = [];
  for (const file of COMMON_FILES) lines.push(await compareFile(folder, nodes, file));
  const joined = (file: string): string =>
    nodes
      .map(node => join(folder, node, file))
      .filter(path => existsSync(path))
      .map(path => readFileSync(path, 'utf8'))
      .join('');
  writePrivateFile(join(folder, 'analysis.txt'), `${lines.join('\n')}\n\n${joined('analysis.txt')}`);
  writePrivateFile(join(folder, 'events.txt'), sortLog(joined('events.txt')));
}

const listNodes = (folder: string): readonly string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter(entry => entry.isDirectory())
    .map(entry => entry.name);

async function compareFile(folder: string, nodes: readonly string[], file: string): Promise<string> {
  const [first, ...others] = nodes.filter(node => existsSync(join(folder, node, file)));
  if (first === undefined) return `${file}: on no node`;
  const differences: string[] = [];
  for (const node of others) {
    const script = `cd ${quoteForShell(folder)} && diff -u ${quoteForShell(join(first, file))} ${quoteForShell(join(node, file))}`;
    const { status, output } = await runCommand({ script });
    if (status !== 0) differences.push(output);
  }
  return differences.length === 0
    ? `${file}: the same on all nodes`
    : `${file}: differs\n${differences.join('\n')}`;
}

/** Sorts lines that begin with a time such as `Dec 17 13:05:00.123`. */
function sortLog(text: string): string {
  const keyOf = (line: string): string => {
    const month = String(MONTH_NAMES.indexOf(line.slice(0, 3))).padStart(2, '0');
    return `${month}${line.slice(3, 19)}`;
  };
  return text
    .split('\n')
    .filter(line => line !== '')
    .map(line => ({ key: keyOf(line), line }))
    .sort((left, right) => (left.key < right.key ? -1 : left.key > right.key ? 1 : 0))
    .map(({ line }) => `${line}\n`)
    .join('');
}

/** Creates the folder of the report. Throws if the name exists: in /tmp, another account can have created it. */
export function createReportFolder(folder: string): void {
  mkdirSync(dirname(folder), { recursive: true, mode: 0o700 });
  mkdirSync(folder, { mode: 0o700 });
}

/** Replaces the folder by an archive. Returns the path of the archive, or the reason why it could not be written. */
export async function packReport(folder: string): Promise<{ readonly path: string } | Failure> {
  const [parent, name] = [dirname(folder), basename(folder)].map(quoteForShell);
  const script = `umask 077; cd ${parent} || exit
if command -v bzip2 >/dev/null; then type=j; archive=${name}.tar.bz2; else type=z; archive=${name}.tar.gz; fi
new=$(mktemp ./.report.XXXXXX) || exit
tar -c"$type"f "$new" ${name} && mv -T -- "$new" "$archive" && echo "$archive" || { rm -f "$new"; exit 1; }`;
  const result = await runCommand({ script, timeoutSeconds: 600 });
  if (result.status !== 0) return failWith(describeFailure(result));
  rmSync(folder, { recursive: true, force: true });
  return { path: join(dirname(folder), result.output.trim()) };
}
