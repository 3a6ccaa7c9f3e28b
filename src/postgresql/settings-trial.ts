/**
 * A setting is *untried* until a server has started with it. A reload proves nothing: it only logs a key that the server cannot read, and
 * accepts a `max_wal_size` that is too small for a start. After the next power cut, no copy would start.
 *
 * Each copy records the settings of its own start, and adds those with which a peer has started. So the primary needs no restart.
 */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { isCommandLine } from '../core/model/command-lines.ts';
import { hideValue } from '../core/model/secrets.ts';
import { type ClusterSettings, listDifferentNames } from '../core/postgresql/cluster-settings.ts';
import type { SettingsReport } from '../core/replication/settings-report.ts';
import type { Context } from './context.ts';
import { findPostmaster } from './server.ts';

type Trial = Pick<NonNullable<SettingsReport['effect']>, 'untried' | 'lastTried'>;

const DIGEST_MARK = 'sha256:';

const isSecretSetting = (name: string, value: string): boolean =>
  isCommandLine(name) || hideValue(name, value) !== value;

/** Each user can read the run folder, so it gets only the digest of a secret. */
const conceal = (settings: ClusterSettings): ClusterSettings =>
  Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      name,
      isSecretSetting(name, value)
        ? `${DIGEST_MARK}${createHash('sha256').update(value).digest('hex')}`
        : value,
    ]),
  );

const readChangeTime = (path: string): number => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Must run before each change of the file at `path`. `readFile` returns its settings. */
export function recordStart({ instance, run }: Context, path: string, readFile: () => ClusterSettings): void {
  const pid = findPostmaster(instance)?.pid;
  if (pid === undefined || run.state?.tried?.pid === pid) return;

  // A server writes this file at its start. One that ran before an upgrade, or in a maintenance, can be older than its settings.
  const startMs = readChangeTime(join(instance.data, 'postmaster.opts'));
  const isOfStart = readChangeTime(path) <= startMs;
  if (!isOfStart && !findPostmaster(instance)?.isReady) return;
  run.update({ tried: { pid, values: isOfStart ? conceal(readFile()) : undefined } });
}

/** A peer whose own files override the value has not started with it. */
const hasTried = ({ effect }: SettingsReport, name: string): boolean =>
  effect?.untried?.includes(name) === false && !Object.hasOwn(effect.overridden, name);

interface Question {
  /** The settings in the file, and their digest. */
  readonly settings: ClusterSettings;
  readonly digest: string;
  /** These settings cannot prevent a start of this copy. */
  readonly harmless: readonly string[];
}

export async function findUntried(
  { run, cluster }: Context,
  { settings, digest, harmless }: Question,
): Promise<Trial> {
  const { tried } = run.state ?? {};
  const present = conceal(settings);
  const changed = listDifferentNames(tried?.values ?? {}, present).filter(name => !harmless.includes(name));
  if (tried === undefined || changed.length === 0) return { untried: changed };

  const { peers } = await cluster.read();
  const reports = peers.flatMap(peer => (peer.settings?.digest === digest ? peer.settings : []));
  const untried = changed.filter(name => !reports.some(report => hasTried(report, name)));
  // The proof must outlast the stop of that peer.
  if (untried.length === 0) run.update({ tried: { ...tried, values: present } });

  const { values } = tried;
  const known = values === undefined ? [] : untried.filter(name => !values[name]?.startsWith(DIGEST_MARK));
  return { untried, lastTried: Object.fromEntries(known.map(name => [name, values?.[name] ?? null])) };
}
