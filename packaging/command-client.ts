/** Compiles the C programs of this folder. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPETITION_VARIABLE, UNKNOWN_OUTCOME } from '../src/core/messages/repeatable.ts';
import { FORMAT_VERSIONS } from '../src/core/model/formats.ts';

export const COMMAND_CLIENT = 'run-in-pacemakerd';

const COMPILER = process.env.CC ?? 'cc';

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

export const compileCommandClient = (socketPath: string): Uint8Array =>
  compileProgram(COMMAND_CLIENT, {
    SOCKET_PATH: socketPath,
    PROTOCOL_VERSION: FORMAT_VERSIONS['command socket'],
    UNKNOWN_OUTCOME,
    REPETITION_VARIABLE,
  });

export const compileRemotedParent = (daemonPath: string): Uint8Array =>
  compileProgram('remoted-parent', { DAEMON_PATH: daemonPath });

export const MEMORY_PROBE = 'may-execute-memory';

export const compileMemoryProbe = (paths: Readonly<Record<string, string>> = {}): Uint8Array =>
  compileProgram(MEMORY_PROBE, paths);

/** The version of the GNU C Library that the programs contain. */
export function findStaticLibcVersion(): string {
  const input = '#include <features.h>\n__GLIBC__ __GLIBC_MINOR__\n';
  return execFileSync(COMPILER, ['-E', '-P', '-'], { input, encoding: 'utf8' }).trim().replace(/\s+/, '.');
}

function compileProgram(name: string, macros: Readonly<Record<string, string | number>>): Uint8Array {
  const folder = mkdtempSync(join(tmpdir(), 'command-client-'));
  try {
    const [source, program] = [join(import.meta.dirname, `${name}.c`), join(folder, name)];
    const words = [
      ...OPTIONS,
      ...Object.entries(macros).map(([macro, value]) => `-D${macro}=${JSON.stringify(value)}`),
      '-o',
      program,
      source,
    ];
    const { status } = spawnSync(COMPILER, words, { stdio: 'inherit' });
    if (status !== 0)
      throw new Error(
        `cannot compile ${source}. Install gcc and libc6-dev (Debian), or gcc and glibc-static`,
      );
    return readFileSync(program);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
