/** Runs a program with limits on its time and its output. */
import { spawn } from 'node:child_process';
import { type HostCommand, type HostResult, UNKNOWN_STATUS } from './host-command.ts';

const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
const DEFAULT_TIMEOUT_SECONDS = 120;

export interface AccountIds {
  readonly uid?: number;
  readonly gid?: number;
}

/** Never rejects: a program that cannot be started, is killed or takes too long has an unknown result. */
export function runProgram(
  [program = '', ...args]: readonly string[],
  { input, usesTerminal = false, timeoutSeconds = DEFAULT_TIMEOUT_SECONDS }: Omit<HostCommand, 'script'>,
  ids: AccountIds = {},
): Promise<HostResult> {
  return new Promise(resolve => {
    const child = spawn(program, args, { stdio: usesTerminal ? 'inherit' : 'pipe', ...ids });
    const output: Buffer[] = [];
    const errors: Buffer[] = [];
    let size = 0;
    const finish = (status: number | null, reason = '') => {
      clearTimeout(timer);
      resolve({
        status: status ?? UNKNOWN_STATUS,
        output: Buffer.concat(output).toString(),
        errors: `${Buffer.concat(errors)}${reason}`,
      });
    };
    const fail = (reason: string) => {
      if (child.pid !== undefined) child.kill('SIGKILL');
      // The children of a shell, and the shared connection of ssh, would keep the pipes open.
      for (const pipe of child.stdio) pipe?.destroy();
      finish(null, `${reason}\n`);
    };
    const collect = (chunks: Buffer[]) => (chunk: Buffer) => {
      size += chunk.length;
      if (size > MAX_OUTPUT_BYTES) fail('the command printed too much');
      else chunks.push(chunk);
    };
    const timer = usesTerminal
      ? undefined
      : setTimeout(() => fail(`no result within ${timeoutSeconds} s`), timeoutSeconds * 1000);
    child.stdout?.on('data', collect(output));
    child.stderr?.on('data', collect(errors));
    // The command may end without reading its input.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
    child.on('error', error => fail(error.message));
    child.on('close', status => finish(status));
  });
}
