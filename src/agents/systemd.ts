/** Reads and disables units of systemd, for the set-ups of all databases. */
import { spawnSync } from 'node:child_process';
import { getLastLines } from '../system/last-lines.ts';
import {
  listQueryWords,
  parseUnitProperties,
  type UnitProperties,
} from '../system/systemd/unit-properties.ts';
import { runAsRoot } from './account.ts';
import type { Starter } from './starter.ts';

export const runSystemctl = (...words: readonly string[]) =>
  runAsRoot(() => spawnSync('systemctl', words, { encoding: 'utf8', timeout: 300_000, maxBuffer: 2 ** 26 }));

/** A host without systemd has no units. */
export function readUnits(names: readonly string[]): readonly UnitProperties[] {
  const replies = [...new Set(names)].map(name =>
    runAsRoot(() => spawnSync('busctl', listQueryWords(name), { encoding: 'utf8', timeout: 30_000 })),
  );
  const units = replies.map(({ stdout }) => parseUnitProperties(stdout ?? '')).filter(unit => unit.has('Id'));
  const [first] = replies;
  // An unseen unit could start a second primary.
  if (first !== undefined && units.length === 0 && runSystemctl('list-units', '--no-legend').stdout)
    throw new Error(
      `cannot read the units of systemd: ${first.error?.message ?? getLastLines(first.stderr)}`,
    );
  return units;
}

/** A generator enables rc.local at each boot. Debian's does so for the servers with `auto` in start.conf, which has its own check. */
export const isEnabled = (unit: UnitProperties): boolean =>
  unit.getText('UnitFileState') === 'enabled' ||
  (unit.getText('UnitFileState') === 'enabled-runtime' && !unit.getText('Id').startsWith('postgresql@'));

/** The enabled services that start this unit. */
function listDependents(unit: UnitProperties): readonly string[] {
  const names = ['WantedBy', 'RequiredBy', 'BoundBy'].flatMap(key => unit.list(key));
  const services = readUnits(names.filter(name => name.endsWith('.service')));
  return services.filter(isEnabled).map(service => service.getText('Id'));
}

/** Those of these units that the host has, each once. */
export function listNamedStarters(names: readonly string[]): readonly Starter[] {
  const loaded = readUnits(names).filter(unit => unit.getText('LoadState') === 'loaded');
  const own = new Map(loaded.map(unit => [unit.getText('Id'), unit]));
  return [...own].map(([name, unit]) => ({
    name,
    isOwn: true,
    isEnabled: isEnabled(unit),
    dependents: listDependents(unit).filter(other => !own.has(other)),
  }));
}

/** Also stops them. */
export function disableUnits(names: readonly string[]): void {
  if (names.length === 0) return;
  const { status, stderr, error } = runSystemctl('disable', '--now', ...names);
  if (status !== 0)
    throw new Error(`cannot disable ${names.join(', ')}: ${error?.message ?? getLastLines(stderr)}`);
}
