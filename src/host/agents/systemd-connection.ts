/**
 * Calls of systemd's interface `org.freedesktop.systemd1.Manager`. Root connects to systemd itself, as `systemctl` does, so
 * that units can be monitored and stopped while the D-Bus daemon restarts, hangs or has ended.
 */
import { EventEmitter, once } from 'node:events';
import { existsSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import type { Message, MessageBus } from '@jellybrick/dbus-next';

const SYSTEMD = 'org.freedesktop.systemd1';
const MANAGER = { path: '/org/freedesktop/systemd1', interface: `${SYSTEMD}.Manager` };
const DIRECT_ADDRESS = 'unix:path=/run/systemd/private';
const SYSTEM_BUS_ADDRESS = 'unix:path=/run/dbus/system_bus_socket';
const RETRY_MS = 100;
const MAX_JOB_RESULTS = 1000;

/** Errors of the bus, not of systemd: a later call can succeed. */
const TEMPORARY_ERROR =
  /^org\.freedesktop\.DBus\.Error\.(?:NoReply|Disconnected|ServiceUnknown|NameHasNoOwner|Time|NoMemory|Spawn)/;

export interface MethodCall {
  readonly member: string;
  readonly signature?: string;
  readonly body?: unknown[];
  /** Default: the manager. */
  readonly path?: string;
  readonly interface?: string;
}

/** systemd has received a call and answered with an error. */
export class Refusal extends Error {
  /** The last part of the name of the error, such as `NoSuchUnit`. */
  readonly code: string;

  constructor(name: string, message: string) {
    super(message);
    this.code = name.slice(name.lastIndexOf('.') + 1);
  }
}

/** Returns nothing if this host does not run systemd. */
export function findSystemdAddress(): string | undefined {
  const { DBUS_SYSTEM_BUS_ADDRESS: address } = process.env;
  if (address) return address;
  if (!existsSync('/run/systemd/system')) return undefined;
  return process.getuid?.() === 0 ? DIRECT_ADDRESS : SYSTEM_BUS_ADDRESS;
}

export class SystemdConnection {
  readonly #address: string;
  /** Results of the latest jobs, by their path: a result can arrive together with the reply that names the job. */
  readonly #jobResults = new Map<string, string>();
  /** Emits the path of each job that ends. */
  readonly #jobEnds = new EventEmitter().setMaxListeners(0);
  #channel: Promise<Channel> | undefined;
  #users = 0;
  #runningReload: Promise<unknown> | undefined;
  #nextReload: Promise<unknown> | undefined;
  /** Why the latest call had no answer, if it had none. */
  problem: string | undefined;

  constructor(address: string) {
    this.#address = address;
  }

  /** Keeps the socket open during `work`. It is closed in between, because systemd sends it every change of every unit. */
  async use<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#users += 1;
    try {
      return await work();
    } finally {
      this.#users -= 1;
      if (this.#users === 0) {
        void this.#channel?.then(channel => channel.close(new Error('closed'))).catch(() => undefined);
        this.#channel = undefined;
      }
    }
  }

  /** Repeats the call until systemd answers. Sends nothing after `signal` has aborted. Rejects with a `Refusal`. */
  call(call: MethodCall, signal: AbortSignal): Promise<readonly unknown[]> {
    return this.#repeat(() => this.#callOnce(call, signal), signal);
  }

  /** Makes systemd read the unit files as they are now. A reload takes long, so parallel actions share it. */
  async reload(signal: AbortSignal): Promise<void> {
    const begin = (): Promise<unknown> => {
      this.#nextReload = undefined;
      const reload = this.#callOnce({ member: 'Reload' });
      this.#runningReload = reload.catch(() => undefined);
      return reload;
    };
    await this.#repeat(() => {
      this.#nextReload ??= Promise.resolve(this.#runningReload).then(begin);
      return this.#nextReload;
    }, signal);
  }

  /** Returns nothing if the job has not ended, or if its signal was lost with a connection. */
  getJobResult(job: string): string | undefined {
    return this.#jobResults.get(job);
  }

  async waitForJob(job: string, limitMs: number): Promise<void> {
    if (this.#jobResults.has(job)) return;
    const limit = new AbortController();
    const timer = setTimeout(() => limit.abort(), limitMs);
    await once(this.#jobEnds, job, { signal: limit.signal }).catch(() => undefined);
    clearTimeout(timer);
  }

  async #repeat<Reply>(attempt: () => Promise<Reply>, signal: AbortSignal): Promise<Reply> {
    for (;;) {
      signal.throwIfAborted();
      try {
        const reply = await attempt();
        this.problem = undefined;
        return reply;
      } catch (error) {
        if (error instanceof Refusal || signal.aborted) throw error;
        this.problem = (error as Error).message;
      }
      await wait(RETRY_MS);
    }
  }

  async #callOnce(call: MethodCall, signal?: AbortSignal): Promise<readonly unknown[]> {
    this.#channel ??= this.#open();
    const opening = this.#channel;
    let channel: Channel | undefined;
    try {
      channel = await opening;
      signal?.throwIfAborted();
      return await channel.call(call);
    } finally {
      if (channel?.isOpen !== true && this.#channel === opening) this.#channel = undefined;
    }
  }

  async #open(): Promise<Channel> {
    const library = await import('@jellybrick/dbus-next');
    // Numbers of jobs may be used again after a restart of systemd.
    this.#jobResults.clear();
    return new Channel(library, this.#address, message => {
      const { interface: name, member, body } = message;
      if (name === MANAGER.interface && member === 'JobRemoved')
        this.#recordJobResult(String(body[1]), String(body[3]));
    });
  }

  #recordJobResult(job: string, result: string): void {
    this.#jobResults.set(job, result);
    const [oldest = job] = this.#jobResults.keys();
    if (this.#jobResults.size > MAX_JOB_RESULTS) this.#jobResults.delete(oldest);
    this.#jobEnds.emit(job);
  }
}

