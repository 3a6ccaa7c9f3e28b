/** Ends the wait of a procedure when the cluster has changed. Without notifications, each wait takes its whole time. */
import type { Connection } from './connection.ts';

export class ChangeWatch {
  readonly #connect: () => Promise<Connection>;
  #connection: Promise<Connection | undefined> | undefined;
  #hasChanged = false;
  #wake: (() => void) | undefined;

  /** It needs a connection of its own: one with a subscription does not outlast a restart of `pacemakerd`. */
  constructor(connect: () => Promise<Connection>) {
    this.#connect = connect;
  }

  /** Returns at once after a change since the previous wait: the caller may have read the cluster just before it. */
  waitForChange = async (limitMs: number): Promise<void> => {
    this.#connection ??= this.#subscribe().catch(() => undefined);
    if (!this.#hasChanged) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = setTimeout(resolve, limitMs);
      this.#wake = resolve;
      await promise;
      clearTimeout(timer);
    }
    this.#hasChanged = false;
  };

  close(): void {
    void this.#connection?.then(connection => connection?.close());
  }

  async #subscribe(): Promise<Connection> {
    const connection = await this.#connect();
    connection.onNotification(() => {
      this.#hasChanged = true;
      this.#wake?.();
    });
    void connection.request({ kind: 'subscribe', topics: ['cib', 'events'] });
    return connection;
  }
}
