/** The units of systemd that start a copy. With one of them, a fenced primary would boot writable beside its successor. */

import { join } from 'node:path';
import { runAsRoot } from '../agents/account.ts';
import { listFolder, readText, writeDurably } from '../agents/files.ts';
import type { Starter } from '../agents/starter.ts';
import { disableUnits, isEnabled, readUnits, runSystemctl } from '../agents/systemd.ts';
import { AGENT } from '../core/postgresql/attributes.ts';
import { readProcessFile } from '../system/process-table.ts';
import type { UnitProperties } from '../system/systemd/unit-properties.ts';
import type { Variables } from './environment.ts';
import type { Instance } from './instance.ts';
import { findPostmaster } from './server.ts';
import { expandHome, namesCopy, readSmallFile, STARTS_SERVER } from './start-commands.ts';
import { PULLING, selectPossibleStarters } from './unit-search.ts';

const OF_DISTRIBUTION = /^postgresql(?:-?\d+)?(?:@.+)?\.service$/;

/** Each enabled service is loaded. Of the others, only those of PostgreSQL and of the administrator count: all would take seconds. */
function listServices(): readonly string[] {
  // A host without systemd has no units.
  const list = (...words: readonly string[]): string =>
    runSystemctl(...words, '--plain', '--no-legend').stdout ?? '';
  const lines = [
    list('list-units', '--all', '--type=service'),
    list('list-unit-files', 'postgresql*'),
    ...listFolder('/etc/systemd/system'),
  ];
  return lines.join('\n').match(/^\S*[^@\s]\.service(?!\S)/gm) ?? [];
}

const parseAssignments = (words: readonly string[]): Variables =>
  Object.fromEntries(words.filter(word => word.includes('=')).map(word => word.split(/=(.*)/s)));

function readUnitVariables(unit: UnitProperties): Variables {
  const user = unit.getText('User');
  return {
    ...(user !== '' && { USER: user, HOME: expandHome(`~${user}`) }),
    ...unit.getVariables(unit.listEnvironmentFiles().map(({ path }) => readSmallFile(path))),
  };
}

/** A backup or an exporter names the data, too. So the unit must also start a server. */
function startsData(instance: Instance, unit: UnitProperties): boolean {
  const command = unit
    .listCommands('ExecStart')
    .map(({ program, words }) => [program, ...words.slice(1)].join(' '))
    .join('\n');
  if (!OF_DISTRIBUTION.test(unit.getText('Id')) && !STARTS_SERVER.test(command)) return false;
  return namesCopy(instance, command, Object.values(readUnitVariables(unit)));
}

/** The units that the set-up has disabled. Nothing but its main process may have shown what one of them starts. */
const getNotePath = ({ side }: Instance): string => join(side, 'units');
const readDisabled = (instance: Instance): readonly string[] =>
  readText(getNotePath(instance))?.match(/\S+/g) ?? [];

export function listStarters(instance: Instance): readonly Starter[] {
  const debianUnits = instance.debianName === undefined ? [] : [`postgresql@${instance.debianName}.service`];
  const postmaster = findPostmaster(instance);
  const disabled = readDisabled(instance);
  const names = [...new Set([...listServices(), ...debianUnits])];
  const units = readUnits(selectPossibleStarters(names, { pid: postmaster?.pid, known: disabled }));
  // Debian's postgresql.service follows start.conf.
  const enabled = units.filter(unit => isEnabled(unit) && unit.getText('Id') !== 'postgresql.service');
  const starters = units.flatMap(unit => {
    const name = unit.getText('Id');
    if (unit.getText('UnitFileState') === 'masked' && unit.getText('MainPID') === '0') return [];
    // The control group of the server proves nothing: it can be that of ssh or cron.
    const isMain = Number(unit.getText('MainPID')) === postmaster?.pid;
    const isKnown = isMain || startsData(instance, unit);
    if (!isKnown && !disabled.includes(name)) return [];
    const dependents = enabled
      .filter(other => PULLING.some(key => other.list(key).includes(name)))
      .map(other => other.getText('Id'));
    const isIdleServer = isKnown && OF_DISTRIBUTION.test(name) && unit.getText('MainPID') === '0';
    return { name, isOwn: isMain || isIdleServer, isEnabled: isEnabled(unit), dependents };
  });
  // An alias shows its unit once more.
  return [...new Map(starters.map(starter => [starter.name, starter])).values()];
}

/** The variables of the running server, or those that its unit would give it. */
export function findVariables(instance: Instance, starters: readonly Starter[]): Variables {
  const postmaster = findPostmaster(instance);
  const text = postmaster && runAsRoot(() => readProcessFile(postmaster.pid, 'environ'));
  const running = text ? parseAssignments(text.split('\0')) : undefined;
  // A server that the agent has started has inherited the variables of the cluster.
  if (running !== undefined && running.OCF_RESOURCE_TYPE !== AGENT.type) return running;
  const units = readUnits(starters.map(({ name }) => name)).filter(unit => startsData(instance, unit));
  return Object.assign({}, ...units.map(readUnitVariables));
}

/** Disables the server's own units, and stops them. */
export function disableOwnUnits(instance: Instance, starters: readonly Starter[]): void {
  const names = starters.filter(({ isOwn }) => isOwn).map(({ name }) => name);
  if (instance.debianName !== undefined)
    writeDurably(
      join(instance.configuration, 'start.conf'),
      '# The cluster starts this server.\nmanual\n',
      0o644,
    );
  if (names.length === 0) return;
  writeDurably(getNotePath(instance), `${[...new Set([...readDisabled(instance), ...names])].join('\n')}\n`);
  disableUnits(names);
}
