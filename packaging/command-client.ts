/** Compiles `run-in-pacemakerd.c`. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FORMAT_VERSIONS } from '../src/core/model/formats.ts';

export const COMMAND_CLIENT = 'run-in-pacemakerd';

/** A static program starts faster, and runs on systems with an older C library. */
const OPTIONS = [
  '-std=gnu11',
  '-Wall',
  '-Wextra',
  '-O2',
  '-s',
  '-fPIE',
  '-static-pie',
  '-fstack-protector-strong',
];

/** Returns the program. */
export function compileCommandClient(socketPath: string): Uint8Array {
  const folder = mkdtempSync(join(tmpdir(), 'command-client-'));
  try {
    const [source, program] = [
      join(import.meta.dirname, `${COMMAND_CLIENT}.c`),
      join(folder, COMMAND_CLIENT),
    ];
    const words = [
      ...OPTIONS,
      `-DSOCKET_PATH=${JSON.stringify(socketPath)}`,
      `-DPROTOCOL_VERSION=${FORMAT_VERSIONS['command socket']}`,
      '-o',
      program,
      source,
    ];
    const { status } = spawnSync(process.env.CC ?? 'cc', words, { stdio: 'inherit' });
    if (status !== 0)
      throw new Error(
        `cannot compile ${source}. Install gcc and libc6-dev (Debian), or gcc and glibc-static`,
      );
    return readFileSync(program);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
