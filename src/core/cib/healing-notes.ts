/**
 * The notes that the DC keeps in the status section for `self-heal`, so that they outlast a change of the DC. docs/internals/healing.md has the
 * protocol. Times are milliseconds since 1970, by the clock of the DC.
 */

import { memoize } from '../base/memoize.ts';
import { attribute, child, childrenNamed, element, withChildren, type XmlElement } from '../xml/element.ts';
import { quoteXPath } from '../xml/xpath/quote.ts';
import {
  formatEntry,
  formatPlace,
  isSamePlace,
  type Place,
  readFlag,
  readNames,
  readNumber,
  readPlace,
  readText,
} from './note-fields.ts';
import {
  type Attempt,
  type AttemptPlace,
  formatRetry,
  isAttempting,
  type Retry,
  readRetry,
} from './retry-note.ts';

export const RETRIES = 'self_heal';
export const FENCED_FAILURES = 'fenced_failures';

/** A failure for which its node was fenced. The fencing deletes the operation history and the fail count. */
export interface FencedFailure extends Place {
  readonly operation: string;
  /** The `transition-key` of its record. A monitor can report other failures until the fencing. */
  readonly result: string;
  readonly time: number;
  /** The incarnation of a cluster node at the failure, or empty. */
  readonly incarnation: string;
  /** A digest of the agent, parameters and operations. */
  readonly definition: string;
  /** It acts as a fail count of INFINITY. */
  readonly isCounted: boolean;
  /** It is the stop of an attempt. */
  readonly isOfAttempt: boolean;
  /** Only in a note of 0.5.0, where two such fencings bar all nodes. */
  readonly countsForAllNodes: boolean;
  /** The fencing waits for the return of another member. The resource is blocked meanwhile. */
  readonly isDeferred: boolean;
  /** All other members are shutting down, and wait for the return of this one. */
  readonly isAwaited: boolean;
}

const STOP_PHASES = ['blocked', 'repeating', 'fencing'] as const;

/** A stop that has not succeeded yet: see `healing/failed-stops.ts`. */
export interface OpenStop {
  readonly phase: (typeof STOP_PHASES)[number];
  /** The number of its failures, and the time of the last one. */
  readonly failures: number;
  readonly at: number;
  /** The resources of its attempt. */
  readonly attempted: readonly string[];
}

/** A failure in an attempt or under the brake. By itself, it fences no node and stops no other instance. */
export interface ConfinedFailure extends Place {
  /** The `transition-magic` of its record. */
  readonly result: string;
  readonly stop: OpenStop | undefined;
}

/** A hold has ended its attempt, but this probe may still fail, or has failed and needs its stop. */
export interface LateProbe extends AttemptPlace {
  /** The resources of its attempt. */
  readonly attempted: readonly string[];
}

/** A primitive that has failed soon after a start: see `healing/crash-loops.ts`. */
export interface CrashLoop extends Place {
  /** Such failures in a row on `node`, and the call of the start before the last one. */
  readonly crashes: number;
  readonly call: number;
  /** The nodes that have had their turn. */
  readonly turns: readonly string[];
  /** The resource runs on these nodes only if no other can run it. */
  readonly avoided: readonly string[];
  /** The primitives that its last move has started elsewhere. */
  readonly moved: readonly string[];
  /** During that move, the nodes where none of them has failed. */
  readonly spares: readonly string[];
  /** The starts that have failed on such nodes: see `healing/spare-nodes.ts`. */
  readonly failedStarts: readonly string[];
}

