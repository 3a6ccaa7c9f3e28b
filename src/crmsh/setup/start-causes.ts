/** Why nodes do not come online after their start. */

import { readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { type Facts, hasQuorum } from '../../planning/procedures/setup/facts.ts';
import { type ClusterHost, findClusterHosts } from '../hosts/cluster-hosts.ts';
import { type Cause, findSeparationCauses } from '../hosts/separation.ts';
import type { Session } from '../session/session.ts';

const MIN_PATIENCE_MS = 15_000;

/** Also looks at the nodes that the command does not observe, unless `only` names the hosts. */
export async function findStartCauses(
  session: Session,
  { hosts }: Facts,
  only?: readonly ClusterHost[],
): Promise<readonly Cause[]> {
  const nodes = readNodes(parseDocument(hosts[0]?.configuration ?? '').document);
  const places = await findClusterHosts(session, nodes);
  return findSeparationCauses(
    session,
    nodes,
    places.map(place => findNodeByName(hosts, place.name) ?? place),
    only,
  );
}

/** Searches when Corosync has had the time to connect the nodes, and again after each doubling of the wait. */
export class CauseSearch {
  readonly #session: Session;
  #causes: readonly Cause[] = [];
  #searchedAtMs = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  /** Prints each new cause, because the administrator can correct most of them during the wait. */
  async update(facts: Facts, waitedMs = 0): Promise<readonly Cause[]> {
    if (waitedMs < MIN_PATIENCE_MS || facts.hosts.every(hasQuorum)) {
      this.#searchedAtMs = 0;
      return [];
    }
    const { tokenMs, consensusMs } = readCorosyncTimes(
      parseDocument(facts.hosts[0]?.configuration ?? '').document,
    );
    if (waitedMs < tokenMs + consensusMs) return [];
    if (waitedMs < 2 * this.#searchedAtMs) return this.#causes;
    const shown = this.#causes.map(({ text }) => text);
    this.#searchedAtMs = waitedMs;
    this.#causes = await findStartCauses(this.#session, facts);
    for (const { text } of this.#causes) if (!shown.includes(text)) this.#session.warn(text);
    return this.#causes;
  }
}
