/**
 * Distinguishes a `pacemakerd` that restarts from a node that is stopped. A file beside the sockets exists from the start of
 * the first `pacemakerd` until the node leaves the cluster. It is empty, so that a full `/run` can have it.
 */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type NodePaths, pathsOf } from '../core/model/node-paths.ts';
import { listNodeProcesses } from './node-processes.ts';
import { listProcesses } from './process-table.ts';

const SYSTEMD_FOLDER = '/run/systemd/system';
const SYSTEMCTL_TIMEOUT_MS = 2000;

/** Returns whether this `pacemakerd` follows another one. */
export function createRestartMark({ restartMark }: NodePaths): boolean {
  const isRestart = existsSync(restartMark);
  try {
    mkdirSync(dirname(restartMark), { recursive: true });
    writeFileSync(restartMark, '');
  } catch {
    // Then tools fail during a restart, which is no reason to stay out of the cluster.
  }
  return isRestart;
}

export function deleteRestartMark({ restartMark }: NodePaths): void {
  try {
    rmSync(restartMark);
  } catch {
    // `isRestarting` does not depend on the mark alone.
  }
}

/** Whether a node whose socket is closed is restarting. A killed `pacemakerd` also leaves the mark if nothing starts the next one. */
export async function isRestarting(folder: string | undefined): Promise<boolean> {
  if (!existsSync(pathsOf(folder).restartMark)) return false;
  if (folder !== undefined) return listNodeProcesses(resolve(folder)).length > 0;
  if (existsSync(SYSTEMD_FOLDER)) return !isUnitStopped(await readUnitState());
  return listProcesses().some(({ name }) => name === 'pacemaker-execd' || name === 'pacemakerd');
}

/** Between two processes, the unit can be inactive with a job. */
export const isUnitStopped = (properties: string): boolean =>
  /^ActiveState=(?:inactive|failed)$/m.test(properties) && !/^Job=[1-9]/m.test(properties);

/** Empty if systemd does not answer. */
function readUnitState(): Promise<string> {
  const { execFile } = process.getBuiltinModule('node:child_process');
  const words = ['show', '--property=ActiveState,Job', 'pacemaker.service'];
  return new Promise(done =>
    execFile('/bin/systemctl', words, { timeout: SYSTEMCTL_TIMEOUT_MS }, (_, output) => done(output)),
  );
}
