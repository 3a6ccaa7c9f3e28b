/** Runs a program with limits on its time and its output. */
import { type ChildProcess, spawn } from 'node:child_process';
import { type HostCommand, type HostResult, UNKNOWN_STATUS } from './host-command.ts';

export const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
export const DEFAULT_TIMEOUT_SECONDS = 120;

export interface AccountIds {
  readonly uid?: number;
  readonly gid?: number;
}

/** The ids of the running programs that have a session of their own. */
const detached = new Set<number>();

/** The terminal does not send Ctrl-C to them. */
function forwardInterruption(): void {
  for (const pid of detached) process.kill(-pid, 'SIGINT');
  if (process.listenerCount('SIGINT') === 1) process.exit(130);
}

function watchDetached(child: ChildProcess, pid: number): void {
  if (detached.size === 0) process.prependListener('SIGINT', forwardInterruption);
  detached.add(pid);
  child.on('exit', () => {
    detached.delete(pid);
    if (detached.size === 0) process.off('SIGINT', forwardInterruption);
  });
}

/** Never rejects: a program that cannot be started, is killed or takes too long has an unknown result. */
export function runProgram(
  [program = '', ...args]: readonly string[],
  {
    input,
    passwordLogin,
    usesTerminal = false,
    timeoutSeconds = DEFAULT_TIMEOUT_SECONDS,
  }: Omit<HostCommand, 'script'>,
  ids: AccountIds = {},
): Promise<HostResult> {
  return new Promise(resolve => {
    // A hang-up reaches the whole process group. If this process outlasts it, its step must do so, too.
    const isDetached = process.listenerCount('SIGHUP') > 0 && !usesTerminal && passwordLogin === undefined;
    const child = spawn(program, args, {
      stdio: usesTerminal ? 'inherit' : 'pipe',
      detached: isDetached,
      ...ids,
    });
    if (isDetached && child.pid !== undefined) watchDetached(child, child.pid);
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
