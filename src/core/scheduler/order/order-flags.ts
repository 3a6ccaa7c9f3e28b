import { compareRoles } from '../../model/role.ts';
import type { Action } from '../model/action.ts';
import { blockAction, clearFlag, is, requireAction, setReason } from '../model/action-state.ts';
import { ACTION, has, ORDER } from '../model/flags.ts';
import { hasHolder } from '../model/handover.ts';
import type { OrderingUpdate } from '../model/methods.ts';
import type { ActionCause, OrderOrigin } from '../model/origins.ts';
import { getHighestRole } from '../model/tree.ts';

/**
 * Whether an `ORDER` flag changes neither action, given the flags of the first one. For clones and bundles the flag
 * may still matter, because it is applied to pairs of their instances.
 */
export function hasNoEffect(orderFlag: number, firstFlags: number): boolean {
  switch (orderFlag) {
    case ORDER.ordered:
      return true;
    case ORDER.unrunnableFirstBlocks:
      return has(firstFlags, ACTION.runnable);
    case ORDER.firstImpliesThen:
      return has(firstFlags, ACTION.optional);
    default:
      return false;
  }
}

/** Applies one `ORDER` flag to the flags of two actions. */
export function applyOrderFlag({ first, second, orderFlag, firstFlags, origin }: OrderingUpdate): void {
  switch (orderFlag) {
    case ORDER.asymmetric:
      applyAsymmetric(first, second, origin);
      break;
    case ORDER.thenImpliesFirst:
      applyThenImpliesFirst(first, second, firstFlags, origin);
      break;
    case ORDER.promotedThenImpliesFirst:
      applyPromotedImpliesFirst(first, second, origin);
      break;
    case ORDER.unmigratableThenBlocks:
      applyUnmigratable(first, second, origin);
      break;
    case ORDER.firstElseThen:
      applyElse(first, second, origin);
      break;
    case ORDER.unrunnableFirstBlocks:
      applyUnrunnable(first, second, origin);
      break;
    case ORDER.firstImpliesThen:
      applyFirstImpliesThen(first, second, origin);
      break;
    case ORDER.intermediateStop:
      applyRestart(first, second, origin);
      break;
  }
}

/** Pacemaker's words for an action that lacks a flag, as shown in reasons. */
const MISSING_FLAG: Readonly<Record<number, string>> = {
  [ACTION.runnable]: 'unrunnable',
  [ACTION.migratable]: 'unmigrateable',
  [ACTION.optional]: 'required',
};

export function clearFlagWithCause(action: Action, flag: number, cause: ActionCause): void {
  if (flag === ACTION.optional) requireAction(action, cause);
  else if (flag === ACTION.runnable) blockAction(action, cause);
  else clearFlag(action, flag);
}

/** Clears a flag of an action because of another one, which becomes the shown reason if it has another resource. */
function clearFlagBecauseOf(action: Action, flag: number, cause: Action, origin: OrderOrigin): void {
  if (!is(action, flag)) return;
  clearFlagWithCause(action, flag, { action: cause, origin });
  if (action.resource === cause.resource) return;
  const resource = cause.resource === undefined ? '' : ` ${cause.resource.id}`;
  setReason(action, `${MISSING_FLAG[flag]}${resource} ${cause.task}`);
}

function applyThenImpliesFirst(first: Action, second: Action, flags: number, origin: OrderOrigin): void {
  if (is(second, ACTION.optional)) return;

  // The stop on the source of a completed handover, or of a guest that has arrived, ends nothing.
  if (is(second, ACTION.migrationAbort) && (hasHolder(first.resource) || hasHolder(second.resource))) return;

  if (!has(flags, ACTION.optional)) clearFlagBecauseOf(first, ACTION.optional, second, origin);

  // A resource that depends on one with a real stop must be down during that stop, so it cannot migrate live.
  if (has(flags, ACTION.migratable) && !is(second, ACTION.migratable)) {
    clearFlagBecauseOf(first, ACTION.migratable, second, origin);
  }
}

