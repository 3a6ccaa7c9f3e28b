/**
 * The note on the outage of a top-level resource, with a type for each state. `healing/retry-states.ts` has the transitions.
 * Times are milliseconds since 1970, by the clock of the DC.
 */

import { unreachable } from '../base/assert.ts';
import { type AttributeValues, attribute, element, type XmlElement } from '../xml/element.ts';
import type { CibCall } from './call.ts';
import {
  formatEntry,
  isSamePlace,
  type Place,
  readFlag,
  readNames,
  readNumber,
  readPlace,
  readText,
} from './note-fields.ts';

/** The failures that an attempt clears. */
export type Scope =
  | { readonly kind: 'node'; readonly node: string }
  /** All nodes, as in a cleanup. Only for a request. */
  | { readonly kind: 'service' }
  /** Some services start only on several nodes at once, or together with another resource. */
  | { readonly kind: 'family' }
  /** The old failures of a running service change the order of placement, and can thus make a retry displace it. */
  | { readonly kind: 'cluster' };

export const HOLDS = [
  ...(['braked', 'fenced-attempt', 'failed-stop', 'on-fail', 'failure-timeout'] as const),
  ...(['maintenance', 'unmanaged', 'no-quorum', 'fencing', 'procedure'] as const),
  ...(['no-setting', 'interruption', 'other-obstacle'] as const),
];
export type HoldKind = (typeof HOLDS)[number];

/** The harm that a rehearsal has found. */
export type Objection =
  /** The resources that need `self-heal` on themselves. */
  | { readonly kind: 'no-setting'; readonly resources: readonly string[] }
  | { readonly kind: 'interruption'; readonly victimList: string };

type DetailedHold =
  | { readonly kind: 'failed-stop'; readonly node: string; readonly isRepeated: boolean }
  | { readonly kind: 'on-fail'; readonly reaction: string }
  | { readonly kind: 'fencing'; readonly nodeList: string }
  | { readonly kind: 'procedure'; readonly command: string }
  | Objection;

/** Why no attempt is made. */
export type Hold = DetailedHold | { readonly kind: Exclude<HoldKind, DetailedHold['kind']> };

interface Outage {
  readonly id: string;
  /** The begin of the outage. */
  readonly since: number;
  readonly attempts: number;
  /** The begin of the pause, the attempt or the probation. */
  readonly at: number;
  /** The scope of the running or the last attempt. Before the first one, the node of the last failure. */
  readonly scope: Scope;
}

/** A request that has led to no start. */
export interface UnmetRequest {
  /** A clause, such as `node2 must be fenced first`. */
  readonly reason: string;
  /** The request still waits. */
  readonly isKept: boolean;
  /** When it ends, or has ended. */
  readonly until: number;
  /** The time of the newest failure. A newer one proves that the service was tried. */
  readonly failedAt: number;
}

interface OpenOutage extends Outage {
  /** The nodes with old failures, which need no pause. */
  readonly spares: readonly string[];
  /** A person has requested the running or the next attempt. */
  readonly isRequested: boolean;
  /** It stays while a kept request counts again, because that gets no further time. */
  readonly unmet?: UnmetRequest | undefined;
  /** Why a rehearsal has ruled out another scope. The status names the command for that. */
  readonly objection: Objection | undefined;
}

interface Pause extends OpenOutage {
  /** The end of the pause. */
  readonly due: number;
  /** The scopes that rehearsals have ruled out for the coming attempt, and a digest of the situation at the first of them. */
  readonly refused: readonly Scope[];
  readonly situation: string | undefined;
}

export interface Waiting extends Pause {
  readonly state: 'waiting';
}

/** Where the attempt probes and starts. A probe is outstanding while `call` is that of the last operation. */
export interface AttemptPlace extends Place {
  readonly call: number;
  /** An address runs here, and the attempt takes it along. */
  readonly isLeft?: boolean;
}

export interface Probing extends OpenOutage {
  readonly state: 'probing';
  readonly places: readonly AttemptPlace[];
}

const PROBE_PHASES = ['outdated', 'repeated'] as const;

