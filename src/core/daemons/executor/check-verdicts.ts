/**
 * `check-attribute`: the verdict whether a service serves on its node, which the controller writes as a node attribute. Invariants:
 *
 * 1. The verdict is "no" after three bad outcomes in a row, when a start, stop or migration begins, and when a monitor finds the service
 *    inactive. During an overload, only a long silence takes the place of three timeouts: see `overloads.ts`.
 * 2. It is "yes" after two good outcomes in a row.
 * 3. Nothing else changes it, but a change of `check-attribute` deletes it. It outlasts its check, which a cleanup or a maintenance ends.
 *    A "yes" outlasts this process: a node that restarts its daemons in maintenance loses its attributes, and would then lose its address.
 * 4. The verdict of outcomes is dampened, so that a fault that all nodes share changes their attributes in one write.
 * 5. A good answer within twice `check-timeout` keeps a "yes", but gains none. An overload follows the address, so a move cures nothing.
 */
import { withEntry, withoutEntry } from '../../base/map-edits.ts';
import type { ExecutorAction } from '../../messages/executor.ts';
import { findExecutorOptions } from '../../model/executor-options.ts';
import { type CheckVerdict, DEFAULT_CHECK_TIMEOUT, MAX_BAD_OUTCOMES } from '../../model/url-check.ts';
import { saveServingAttribute } from './active-resources.ts';
import { getOptions } from './options.ts';
import { isOverloaded, isSilentForTooLong } from './overloads.ts';
import type { Check, Turn } from './state.ts';

const MIN_GOOD_OUTCOMES = 2;
/** The multiple of `check-timeout` in invariant 5. */
export const TOLERATED_TIMEOUTS = 2;

/**
 * The requests of two nodes are up to one interval and one run of the monitor apart. The factor leaves room for a slow run: the dampening
 * must be the same on all nodes, so it cannot follow the measured time.
 */
const DAMPENING_INTERVALS = 2.5;
const MIN_DAMPENING_MS = 1000;

/** Sends the note and the verdict of a resource to `pacemakerd`. */
export function reportCheck({ state, effects }: Turn, resource: string): void {
  if (!state.isListed) return;

  const note = state.checks.get(resource)?.note;
  const verdict = state.verdicts.get(resource);
  effects.push({
    kind: 'reply',
    reply: { kind: 'check', resource, ...(note && { note }), ...(verdict && { verdict }) },
  });
}

function setVerdict(turn: Turn, resource: string, verdict: CheckVerdict | undefined): void {
  const { verdicts } = turn.state;
  turn.state = {
    ...turn.state,
    verdicts: verdict ? withEntry(verdicts, resource, verdict) : withoutEntry(verdicts, resource),
  };
  saveServingAttribute(turn, resource, verdict?.serves ? verdict.attribute : undefined);
  reportCheck(turn, resource);
}

/** The service is down on this node only, so nothing is gained by a wait for the others. */
export function recordServiceDown(turn: Turn, action: ExecutorAction): void {
  const attribute = getOptions(turn.state, action).checkAttribute;
  const old = turn.state.verdicts.get(action.resource);
  // A dampened "no" is replaced, so that the attribute is written at once.
  const isKnown = old?.serves === false && old.dampeningMs === 0;
  if (attribute === undefined || isKnown) return;

  setVerdict(turn, action.resource, { attribute, serves: false, dampeningMs: 0 });
}

/** Changes the verdict if the last outcomes of the URL check require that. */
export function updateVerdict(turn: Turn, check: Check): void {
  const { action, goodCount, missCount } = check;
  const { checkAttribute: attribute, checkTimeoutMs = DEFAULT_CHECK_TIMEOUT } = getOptions(
    turn.state,
    action,
  );

  // Invariants 1 and 2: a single outcome must not move an address.
  const serves = goodCount >= MIN_GOOD_OUTCOMES;
  const fails =
    missCount >= MAX_BAD_OUTCOMES || (isOverloaded(check, turn.env.now) && isSilentForTooLong(check));
  if (attribute === undefined || !(serves || fails)) return;

  if (turn.state.verdicts.get(action.resource)?.serves === serves) {
    // A reload replaces the record of the active resource, and a "yes" must be in it for the next executor.
    if (serves) saveServingAttribute(turn, action.resource, attribute);
    return;
  }

  // Invariant 4: the dampening lasts until the other nodes have had the same outcomes.
  const intervalsMs = Math.max(MIN_DAMPENING_MS, Math.ceil(DAMPENING_INTERVALS * action.interval));
  // When a shared backend returns, one node can still wait for a request that is lost. The limit keeps a long timeout from delaying each return.
  const lostRequestMs = Math.min(TOLERATED_TIMEOUTS * checkTimeoutMs, 2 * intervalsMs);
  const dampeningMs = serves ? intervalsMs + lostRequestMs : intervalsMs;
  setVerdict(turn, action.resource, { attribute, serves, dampeningMs });
}

/**
 * Whether the next request should follow at once. After a short fault of all nodes, node1 can have had three bad outcomes, and node2 only
 * two. Then node1 must take its verdict back before the dampening ends.
 */
export function awaitsConfirmation({ state }: Turn, { action, goodCount }: Check): boolean {
  const verdict = state.verdicts.get(action.resource);
  return goodCount === MIN_GOOD_OUTCOMES - 1 && verdict?.serves === false && verdict.dampeningMs > 0;
}

/** Deletes the verdicts whose `check-attribute` was changed or removed. */
export function dropObsoleteVerdicts(turn: Turn): void {
  for (const [resource, { attribute }] of turn.state.verdicts) {
    const isObsolete = findExecutorOptions(turn.state.options, resource).checkAttribute !== attribute;
    if (isObsolete) setVerdict(turn, resource, undefined);
  }
}

/** Reads the verdicts of an earlier executor from its records of the active resources. */
export const restoreVerdicts = (records: readonly ExecutorAction[]): ReadonlyMap<string, CheckVerdict> =>
  new Map(
    records.flatMap(({ resource, servingAttribute: attribute }) =>
      attribute === undefined ? [] : [[resource, { attribute, serves: true, dampeningMs: 0 }]],
    ),
  );
