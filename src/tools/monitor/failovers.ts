/**
 * The rehearsed losses of nodes for `crm_mon`. In a large cluster they take seconds, which a check of Nagios does not have. There,
 * a process in the background writes them to a file of the account, and later calls read that.
 */

import { lstatSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { md5Of } from '../../core/cib/digest.ts';
import { readSchedulerCrash } from '../../core/cib/scheduler-crash.ts';
import { formatVersion } from '../../core/cib/version.ts';
import { judgeFailovers } from '../../core/healing/node-losses.ts';
import type { Finding } from '../../core/health/problems.ts';
import { NODE_FOLDER_VARIABLE } from '../../core/model/node-paths.ts';
import {
  describeMissingRehearsal,
  estimateRehearsal,
  listJudgedNodes,
} from '../../core/rehearsal/loss-findings.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { findCommandFolder } from '../../system/project-folder.ts';
import { replaceFileSync } from '../../system/replace-file.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Set for the `crm_mon` in the background. */
const REHEARSAL_VARIABLE = 'PCMK_crm_mon_rehearsal';
/** The limit, in the units of `estimateRehearsal`. */
const MAX_WORK_AT_ONCE = 4000;
const PAUSE_MS = 60_000;
/** Rules can depend on the time. A rehearsal that has not ended by then has died. */
const MAX_AGE_MS = 10 * 60_000;

const FIRST_RUN = describeMissingRehearsal('note', 'Their first rehearsal is running.');
const DIED = describeMissingRehearsal(
  'attention',
  'Their last rehearsal has not ended. "crm cluster health" runs one.',
);

interface Saved {
  readonly version: string;
  readonly findings: readonly Finding[];
  /** When the last rehearsal has begun or ended. */
  readonly time: number;
  readonly isRunning: boolean;
}

export function readFailoverFindings(
  status: ClusterStatus,
  environment: Environment,
  start = startRehearsal,
): readonly Finding[] {
  // Each rehearsal would crash or hang, too.
  if (readSchedulerCrash(status.cib) !== undefined) return [];

  const isLarge = listJudgedNodes(status).length * estimateRehearsal(status) > MAX_WORK_AT_ONCE;
  const isInBackground = environment[REHEARSAL_VARIABLE] !== undefined;
  // No other process can read the standard input again.
  if ((!isLarge && !isInBackground) || /^(?:-$|\/dev\/)/.test(environment.CIB_file ?? ''))
    return judgeFailovers(status);
  try {
    const [path, version] = [findPath(environment), formatVersion(status.cib)];
    const save = (saved: Saved): readonly Finding[] => {
      replaceFileSync(path, JSON.stringify(saved), { flush: false });
      return saved.findings;
    };
    if (isInBackground)
      return save({ version, findings: judgeFailovers(status), time: Date.now(), isRunning: false });
    const saved = readSaved(path);
    const pauseMs = saved.isRunning || saved.version === version ? MAX_AGE_MS : PAUSE_MS;
    if (Math.abs(status.now - saved.time) < pauseMs) return saved.findings;
    const findings = saved.isRunning
      ? [...saved.findings.filter(({ kind }) => kind !== 'unchecked'), DIED]
      : saved.findings;
    save({ ...saved, findings, time: status.now, isRunning: true });
    start({ ...environment, [REHEARSAL_VARIABLE]: '1' });
    return findings;
  } catch {
    // Without a place for the file, a slow answer is better than a wrong one.
    return judgeFailovers(status);
  }
}

/** Throws if another account could write the file. */
function findPath(environment: Environment): string {
  const folder = join(environment.TMPDIR || '/tmp', `crm_mon-${process.getuid?.()}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const { uid, mode } = lstatSync(folder);
  if (uid !== process.getuid?.() || (mode & 0o077) !== 0) throw new Error(`${folder} is not private`);
  const { CIB_file, CIB_shadow, CIB_user } = environment;
  const source = [environment[NODE_FOLDER_VARIABLE], CIB_file && resolve(CIB_file), CIB_shadow, CIB_user];
  return join(folder, `${md5Of(source.join('\n'))}.json`);
}

function readSaved(path: string): Saved {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return { version: '', findings: [FIRST_RUN], time: 0, isRunning: false };
  }
}

function startRehearsal(env: Environment): void {
  const { spawn } = process.getBuiltinModule('node:child_process');
  const args = [join(findCommandFolder(), 'crm_mon'), '--one-shot', '--exclude=all', '--include=health'];
  spawn('nice', args, { detached: true, stdio: 'ignore', env })
    .on('error', () => undefined)
    .unref();
}
