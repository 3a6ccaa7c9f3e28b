/** After a signal, a procedure deletes its constraints and ends. A second signal of that kind ends the process at once. */

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

let runningCount = 0;

export const isProcedureRunning = (): boolean => runningCount > 0;

export async function withInterruption<Result>(
  run: (isInterrupted: () => boolean) => Promise<Result>,
): Promise<Result> {
  let isInterrupted = false;
  const interrupt = () => {
    isInterrupted = true;
  };
  for (const signal of SIGNALS) process.once(signal, interrupt);
  runningCount += 1;
  try {
    return await run(() => isInterrupted);
  } finally {
    runningCount -= 1;
    for (const signal of SIGNALS) process.off(signal, interrupt);
  }
}
