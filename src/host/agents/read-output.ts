import { AgentProcess } from './agent-process.ts';

interface Output {
  readonly stdout: string;
  /** The messages are in English. */
  readonly stderr: string;
}

/** The output of a program of the system, with any exit status. Rejects if it has not run to its end: a part proves nothing. */
export function readOutput(path: string, words: readonly string[], signal: AbortSignal): Promise<Output> {
  const program = { path, arguments: words, environment: { PATH: '/usr/bin:/bin' } };
  const { promise, resolve, reject } = Promise.withResolvers<Output>();
  if (signal.aborted) return Promise.reject(signal.reason);
  const child = new AgentProcess(program, {
    exited: result =>
      result.signal === undefined
        ? resolve(result)
        : reject(new Error(`${path} was ended by the signal ${result.signal}`)),
    failed: reject,
  });
  const abort = (): void => {
    child.kill('KILL');
    reject(signal.reason);
  };
  signal.addEventListener('abort', abort, { once: true });
  return promise.finally(() => signal.removeEventListener('abort', abort));
}
