/**
 * The settings of PostgreSQL for all nodes: meta attributes of the primitive, such as `setting-work_mem`.
 * No digest of an operation has a meta attribute, so a change restarts nothing.
 */
import type { SettingsReport } from '../replication/settings-report.ts';
import { attribute, childrenNamed, type XmlElement } from '../xml/element.ts';

export const SETTING_PREFIX = 'setting-';

/** The values by their names, which are in lower case and sorted. */
export type ClusterSettings = Readonly<Record<string, string>>;

export function readClusterSettings(primitive: XmlElement): ClusterSettings {
  const pairs = childrenNamed(primitive, 'meta_attributes')
    .flatMap(set => childrenNamed(set, 'nvpair'))
    .map(pair => ({ name: attribute(pair, 'name') ?? '', value: attribute(pair, 'value') ?? '' }))
    .filter(({ name }) => name.startsWith(SETTING_PREFIX))
    .map(({ name, value }) => [name.slice(SETTING_PREFIX.length).toLowerCase(), value] as const);
  return Object.fromEntries(pairs.toSorted(([left], [right]) => (left < right ? -1 : 1)));
}

/** The agent sets these by the role of its copy, or finds its files by them. */
const OWN_NAMES =
  /^(?:synchronous_standby_names|synchronized_standby_slots|sync_replication_slots|primary_conninfo|primary_slot_name|hot_standby|wal_log_hints|restart_after_crash|restore_command|recovery_target\w*|data_directory|config_file)$/;

/** The reason for which no server needs to be asked. */
export function findNameProblem(name: string): string | undefined {
  const isWellFormed = /^[a-z_]\w*(?:\.[a-z_]\w*)?$/.test(name);
  const isIncludeDirective = /^include(?:_dir|_if_exists)?$/.test(name);
  if (!isWellFormed || isIncludeDirective) return `"${name}" is no name of a setting`;

  return OWN_NAMES.test(name) ? `${name} belongs to the agent` : undefined;
}

/** A setting that only one of the two has differs, too: its deletion can prevent a start. */
export const listDifferentNames = (left: ClusterSettings, right: ClusterSettings): readonly string[] =>
  Object.keys({ ...left, ...right })
    .filter(name => left[name] !== right[name])
    .toSorted();

/** Why the copy does not use the settings. */
export function findRefusal({ refusal, effect }: SettingsReport): string | undefined {
  const { rejected = [] } = effect ?? {};
  if (rejected.length === 0) return refusal;
  return `the server rejects the value of ${rejected.join(', ')}; its log has the reason`;
}
