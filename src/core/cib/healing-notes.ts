/**
 * The notes that the DC keeps in the status section for `self-heal`, so that they outlast a change of the DC. docs/internals/healing.md has the
 * protocol. Times are milliseconds since 1970, by the clock of the DC.
 */

import { memoize } from '../base/memoize.ts';
import {
  type AttributeValues,
  attribute,
  child,
  childrenNamed,
  element,
  withChildren,
  type XmlElement,
} from '../xml/element.ts';
import { quoteXPath } from '../xml/xpath/quote.ts';
import type { CibCall } from './call.ts';

export const RETRIES = 'self_heal';
export const FENCED_FAILURES = 'fenced_failures';
/** Of the scheduler's input: the peers whose release has no `self-heal`. */
export const OUTDATED_PEERS = 'outdated-peers';

/** A primitive, by its id in the operation history, on a node. */
export interface Place {
  readonly resource: string;
  readonly node: string;
}

export const formatPlace = ({ resource, node }: Place): string => `${resource} ${node}`;

const STATES = ['waiting', 'probing', 'trying', 'held', 'recovered'] as const;

/** Why no attempt is made. */
export const HOLDS = [
  ...(['braked', 'failed-stop', 'on-fail', 'failure-timeout', 'maintenance', 'unmanaged'] as const),
  ...(['no-quorum', 'fencing', 'procedure', 'outdated-peer', 'interruption', 'other-obstacle'] as const),
];
export type Hold = (typeof HOLDS)[number];

/** The outage of a top-level resource. */
export interface Retry {
  readonly id: string;
  readonly state: (typeof STATES)[number];
  /** The begin of the outage. */
  readonly since: number;
  readonly attempts: number;
  /** The begin of the pause or the attempt. */
  readonly at: number;
  /** The end of the pause. */
  readonly due: number;
  /** Of the last attempt. */
  readonly node: string;
  /** The nodes with old failures, which need no pause. */
  readonly spares: readonly string[];
  /** The nodes that a rehearsal has ruled out for the coming attempt. */
  readonly refused: readonly string[];
  /** At the last attempt: the time of the newest failure, and the number of running and of promoted primitives. */
  readonly failedAt: number;
  readonly copies: number;
  readonly hold: Hold | undefined;
  /** The value of `on-fail`, the command of the procedure, or the names of the nodes or the interrupted resources. */
  readonly subject: string;
  /** A digest of the situation in which a rehearsal has ruled out the first node. */
  readonly situation: string;
  /** Where the attempt probes and starts. A probe is outstanding while `call` is that of the last operation. */
  readonly places: readonly (Place & { readonly call: number })[];
}

/** A failure for which its node was fenced. The fencing deletes the operation history and the fail count. */
export interface FencedFailure extends Place {
  readonly operation: string;
  /** The `transition-key` of its record. A monitor can report other failures until the fencing. */
  readonly result: string;
  readonly time: number;
  /** A digest of the agent, parameters and operations. */
  readonly definition: string;
  /** It acts as a fail count of INFINITY. */
  readonly isCounted: boolean;
  /** The resource has worked since, on another node. */
  readonly hasRunSince: boolean;
  /** The fencing waits for the return of another member. The resource is blocked meanwhile. */
  readonly isDeferred: boolean;
}

export interface HealingNotes {
  readonly retries: readonly Retry[];
  /** Old failures whose deletion would move something, with the time of the next rehearsal. */
  readonly kept: readonly (Place & { readonly due: number })[];
  /** The failures that fence no node and stop no other instance, also after the end of their attempt or the release of the brake. */
  readonly confined: readonly (Place & { readonly result: string })[];
  /** Since when a rehearsal waits for other work of the cluster; 0 if none does. */
  readonly deferredAt: number;
  readonly fenced: readonly FencedFailure[];
}

/** The deletion of the failures of a resource on a node. */
export interface Clearing extends Place {
  /** Only the record is deleted, which bars all nodes. */
  readonly keepsCount?: boolean;
}

/** The DC writes these changes of `self-heal` before it starts a transition. */
export interface HealingStep {
  readonly notes: HealingNotes;
  readonly clearings: readonly Clearing[];
}

const readText = (xml: XmlElement, name: string): string => attribute(xml, name) ?? '';
const readNumber = (xml: XmlElement, name: string): number => Number(attribute(xml, name)) || 0;
const readNames = (xml: XmlElement, name: string): readonly string[] =>
  readText(xml, name).match(/\S+/g) ?? [];
const readPlace = (xml: XmlElement): Place => ({
  resource: readText(xml, 'resource'),
  node: readText(xml, 'node'),
});

const readRetry = (xml: XmlElement): Retry => ({
  id: readText(xml, 'resource'),
  state: STATES.find(state => state === attribute(xml, 'state')) ?? 'waiting',
  since: readNumber(xml, 'since'),
  attempts: readNumber(xml, 'attempts'),
  at: readNumber(xml, 'at'),
  due: readNumber(xml, 'due'),
  node: readText(xml, 'node'),
  spares: readNames(xml, 'spares'),
  refused: readNames(xml, 'refused'),
  failedAt: readNumber(xml, 'failed-at'),
  copies: readNumber(xml, 'copies'),
  hold: HOLDS.find(hold => hold === attribute(xml, 'hold')),
  subject: readText(xml, 'subject'),
  situation: readText(xml, 'situation'),
  places: xml.children.map(place => ({ ...readPlace(place), call: readNumber(place, 'call') })),
});

