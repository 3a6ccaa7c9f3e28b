/** The steps of a restore to a point in time on a host. The cluster runs no copy meanwhile. */

import { closeSync, existsSync, openSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { deleteDurably, readText } from '../agents/files.ts';
import { formatLsn, type Position } from '../core/replication/position.ts';
import { getLastLines } from '../system/last-lines.ts';
import { waitUntil } from '../system/wait-until.ts';
import { findRestoreCommand } from './archive-commands.ts';
import { listUnarchived, locateUnarchived } from './backlog.ts';
import { checkDataFolder } from './data-directory.ts';
import { getHistoryPath, listReady, listSegments, readControl } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { readConfigured, spawnAsServer } from './programs.ts';
import { query } from './queries.ts';
import { findNewTarget } from './recovery-targets.ts';
import { findPostmaster } from './server.ts';
import type { RecoveryEnd } from './setup-messages.ts';

/** The files that wait for the archiver, and the backlog of a former primary. */
export const listUnarchivedPaths = (instance: Instance): readonly string[] => [
  ...listReady(instance).map(name => join(instance.data, 'pg_wal', name)),
  ...listUnarchived(instance).flatMap(({ name }) => locateUnarchived(instance, name) ?? []),
];

const readAutoSettings = ({ data }: Instance): string => readText(join(data, 'postgresql.auto.conf')) ?? '';

export const disablesArchive = (instance: Instance): boolean =>
  [...readAutoSettings(instance).matchAll(/^\s*archive_mode\s*=\s*'?(\w+)/gm)].at(-1)?.[1] === 'off';

const ARCHIVE_PATIENCE_MS = 30_000;

/** The moment of the accident is usually in the present WAL file, and a stop does not wait for the archive. */
export async function archivePresentWal(instance: Instance): Promise<void> {
  query(instance, 'SELECT pg_switch_wal()');
  await waitUntil(() => listReady(instance).length === 0, ARCHIVE_PATIENCE_MS);
}

/** A restore as a standby has its target in the settings that the agent would override. */
export function needsRecovery(instance: Instance): boolean {
  const { data } = instance;
  const has = (name: string): boolean => existsSync(join(data, name));
  const hasTarget = /^\s*recovery_target(?:_lsn|_name|_time|_xid)?\s*=\s*'[^']/m.test(
    readAutoSettings(instance),
  );
  return (
    has('recovery.signal') || (has('standby.signal') && (hasTarget || findNewTarget(instance) !== undefined))
  );
}

const getLogPath = ({ side }: Instance): string => join(side, 'recovery.log');

/** The server logs only the files that it gets from the archive. */
const LOCAL_TIMELINE = 'pacemaker: the restored folder reaches timeline';

function findLocalTimeline(instance: Instance): number {
  const { position, segmentBytes } = readControl(instance);
  return Math.max(position.timeline.id, listSegments(instance, segmentBytes).at(-1)?.timeline ?? 0);
}

/** With the administrator's settings, and without clients. The server continues after the return, and promotes itself at its target. */
export async function beginRecovery(instance: Instance): Promise<void> {
  checkDataFolder(instance);
  // Left by the agent, it would win over recovery.signal, and the server would wait for more WAL for ever.
  if (existsSync(join(instance.data, 'recovery.signal')))
    deleteDurably(join(instance.data, 'standby.signal'));
  const settings = [
    '--recovery_target_action=promote',
    '--recovery_min_apply_delay=0',
    '--listen_addresses=',
    `--unix_socket_directories=${instance.side}`,
    // A hot standby refuses to run with a lower max_connections than its WAL has.
    '--hot_standby=off',
    // The result is read from the log.
    '--lc_messages=C',
    '--log_min_messages=warning',
    '--logging_collector=off',
    '--log_destination=stderr',
  ];
  // A standby that replays the archive has no settings from a backup tool.
  if (readConfigured(instance, 'restore_command') === '')
    settings.unshift(`--restore_command=${findRestoreCommand(instance)}`);
  const timeline = findLocalTimeline(instance);
  const log = openSync(getLogPath(instance), 'w', 0o600);
  writeSync(log, `${LOCAL_TIMELINE} ${timeline}\n`);
  const child = spawnAsServer(instance, ['postgres', '-D', instance.configuration, ...settings], {
    detached: true,
    stdio: ['ignore', log, log],
  });
  child.unref();
  closeSync(log);
  await waitUntil(() => child.exitCode !== null || findPostmaster(instance) !== undefined, 60_000);
}

export function readRecoveryError(instance: Instance): string {
  const text = readText(getLogPath(instance)) ?? '';
  return `${/(?:FATAL|PANIC): +(.*)/.exec(text)?.[1] ?? getLastLines(text)} (see ${getLogPath(instance)})`;
}

/** If the first file of a timeline is missing, PostgreSQL replays that of its parent, with the WAL that has diverged. */
function findStrayTimeline(log: string, { ancestors, timeline }: Position): number | undefined {
  const local = Number(new RegExp(`^${LOCAL_TIMELINE} (\\d+)`).exec(log)?.[1]);
  const reached = [...log.matchAll(/restored log file "([\dA-F]{8})[\dA-F]{16}"/g)].reduce(
    (highest, [, id = '']) => Math.max(highest, Number.parseInt(id, 16)),
    local,
  );
  return ancestors.some(({ id, begin }) => id > reached && begin < timeline.begin) ? reached : undefined;
}

/** The server takes a failed restore_command for the end of the archive. pgBackRest and the system print none of these for a missing file. */
const ARCHIVE_ERROR =
  /^.*(?:ERROR: \[\d+\]|Permission denied|Input\/output error|Stale file handle|Connection (?:refused|timed out)).*/m;

/** Nothing unless the recovery in the log has begun the timeline of these data. */
export function readRecoveryEnd(instance: Instance, position: Position): RecoveryEnd | undefined {
  const { timeline } = position;
  const path = getLogPath(instance);
  const text = readText(path) ?? '';
  if (!text.includes(`selected new timeline ID: ${timeline.id}\n`)) return undefined;
  const history = statSync(getHistoryPath(instance, timeline.id), { throwIfNoEntry: false });
  // A later recovery by hand can have chosen the same number.
  if (history === undefined || history.mtimeMs > statSync(path).mtimeMs) return undefined;
  const time = /last completed transaction was at log time (.*)/.exec(text)?.[1];
  const replayed = time === undefined ? 'no transaction' : `the transactions up to ${time}`;
  const isAtTarget = text.includes('recovery stopping ');
  const cause = isAtTarget ? 'has reached its target' : 'has got no further WAL';
  return {
    isAtTarget,
    archiveError: ARCHIVE_ERROR.exec(text)?.[0].trim(),
    strayTimeline: findStrayTimeline(text, position),
    text: `has replayed ${replayed}, and ${cause} at ${formatLsn(timeline.begin)} (see ${path})`,
  };
}
