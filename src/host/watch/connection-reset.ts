/**
 * `reset-connections`: ends the TCP connections of an address before its agent removes it. Afterwards no packet could leave with
 * that address, and a client that awaits an answer would wait for its keepalive. Invariants:
 *
 * 1. New connections are dropped before the old ones are reset: otherwise a client would reconnect at once, and hang again.
 * 2. The rule lives within one stop. If the executor is killed, the kernel ends it at the timeout of that stop, and the next executor
 *    or the next start deletes its table.
 * 3. No failure here reaches the result of the stop, and the agent waits for at most two steps of `MAX_WAIT_MS`.
 */
import { type ExecFileException, execFile } from 'node:child_process';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { isIP, isIPv6 } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describeError } from '../../core/base/failure.ts';
import type { EffectId, ExecutorEffect } from '../../core/daemons/contract.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { waitAtMost } from '../../system/blocking-queue.ts';
import type { AgentEvent } from '../agents/agent-runner.ts';
import type { Log } from '../log.ts';
import { readManagedName } from './host-objects.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

const MAX_WAIT_MS = 1000;
/** A stop with a short timeout must keep most of it for the agent. */
const MAX_SHARE_OF_TIMEOUT = 0.1;
const PROGRAM_TIMEOUT_MS = 5000;
/** `ss` prints a line for each connection, and must not be killed for that. */
const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

interface ConnectionResetOptions {
  /** `HA_RSCTMP` of the agents. */
  readonly stateFolder: string;
  readonly log: Log['write'];
}

interface Stop {
  readonly effect: EffectId;
  /** Ends its runs of `ss`. A late one would reset the connections of the next start. */
  readonly end: AbortController;
}

export class ConnectionReset {
  readonly #log: Log['write'];
  /** Has a file for each address whose table may exist. */
  readonly #recordFolder: string;
  /** The last change of each address's table. A deletion must not overtake a slow creation. */
  readonly #changes = new Map<string, Promise<void>>();
  /** The last stop of each address, until its next start. */
  readonly #stops = new Map<string, Stop>();

  constructor({ stateFolder, log }: ConnectionResetOptions) {
    this.#log = log;
    this.#recordFolder = join(stateFolder, 'stopping-addresses');
  }

