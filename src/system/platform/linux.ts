import { openSync } from 'node:fs';
import { NODE_PROCESS_VARIABLE } from '../../core/model/node-paths.ts';
import { listProcessIds, readProcessFile } from '../process-table.ts';
import type { Platform } from './contract.ts';

/** Linux with glibc or musl. */
export const linux: Platform = {
  isLinux: true,
  socketPathBytes: 108,
  // The descriptor stays open.
  abbreviateFolder: folder => `/proc/self/fd/${openSync(folder, 'r')}`,
  // Loaded on first use, because it takes time and most command-line tools start no program.
  startSession: (path, words, options) =>
    process.getBuiltinModule('node:child_process').spawn(path, words, { ...options, detached: true }),
  // Agents and services inherit the variable, even if they start a session of their own.
  listNodeProcesses: folder => {
    const variable = `${NODE_PROCESS_VARIABLE}=${folder}`;
    return listProcessIds().filter(
      pid => pid !== process.pid && readProcessFile(pid, 'environ')?.split('\0').includes(variable),
    );
  },
};
