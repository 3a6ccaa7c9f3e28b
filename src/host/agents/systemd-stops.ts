/**
 * Notices `systemctl stop` for a unit that is down. Such a job changes no property and leaves no line in the journal: only the
 * signals of systemd show it, and they do not name its type.
 */

import { setTimeout as wait } from 'node:timers/promises';
import type { Message } from '@jellybrick/dbus-next';
import { BOOLEAN, COUNT, optional, record, type TypeOf } from '../../core/base/shape.ts';
import { RecordFolder } from '../record-folder.ts';
import type { SystemdConnection } from './systemd-connection.ts';
import { Unit } from './systemd-unit.ts';

/** An open connection gets every change of every unit. In an outage, the probes of the attempts renew this time. */
const WATCH_MS = 900_000;
const RECONNECT_MS = 5000;

interface UnitChange {
  readonly ActiveState?: { readonly value: string };
  readonly Job?: { readonly value: readonly [id: number, path: string] };
}

const decodeUnitPath = (path: string): string =>
  path.replace(/.*\//, '').replace(/_(..)/g, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));

const WATCHED_UNIT = record({ hasFailed: BOOLEAN, stopTimeMs: optional(COUNT) }, { isOpen: true });
export type WatchRecords = RecordFolder<TypeOf<typeof WATCHED_UNIT>>;

/** With these records, the next executor continues the watches. */
export const openWatchRecords = (path: string): WatchRecords =>
  new RecordFolder({
    path,
    format: 'watched unit',
    shape: WATCHED_UNIT,
    // The records of active resources are in the same place: the executor logs the problem for both.
    reportProblem: () => undefined,
    // The next probe begins a new watch.
    reportUnreadable: () => undefined,
  });

/** For one unit. */
export class OutsideStops {
  readonly #systemd: SystemdConnection;
  readonly #name: string;
  readonly #records: WatchRecords | undefined;
  #hasFailed: boolean;
  #probedAtMs = 0;
  /** The name can be an alias. */
  #id: string;
  #watchedUntil: number | undefined;
  #lastChange: UnitChange | undefined;
  #emptyJob: string | undefined;
  #ownJob: string | undefined;
  /** The last two, because the end of the cluster's job can arrive together with the reply that names it. */
  #stops: readonly { readonly job: string; readonly timeMs: number }[] = [];

  constructor(systemd: SystemdConnection, name: string, records: WatchRecords | undefined) {
    this.#systemd = systemd;
    this.#name = name;
    this.#id = name;
    this.#records = records;
    const saved = records?.read(name);
    this.#hasFailed = saved?.hasFailed === true;
    if (saved?.stopTimeMs !== undefined) this.#stops = [{ job: '', timeMs: saved.stopTimeMs }];
    systemd.listen(message => this.#readSignal(message));
  }

  watch({ hasFailed = this.#hasFailed }: { readonly hasFailed?: boolean | undefined } = {}): void {
    this.#hasFailed = hasFailed;
    const isWatching = this.#watchedUntil !== undefined;
    this.#watchedUntil = hasFailed ? Number.POSITIVE_INFINITY : performance.now() + WATCH_MS;
    this.#save();
    if (!isWatching) void this.#systemd.use(() => this.#stayConnected());
  }

  recordStop(job = ''): void {
    this.#stops = [...this.#stops.slice(-1), { job, timeMs: Date.now() }];
    this.#save();
  }

  recordOwnJob(job: string): void {
    this.#ownJob = job;
    this.#stops = this.#stops.filter(stop => stop.job !== job);
    this.#save();
  }

  /** In seconds. */
  reportLastTime({ isProbe }: { readonly isProbe: boolean }): number | undefined {
    if (isProbe) this.#probedAtMs = Date.now();
    const last = this.#stops.at(-1);
    return last && Math.floor(last.timeMs / 1000);
  }

  /** A person's retry or cleanup begins with a probe. A start without one is a recovery, which does not show that the repair is over. */
  recordRunning(): void {
    if (!this.#stops.some(({ timeMs }) => timeMs <= this.#probedAtMs)) return;
    this.#stops = this.#stops.filter(({ timeMs }) => timeMs > this.#probedAtMs);
    this.#save();
  }

  #save(): void {
    const last = this.#stops.at(-1);
    const isNeeded = this.#watchedUntil !== undefined || last !== undefined;
    const saved = { hasFailed: this.#hasFailed, ...(last && { stopTimeMs: last.timeMs }) };
    this.#records?.save(this.#name, isNeeded ? saved : undefined);
  }

  async #stayConnected(): Promise<void> {
    while (performance.now() < (this.#watchedUntil ?? 0)) {
      const unit = new Unit(this.#systemd, this.#name, AbortSignal.timeout(RECONNECT_MS));
      const state = await unit.readState().catch(() => undefined);
      if (state !== undefined) this.#id = decodeUnitPath(state.path);
      await wait(RECONNECT_MS);
    }
    this.#watchedUntil = undefined;
    this.#save();
  }

  #readSignal({ member, path, body }: Pick<Message, 'member' | 'path' | 'body'>): void {
    if (member === 'UnitNew' && body[0] === this.#id) this.#lastChange = undefined;
    const isChange = member === 'PropertiesChanged' && body[0] === 'org.freedesktop.systemd1.Unit';
    if (isChange && decodeUnitPath(String(path)) === this.#id) this.#lastChange = body[1] as UnitChange;
    if ((member !== 'JobNew' && member !== 'JobRemoved') || body[2] !== this.#id) return;
    const job = String(body[1]);
    const { Job: present, ActiveState: state } = this.#lastChange ?? {};
    // The job of a `try-restart` never becomes that of a stopped unit. If systemd has only just loaded the unit, it looks like a stop.
    if (member === 'JobNew' && present !== undefined && present.value[1] !== job) this.#emptyJob = job;
    if (body[3] !== 'done' || job === this.#emptyJob || job === this.#ownJob) return;
    if (state === undefined || state.value === 'inactive' || state.value === 'failed') this.recordStop(job);
  }
}
