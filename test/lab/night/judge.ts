/** Judges a fault of the night by the clients, the kernels and the fence devices. Only the list of nodes is the cluster's own. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import type { Service } from '../matrix/services.ts';
import type { Site } from '../matrix/site.ts';
import { loseHost, type NightFault, succeedsOnAnyNode } from './faults.ts';
import { DATABASE, NODES, SERVICES } from './services.ts';

export interface Verdict {
  /** Why a person was needed. */
  needs: string[];
  /** Damage that no person could have repaired. */
  harms: string[];
  /** From the end of the cause to the end of the last outage. */
  returnSeconds: number;
  fencings: number;
}

const FIRST_PAUSE_MS = 10_000;
const LONGEST_PAUSE_MS = 300_000;
/** For a boot, the probes and the starts. */
const START_MS = 45_000;
const STEADY_MS = 5000;
const OUTAGE_MS = 3000;

async function listMissing(site: Site, since: number, proof?: string): Promise<string[]> {
  const isDown = (service: Service) => site.measureGap(service, Date.now() - STEADY_MS) > OUTAGE_MS;
  const isUnwatched = (node: string) =>
    statSync(join(site.hosts.sharedFolder, `${node}.monitored`)).mtimeMs < since;
  const missing = [
    ...SERVICES.filter(isDown).map(({ id }) => `${id} is down`),
    ...NODES.filter(isUnwatched).map(node => `fence-${node} is stopped`),
  ];
  if (missing.length > 0) return missing;
  if (
    !(await site.hosts.succeeds('node1', `timeout 20 crm_mon -1 | grep -qF 'Online: [ ${NODES.join(' ')} ]'`))
  )
    return ['a node is offline'];
  return proof === undefined || (await succeedsOnAnyNode(site, proof)) ? [] : [`"${proof}" fails`];
}

/** Returns the problems that remain at the limit. */
async function awaitHealing(site: Site, limitMs: number, proof?: string): Promise<string[]> {
  const since = Date.now();
  await wait(STEADY_MS);
  for (; ; await wait(2000)) {
    const missing = await listMissing(site, since, proof);
    if (missing.length === 0 || Date.now() > since + limitMs + STEADY_MS) return missing;
  }
}

function measureReturn(site: Site, since: number): number {
  const returns = SERVICES.flatMap(service =>
    site
      .readAnswers(service)
      .filter(({ time }, i, answers) => i > 0 && time - answers[i - 1].time > OUTAGE_MS),
  );
  return Math.max(0, ...returns.map(({ time }) => time - since)) / 1000;
}

async function identifyProcesses(site: Site, { sign }: Service): Promise<string> {
  const pids = NODES.map(node => site.hosts.execute(node, `pgrep -ox ${sign}`).catch(() => ''));
  return (await Promise.all(pids)).join();
}

/** Cuts the power of each host that has one of the services. */
async function testRedundancy(site: Site, services: readonly Service[]): Promise<string[]> {
  for (const node of new Set(services.flatMap(service => site.listNodes(service)))) {
    const harm = await loseHost(site, node);
    const missing = harm === undefined ? await awaitHealing(site, 2 * START_MS) : [harm];
    if (missing.length > 0) return missing.map(text => `${text} after the next loss of a host`);
  }
  return [];
}

async function cleanUp(site: Site): Promise<void> {
  await site.hosts.control('boot', ...NODES);
  await Promise.all(NODES.map(node => site.hosts.succeeds(node, 'systemctl start pacemaker')));
  let missing: string[] = [];
  // A cleanup leaves out a node that is still joining.
  for (let attempt = 0; attempt < 4; attempt += 1) {
    await waitUntil(
      'a node accepts the cleanup',
      () => succeedsOnAnyNode(site, 'timeout 60 crm_resource --cleanup'),
      LONGEST_PAUSE_MS,
    );
    missing = await awaitHealing(site, START_MS);
    if (missing.length === 0) return;
  }
  throw new Error(`after a cleanup, ${missing.join(', ')}`);
}

/** Where a person is needed, it cleans up, so that the next fault meets a whole cluster. */
export async function judgeFault(
  site: Site,
  { run, victims, maxFencings = 0, proof }: NightFault,
): Promise<Verdict> {
  const bystanders = SERVICES.filter(service => victims?.includes(service) === false);
  const identifyBystanders = () => Promise.all(bystanders.map(service => identifyProcesses(site, service)));
  const before = await identifyBystanders();
  const earlierFencings = site.hosts.readFencedHosts().length;
  const start = Date.now();
  const need = await run(site);
  const end = Date.now();
  // A pause that doubles is as long as all earlier ones together, plus the first.
  const pauseMs = Math.min(end - start + FIRST_PAUSE_MS, LONGEST_PAUSE_MS);
  const needs = need === undefined ? await awaitHealing(site, pauseMs + START_MS, proof) : [need];
  const returnSeconds = measureReturn(site, end);
  const fencings = site.hosts.readFencedHosts().length - earlierFencings;
  if (fencings > maxFencings) needs.push('too many fencings');
  const after = await identifyBystanders();
  if (needs.length === 0) needs.push(...(await testRedundancy(site, victims ?? [])));
  if (needs.length > 0) await cleanUp(site);

  const lostWrites = await site.countLostWrites(DATABASE, 0);
  const harms = [
    ...bystanders.filter((_, i) => before[i] !== after[i]).map(({ id }) => `${id} was interrupted`),
    ...[...SERVICES, { sign: 'address' }, { sign: '/srv/mariadb' }]
      .filter(part => site.hasSecondCopy(part, start))
      .map(({ sign }) => `two copies of ${sign}`),
    ...(lostWrites > 0 ? [`${lostWrites} writes are lost`] : []),
  ];
  return { needs, harms, returnSeconds, fencings };
}

export const describeVerdict = ({ needs, harms, returnSeconds, fencings }: Verdict): string =>
  [
    needs.length > 0 ? `NEEDS A PERSON (${needs.join(', ')})` : `back after ${returnSeconds.toFixed(0)} s`,
    `fencings: ${fencings}`,
    ...harms,
  ].join('; ');
