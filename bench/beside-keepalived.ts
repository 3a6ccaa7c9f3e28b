/**
 * Compares the recipe `stateless` with keepalived on lab hosts, by the outcomes of a client. The two are measured in turn, each on new hosts.
 * It needs root. Without a fault, it measures all; `overload` counts the moves of the address in five minutes.
 *
 *   node bench/beside-keepalived.ts [--rounds 3] [--only keepalived|pacemaker-ts] [FAULT…]
 */
import { existsSync } from 'node:fs';
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { findObstacle, Hosts } from '../test/lab/hosts.ts';
import { PROXY_FILES, ProxySite } from '../test/lab/proxy-site.ts';
import { type AddressManager, MANAGERS } from './address-managers.ts';
import { FAULTS, type Harm, measureFault, measureOverload } from './address-workload.ts';
import { median } from './median.ts';

const OVERLOAD = 'overload';
/** The time that each request waits in the overload. */
const WAIT_SECONDS = 5;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '3' }, only: { type: 'string' } },
});

const rounds = Number(values.rounds);
if (!Number.isInteger(rounds) || rounds < 1) throw new Error('--rounds must be at least 1');

const managers = Object.entries(MANAGERS).filter(([name]) => name === (values.only ?? name));
if (managers.length === 0) throw new Error(`--only must be ${Object.keys(MANAGERS).join(' or ')}`);

const allNames = [...Object.keys(FAULTS), OVERLOAD];
const names = positionals.length === 0 ? allNames : positionals;
const unknown = names.find(name => !allNames.includes(name));
if (unknown !== undefined) throw new Error(`unknown fault ${unknown}; valid: ${allNames.join(', ')}`);

const missing = [...PROXY_FILES, '/usr/sbin/keepalived'].find(path => !existsSync(path));
const obstacle = findObstacle() ?? (missing && `${missing} is not installed`);
if (obstacle !== undefined) throw new Error(obstacle);

const formatSeconds = (milliseconds: number): string => `${(milliseconds / 1000).toFixed(1)} s`;

/** Refusals and a doubled address should never occur, so they show their worst round. */
function formatHarms(harms: readonly Harm[]): string {
  const list = (field: keyof Harm): readonly number[] => harms.map(harm => harm[field]);
  return [
    `gap ${formatSeconds(median(list('gapMs')))} (at most ${formatSeconds(Math.max(...list('gapMs')))})`,
    `failed ${median(list('failed'))}`,
    `refused at most ${Math.max(...list('refused'))}`,
    `doubled at most ${formatSeconds(Math.max(...list('doubledMs')))}`,
  ].join(', ');
}

async function measure(site: ProxySite, managerName: string, manager: AddressManager): Promise<void> {
  const print = (title: string, result: string): void =>
    console.log(`${managerName.padEnd(14)}${title.padEnd(16)}${result}; load ${loadavg()[0]?.toFixed(1)}`);

  await site.installProxies();
  await manager.setUp(site);
  await site.startClient();

  for (const [name, fault] of Object.entries(FAULTS).filter(([name]) => names.includes(name))) {
    const harms: Harm[] = [];
    while (harms.length < rounds) harms.push(await measureFault(site, manager, fault, harms.length / rounds));
    print(name, formatHarms(harms));
  }

  if (names.includes(OVERLOAD)) {
    const { moves, waitMs } = await measureOverload(site, manager, WAIT_SECONDS);
    print(OVERLOAD, `${moves} moves, median answer after ${formatSeconds(waitMs)}`);
  }

  await manager.waitUntilWhole(site);
}

for (const [name, manager] of managers) {
  const site = new ProxySite(await Hosts.start(3));
  try {
    await measure(site, name, manager);
  } catch (error) {
    console.error(site.hosts.saveLogs());
    throw error;
  } finally {
    site.stopWatching();
    await site.hosts.stop();
  }
}
