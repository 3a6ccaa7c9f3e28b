/**
 * Finds and kills all processes of one node, on a host that runs several nodes. They are recognized by a variable in
 * their environment, which agents and services inherit even if they start a session of their own.
 */
import { NODE_PROCESS_VARIABLE } from '../core/model/node-paths.ts';
import { listProcessIds, readProcessFile, sendSignal } from './process-table.ts';

/** Ids of the node's processes, without the calling process. */
export function listNodeProcesses(folder: string): readonly number[] {
  const variable = `${NODE_PROCESS_VARIABLE}=${folder}`;
  return listProcessIds().filter(
    pid => pid !== process.pid && readProcessFile(pid, 'environ')?.split('\0').includes(variable),
  );
}

/** Each round lists and kills the processes. A process that forks during a round leaves a child for the next one. */
const MAX_KILL_ROUNDS = 50;

/** Kills all processes of the node, as a power failure would. Returns false if some of them survived. */
export function killNodeProcesses(folder: string): boolean {
  for (let round = 0; round < MAX_KILL_ROUNDS; round += 1) {
    const pids = listNodeProcesses(folder);
    if (pids.length === 0) return true;
    // Stops all of them first, so that none can react to the death of another (for example by restarting it).
    for (const pid of pids) sendSignal(pid, 'SIGSTOP');
    for (const pid of pids) sendSignal(pid, 'SIGKILL');
  }
  return listNodeProcesses(folder).every(isDead);
}

const isDead = (pid: number): boolean => !sendSignal(pid, 0);