function formatRetry(retry: Retry): XmlElement {
  const { id, state, since, attempts, at, due, node, copies, hold, subject, situation } = retry;
  return element(
    'retry',
    {
      ...{
        id: `retry:${id}`,
        resource: id,
        state,
        since,
        attempts,
        at,
        due,
        node,
        copies,
        hold,
        subject,
        situation,
      },
      ...{ spares: retry.spares.join(' '), refused: retry.refused.join(' '), 'failed-at': retry.failedAt },
    },
    retry.places.map(place => formatEntry('place', place, { call: place.call })),
  );
}

/** A patchset finds an element by its id. */
const formatEntry = (name: string, { resource, node }: Place, fields: AttributeValues): XmlElement =>
  element(name, { id: `${name}:${resource}:${node}`, resource, node, ...fields });

const readRetries = memoize(
  (xml: XmlElement): Omit<HealingNotes, 'fenced'> => ({
    retries: childrenNamed(xml, 'retry').map(readRetry),
    kept: childrenNamed(xml, 'kept').map(kept => ({ ...readPlace(kept), due: readNumber(kept, 'due') })),
    confined: childrenNamed(xml, 'confined').map(confined => ({
      ...readPlace(confined),
      result: readText(confined, 'result'),
    })),
    deferredAt: readNumber(xml, 'deferred-at'),
  }),
);

const readFenced = memoize(({ children }: XmlElement): readonly FencedFailure[] =>
  children.map(xml => ({
    ...readPlace(xml),
    operation: readText(xml, 'operation'),
    result: readText(xml, 'result'),
    time: readNumber(xml, 'time'),
    definition: readText(xml, 'definition'),
    isCounted: attribute(xml, 'counted') === 'true',
    hasRunSince: attribute(xml, 'has-run-since') === 'true',
    isDeferred: attribute(xml, 'deferred') === 'true',
  })),
);

const identifyFenced = ({ resource, node, time }: Place & { readonly time: number }): string =>
  `fenced:${resource}:${node}:${time}`;

export const xpathOfFencedFailure = (failure: FencedFailure): string =>
  `/cib/status/${FENCED_FAILURES}/fenced_failure[@id=${quoteXPath(identifyFenced(failure))}]`;

const formatFenced = ({
  resource,
  node,
  operation,
  result,
  time,
  definition,
  ...flags
}: FencedFailure): XmlElement =>
  formatEntry(
    'fenced_failure',
    { resource, node },
    {
      ...{ id: identifyFenced({ resource, node, time }), operation, result, time, definition },
      ...{ counted: flags.isCounted, 'has-run-since': flags.hasRunSince, deferred: flags.isDeferred },
    },
  );

const NONE = element('none');

export const findNotesElement = (cib: XmlElement | undefined, name: string): XmlElement | undefined =>
  child((cib && child(cib, 'status')) ?? NONE, name);

export const readHealingNotes = (cib: XmlElement | undefined): HealingNotes => ({
  ...readRetries(findNotesElement(cib, RETRIES) ?? NONE),
  fenced: readFenced(findNotesElement(cib, FENCED_FAILURES) ?? NONE),
});

/** Two elements, because a cleanup on any node changes the second one. The CIB has neither without children. */
export const formatHealingNotes = ({
  retries,
  kept,
  confined,
  deferredAt,
  fenced,
}: HealingNotes): readonly XmlElement[] => [
  element(RETRIES, { 'deferred-at': deferredAt }, [
    ...retries.map(formatRetry),
    ...confined.map(place => formatEntry('confined', place, { result: place.result })),
    ...kept.map(place => formatEntry('kept', place, { due: place.due })),
  ]),
  element(FENCED_FAILURES, {}, fenced.map(formatFenced)),
];

export function withFencedFailures(cib: XmlElement, fenced: readonly FencedFailure[]): XmlElement {
  const known = readHealingNotes(cib).fenced;
  if (fenced.length === known.length && fenced.every((failure, i) => failure === known[i])) return cib;
  const added = element(FENCED_FAILURES, {}, fenced.map(formatFenced));
  const addTo = (status: XmlElement) =>
    withChildren(status, [...status.children.filter(({ name }) => name !== FENCED_FAILURES), added]);
  return withChildren(
    cib,
    cib.children.map(section => (section.name === 'status' ? addTo(section) : section)),
  );
}

export const isAttempting = ({ state }: Retry): boolean => state === 'probing' || state === 'trying';

const indexAttempts = memoize(
  (xml: XmlElement): ReadonlyMap<string, Retry> =>
    new Map(
      readRetries(xml)
        .retries.filter(isAttempting)
        .flatMap(retry => retry.places.map(place => [formatPlace(place), retry])),
    ),
);

/** The running attempt that the operations of this resource on this node belong to. */
export function findAttempt(cib: XmlElement | undefined, place: Place): Retry | undefined {
  const xml = findNotesElement(cib, RETRIES);
  return xml && indexAttempts(xml).get(formatPlace(place));
}

export const isResultOfAttempt = (cib: XmlElement, place: Place, call: number): boolean =>
  findAttempt(cib, place)?.places.some(
    other => formatPlace(other) === formatPlace(place) && other.call < call,
  ) === true;

/** Ends the pause of a resource. The attempt has the usual rehearsal and probes. */
export const createRetryRequest = (id: string): CibCall => ({
  operation: 'modify',
  section: 'status',
  input: element('retry', { id: `retry:${id}`, due: 0 }),
});