export interface HealingNotes {
  readonly retries: readonly Retry[];
  /** Old failures whose deletion would move something, with the time of the next rehearsal. */
  readonly kept: readonly (Place & { readonly due: number })[];
  /** They stay after the end of their attempt or the release of the brake. */
  readonly confined: readonly ConfinedFailure[];
  readonly lateProbes: readonly LateProbe[];
  readonly loops: readonly CrashLoop[];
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

function readConfined(xml: XmlElement): ConfinedFailure {
  const phase = STOP_PHASES.find(name => name === attribute(xml, 'stop'));
  const stop = phase && {
    phase,
    failures: readNumber(xml, 'failures'),
    at: readNumber(xml, 'at'),
    attempted: readNames(xml, 'attempted'),
  };
  return { ...readPlace(xml), result: readText(xml, 'result'), stop };
}

const formatConfined = ({ result, stop, ...place }: ConfinedFailure): XmlElement =>
  formatEntry('confined', place, {
    result,
    stop: stop?.phase,
    failures: stop?.failures,
    at: stop?.at,
    attempted: stop?.attempted.join(' '),
  });

const readLateProbe = (xml: XmlElement): LateProbe => ({
  ...readPlace(xml),
  call: readNumber(xml, 'call'),
  attempted: readNames(xml, 'attempted'),
});

const formatLateProbe = ({ call, attempted, ...place }: LateProbe): XmlElement =>
  formatEntry('late_probe', place, { call, attempted: attempted.join(' ') });

const readLoop = (xml: XmlElement): CrashLoop => ({
  ...readPlace(xml),
  crashes: readNumber(xml, 'crashes'),
  call: readNumber(xml, 'call'),
  turns: readNames(xml, 'turns'),
  avoided: readNames(xml, 'avoided'),
  moved: readNames(xml, 'moved'),
  spares: readNames(xml, 'spares'),
  failedStarts: readNames(xml, 'failed-starts'),
});

const formatLoop = ({
  crashes,
  call,
  turns,
  avoided,
  moved,
  spares,
  failedStarts,
  ...place
}: CrashLoop): XmlElement =>
  formatEntry('crash_loop', place, {
    crashes,
    call,
    turns: turns.join(' '),
    avoided: avoided.join(' '),
    moved: moved.join(' '),
    spares: spares.join(' '),
    'failed-starts': failedStarts.join(' '),
  });

const readRetries = memoize(
  (xml: XmlElement): Omit<HealingNotes, 'fenced'> => ({
    retries: childrenNamed(xml, 'retry').map(readRetry),
    kept: childrenNamed(xml, 'kept').map(kept => ({ ...readPlace(kept), due: readNumber(kept, 'due') })),
    confined: childrenNamed(xml, 'confined').map(readConfined),
    lateProbes: childrenNamed(xml, 'late_probe').map(readLateProbe),
    loops: childrenNamed(xml, 'crash_loop').map(readLoop),
    deferredAt: readNumber(xml, 'deferred-at'),
  }),
);

const readFenced = memoize(({ children }: XmlElement): readonly FencedFailure[] =>
  children.map(xml => ({
    ...readPlace(xml),
    operation: readText(xml, 'operation'),
    result: readText(xml, 'result'),
    time: readNumber(xml, 'time'),
    incarnation: readText(xml, 'incarnation'),
    definition: readText(xml, 'definition'),
    isCounted: readFlag(xml, 'counted'),
    isOfAttempt: readFlag(xml, 'of-attempt'),
    countsForAllNodes: attribute(xml, 'has-run-since') === 'false',
    isDeferred: readFlag(xml, 'deferred'),
    isAwaited: readFlag(xml, 'awaited'),
  })),
);

const identifyFenced = ({ resource, node, time }: FencedFailure): string =>
  `fenced:${resource}:${node}:${time}`;

export const xpathOfFencedFailure = (failure: FencedFailure): string =>
  `/cib/status/${FENCED_FAILURES}/fenced_failure[@id=${quoteXPath(identifyFenced(failure))}]`;

const formatFenced = (failure: FencedFailure): XmlElement =>
  formatEntry('fenced_failure', failure, {
    id: identifyFenced(failure),
    operation: failure.operation,
    result: failure.result,
    time: failure.time,
    incarnation: failure.incarnation,
    definition: failure.definition,
    counted: failure.isCounted,
    'of-attempt': failure.isOfAttempt,
    deferred: failure.isDeferred,
    awaited: failure.isAwaited || undefined,
    'has-run-since': !failure.countsForAllNodes,
  });

const NONE = element('none');

export const findNotesElement = (cib: XmlElement | undefined, name: string): XmlElement | undefined =>
  child((cib && child(cib, 'status')) ?? NONE, name);

export const readHealingNotes = (cib: XmlElement | undefined): HealingNotes => ({
  ...readRetries(findNotesElement(cib, RETRIES) ?? NONE),
  fenced: readFenced(findNotesElement(cib, FENCED_FAILURES) ?? NONE),
});

/** Two elements, because a cleanup on any node changes the second one. The CIB has neither without children. */
export const formatHealingNotes = (notes: HealingNotes): readonly XmlElement[] => [
  element(RETRIES, { 'deferred-at': notes.deferredAt }, [
    ...notes.retries.map(formatRetry),
    ...notes.confined.map(formatConfined),
    ...notes.lateProbes.map(formatLateProbe),
    ...notes.loops.map(formatLoop),
    ...notes.kept.map(place => formatEntry('kept', place, { due: place.due })),
  ]),
  element(FENCED_FAILURES, {}, notes.fenced.map(formatFenced)),
];

export function withHealingNotes(cib: XmlElement, change: Partial<HealingNotes>): XmlElement {
  const added = formatHealingNotes({ ...readHealingNotes(cib), ...change }).filter(
    ({ children }) => children.length > 0,
  );
  const isOther = ({ name }: XmlElement): boolean => name !== RETRIES && name !== FENCED_FAILURES;
  const addTo = (status: XmlElement) => withChildren(status, [...status.children.filter(isOther), ...added]);
  return withChildren(
    cib,
    cib.children.map(section => (section.name === 'status' ? addTo(section) : section)),
  );
}

/** Returns the same CIB if it has these failures. */
export function withFencedFailures(cib: XmlElement, fenced: readonly FencedFailure[]): XmlElement {
  const known = readHealingNotes(cib).fenced;
  const isSame = fenced.length === known.length && fenced.every((failure, i) => failure === known[i]);
  return isSame ? cib : withHealingNotes(cib, { fenced });
}

/** Marks each blocked stop as repeating, for a forecast: the DC repeats a blocked stop as soon as other work needs it. */
export function assumeRepeatedStops(cib: XmlElement): XmlElement {
  const { confined } = readHealingNotes(cib);
  const repeat = (failure: ConfinedFailure): ConfinedFailure =>
    failure.stop?.phase === 'blocked'
      ? { ...failure, stop: { ...failure.stop, phase: 'repeating' } }
      : failure;
  return confined.some(({ stop }) => stop) ? withHealingNotes(cib, { confined: confined.map(repeat) }) : cib;
}

export const findConfinedFailure = (cib: XmlElement | undefined, place: Place): ConfinedFailure | undefined =>
  readHealingNotes(cib).confined.find(failure => isSamePlace(failure, place));

export const findLateProbe = (cib: XmlElement, place: Place): LateProbe | undefined =>
  readHealingNotes(cib).lateProbes.find(probe => isSamePlace(probe, place));

export const listResources = (places: readonly Place[]): readonly string[] => [
  ...new Set(places.map(({ resource }) => resource)),
];

const indexAttempts = memoize(
  (xml: XmlElement): ReadonlyMap<string, Attempt> =>
    new Map(
      readRetries(xml)
        .retries.filter(isAttempting)
        .flatMap(retry => retry.places.map(place => [formatPlace(place), retry])),
    ),
);

/** The running attempt that the operations of this resource on this node belong to. */
export function findAttempt(cib: XmlElement | undefined, place: Place): Attempt | undefined {
  const xml = findNotesElement(cib, RETRIES);
  return xml && indexAttempts(xml).get(formatPlace(place));
}

/** The resource is blocked there, but the DC repeats its stop. */
export const hasOpenStopAt = (cib: XmlElement | undefined, place: Place): boolean =>
  findConfinedFailure(cib, place)?.stop !== undefined;

export const isStopRepeated = (cib: XmlElement | undefined, place: Place): boolean =>
  findConfinedFailure(cib, place)?.stop?.phase === 'repeating';

/** Whether the operations at this place are those of an attempt, or repeat its stop. */
export const isRetriedAt = (cib: XmlElement | undefined, place: Place): boolean =>
  findAttempt(cib, place) !== undefined || isStopRepeated(cib, place);

export const isResultOfAttempt = (cib: XmlElement, place: Place, call: number): boolean =>
  findAttempt(cib, place)?.places.some(other => isSamePlace(other, place) && other.call < call) === true;
