/**
 * Decides which links of Corosync are reported as down. Invariants:
 *
 * 1. A link counts only after `LASTING_MS` in which it was down while another link reached its peer. All links to a lost host are down,
 *    and those to a booting host connect one after the other.
 * 2. It then counts until it is connected, or is no longer configured. So the loss of a host changes no report, and repairs no link.
 * 3. No timer runs while all links are connected.
 */

import { isDeepStrictEqual } from 'node:util';
import type { DownLink } from '../../core/model/down-links.ts';

export const LASTING_MS = 20_000;

export interface LinkState {
  /** The id of the node at the other end. */
  readonly peer: string;
  readonly link: number;
  readonly isConnected: boolean;
}

interface WatchedLink {
  state: LinkState;
  wasConnected: boolean;
  isLasting: boolean;
  /** Runs while it is down beside a connected link. */
  timer: NodeJS.Timeout | undefined;
}

const identify = ({ peer, link }: LinkState): string => `${peer}:${link}`;

export class LinkWatch {
  readonly #report: (links: readonly DownLink[]) => void;
  readonly #links = new Map<string, WatchedLink>();
  #reported: readonly DownLink[] | undefined;

  /** `report` is called for the first states, and after each change of its list. */
  constructor(report: (links: readonly DownLink[]) => void) {
    this.#report = report;
  }

  /** All links, after each reading of Corosync's configuration. */
  replace(states: readonly LinkState[]): void {
    const configured = new Set(states.map(identify));
    for (const [key, { timer }] of this.#links) {
      if (configured.has(key)) continue;
      clearTimeout(timer);
      this.#links.delete(key);
    }

    for (const state of states) {
      const fresh = { wasConnected: false, isLasting: false, timer: undefined };
      this.#links.set(identify(state), { ...fresh, ...this.#links.get(identify(state)), state });
    }
    this.#judge();
  }

  update(state: LinkState): void {
    const watched = this.#links.get(identify(state));
    if (watched === undefined) return;
    watched.state = state;
    this.#judge();
  }

  /** Without Corosync, nothing is known about the links. The next `replace` continues. */
  pause(): void {
    for (const watched of this.#links.values()) stopTimer(watched);
  }

  #judge(): void {
    const all = [...this.#links.values()];
    const reached = new Set(all.flatMap(({ state }) => (state.isConnected ? state.peer : [])));
    for (const watched of all) {
      const { peer, isConnected } = watched.state;
      if (isConnected) Object.assign(watched, { wasConnected: true, isLasting: false });

      const isSuspect = !isConnected && !watched.isLasting && reached.has(peer);
      if (isSuspect) watched.timer ??= setTimeout(() => this.#confirm(identify(watched.state)), LASTING_MS);
      else stopTimer(watched);
    }

    // After a restart of all nodes, an empty list would end the alert about a link that is still down.
    const links = all
      .filter(({ isLasting, wasConnected, timer }) => isLasting || (timer !== undefined && !wasConnected))
      .map(({ state: { peer, link }, isLasting }) => ({ peer, link, isLasting }));
    if (isDeepStrictEqual(links, this.#reported)) return;
    this.#reported = links;
    this.#report(links);
  }

  #confirm(key: string): void {
    const watched = this.#links.get(key);
    if (watched !== undefined) watched.isLasting = true;
    this.#judge();
  }
}

function stopTimer(watched: WatchedLink): void {
  clearTimeout(watched.timer);
  watched.timer = undefined;
}