function applyPromotedImpliesFirst(first: Action, second: Action, origin: OrderOrigin): void {
  if (second.resource?.role !== 'Promoted' || is(second, ACTION.optional)) return;
  clearFlagBecauseOf(first, ACTION.optional, second, origin);
  if (!is(second, ACTION.migratable)) clearFlagBecauseOf(first, ACTION.migratable, second, origin);
}

function applyUnrunnable(first: Action, second: Action, origin: OrderOrigin): void {
  if (!is(second, ACTION.runnable)) return;
  clearFlagBecauseOf(second, ACTION.runnable, first, origin);
  // A migration would bring the resource to the target although its start there is blocked.
  clearFlagBecauseOf(second, ACTION.migratable, first, origin);
}

function applyFirstImpliesThen(first: Action, second: Action, origin: OrderOrigin): void {
  // A live migration does not interrupt the first resource, so the second one needs no restart.
  if (!is(second, ACTION.optional) || is(first, ACTION.migratable)) return;
  clearFlagBecauseOf(second, ACTION.optional, first, origin);
}

/** A step of a migration must not run if the following step cannot: the resource would be left between two nodes. */
function applyUnmigratable(first: Action, second: Action, origin: OrderOrigin): void {
  if (!has(second.flags, ACTION.migratable | ACTION.runnable)) {
    clearFlagBecauseOf(first, ACTION.runnable, second, origin);
  }
  if (!is(second, ACTION.optional)) clearFlagBecauseOf(first, ACTION.optional, second, origin);
}

/** In a migration, the start is only a pseudo-action. If `migrate_from` cannot run, the start must be a real one again. */
function applyElse(first: Action, second: Action, origin: OrderOrigin): void {
  if (is(first, ACTION.runnable)) return;
  clearFlagBecauseOf(second, ACTION.migratable, first, origin);
  clearFlag(second, ACTION.pseudo);
}

/** Applies `symmetrical="false"`: the second action is unrunnable while the first one is. */
function applyAsymmetric(first: Action, second: Action, origin: OrderOrigin): void {
  if (second.resource === undefined || is(first, ACTION.runnable)) return;

  // A resource that is in the wanted state already stays so: an asymmetric order does not undo an action that is done.
  if (is(second, ACTION.optional)) {
    const role = getHighestRole(second.resource, 'current');
    if (role === 'Stopped' && second.task === 'stop') return;
    const { activeOn } = second.resource;
    const isActiveOnNode = activeOn.length === 1 && activeOn[0] === second.node;
    if (compareRoles(role, 'Started') >= 0 && second.task === 'start' && isActiveOnNode) return;
  }

  clearFlagBecauseOf(second, ACTION.optional, first, origin);
  clearFlagBecauseOf(second, ACTION.runnable, first, origin);
}

/** Makes the stop of a restart required if the start is required, or if the resource cannot be started again. */
function applyRestart(first: Action, second: Action, origin: OrderOrigin): void {
  const isRestart = !is(second, ACTION.optional);
  const isFinalStop =
    !is(second, ACTION.runnable) &&
    second.resource?.flags.managed === true &&
    first.resource === second.resource;
  if (!isRestart && !isFinalStop) return;

  if (is(first, ACTION.runnable)) clearFlagBecauseOf(first, ACTION.optional, second, origin);
  if (!is(second, ACTION.optional)) clearFlagBecauseOf(first, ACTION.optional, second, origin);
  if (!is(second, ACTION.migratable)) clearFlagBecauseOf(first, ACTION.migratable, second, origin);

  // Without the stop, the old copy may still run. A start would then make a second one.
  if (!is(first, ACTION.optional) && !is(first, ACTION.runnable)) {
    clearFlagBecauseOf(second, ACTION.runnable, first, origin);
  }
}
