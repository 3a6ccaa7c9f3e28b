/** A client's copy of the record of events, as the entries of the API and the page. */
import { formatVersion } from '../../core/cib/version.ts';
import { findCreationTime } from '../../core/events/coverage.ts';
import { listDurations } from '../../core/events/durations.ts';
import type { ClusterEvent } from '../../core/events/event.ts';
import { EMPTY_RECORD, mergeEvents } from '../../core/events/record.ts';
import type { Durations } from '../../core/rehearsal/timeline.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { type JournalEntry, listEntries } from './history-entries.ts';
import { type IncidentSummary, summarizeIncidents } from './incident-summaries.ts';

const MAX_ENTRIES = 2000;
/** The CIB changes a few times while the scheduler runs. */
const MAX_RECENT_CIBS = 200;

export class Journal {
  /** Increases with each change. */
  revision = 0;
  readonly #earlierEntries: readonly JournalEntry[];
  readonly #saveInput: (id: number, cib: XmlElement) => void;
  readonly #recentCibs = new Map<string, XmlElement>();
  #record = EMPTY_RECORD;
  #entries: readonly JournalEntry[] | undefined;
  #incidents: readonly IncidentSummary[] | undefined;

  /** `saveInput` gets the CIB before a transition. `earlierEntries` are from releases without a record of events. */
  constructor(
    saveInput: (id: number, cib: XmlElement) => void,
    earlierEntries: readonly JournalEntry[] = [],
  ) {
    this.#saveInput = saveInput;
    this.#earlierEntries = earlierEntries;
  }

  /** The oldest first. */
  get entries(): readonly JournalEntry[] {
    if (this.#entries !== undefined) return this.#entries;
    const { events } = this.#record;
    // Entries from before the creation of the cluster are those of a destroyed one.
    const earlier = findCreationTime(events) === undefined ? this.#earlierEntries : [];
    this.#entries = [...earlier, ...listEntries(events)].slice(-MAX_ENTRIES);
    return this.#entries;
  }

  /** The oldest first. */
  get events(): readonly ClusterEvent[] {
    return this.#record.events;
  }

  get incidents(): readonly IncidentSummary[] {
    this.#incidents ??= summarizeIncidents(this.#record.events);
    return this.#incidents;
  }

  /** The last duration of each successful operation. */
  get durations(): Durations {
    const actions = this.entries
      .flatMap(entry => entry.actions)
      .filter(({ operation, failure }) => failure === '' && operation !== 'notify');
    return {
      ...Object.fromEntries(
        actions.map(({ resource, operation, durationMs }) => [`${resource} ${operation}`, durationMs]),
      ),
      ...listDurations(this.#record.events),
    };
  }

  /** A decision names the version of its CIB. */
  addCib(cib: XmlElement): void {
    const version = formatVersion(cib);
    this.#recentCibs.delete(version);
    this.#recentCibs.set(version, cib);
    const [oldest = ''] = this.#recentCibs.keys();
    if (this.#recentCibs.size > MAX_RECENT_CIBS) this.#recentCibs.delete(oldest);
  }

  /**
   * Without `isLive`, the events are the whole record, and replace this copy: the node may be in a new cluster. They can be
   * from another run of the cluster, which has used the same versions.
   */
  addEvents(events: readonly ClusterEvent[], { isLive } = { isLive: true }): void {
    const { record, added } = mergeEvents(isLive ? this.#record : EMPTY_RECORD, events);
    if (added.length === 0 && isLive) return;
    this.#record = record;
    this.#entries = undefined;
    this.#incidents = undefined;
    this.revision += 1;
    for (const event of isLive ? added : []) {
      const cib = event.kind === 'decision' ? this.#recentCibs.get(event.cibVersion) : undefined;
      if (cib !== undefined) this.#saveInput(event.order, cib);
    }
  }
}
