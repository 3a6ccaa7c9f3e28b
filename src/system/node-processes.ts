/**
 * Finds and kills all processes of one node, on a host that runs several nodes. They are recognized by a variable in
 * their environment, which agents and services inherit even if they start a session of their own.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { NODE_PROCESS_VARIABLE } from '../core/model/node-paths.ts';

/** Ids of the node's processes, without the calling process. */
export function listNodeProcesses(folder: string): readonly number[] {
  const variable = `${NODE_PROCESS_VARIABLE}=${folder}`;
  return readdirSync('/proc').flatMap(entry => {
    const pid = Number(entry);
    return Number.isInteger(pid) && pid !== process.pid && readEnvironment(pid).includes(variable)
      ? [pid]
      : [];
  });
}

function readEnvironment(pid: number): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0');
  } catch {
    // The process has ended or belongs to another user. In both cases it is not a process of the node.
    return [];
  }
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

/** Returns false if the process does not exist. */
function sendSignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}