  /** Deletes the tables of a killed executor. Never rejects. */
  async deleteLeftTables(): Promise<void> {
    const left = (await this.#listRecords()).filter(address => !this.#stops.has(address));
    await Promise.all(left.map(address => this.#admitClients(address)));
  }

  /** Runs before each action. Resolves when the agent may begin, and never rejects. */
  async beforeAgent(action: Spawn): Promise<void> {
    const { effect, resetsConnections } = action;
    const address = resetsConnections && findAddress(action);
    if (resetsConnections === undefined || address === undefined) return;

    this.#stops.get(address)?.end.abort();
    this.#stops.delete(address);
    if (action.action === 'start') {
      void this.#admitClients(address);
      return;
    }

    const { timeoutMs } = resetsConnections;
    const waitMs = Math.min(MAX_WAIT_MS, timeoutMs * MAX_SHARE_OF_TIMEOUT);
    const end = new AbortController();
    this.#stops.set(address, { effect, end });
    await waitAtMost(this.#dropNewClients(address, timeoutMs), waitMs);
    await waitAtMost(this.#resetConnections(address, end.signal), waitMs);
  }

  /** Runs after each event of an agent, also of one that has not begun. The result need not wait for it. Never rejects. */
  async afterAgent(event: AgentEvent): Promise<void> {
    const [address, stop] = [...this.#stops].find(([, { effect }]) => effect === event.effect) ?? [];
    if (event.kind === 'recorded' || address === undefined || stop === undefined) return;

    // A program on this host can have connected from the address meanwhile, and could never send again.
    await Promise.all([this.#resetConnections(address, stop.end.signal), this.#admitClients(address)]);
  }

  async #listRecords(): Promise<readonly string[]> {
    const names = await readdir(this.#recordFolder).catch(() => []);
    return names.filter(name => isIP(name) !== 0);
  }

  #dropNewClients(address: string, timeoutMs: number): Promise<void> {
    return this.#changeTable(address, async () => {
      try {
        await mkdir(this.#recordFolder, { recursive: true });
        await writeFile(join(this.#recordFolder, address), '');
        await runProgram('nft', [formatTable(address, timeoutMs)]);
      } catch (error) {
        this.#log('warning', `cannot hold back new connections to ${address}: ${describeError(error)}`);
      }
    });
  }

  /** Without a record, the host is spared the program, and the kernel's modules for it. */
  #admitClients(address: string): Promise<void> {
    return this.#changeTable(address, async () => {
      if (!(await this.#listRecords()).includes(address)) return;

      try {
        await runProgram('nft', [formatDeletion(address)]);
        await rm(join(this.#recordFolder, address), { force: true });
      } catch (error) {
        this.#log('info', `cannot delete the table ${nameTable(address)}: ${describeError(error)}`);
      }
    });
  }

  #changeTable(address: string, change: () => Promise<void>): Promise<void> {
    const changed = (this.#changes.get(address) ?? Promise.resolve()).then(change);
    this.#changes.set(address, changed);
    return changed;
  }

  /** `connected` has the half-closed connections, and no listener. */
  async #resetConnections(address: string, signal: AbortSignal): Promise<void> {
    const source = isIPv6(address) ? `[${address}]` : address;
    const filter = ['state', 'connected', 'exclude', 'time-wait', 'src', source];
    try {
      const output = await runProgram(
        'ss',
        ['--kill', '--tcp', '--numeric', '--no-header', ...filter],
        signal,
      );
      const count = output.match(/^.+/gm)?.length ?? 0;
      if (count > 0) this.#log('info', `connections to ${address} that were reset: ${count}`);
    } catch (error) {
      if (!signal.aborted)
        this.#log('warning', `cannot reset the connections to ${address}: ${describeError(error)}`);
    }
  }
}

/** Returns stdout. */
async function runProgram(program: string, words: readonly string[], signal?: AbortSignal): Promise<string> {
  const limits = { timeout: PROGRAM_TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES, killSignal: 'SIGKILL' } as const;
  try {
    return (await promisify(execFile)(program, words, { ...limits, signal })).stdout;
  } catch (error) {
    const { code, killed, stderr } = error as ExecFileException;
    if (code === 'ENOENT') throw new Error(`${program} is not installed`);
    if (killed) throw new Error(`${program} has not ended within ${PROGRAM_TIMEOUT_MS / 1000} s`);
    throw new Error(stderr?.toString().split('\n')[0] || `${program} has failed`);
  }
}

function findAddress(action: Spawn): string | undefined {
  // The instances of a unique clone share the address of their parameter, or each has another one.
  if (stripInstanceNumber(action.resource) !== action.resource) return undefined;

  const address = readManagedName(action);
  return isIP(address) !== 0 && !address.includes('%') ? address : undefined;
}

/** Each address has its own table, so that the end of a stop leaves nothing in nftables. */
const nameTable = (address: string): string => `pacemaker-stop-${address.replaceAll(':', '_')}`;

/** Succeeds also if a reload of the firewall has deleted the table. */
const formatDeletion = (address: string): string =>
  `add table inet ${nameTable(address)}\ndelete table inet ${nameTable(address)}`;

/** A drop is final, whatever the tables of a firewall accept. Unlike a refusal, it lets the client try again. */
function formatTable(address: string, timeoutMs: number): string {
  const [type, header] = isIPv6(address) ? ['ipv6_addr', 'ip6'] : ['ipv4_addr', 'ip'];
  // nft reads 0 as "never".
  const seconds = Math.max(1, Math.floor(timeoutMs / 1000));
  return `${formatDeletion(address)}
table inet ${nameTable(address)} {
  set stopping { type ${type}; flags timeout; elements = { ${address} timeout ${seconds}s }; }
  chain input {
    type filter hook input priority -10; policy accept;
    ${header} daddr @stopping tcp flags & (syn | ack) == syn drop
  }
}`;
}
