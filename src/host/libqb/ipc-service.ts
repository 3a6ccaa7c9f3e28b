/** A service of libqb's IPC: exchanges texts with programs that use Pacemaker's libraries, such as `sbd`. */
import koffi from 'koffi';
import type { Credentials } from '../ipc/accounts.ts';
import { getPollHandlers, guardCallback } from './event-loop.ts';
import { libqb } from './library.ts';
import { type Answer, decodeRequest, encodeAnswer, type HeaderForm, type Request } from './packet.ts';
import { shareWithRoot } from './root-access.ts';

/** Type of connection: through shared memory. */
const SHARED_MEMORY = 1;
/** Size of each of the three buffers of a connection. Longer messages are compressed or split. */
const BUFFER_SIZE = 512 * 1024;
/** The limit for a client that does not read its events. Further ones are dropped. */
const MAX_QUEUED_EVENTS = 500;
const RETRY_MS = 20;

const EAGAIN = 11;
const ENOBUFS = 105;
const EACCES = 13;

export interface IpcHandlers {
  readonly isAllowed: (peer: Credentials) => boolean;
  /** An errno with which an allowed client is refused now. */
  readonly findObstacle?: (peer: Credentials) => number | undefined;
  readonly request: (client: IpcClient, request: Request) => void;
  readonly closed?: (client: IpcClient) => void;
}

export interface IpcClient {
  readonly peer: Credentials;
  /**
   * A request must be answered once if it has `wantsResponse`, and not at all otherwise. Resolves to false if the
   * text is too long.
   */
  readonly respond: (request: Pick<Request, 'id' | 'form'>, text: string) => Promise<boolean>;
  readonly sendEvent: (text: string) => Promise<void>;
  /** Closes the connection after the pending response. */
  readonly disconnect: () => void;
}

class Connection implements IpcClient {
  readonly peer: Credentials;
  readonly #connection: unknown;
  readonly #events: string[] = [];
  /** The header form of the client's last request. No client gets an event before its first request. */
  form: HeaderForm = 'compressing';
  #lastEvent = 0;
  /** The parts of two responses must not be mixed. */
  #lastResponse: Promise<unknown> = Promise.resolve();
  #isSending = false;
  #isClosed = false;

  constructor(connection: unknown, peer: Credentials) {
    this.peer = peer;
    this.#connection = connection;
  }

  respond({ id, form }: Pick<Request, 'id' | 'form'>, text: string): Promise<boolean> {
    const result = this.#lastResponse.then(() => this.#send({ kind: 'response', id, form, text }));
    this.#lastResponse = result;
    return result;
  }

  async sendEvent(text: string): Promise<void> {
    if (this.#events.length < MAX_QUEUED_EVENTS) this.#events.push(text);
    if (this.#isSending) return;
    this.#isSending = true;
    for (let next = this.#events.shift(); next !== undefined; next = this.#events.shift()) {
      this.#lastEvent += 1;
      await this.#send({ kind: 'event', id: this.#lastEvent, form: this.form, text: next });
    }
    this.#isSending = false;
  }

  disconnect(): void {
    // Never within a callback of libqb, which still uses the connection.
    void this.#lastResponse.then(() =>
      setImmediate(() => {
        if (!this.#isClosed) libqb().disconnect(this.#connection);
      }),
    );
  }

  close(): void {
    this.#isClosed = true;
    this.#events.length = 0;
  }

  /** Waits while the client's buffer is full. */
  async #send(answer: Answer): Promise<boolean> {
    const send = answer.kind === 'event' ? libqb().sendEvent : libqb().sendResponse;
    const packets = await encodeAnswer(answer, BUFFER_SIZE);
    for (const packet of packets ?? []) {
      while (!this.#isClosed) {
        const result = Number(send(this.#connection, packet, packet.length));
        if (result !== -EAGAIN && result !== -ENOBUFS) break;
        await new Promise(resolve => setTimeout(resolve, RETRY_MS));
      }
    }
    return packets !== undefined;
  }
}

/** More than the size of `struct qb_ipcs_connection_stats`, which starts with the id of the client's process. */
const STATISTICS_BYTES = 256;

function readPid(connection: unknown): number {
  const statistics = Buffer.alloc(STATISTICS_BYTES);
  libqb().readStatistics(connection, statistics, 0);
  return statistics.readInt32LE(0);
}

export class IpcService {
  readonly #service: unknown;
  readonly #clients = new Map<bigint, Connection>();

  /** Throws if the name is in use. */
  constructor(name: string, { isAllowed, findObstacle, request, closed }: IpcHandlers) {
    const { types, create, setBufferSize, setPollHandlers, run } = libqb();
    const accept = guardCallback((connection: unknown, uid: number, gid: number) => {
      const peer = { pid: readPid(connection), uid, gid };
      if (!isAllowed(peer)) return -EACCES;
      const obstacle = findObstacle?.(peer);
      if (obstacle !== undefined) return -obstacle;
      // Only root can give the files of the connection to the client. Else the client gets them as a member of the group.
      const [ownUser = 0, ownGroup = 0] = [process.getuid?.(), process.getgid?.()];
      if (ownUser !== 0 && uid !== ownUser && (uid !== 0 || shareWithRoot(peer.pid)))
        libqb().setOwner(connection, ownUser, ownGroup, 0o660);
      this.#clients.set(koffi.address(connection), new Connection(connection, peer));
      return 0;
    }, -EACCES);
    const receive = guardCallback((connection: unknown, data: unknown, size: bigint) => {
      const client = this.#clients.get(koffi.address(connection));
      // Copied, because libqb reuses the memory.
      const message = decodeRequest(Buffer.from(new Uint8Array(koffi.view(data, Number(size)))));
      if (client === undefined || message === undefined) return 0;
      client.form = message.form;
      request(client, message);
      return 0;
    }, 0);
    const close = guardCallback((connection: unknown) => {
      const client = this.#clients.get(koffi.address(connection));
      this.#clients.delete(koffi.address(connection));
      client?.close();
      if (client !== undefined) closed?.(client);
      return 0;
    }, 0);
    const handlers = {
      accept: koffi.register(accept, koffi.pointer(types.accept)),
      created: null,
      message: koffi.register(receive, koffi.pointer(types.message)),
      closed: koffi.register(close, koffi.pointer(types.closed)),
      destroyed: null,
    };
    this.#service = create(name, 0, SHARED_MEMORY, handlers);
    setBufferSize(this.#service, BUFFER_SIZE);
    setPollHandlers(this.#service, getPollHandlers());
    const status: number = run(this.#service);
    if (status < 0) throw new Error(`cannot open the IPC service ${name}: errno ${-status}`);
  }

  /** Also deletes the files of the connections. */
  close(): void {
    libqb().destroy(this.#service);
  }
}
