/** Each fault ends by itself. Nobody types a command afterwards. */
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import { DATA } from '../postgresql.ts';
import type { Roles, Servers } from './servers.ts';

const FAULT_MS = 1000 * Number(process.env.FAULT_SECONDS ?? 45);
/** A minute of silence, and the failover. */
const REPLACEMENT_MS = 120_000;

async function cutPower({ hosts }: Servers, host: string): Promise<void> {
  await hosts.control('hold', host);
  await wait(FAULT_MS);
  await hosts.control('boot', host);
}

export const FAULTS: Readonly<Record<string, (servers: Servers, roles: Roles) => Promise<void>>> = {
  async crash({ hosts }, { primary }) {
    // A child can end by itself meanwhile.
    await hosts.execute(
      primary,
      `pid=$(head -n 1 ${DATA}/postmaster.pid); children=$(ps -o pid= --ppid $pid); kill -9 $pid && { kill -9 $children; sleep 3; }`,
    );
  },
  /** All processes of the primary hang, until a standby has replaced it. */
  async freeze(servers, { primary, standbys: [successor] }) {
    const { hosts } = servers;
    // A child can end by itself meanwhile.
    const frozen = await hosts.execute(
      primary,
      `pid=$(head -n 1 ${DATA}/postmaster.pid); kill -STOP $pid && children=$(ps -o pid= --ppid $pid) && { kill -STOP $children; echo $pid $children; }`,
    );

    const isReplaced = async (): Promise<boolean> => {
      await wait(2000);
      const [answer] = await servers.query(successor, 'SELECT pg_is_in_recovery()');
      return answer === 'f';
    };
    await waitUntil(`${successor} is the primary`, isReplaced, REPLACEMENT_MS);
    await hosts.execute(primary, `kill -CONT ${frozen.trim()} 2>/dev/null; true`);
  },
  power: (servers, { primary }) => cutPower(servers, primary),
  standby: (servers, { standbys }) => cutPower(servers, standbys[0]),
  /** The client still reaches the primary. */
  async isolation({ hosts }, { primary, standbys }) {
    await hosts.control('split', primary, standbys.join());
    await wait(FAULT_MS);
    await hosts.control('heal');
  },
  /** The disk of the WAL is full. */
  async disk(servers, { primary }) {
    const disk = await servers.hosts.execute(primary, `stat -c %m $(realpath ${DATA}/pg_wal)`);
    const filler = `${disk.trim()}/filler`;
    await servers.hosts.execute(primary, `head -c 1G /dev/zero 2>&1 >${filler} | grep 'No space'`);
    const fillSegment = () => servers.query(primary, 'SELECT txid_current(), pg_switch_wal()');
    for (let i = 0; i < 30; i += 1) if (!(await fillSegment().catch(() => false))) break;
    await wait(FAULT_MS);
    await servers.hosts.execute(primary, `rm ${filler}`);
  },
  /** One standby lags, all hosts lose their power, and the primary returns last. */
  async blackout(servers, { primary, standbys }) {
    const { hosts, nodes } = servers;
    const [receiver] = await servers.query(standbys.at(-1), 'SELECT pid FROM pg_stat_wal_receiver');
    await hosts.execute(standbys.at(-1), `kill -STOP ${receiver}`);
    await wait(12_000);
    await hosts.control('hold', ...nodes);
    for (const standby of standbys.toReversed()) {
      await hosts.control('boot', standby);
      await wait(10_000);
    }
    await wait(FAULT_MS);
    await hosts.control('boot', primary);
  },
  /** The primary is replaced, all hosts lose their power, and its successor returns last. */
  async stale(servers, { primary }) {
    const { hosts, nodes } = servers;
    await hosts.control('hold', primary);
    await wait(FAULT_MS);
    const [successor] = await servers.listPrimaries();
    await hosts.control('hold', ...nodes);
    await hosts.control('boot', ...nodes.filter(node => node !== successor));
    await wait(FAULT_MS);
    await hosts.control('boot', ...nodes);
  },
};
