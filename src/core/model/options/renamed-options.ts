/** Options with several names, such as `fencing-enabled` and `stonith-enabled`. The newest name that is set anywhere is in effect. */
import { parseBoolean } from '../boolean.ts';
import { parseDuration, parseInterval } from '../interval.ts';
import { parseScore } from '../score.ts';
import type { OptionDefinition } from './definition.ts';
import { findOption, OPTIONS, type Settings } from './registry.ts';

const SCOPES: ReadonlyMap<string, 'cluster' | 'resource'> = new Map([
  ['cluster_property_set', 'cluster'],
  ['meta_attributes', 'resource'],
]);

/** All names of a value in a set with this element name; the one that takes precedence comes first. */
export function listOptionNames(setName: string, name: string): readonly string[] {
  const scope = SCOPES.get(setName);
  const option = scope && findOption(scope, name);
  return option === undefined ? [name] : [option.name, ...(option.aliases ?? [])];
}

export interface Disagreement {
  readonly used: readonly [name: string, value: string];
  readonly ignored: readonly [name: string, value: string];
}

const RENAMED = {
  cluster: OPTIONS.cluster.filter(({ aliases }) => aliases !== undefined),
  resource: OPTIONS.resource.filter(({ aliases }) => aliases !== undefined),
};

/** The entries that have no effect, because a newer name has another value. */
export const listDisagreements = (
  scope: 'cluster' | 'resource',
  settings: Settings,
): readonly Disagreement[] =>
  RENAMED[scope].flatMap(option => {
    const [used, ...others] = [option.name, ...(option.aliases ?? [])]
      .filter(name => settings.has(name))
      .map(name => [name, settings.get(name) ?? ''] as const);
    if (used === undefined) return [];
    return others
      .filter(([, value]) => readMeaning(option, value) !== readMeaning(option, used[1]))
      .map(ignored => ({ used, ignored }));
  });

function readMeaning({ type }: OptionDefinition, value: string): string | number | boolean | undefined {
  if (type === 'boolean') return parseBoolean(value);
  if (type === 'duration' || type === 'timeout') return parseInterval(value) ?? parseDuration(value);
  return type === 'choice' ? value.toLowerCase() : (parseScore(value) ?? value);
}
