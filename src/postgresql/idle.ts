/**
 * A monitor that has the same inputs as the last one has the same result. Most of its cost is the start of Node.js. So the agent's
 * script first runs the file `look`, which prints those inputs, and starts Node.js only if they differ from those in the file `idle`.
 *
 * The stored inputs are from before the last full monitor, so a change during that monitor causes another.
 */

import { uptime } from 'node:os';
import { join } from 'node:path';
import { LIVE_FILE } from '../core/cib/files/store.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../core/model/node-paths.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { listUnarchived } from './backlog.ts';
import type { Context } from './context.ts';
import { FULL_DISK_BYTES, listReady } from './data-folder.ts';
import { prepareProgram } from './programs.ts';
import { FACTS, formatLocalConnection, PSQL } from './queries.ts';
import { listTablespaceFolders } from './tablespaces.ts';

/** Some inputs are not printed: the time of a rule, or a change that `pacemakerd` cannot save. */
const MAX_IDLE_SECONDS = 60;

const quoteAll = (words: readonly string[]): string => words.map(quoteForShell).join(' ');

/** A failure of any line also leads to a full monitor. */
function formatLook({ instance }: Context): string {
  const { data, side } = instance;
  const { cibFolder, attributeFolder } = pathsOf(process.env[NODE_FOLDER_VARIABLE]);
  const statements = FACTS.split(';\n').flatMap(statement => ['-c', statement]);
  const { file, args } = prepareProgram(instance, [
    ...PSQL,
    formatLocalConnection(instance, 2000),
    ...statements,
  ]);
  // A folder changes with each file that is created or replaced in it, such as a signal file or a decision of a person.
  const watched = [
    join(cibFolder, LIVE_FILE),
    attributeFolder,
    data,
    side,
    join(data, 'pg_wal/archive_status'),
    ...listTablespaceFolders(instance),
  ];
  return `set -e
stat -c '%i %z' ${quoteAll(watched)}
set -- $(stat -f -c '%a %S' ${quoteAll([data, join(data, 'pg_wal')])})
[ $(($1 * $2)) -ge ${FULL_DISK_BYTES} ]
[ $(($3 * $4)) -ge ${FULL_DISK_BYTES} ]
cd /
exec env -i PATH="$PATH" ${quoteAll([file, ...args])}
`;
}

/** After a full monitor that has left nothing to do. `status` is its result. */
export function allowIdleMonitors(context: Context, status: number): void {
  const { instance, run } = context;
  // These depend on the time.
  if (uptime() < (run.state?.leaving?.until ?? 0) || listUnarchived(instance).length > 0) return;
  run.write('look', formatLook(context));
  const inputs = process.env.MONITOR_INPUTS;
  if (!inputs) return;
  // The report of a stalled archiver should not be a minute late.
  const seconds = listReady(instance).length > 0 ? 10 : MAX_IDLE_SECONDS;
  run.write(
    'idle',
    `idle_status=${status} idle_until=${Math.floor(uptime()) + seconds} idle_inputs=${quoteForShell(inputs)}\n`,
  );
}
