/**
 * `verify-stop` of a file system. `umount` succeeds while a container still has the disk, or while the volume is frozen. The kernel
 * then keeps the file system, and destroys it as soon as another host has mounted the disk, too. Invariants:
 *
 * 1. The stop counts only when the kernel has released the disk. One that is still in use at the timeout fails the stop.
 * 2. No process is touched during a grace, in which a container that was just stopped, or is just being created, drops its mounts.
 * 3. Each holder is first requested to end: see `holder-stops.ts`. SIGKILL follows after a fixed time, because the first process of a
 *    container often ignores SIGTERM, and the service is down meanwhile.
 * 4. Nothing is unmounted in another namespace: its programs would continue on the empty folder.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { describeError } from '../../core/base/failure.ts';
import { formatList } from '../../core/daemons/executor/run-log.ts';
import type { Log } from '../log.ts';
import type { Container, Holder } from './disk-holders.ts';
import type { HolderStops } from './holder-stops.ts';
import { identify } from './process-census.ts';
import { describeProcess } from './process-handle.ts';

const POLL_MS = 50;
/** Also the grace. */
const ROUND_MS = 1000;
/** The time that docker and podman give. */
const MAX_TERM_MS = 10_000;
const MAX_LOGGED = 20;

/** The disk of one stop, and the host around it. */
export interface UnmountedDisk {
  readonly source: string;
  readonly isInUse: () => Promise<boolean>;
  readonly thaw: () => Promise<void>;
  readonly listHolders: () => readonly Holder[];
  /** Rejects if it cannot tell which holders must stay. */
  readonly planStops: (holders: readonly Holder[]) => Promise<HolderStops>;
  /** Resolves when systemd has the job. */
  readonly stopUnit: (unit: string) => Promise<void>;
  readonly stopContainer: (container: Container, killAfterMs: number) => Promise<void>;
  readonly signal: (holder: Holder, signal: NodeJS.Signals) => void;
}

/** Each list is in the form of the `parts` of the event `exited`. */
export type Release = Readonly<Record<'parts' | 'awaited' | 'killed', readonly string[]>>;

const describeHolder = (holder: Holder): string => `process ${describeProcess(holder)}`;

export class DiskRelease {
  readonly #disk: UnmountedDisk;
  readonly #deadline: number;
  readonly #log: Log['write'];
  readonly #requested = new Set<string>();
  readonly #awaited = new Set<string>();
  readonly #killed = new Set<string>();

  /** `deadline` is on the clock of `performance`. */
  constructor(disk: UnmountedDisk, deadline: number, log: Log['write']) {
    this.#disk = disk;
    this.#deadline = deadline;
    this.#log = log;
  }

  async run(): Promise<Release> {
    let isFree = await this.#waitUntilFree();
    const killAt = performance.now() + Math.min(MAX_TERM_MS, this.#timeLeft() / 2);

    let holders: readonly Holder[] | undefined;
    while (!isFree && this.#timeLeft() > 0) {
      const earlierCount = holders?.length;
      holders = this.#disk.listHolders();
      // No signal ends a process that writes to a frozen volume. A backup can also freeze it just before its own end.
      if (holders.length !== earlierCount) await this.#disk.thaw();

      await this.#endHolders(holders, killAt).catch(error =>
        this.#log('warning', `cannot end the users of ${this.#disk.source}: ${describeError(error)}`),
      );
      isFree = await this.#waitUntilFree();
    }

    const parts = isFree ? [] : [`disk ${this.#disk.source} in use`, ...(holders ?? []).map(describeHolder)];
    return { parts, awaited: [...this.#awaited], killed: [...this.#killed] };
  }

  async #endHolders(holders: readonly Holder[], killAt: number): Promise<void> {
    const isNew = (holder: Holder): boolean => !this.#requested.has(identify(holder));
    const isKillDue = performance.now() >= killAt;
    if (!isKillDue && !holders.some(isNew)) return;

    const stops = await this.#disk.planStops(holders);
    // After the timeout, the stop has failed, and the cluster decides the recovery.
    if (this.#timeLeft() === 0) return;

    if (stops.ended.some(isNew)) await this.#requestEnd(stops, killAt);
    for (const holder of holders) this.#requested.add(identify(holder));
    if (isKillDue) this.#kill(stops.ended);
  }

  async #requestEnd({ units, containers, loose, ended }: HolderStops, killAt: number): Promise<void> {
    const names = [
      ...units.map(unit => `unit ${unit}`),
      ...containers.map(({ id }) => `container ${id.slice(0, 12)}`),
      ...ended.map(describeHolder),
    ];
    for (const name of names) this.#awaited.add(name);
    this.#log('notice', `ends the users of ${this.#disk.source}: ${formatList(names, MAX_LOGGED)}`);

    // systemd needs the stop job before a process ends, or it would restart the unit.
    await Promise.all(units.map(unit => this.#disk.stopUnit(unit)));

    // The runtime of root does not have the containers of other accounts.
    for (const container of containers)
      this.#disk
        .stopContainer(container, Math.max(0, killAt - performance.now()))
        .catch(() => this.#terminate(ended.filter(holder => holder.container?.id === container.id)));
    this.#terminate(loose);
  }

  #terminate(holders: readonly Holder[]): void {
    if (this.#timeLeft() === 0) return;

    // A stopped process handles no signal.
    for (const signal of ['SIGTERM', 'SIGCONT'] as const)
      for (const holder of holders) this.#disk.signal(holder, signal);
  }

  #kill(holders: readonly Holder[]): void {
    for (const holder of holders) this.#disk.signal(holder, 'SIGKILL');

    const names = holders.map(describeHolder).filter(name => !this.#killed.has(name));
    for (const name of names) this.#killed.add(name);
    if (names.length > 0) this.#log('warning', `has killed ${formatList(names, MAX_LOGGED)}`);
  }

  /** For one round. Tests the disk at least once. */
  async #waitUntilFree(): Promise<boolean> {
    const end = performance.now() + Math.min(ROUND_MS, Math.max(POLL_MS, this.#timeLeft() / 4));
    while (await this.#disk.isInUse()) {
      if (performance.now() >= end) return false;
      await wait(POLL_MS);
    }
    return true;
  }

  #timeLeft(): number {
    return Math.max(0, this.#deadline - performance.now());
  }
}