export interface Trying extends OpenOutage {
  readonly state: 'trying';
  readonly places: readonly AttemptPlace[];
  /** The end of the next pause, if the attempt has no effect. */
  readonly due: number;
  /** Before the attempt: the time of the newest failure, and the number of running and of promoted primitives. */
  readonly failedAt: number;
  readonly copies: number;
  /** Other work waits for the attempt, so these nodes cancel its starts. */
  readonly yieldsOn: readonly string[];
  /** They are outdated while the start waits for another node, and are then repeated. */
  readonly probes?: (typeof PROBE_PHASES)[number] | undefined;
}

/** A hold has a `situation` if rehearsals have found it. They are repeated at `due`. */
export interface Held extends Pause {
  readonly state: 'held';
  readonly hold: Hold;
}

export interface Recovered extends Outage {
  readonly state: 'recovered';
  /** The end of the probation. */
  readonly due: number;
  /** The time of the newest failure before the good attempt. */
  readonly failedAt: number;
}

export type Attempt = Probing | Trying;
export type OpenRetry = Waiting | Attempt | Held;
export type Retry = OpenRetry | Recovered;

export const isAttempting = (retry: Retry): retry is Attempt =>
  retry.state === 'probing' || retry.state === 'trying';

export const leavesPlace = ({ places }: Attempt, place: Place): boolean =>
  places.some(other => other.isLeft === true && isSamePlace(other, place));

export const hasDelayedStart = (retry: Retry): retry is Trying & { readonly probes: 'outdated' } =>
  retry.state === 'trying' && retry.probes === 'outdated';

export const isOpenRetry = (retry: Retry): retry is OpenRetry => retry.state !== 'recovered';

export const getHoldKind = (retry: Retry): HoldKind | undefined =>
  retry.state === 'held' ? retry.hold.kind : undefined;

export const getUnmetRequest = (retry: Retry): UnmetRequest | undefined =>
  isOpenRetry(retry) && !retry.isRequested ? retry.unmet : undefined;

/** `crm resource retry` ends a pause, stands in for a missing setting, and prolongs a request that waits. */
export const acceptsRequest = (retry: Retry): boolean =>
  retry.state === 'waiting' || getHoldKind(retry) === 'no-setting' || getUnmetRequest(retry)?.isKept === true;

/** The attempt has the usual rehearsal and probes. */
export const createRetryRequest = (id: string): CibCall & { readonly section: 'status' } => ({
  operation: 'modify',
  section: 'status',
  input: element('retry', { id: `retry:${id}`, due: 0 }),
});

const WIDE_SCOPES = { service: '+', family: '*', cluster: '**' };

export const formatScope = (scope: Scope): string =>
  scope.kind === 'node' ? scope.node : WIDE_SCOPES[scope.kind];

function parseScope(text: string): Scope {
  if (text === WIDE_SCOPES.service) return { kind: 'service' };
  if (text === WIDE_SCOPES.family) return { kind: 'family' };
  return text === WIDE_SCOPES.cluster ? { kind: 'cluster' } : { kind: 'node', node: text };
}

function readHold(xml: XmlElement): Hold | undefined {
  const kind = HOLDS.find(hold => hold === attribute(xml, 'hold'));
  const subject = readText(xml, 'subject');
  switch (kind) {
    case undefined:
      return undefined;
    case 'failed-stop':
      return { kind, node: subject, isRepeated: readFlag(xml, 'repeated') };
    case 'on-fail':
      return { kind, reaction: subject };
    case 'fencing':
      return { kind, nodeList: subject };
    case 'procedure':
      return { kind, command: subject };
    case 'no-setting':
      return { kind, resources: readNames(xml, 'unset') };
    case 'interruption':
      return { kind, victimList: subject };
    default:
      return { kind };
  }
}

function readObjection(xml: XmlElement): Objection | undefined {
  const resources = readNames(xml, 'uncovered');
  if (resources.length > 0) return { kind: 'no-setting', resources };
  // Release 0.5.0 has these names in the subject of a note without a hold.
  const victimList =
    readText(xml, 'victims') || (attribute(xml, 'hold') === undefined && readText(xml, 'subject'));
  return victimList ? { kind: 'interruption', victimList } : undefined;
}

function readUnmetRequest(xml: XmlElement): UnmetRequest | undefined {
  const reason = attribute(xml, 'unmet');
  if (reason === undefined) return undefined;
  return {
    reason,
    isKept: readFlag(xml, 'unmet-kept'),
    until: readNumber(xml, 'unmet-until'),
    failedAt: readNumber(xml, 'unmet-failed-at'),
  };
}

