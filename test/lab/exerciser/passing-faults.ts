/** Faults that end by themselves, for a cluster with `self-heal=true`. Nobody cleans up after them. */
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import type { FaultKind, Target } from './fault.ts';
import { AGENT_PATH, readActiveServices } from './services.ts';

/** Shorter than the first pause before a retry, and longer. */
const DURATIONS_MS = [2000, 15_000];
const HEALING_MS = 360_000;

/** The agents fail while such a file exists. Returns the function that ends the fault. */
function createDefect(folder: string, name: string): () => void {
  writeFileSync(join(folder, name), '');
  return () => rmSync(join(folder, name));
}

/** Kills the holder of a lock, and returns when the cluster has failed to replace it. */
async function breakService({ hosts, folders }: Target, lock: string): Promise<() => void> {
  const host = readActiveServices(folders.services).get(lock) as string;
  const repair = createDefect(folders.services, `${lock}.broken`);
  await hosts.execute(host, `kill -9 $(cat /run/exclusive-services/${lock})`);
  await waitUntil(`${lock} is tried`, async () => countAttempts(folders.services, lock) > 0);
  return repair;
}

/** Each failed attempt adds a byte. */
const countAttempts = (folder: string, lock: string): number => statSync(join(folder, `${lock}.broken`)).size;

const waitUntilIdle = ({ hosts }: Target): Promise<string> => hosts.execute('node1', 'crm_resource --wait');

/** Waits for the return of a service. No other one may restart meanwhile: each start writes the file of its lock. */
async function expectHealing(
  { folders: { services } }: Target,
  lock: string,
  repair: () => unknown,
): Promise<void> {
  const readStartTime = (name: string): number => statSync(join(services, name)).mtimeMs;
  const running = [...readActiveServices(services).keys()].map(name => ({ name, time: readStartTime(name) }));
  await repair();
  await waitUntil(`${lock} is back`, async () => readActiveServices(services).has(lock), HEALING_MS);
  const restarted = running.find(({ name, time }) => readStartTime(name) !== time);
  if (restarted !== undefined) throw new Error(`the retry of ${lock} has restarted ${restarted.name}`);
}

const failStarts: FaultKind = (target, random) => {
  const host = random.pick(target.hosts.names);
  const lock = random.pick(['search', 'web', `log@${host}`, `database@${host}`]);
  const duration = random.pick(DURATIONS_MS);
  return {
    description: `${lock} cannot start for ${duration} ms`,
    cause: async () => {
      const repair = await breakService(target, lock);
      await waitUntilIdle(target);
      await expectHealing(target, lock, () => wait(duration).then(repair));
    },
  };
};

const failPromotions: FaultKind = (target, random) => {
  const duration = random.pick(DURATIONS_MS);
  return {
    description: `database cannot be promoted for ${duration} ms`,
    cause: async () => {
      const repair = await breakService(target, 'database.promoted');
      await wait(duration).then(repair);
    },
  };
};

const silenceDevices: FaultKind = ({ hosts, folders }, random) => {
  const host = random.pick(hosts.names);
  const duration = random.pick([40_000, 90_000]);
  return {
    description: `power cut of ${host}, and silent fence devices for ${duration} ms`,
    cause: async () => {
      const repair = createDefect(folders.cords, 'silent');
      await hosts.control('kill', host);
      await wait(duration).then(repair);
      const runs = (cord: string): string => `crm_resource --locate -r ${cord}-cord | grep -q 'is running'`;
      await waitUntil(
        'both devices run',
        async () => {
          await wait(2000);
          return hosts.succeeds(host, `${runs('left')} && ${runs('right')}`);
        },
        HEALING_MS,
      );
    },
  };
};

const startByHand: FaultKind = (target, random) => {
  const { hosts, folders } = target;
  const host = random.pick(hosts.names);
  return {
    description: `search cannot start, and a person starts it on ${host}`,
    cause: async () => {
      const repair = await breakService(target, 'search');
      await waitUntilIdle(target);
      repair();
      await hosts.execute(
        host,
        `OCF_RESOURCE_INSTANCE=search OCF_RESKEY_folder=${folders.services} ${AGENT_PATH} start`,
      );
      await waitUntil(
        'the cluster has found search',
        async () => {
          await wait(2000);
          return hosts.succeeds(host, "crm_resource --locate -r search | grep -q 'is running'");
        },
        HEALING_MS,
      );
    },
  };
};

const stopForRepair: FaultKind = target => ({
  description: 'search cannot start, and a person stops it for a repair',
  cause: async () => {
    const setRole = (role: string): Promise<string> =>
      target.hosts.execute('node1', `crm_resource -r search --meta -p target-role -v ${role}`);
    const repair = await breakService(target, 'search');
    await setRole('Stopped');
    await waitUntilIdle(target);
    const attempts = countAttempts(target.folders.services, 'search');
    await wait(25_000);
    if (countAttempts(target.folders.services, 'search') > attempts)
      throw new Error('search was tried during its repair');
    repair();
    await expectHealing(target, 'search', () => setRole('Started'));
  },
});

export const PASSING_FAULTS: Readonly<Record<string, FaultKind>> = {
  'fail-starts': failStarts,
  'fail-promotions': failPromotions,
  'silent-devices': silenceDevices,
  'start-by-hand': startByHand,
  'stop-for-repair': stopForRepair,
};
