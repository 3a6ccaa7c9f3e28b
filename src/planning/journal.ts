/**
 * The history of the cluster, derived from the successive versions of its CIB. Each node receives all of them, so its journal
 * covers the whole cluster without the logs of other nodes.
 */

import type { Instant } from '../core/base/time.ts';
import { findHistoryElement } from '../core/history/node-history.ts';
import { isPending, OperationRecord } from '../core/history/operation-record.ts';
import { parseTransitionKey } from '../core/history/transition-key.ts';
import { type Durations, isChanging, type TimedAction } from '../core/rehearsal/timeline.ts';
import type { FencingEvent } from '../core/report/fencing-history.ts';
import { attribute, child, childrenNamed, idOf, type XmlElement } from '../core/xml/element.ts';
import { describeFailure } from './details.ts';
import { formatNames } from './names.ts';
import { listDifferences } from './plan.ts';
import type { Difference } from './statements.ts';

export const ENTRY_KINDS = ['transition', 'failure', 'configuration', 'request', 'node', 'fencing'] as const;

export interface JournalEntry {
  readonly id: number;
  /** ISO 8601. */
  readonly time: string;
  readonly kind: (typeof ENTRY_KINDS)[number];
  readonly text: string;
  readonly details: string;
  readonly isProblem: boolean;
  /** Resources, nodes and other objects. */
  readonly subjects: readonly string[];
  readonly differences: readonly Difference[];
  /** The finished actions of a transition. `failure` is empty after a success. */
  readonly actions: readonly (TimedAction & { readonly failure: string })[];
}

export interface JournalListener {
  /** An entry is new or has changed. */
  readonly saveEntry: (entry: JournalEntry) => void;
  /** The CIB before the first action of a transition. */
  readonly saveInput: (id: number, cib: XmlElement) => void;
}

interface NewRecord {
  readonly node: string;
  readonly resource: string;
  readonly record: OperationRecord;
}

interface OpenTransition {
  key: string;
  lastResultAt: Instant;
  readonly input: XmlElement;
  readonly begin: Instant;
  /** Absent until the first action that changes a resource has finished. */
  entry?: number;
}

export const MAX_ENTRIES = 2000;
/** A node that joins reports its earlier results again. */
const MAX_RESULT_AGE_MS = 30_000;
const MAX_PAUSE_MS = 15_000;

export class Journal {
  readonly #entries: Map<number, JournalEntry>;
  readonly #listener: JournalListener;
  #lastId: number;
  #transition: OpenTransition | undefined;
  #fencingKeys: ReadonlySet<string> | undefined;

  constructor(listener: JournalListener, entries: readonly JournalEntry[] = []) {
    this.#listener = listener;
    this.#entries = new Map(entries.map(entry => [entry.id, entry]));
    this.#lastId = entries.at(-1)?.id ?? 0;
  }

  /** The oldest first. */
  get entries(): readonly JournalEntry[] {
    return [...this.#entries.values()];
  }

  /** The last duration of each successful operation. */
  get durations(): Durations {
    const actions = this.entries.flatMap(entry => entry.actions).filter(({ failure }) => failure === '');
    return Object.fromEntries(
      actions.map(({ resource, operation, durationMs }) => [`${resource} ${operation}`, durationMs]),
    );
  }

  add(now: Instant, entry: Pick<JournalEntry, 'kind' | 'text'> & Partial<JournalEntry>): number {
    this.#lastId += 1;
    const empty = { details: '', isProblem: false, subjects: [], differences: [], actions: [] };
    this.#entries.delete(this.#lastId - MAX_ENTRIES);
    this.#save({ ...empty, ...entry, id: this.#lastId, time: new Date(now).toISOString() });
    return this.#lastId;
  }

  recordChange(before: XmlElement, after: XmlElement, now: Instant): void {
    this.#recordConfiguration(before, after, now);
    const oldStates = new Map(listNodeStates(before).map(state => [idOf(state), state]));
    for (const state of listNodeStates(after)) {
      const old = oldStates.get(idOf(state));
      if (old === state) continue;
      this.#recordMembership(old, state, now);
      for (const result of listNewRecords(old, state))
        if (isRecent(result.record, now)) this.#recordResult(result, before, now);
    }
  }

  /** Takes the whole history of the fencer. The events of the first call are older than the journal. */
  recordFencing(events: readonly FencingEvent[], now: Instant): void {
    const finished = new Map(
      events.filter(({ state }) => state !== 'pending').map(event => [JSON.stringify(event), event]),
    );
    for (const [key, { target, action, state, client, origin, reason }] of finished) {
      if (this.#fencingKeys?.has(key) !== false) continue;
      const isProblem = state === 'failed';
      const text = isProblem
        ? `Fencing of ${target} failed`
        : `${target} was ${action === 'on' ? 'unfenced' : 'fenced'}`;
      const details = reason ?? `${action}, requested by ${client} on ${origin}`;
      this.add(now, { kind: 'fencing', text, details, isProblem, subjects: [target] });
    }
    if (finished.size > 0 || this.#fencingKeys === undefined) this.#fencingKeys = new Set(finished.keys());
  }

  #save(entry: JournalEntry): void {
    this.#entries.set(entry.id, entry);
    this.#listener.saveEntry(entry);
  }

  #recordConfiguration(before: XmlElement, after: XmlElement, now: Instant): void {
    const differences = listDifferences(before, after);
    if (differences.length === 0) return;
    const subjects = differences.map(({ id }) => id.replace(/^node /, ''));
    const verb = differences.every(part => part.before === '')
      ? 'added'
      : differences.every(part => part.after === '')
        ? 'deleted'
        : 'changed';
    const [user, client, node] = ['user', 'client', 'origin'].map(name => attribute(after, `update-${name}`));
    const details = user === undefined ? '' : `by ${user} with ${client} on ${node}`;
    this.add(now, {
      kind: 'configuration',
      text: `${formatNames(subjects)} ${verb}`,
      details,
      subjects,
      differences,
    });
  }

  #recordMembership(old: XmlElement | undefined, state: XmlElement, now: Instant): void {
    if (isMember(old) === isMember(state)) return;
    const node = attribute(state, 'uname') ?? '';
    const isProblem = !isMember(state) && attribute(state, 'expected') === 'member';
    const text = `${node} ${isMember(state) ? 'joined' : isProblem ? 'was lost' : 'left'}`;
    this.add(now, { kind: 'node', text, isProblem, subjects: [node] });
  }

