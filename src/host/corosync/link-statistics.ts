/**
 * Reads the states of the links from Corosync's statistics. Corosync has no event for a link, but every 1.5 s it compares each tracked
 * key, and reports a change. So a host at rest runs no query. It compares only single keys, never those of a prefix.
 */

import koffi from 'koffi';
import { CS_OK, cmap, describeFailedCall } from './libraries.ts';
import type { LinkState } from './link-watch.ts';

const LINK_NUMBERS = [0, 1, 2, 3, 4, 5, 6, 7];
const TRACK_CHANGES = 2;

type Link = Omit<LinkState, 'isConnected'>;

const formatKey = ({ peer, link }: Link): string => `stats.knet.node${peer}.link${link}.connected`;

export class LinkStatistics {
  readonly #handle: unknown;
  readonly #callback: bigint;
  /** The trackers by the key. */
  readonly #trackers = new Map<string, Link & { readonly tracker: unknown }>();

  /** `handle` is that of the map of the statistics. `callback` must pass each change to `readChange`. */
  constructor(handle: unknown, callback: bigint) {
    this.#handle = handle;
    this.#callback = callback;
  }

  /** Tracks the links to each node that has more than one, and returns their states. Only the transport knet has these keys. */
  track(nodeIds: readonly string[]): readonly LinkState[] {
    // A tracker keeps the last value of a link that was removed, and would not report that value for a new link of the same number.
    for (const { tracker } of this.#trackers.values()) cmap().untrack(this.#handle, tracker);
    this.#trackers.clear();

    const links = nodeIds.flatMap(peer => {
      const configured = LINK_NUMBERS.flatMap(link => this.#read({ peer, link }) ?? []);
      return configured.length > 1 ? configured : [];
    });
    for (const link of links) this.#addTracker(link);

    // A change before its tracker is never reported.
    return links.flatMap(link => this.#read(link) ?? []);
  }

  /** `value` points to the new value of the key. */
  readChange(key: string, value: unknown): LinkState | undefined {
    const tracked = this.#trackers.get(key);
    if (tracked === undefined) return undefined;
    return { peer: tracked.peer, link: tracked.link, isConnected: koffi.decode(value, 'uint8_t') !== 0 };
  }

  #addTracker({ peer, link }: Link): void {
    const key = formatKey({ peer, link });
    const tracker = [0];
    const status = cmap().track(this.#handle, key, TRACK_CHANGES, this.#callback, null, tracker);
    if (status !== CS_OK) throw new Error(describeFailedCall('cmap_track_add', status));
    this.#trackers.set(key, { peer, link, tracker: tracker[0] });
  }

  #read({ peer, link }: Link): LinkState | undefined {
    const value = [0];
    const status = cmap().getByte(this.#handle, formatKey({ peer, link }), value);
    return status === CS_OK ? { peer, link, isConnected: value[0] !== 0 } : undefined;
  }
}
