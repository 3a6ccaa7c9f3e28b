/**
 * Reads many of the administrator's settings, for a look that changes no file. `postgres -C` prints only one, and each run takes 30 ms.
 * Most settings are in no file, so one query of the running server has their values.
 */
import { join } from 'node:path';
import type { Instance } from './instance.ts';
import { readConfigured } from './programs.ts';
import { query } from './queries.ts';
import { unlessUnreadable } from './settings-file.ts';

/** Returns the same as `readConfigured`, and also throws for a file that the server would refuse. */
export type SettingsReader = (name: string) => string;

/** A hung server must not use up the time of the health. */
const TIMEOUT_MS = 2000;

/** `pg_file_settings` parses the files as they are now. After an error, it can lack lines. */
const READ_DEFAULTS = `WITH lines AS (SELECT * FROM pg_file_settings) SELECT json_build_object(
  'files', ARRAY(SELECT DISTINCT sourcefile FROM lines),
  'hasError', EXISTS (SELECT FROM lines WHERE error IS NOT NULL),
  'values', (SELECT json_object_agg(name, boot_val) FROM pg_settings WHERE boot_val IS NOT NULL
    AND source <> 'override' AND NOT EXISTS (SELECT FROM lines WHERE lower(lines.name) = lower(pg_settings.name))))`;

interface Defaults {
  readonly files: readonly string[];
  readonly hasError: boolean;
  readonly values: Readonly<Record<string, string>>;
}

/** The built-in values of the settings that no file has. Empty if the server cannot show them. */
function queryDefaults(instance: Instance): Defaults['values'] {
  const defaults = unlessUnreadable((): Defaults => JSON.parse(query(instance, READ_DEFAULTS, TIMEOUT_MS)));
  // A server that a person has started can have other files.
  const readsOurFiles = defaults?.files.includes(join(instance.configuration, 'postgresql.conf'));
  return readsOurFiles && defaults?.hasError === false ? defaults.values : {};
}

export function createSettingsReader(instance: Instance): SettingsReader {
  let values: Map<string, string> | undefined;
  return name => {
    values ??= new Map(Object.entries(queryDefaults(instance)));
    return values.getOrInsertComputed(name, () => readConfigured(instance, name));
  };
}