  #recordResult(result: NewRecord, before: XmlElement, now: Instant): void {
    const { node, resource, record } = result;
    const { operation = '' } = record;
    const failure = isPending(record) ? '' : describeFailure(record);
    if (failure !== '') {
      const [text, details] = [`${resource} failed on ${node}`, `The ${operation} ${failure}`];
      this.add(now, { kind: 'failure', text, details, isProblem: true, subjects: [resource, node] });
    }
    const source = parseTransitionKey(record.transitionKey);
    // A recurring operation keeps the key of the transition that started it.
    if (source === undefined || record.interval > 0) return;
    const key = `${source.transition} ${source.run}`;
    if (
      this.#transition === undefined ||
      (this.#transition.key !== key && !this.#continues(this.#transition, now))
    )
      this.#transition = { key, input: before, begin: now, lastResultAt: now };
    Object.assign(this.#transition, { key, lastResultAt: now });
    if (!isPending(record) && isChanging({ operation })) this.#recordAction(this.#transition, result, now);
  }

  /** A changed attribute often ends a transition between a stop and the start. The next one is part of the same entry. */
  #continues({ entry, lastResultAt }: OpenTransition, now: Instant): boolean {
    return entry === this.#lastId && now - lastResultAt < MAX_PAUSE_MS;
  }

  #recordAction(transition: OpenTransition, { node, resource, record }: NewRecord, now: Instant): void {
    const { operationKey: key, operation = '', executionTime: durationMs = 0 } = record;
    const startMs = Math.max(now - durationMs - transition.begin, 0);
    const action = {
      key,
      resource,
      operation,
      node,
      startMs,
      durationMs,
      isMeasured: true,
      failure: describeFailure(record),
    };
    const entry = this.#entries.get(transition.entry ?? 0);
    const summary = summarizeActions([...(entry?.actions ?? []), action]);
    if (entry !== undefined) this.#save({ ...entry, ...summary });
    else {
      const details = `began with transition ${Number.parseInt(transition.key, 10)}`;
      transition.entry = this.add(transition.begin, { kind: 'transition', details, ...summary });
      this.#listener.saveInput(transition.entry, transition.input);
    }
  }
}

const listNodeStates = (cib: XmlElement): readonly XmlElement[] =>
  childrenNamed(child(cib, 'status') ?? cib, 'node_state');

const isMember = (state: XmlElement | undefined): boolean =>
  /^(?:online|[1-9]\d*)$/.test((state && attribute(state, 'crmd')) ?? '');

const isRecent = ({ lastChange = 0, executionTime = 0 }: OperationRecord, now: Instant): boolean =>
  now - lastChange * 1000 - executionTime < MAX_RESULT_AGE_MS;

/** A failure has two records with the same result: it is listed once. */
function listNewRecords(old: XmlElement | undefined, state: XmlElement): readonly NewRecord[] {
  const oldHistories = findHistoryElement(old)?.children ?? [];
  const node = attribute(state, 'uname') ?? '';
  const identify = (xml: XmlElement): string =>
    `${attribute(xml, 'transition-magic')} ${attribute(xml, 'call-id')}`;
  const changed = (findHistoryElement(state)?.children ?? []).filter(
    (history, i) => history !== oldHistories[i] && history !== oldHistories[i + 1],
  );
  return changed.flatMap(history => {
    const resource = idOf(history) ?? '';
    const records = new Map(history.children.map(xml => [identify(xml), xml]));
    for (const xml of oldHistories.find(other => idOf(other) === resource)?.children ?? [])
      records.delete(identify(xml));
    return [...records.values()].map(xml => ({ node, resource, record: new OperationRecord(xml) }));
  });
}

function summarizeActions(
  actions: JournalEntry['actions'],
): Pick<JournalEntry, 'text' | 'subjects' | 'isProblem' | 'actions'> {
  const byResource = Map.groupBy(actions, ({ resource }) => resource);
  const byOutcome = Map.groupBy(byResource.keys(), resource =>
    describeOutcome(byResource.get(resource) ?? []),
  );
  return {
    text: [...byOutcome].map(([outcome, resources]) => `${formatNames(resources)} ${outcome}`).join('; '),
    subjects: [...byResource.keys(), ...new Set(actions.map(({ node }) => node))],
    isProblem: actions.some(({ failure }) => failure !== ''),
    actions,
  };
}

function describeOutcome(actions: JournalEntry['actions']): string {
  const find = (name: string) => actions.find(({ operation }) => operation === name);
  const [start, stop] = [find('start') ?? find('migrate_from'), find('stop')];
  if (actions.some(({ failure }) => failure !== '')) return 'failed';
  if (find('promote') !== undefined) return 'promoted';
  if (start !== undefined)
    return stop === undefined ? 'started' : stop.node === start.node ? 'restarted' : 'moved';
  return stop !== undefined ? 'stopped' : find('demote') !== undefined ? 'demoted' : 'changed';
}