function formatHoldDetails(hold: Hold): AttributeValues {
  switch (hold.kind) {
    case 'failed-stop':
      return { subject: hold.node, repeated: hold.isRepeated };
    case 'on-fail':
      return { subject: hold.reaction };
    case 'fencing':
      return { subject: hold.nodeList };
    case 'procedure':
      return { subject: hold.command };
    case 'no-setting':
      return { unset: hold.resources.join(' ') };
    case 'interruption':
      return { subject: hold.victimList };
    default:
      return {};
  }
}

const readAttemptPlace = (xml: XmlElement): AttemptPlace => ({
  ...readPlace(xml),
  call: readNumber(xml, 'call'),
  ...(readFlag(xml, 'left') && { isLeft: true }),
});

export function readRetry(xml: XmlElement): Retry {
  const state = attribute(xml, 'state');
  const due = readNumber(xml, 'due');
  const failedAt = readNumber(xml, 'failed-at');
  const outage = {
    id: readText(xml, 'resource'),
    since: readNumber(xml, 'since'),
    attempts: readNumber(xml, 'attempts'),
    at: readNumber(xml, 'at'),
    scope: parseScope(readText(xml, 'node')),
  };
  if (state === 'recovered') return { ...outage, state, due, failedAt };
  const hasNewRequest = attribute(xml, 'due') === '0';
  const open = {
    ...outage,
    spares: readNames(xml, 'spares'),
    isRequested: readFlag(xml, 'requested') || hasNewRequest,
    unmet: hasNewRequest ? undefined : readUnmetRequest(xml),
    objection: readObjection(xml),
  };
  const places = xml.children.map(readAttemptPlace);
  if (state === 'probing') return { ...open, state, places };
  if (state === 'trying') {
    const copies = readNumber(xml, 'copies');
    const probes = PROBE_PHASES.find(phase => phase === attribute(xml, 'probes'));
    return { ...open, state, places, due, failedAt, copies, probes, yieldsOn: readNames(xml, 'yields-on') };
  }
  const refused = readNames(xml, 'refused').map(parseScope);
  const pause = { ...open, due, refused, situation: attribute(xml, 'situation') || undefined };
  // The notes of 0.6.0 to 0.8.0 have this hold in the state `waiting`.
  const hold = state === 'held' || attribute(xml, 'hold') === 'no-setting' ? readHold(xml) : undefined;
  return hold === undefined ? { ...pause, state: 'waiting' } : { ...pause, state: 'held', hold };
}

export function formatRetry(retry: Retry): XmlElement {
  const { id, state, since, attempts, at, scope } = retry;
  const places = isAttempting(retry) ? retry.places : [];
  return element(
    'retry',
    {
      id: `retry:${id}`,
      resource: id,
      state,
      since,
      attempts,
      at,
      node: formatScope(scope),
      ...(isOpenRetry(retry) && formatOpenFields(retry)),
      ...formatStateFields(retry),
    },
    places.map(place => formatEntry('place', place, { call: place.call, left: place.isLeft })),
  );
}

const formatOpenFields = ({ spares, isRequested, unmet, objection }: OpenOutage): AttributeValues => ({
  spares: spares.join(' '),
  requested: isRequested || undefined,
  unmet: unmet?.reason,
  'unmet-kept': unmet?.isKept,
  'unmet-until': unmet?.until,
  'unmet-failed-at': unmet?.failedAt,
  uncovered: objection?.kind === 'no-setting' ? objection.resources.join(' ') : undefined,
  victims: objection?.kind === 'interruption' ? objection.victimList : undefined,
});

const formatPause = ({ due, refused, situation }: Pause): AttributeValues => ({
  due,
  refused: refused.map(formatScope).join(' '),
  situation,
});

function formatStateFields(retry: Retry): AttributeValues {
  switch (retry.state) {
    case 'waiting':
      return formatPause(retry);
    case 'probing':
      return {};
    case 'trying':
      return {
        due: retry.due,
        'failed-at': retry.failedAt,
        copies: retry.copies,
        probes: retry.probes,
        'yields-on': retry.yieldsOn.join(' ') || undefined,
      };
    case 'held':
      return { ...formatPause(retry), hold: retry.hold.kind, ...formatHoldDetails(retry.hold) };
    case 'recovered':
      return { due: retry.due, 'failed-at': retry.failedAt };
    default:
      return unreachable(retry);
  }
}