type Library = typeof import('@jellybrick/dbus-next');

/** One socket. The library leaves the calls on a closed socket pending for ever; here they are rejected. */
class Channel {
  readonly #library: Library;
  readonly #bus: MessageBus;
  readonly #pendingCalls = new Set<(error: Error) => void>();
  #closeReason: Error | undefined;

  constructor(library: Library, busAddress: string, handleMessage: (message: Message) => void) {
    this.#library = library;
    this.#bus = library.sessionBus({ busAddress, authMethods: ['EXTERNAL'] });
    this.#bus.on('message', handleMessage);
    const events: NodeJS.EventEmitter = this.#bus;
    events.on('error', (error: Error) => {
      // systemd itself is no bus, and refuses the call `Hello` with which the library begins.
      if (busAddress !== DIRECT_ADDRESS || !(error instanceof library.DBusError)) this.close(error);
    });
    // The library has no public event for the end of the socket.
    const { _connection: socket } = this.#bus as unknown as { readonly _connection: NodeJS.EventEmitter };
    socket.on('end', () => this.close(new Error('the connection was closed')));
  }

  get isOpen(): boolean {
    return this.#closeReason === undefined;
  }

  call(call: MethodCall): Promise<readonly unknown[]> {
    const { Message, MessageFlag, DBusError } = this.#library;
    const message = new Message({
      destination: SYSTEMD,
      flags: MessageFlag.NO_AUTO_START,
      ...MANAGER,
      ...call,
    });
    const convertError = (error: Error): Error =>
      error instanceof DBusError && !TEMPORARY_ERROR.test(error.type)
        ? new Refusal(error.type, error.message)
        : error;
    return new Promise((resolve, reject) => {
      if (this.#closeReason !== undefined) return reject(this.#closeReason);
      this.#pendingCalls.add(reject);
      void this.#bus
        .call(message)
        .then(
          reply => resolve(reply?.body ?? []),
          error => reject(convertError(error)),
        )
        .finally(() => this.#pendingCalls.delete(reject));
    });
  }

  close(reason: Error): void {
    this.#closeReason ??= reason;
    for (const reject of this.#pendingCalls) reject(reason);
    this.#pendingCalls.clear();
    this.#bus.disconnect();
  }
}
