/**
 * With `crm cluster init --fast`, a lost server is off before its service starts again. The machine is the judge: it watches the first
 * process of the lost host, and reads the ledger that each copy of the service writes. The lost copy ignores its stop.
 *
 * `ROUNDS` (default: 5) is the number of times that each fault occurs.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import {
  addLedger,
  clearLedger,
  prepareServers,
  readLedger,
  SERVERS,
  STUCK_FILE,
  WITNESS_PROGRAMS,
  waitUntilWhole,
} from './witness-cluster.ts';

const WITNESS = 'node3';
const ROUNDS = Number(process.env.ROUNDS ?? 5);
const PATIENCE_MS = 120_000;

/** The longest period of the daemons is the heartbeat of the quorum device. */
const HEARTBEAT_MS = 2400;

interface Fault {
  /** In a tie, the witness votes for node1. So some faults need the service on one of the servers. */
  readonly victim?: string;
  /** `share`, from 0 to 1, varies the moment of a second fault. */
  readonly cause: (hosts: Hosts, victim: string, share: number) => Promise<unknown>;
}

const cutFromPeer = (hosts: Hosts) => hosts.control('split', ...SERVERS);
const cutFromWitness = (hosts: Hosts, victim: string) => hosts.control('split', victim, WITNESS);

const FAULTS: Readonly<Record<string, Fault>> = {
  power: { cause: (hosts, victim) => hosts.control('kill', victim) },
  'cable: no peer and no witness': { cause: (hosts, victim) => hosts.control('isolate', victim) },
  'no peer': { victim: 'node2', cause: cutFromPeer },
  'no witness, and later no peer': {
    cause: async (hosts, victim, share) => {
      await cutFromWitness(hosts, victim);
      await wait(share * 8000);
      await cutFromPeer(hosts);
    },
  },
  'no peer, and later no witness': {
    victim: 'node1',
    cause: async (hosts, victim, share) => {
      await cutFromPeer(hosts);
      await wait(share * 6000);
      await cutFromWitness(hosts, victim);
    },
  },
  'frozen Corosync': {
    cause: (hosts, victim) => hosts.execute(victim, 'systemctl kill --signal STOP corosync'),
  },
  // The worst case of `health/unsafe-times.ts`: the lost node keeps its quorum for the whole sync_timeout.
  'cable, and then a frozen corosync-qdevice': {
    cause: async (hosts, victim, share) => {
      const [pid] = readProcesses(hosts.findUnitGroup(victim, 'corosync-qdevice'));
      await hosts.control('isolate', victim);
      await wait(1800 + share * 600);
      process.kill(pid, 'SIGSTOP');
    },
  },
};

/** With the ids that they have on the machine. */
function readProcesses(group: string): readonly number[] {
  const ids = readFileSync(join(group, 'cgroup.procs'), 'utf8').match(/\d+/g);
  return (ids ?? assert.fail(`${group} has no process`)).map(Number);
}

/** The first process of a host ends after all others. Resolves with that time, or with `Infinity`. */
async function watchPower(hosts: Hosts, host: string): Promise<number> {
  const ids = readProcesses(join(hosts.findUnitGroup(host, 'ledger'), '..', '..', 'init.scope'));
  for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await wait(10))
    if (!ids.some(pid => existsSync(`/proc/${pid}`))) return Date.now();
  return Number.POSITIVE_INFINITY;
}

async function moveLedger(hosts: Hosts, host: string): Promise<string> {
  await hosts.execute(
    host,
    `stonith_admin --cleanup --history '*' && crm resource switchover ledger ${host}`,
  );
  clearLedger(hosts);
  await waitUntil('the service writes', async () => readLedger(hosts).length > 0);

  const [{ writer }] = readLedger(hosts);
  assert.ok(writer.startsWith(`${host}/`), writer);
  return writer;
}

/** Returns the seconds from the fault to the end of the lost host, and to the first write of the next copy. */
async function loseHost(hosts: Hosts, fault: Fault, victim: string, share: number) {
  const writer = await moveLedger(hosts, victim);
  await hosts.execute(victim, `touch ${STUCK_FILE}`);
  await wait(2000 + Math.random() * HEARTBEAT_MS);

  const end = watchPower(hosts, victim);
  const faultMs = Date.now();
  await fault.cause(hosts, victim, share);

  const findSuccessor = () => readLedger(hosts).find(entry => entry.writer !== writer);
  await waitUntil('the service starts again', async () => findSuccessor() !== undefined, PATIENCE_MS);
  const offMs = await end;
  const { timeMs: startMs, writer: successor } = findSuccessor();

  await hosts.control('heal');
  await hosts.control('boot', victim);
  await waitUntilWhole(hosts);
  return { off: (offMs - faultMs) / 1000, start: (startMs - faultMs) / 1000, successor };
}

testOnHosts(
  'with short times, a lost server is off before its service starts again',
  3,
  async (hosts, context) => {
    await prepareServers(hosts);
    await hosts.execute('node1', `crm cluster init -y -N node2 --qnetd-hostname ${WITNESS} -S --fast`);
    await addLedger(hosts);
    await waitUntilWhole(hosts);

    await context.test('a server that loses only the witness continues', async () => {
      const writer = await moveLedger(hosts, 'node2');
      await cutFromWitness(hosts, 'node2');
      await wait(30_000);
      const last = readLedger(hosts).at(-1);
      await hosts.control('heal');
      await waitUntilWhole(hosts);

      assert.equal(last.writer, writer);
      assert.equal(readLedger(hosts).at(-1).writer, writer);
    });

    const margins = new Map(Object.keys(FAULTS).map(name => [name, [] as number[]]));
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const [name, fault] of Object.entries(FAULTS)) {
        const victim = fault.victim ?? SERVERS[round % SERVERS.length];
        const { off, start, successor } = await loseHost(
          hosts,
          fault,
          victim,
          (round + Math.random()) / ROUNDS,
        );
        margins.get(name).push(start - off);
        console.log(
          `${name}: ${victim} is off after ${off.toFixed(1)} s, ${successor.split('/')[0]} writes after ${start.toFixed(1)} s; load ${loadavg()[0].toFixed(1)}`,
        );
      }
    }

    for (const [name, values] of margins)
      context.diagnostic(`${name}: smallest margin of ${values.length}: ${Math.min(...values).toFixed(2)} s`);
    const overlaps = [...margins].filter(([, values]) => values.some(margin => margin <= 0));
    assert.deepEqual(overlaps, []);
  },
  WITNESS_PROGRAMS,
);
