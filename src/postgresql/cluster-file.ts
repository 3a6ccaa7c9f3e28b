/**
 * Writes the settings of the CIB to conf.d/cluster.conf. Any tool can change them, so each node tests them first: with one unknown
 * name in its files, a primary ignores each later reload, and its commits wait for a lost standby.
 *
 * The undo of a setting needs no login and no running server.
 */
import { createHash } from 'node:crypto';
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { deleteDurably, readText, writeDurably } from '../agents/files.ts';
import { describeError } from '../core/base/failure.ts';
import { type ClusterSettings, findNameProblem, findRefusal } from '../core/postgresql/cluster-settings.ts';
import type { SettingsReport } from '../core/replication/settings-report.ts';
import type { Context } from './context.ts';
import { hasUsableData, readControl } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { log, logDecision } from './log.ts';
import { readConfigured, runProgram } from './programs.ts';
import { query } from './queries.ts';
import { findPostmaster, reloadServer } from './server.ts';
import { listLoweredLimits } from './settings-audit.ts';
import { formatSettings, readSettingsFile, unlessUnreadable } from './settings-file.ts';
import { findUntried, recordStart } from './settings-trial.ts';
import { checkSlots, SLOT_DEFAULTS } from './slot-settings.ts';

const HEADER = '# The cluster writes this file. Change it with "crm service set".\n';

/** A missing library or line can be added meanwhile. */
const RETRY_SECONDS = 10;

/** A wrong one refuses each login of a client, and `postgres -C` does not load it. */
const SESSION_LIBRARIES = ['session_preload_libraries', 'local_preload_libraries'];

const locateFile = ({ configuration }: Instance): string => join(configuration, 'conf.d/cluster.conf');

export const identifySettings = (settings: ClusterSettings): string =>
  createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16);

/** The settings that a cluster has written. The file outlasts the removal of its resource, and an upgrade copies it to the new version. */
export function readClusterFile(instance: Instance): ClusterSettings {
  const path = locateFile(instance);
  const isOfCluster = unlessUnreadable(() => readText(path))?.startsWith(HEADER);
  return isOfCluster ? Object.fromEntries(readSettingsFile(path)) : {};
}

function checkPlace(instance: Instance): void {
  const path = locateFile(instance);
  if (readText(path)?.startsWith(HEADER) === false)
    throw new Error(`${path} is not a file of the cluster: rename it`);

  const main = join(instance.configuration, 'postgresql.conf');
  const included = new Set<string>();
  readSettingsFile(main, included);
  if (!included.has(dirname(path)))
    throw new Error(
      `no line reads ${dirname(path)}: create that folder, and end ${main} with include_dir = 'conf.d'`,
    );
}

