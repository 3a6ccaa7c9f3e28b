/** The line on stdout with which a monitor reports that its service is at rest. `daemons/executor/rest.ts` has the consequences. */

/** `pids` are the processes whose end is a hint. */
export const formatRestLine = (pids: readonly number[]): string =>
  `at rest with the processes ${pids.join(' ')}`;

const REST_LINE = /^at rest with the processes (?<pids>\d+(?: \d+)*)$/m;

/** Returns the pids, or nothing if the output has no such line. */
export const parseRestLine = (output: string): readonly number[] | undefined =>
  REST_LINE.exec(output)?.groups?.pids?.split(' ').map(Number);
