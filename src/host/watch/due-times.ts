/** The due times of `OnCalendar=`. While its job runs, a timer computes none, and the host may be lost before the run ends. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const TIMEOUT_MS = 5000;
/** The line "Next elapse" is in the time zone of the host. Another line follows unless that is UTC. */
const NEXT_TIME = /^\s*(?:Next elapse|\(in UTC\)): \w+ (?<day>\d{4}-\d\d-\d\d) (?<time>[\d:]{8}) UTC$/gm;

const runProgram = promisify(execFile);

/** The first due time of any expression after that time. Absent if none follows. Times are milliseconds since 1970. */
export async function findDueTimeAfter(
  expressions: readonly string[],
  time: number,
): Promise<number | undefined> {
  if (expressions.length === 0) return undefined;

  const words = ['calendar', `--base-time=@${Math.floor(time / 1000)}`, '--', ...expressions];
  const { stdout } = await runProgram('systemd-analyze', words, {
    env: { PATH: '/usr/bin:/bin' },
    timeout: TIMEOUT_MS,
  });
  const times = [...stdout.matchAll(NEXT_TIME)].map(({ groups }) =>
    Date.parse(`${groups?.day}T${groups?.time}Z`),
  );
  return times.length === 0 ? undefined : Math.min(...times);
}