/** Tests them alone, so that no error in another file prevents an undo. */
function checkValues({ instance, run }: Context, settings: ClusterSettings): void {
  const [problem] = Object.keys(settings).flatMap(name => findNameProblem(name) ?? []);
  if (problem !== undefined) throw new Error(problem);

  run.write('candidate.conf', formatSettings(settings));
  const option = `--config_file=${join(run.path, 'candidate.conf')}`;
  try {
    runProgram(instance, ['postgres', '-C', 'port', '-D', instance.configuration, option]);
  } catch (error) {
    // Only the last two lines are left, and a hint then takes the place of the one with the name.
    const text = describeError(error);
    throw new Error(/(?:LOG|HINT): +(.*?)(?: in file "|; \d{4}-|$)/.exec(text)?.[1] ?? text);
  } finally {
    run.delete('candidate.conf');
  }
}

/** The values of the slots' settings that the change deletes: those of the other files, or the defaults. */
function readFallbacks(instance: Instance, wanted: ClusterSettings): ClusterSettings {
  const written = readClusterFile(instance);
  const deleted = Object.keys(SLOT_DEFAULTS).filter(name => name in written && !(name in wanted));
  if (deleted.length === 0) return {};

  const others = [
    ...Object.entries(SLOT_DEFAULTS),
    ...readSettingsFile(join(instance.configuration, 'postgresql.conf'), new Set([locateFile(instance)])),
    ...readSettingsFile(join(instance.data, 'postgresql.auto.conf')),
  ].map(([name, value]) => [name.toLowerCase(), value] as const);
  return Object.fromEntries(others.filter(([name]) => deleted.includes(name)));
}

/** Returns the settings to write now. Only a running server can test a library for sessions, so until then the former one stays. */
function checkLibraries({ instance }: Context, wanted: ClusterSettings): ClusterSettings {
  const written = Object.fromEntries(readSettingsFile(locateFile(instance)));
  const changed = SESSION_LIBRARIES.filter(name => wanted[name] && wanted[name] !== written[name]);
  if (changed.length > 0 && !findPostmaster(instance)?.isReady)
    return { ...wanted, ...Object.fromEntries(changed.map(name => [name, written[name] ?? ''])) };

  for (const name of changed)
    for (const entry of wanted[name]?.split(',') ?? []) {
      const library = entry.trim().replace(/^"(.*)"$/, '$1');
      const path =
        name === 'local_preload_libraries' && !library.includes('/') ? `$libdir/plugins/${library}` : library;
      query(instance, `LOAD E'${path.replace(/['\\]/g, '$&$&')}';`);
    }
  return wanted;
}

/** Returns whether the file has all the settings. Throws the reason of a refusal. */
function writeFile(context: Context, wanted: ClusterSettings): boolean {
  const { instance } = context;
  const path = locateFile(instance);
  const present = readText(path);
  checkSlots(instance, { ...readFallbacks(instance, wanted), ...wanted });
  if (Object.keys(wanted).length === 0) {
    if (present?.startsWith(HEADER)) deleteDurably(path);
    return true;
  }

  checkPlace(instance);
  checkValues(context, wanted);
  const settings = checkLibraries(context, wanted);
  const text = `${HEADER}${formatSettings(settings)}`;
  if (text !== present) writeDurably(path, text, 0o640);
  return settings === wanted;
}

function hasFile(instance: Instance, wanted: ClusterSettings): boolean {
  const present = readText(locateFile(instance));
  return Object.keys(wanted).length === 0
    ? !present?.startsWith(HEADER)
    : present === `${HEADER}${formatSettings(wanted)}`;
}

/** Runs before each start of a server, and in each monitor before its login. */
export async function applyClusterSettings(context: Context): Promise<void> {
  const { instance, run, cluster } = context;
  // A new copy needs an empty folder.
  if (!hasUsableData(instance)) return;
  // The file outlasts the removal of the resource.
  const wanted = await cluster.readSettings();
  if (wanted === undefined) return;

  recordStart(context, locateFile(instance), () => readClusterFile(instance));
  const digest = identifySettings(wanted);
  const last = run.state?.settings;
  if (
    last?.digest === digest &&
    (last.refusal === undefined ? hasFile(instance, wanted) : uptime() < last.until)
  )
    return;

  const isUnused = last === undefined && Object.keys(wanted).length === 0 && hasFile(instance, wanted);
  if (isUnused) return;

  const until = uptime() + RETRY_SECONDS;
  try {
    if (!writeFile(context, wanted)) return;
    reloadServer(instance);
    run.update({ settings: { digest, until } });
    log(instance, `the settings of the cluster are in ${locateFile(instance)}`);
  } catch (error) {
    const refusal = describeError(error);
    run.update({ settings: { digest, until, refusal } });
    logDecision(context, 'the settings of the cluster are refused', refusal);
  }
}

/** A read of `pg_file_settings` updates `pending_restart` in its session. That flag outlasts a line that was added and deleted again. */
const READ_EFFECT = `SELECT coalesce(jsonb_object_agg(lower(own.name), later.sourcefile ORDER BY later.seqno), '{}')
  FROM pg_file_settings own JOIN pg_file_settings later ON lower(later.name) = lower(own.name) AND later.seqno > own.seqno
  WHERE own.sourcefile LIKE '%/conf.d/cluster.conf' AND later.setting <> own.setting;
SELECT coalesce(jsonb_agg(name), '[]') FROM pg_settings WHERE pending_restart AND source NOT IN ('command line', 'override')
  AND (source = 'configuration file' OR lower(name) IN (SELECT lower(name) FROM pg_file_settings));
SELECT coalesce(jsonb_agg(lower(name)), '[]') FROM pg_file_settings
  WHERE sourcefile LIKE '%/conf.d/cluster.conf' AND error IS NOT NULL
  AND lower(name) NOT IN (SELECT lower(name) FROM pg_settings WHERE pending_restart);
SELECT jsonb_agg(lower(name)) FROM pg_settings WHERE context = 'user';`;

/** Asks a running server once, and again while a setting has no effect or is untried. */
export async function inspectClusterSettings(context: Context): Promise<void> {
  const { instance, run } = context;
  const last = run.state?.settings;
  if (last === undefined || last.refusal !== undefined || !findPostmaster(instance)?.isReady) return;

  // A command waits for the end of a trial, so an untried setting has no pause.
  const { effect, until, digest } = last;
  if (effect?.untried?.length === 0) {
    const { awaitsRestart, overridden, rejected = [] } = effect;
    const isComplete = [...awaitsRestart, ...Object.keys(overridden), ...rejected].length === 0;
    if (isComplete || uptime() < until) return;
  }

  const [overridden, pending, rejected, ofUsers] = query(instance, READ_EFFECT)
    .trim()
    .split('\n')
    .map(line => JSON.parse(line));
  const read = (name: string): string => readConfigured(instance, name);
  const lowered = unlessUnreadable(() => listLoweredLimits(read, readControl(instance).limits)) ?? [];
  const awaitsRestart = pending.filter((name: string) => !lowered.includes(name));
  const harmless = [...ofUsers, ...Object.keys(overridden)];
  const trial = await findUntried(context, { settings: readClusterFile(instance), digest, harmless });
  run.update({
    settings: {
      ...last,
      until: uptime() + RETRY_SECONDS,
      effect: { awaitsRestart, overridden, lowered, rejected, ...trial },
    },
    untriedSettings: trial.untried?.join(', ') || undefined,
  });
}

/** The values of the attributes from which the health warns. */
export function describeClusterSettings({ run }: Context) {
  const { settings, untriedSettings } = run.state ?? {};
  return { refusedSettings: settings && findRefusal(settings), untriedSettings };
}

export function reportClusterSettings({ run }: Context): SettingsReport | undefined {
  const { settings } = run.state ?? {};
  return settings && { digest: settings.digest, refusal: settings.refusal, effect: settings.effect };
}
