import type { Action } from '../model/action.ts';
import { findNewestAction, findNewestNotification, formatNotifyKey } from '../model/action-index.ts';
import { blockAction, is, setFlag } from '../model/action-state.ts';
import type { Cluster } from '../model/cluster.ts';
import { ACTION, CHANGED, has, ORDER } from '../model/flags.ts';
import type { OrderingUpdate } from '../model/methods.ts';
import type { Node } from '../model/node.ts';
import type { ActionCause } from '../model/origins.ts';
import { type Relation, relate } from '../model/relation.ts';
import { findCompletionTask } from '../model/tasks.ts';
import { findSingleNode, hasAncestor, isCollective } from '../model/tree.ts';
import { blockDependents, canBlockDependents } from './block-dependents.ts';
import { applyOrderFlag, clearFlagWithCause, hasNoEffect } from './order-flags.ts';

/**
 * Returns the flags of an action for an ordering with another one. For a clone these are the flags of its instances on
 * the node of the other action.
 */
function getOrderedFlags(action: Action, otherAction: Action): number {
  const { resource } = action;
  if (resource === undefined) return action.flags;
  let flags = resource.methods.getActionFlags(action, undefined);
  const node = resource.kind === 'clone' ? getOrderedNode(otherAction) : undefined;
  if (node === undefined) return flags;

  // A clone that can start on any node counts as runnable, even if it cannot on this one. An order constraint alone does not
  // demand the same node.
  const runnable = has(flags, ACTION.runnable);
  flags = resource.methods.getActionFlags(action, node);
  return runnable ? flags | ACTION.runnable : flags;
}

/**
 * An ordering after the start of a group, clone or bundle applies to the end of that start (`running`), or to the
 * confirmation of the notifications that follow it.
 */
function findEffectiveFirst(action: Action): Action {
  const { resource, key } = action;
  if (resource === undefined || !isCollective(resource) || key.includes('notify')) return action;
  const completion = findCompletionTask(action.task);
  if (completion === undefined) return action;
  const isNotifying = resource.flags.notify && (resource.kind === 'clone' || resource.flags.bundled);
  const lastAction = isNotifying
    ? findNewestNotification(resource, formatNotifyKey(resource.id, 'confirmed-post', completion))
    : findNewestAction(resource, completion);
  return lastAction ?? action;
}

/** Updates an action from its inputs, the last input first. */
interface InputsStep {
  readonly kind: 'inputs';
  readonly action: Action;
  inputs: readonly Relation[];
  lastFlags: number;
  /** The next input; undefined until the step begins. */
  index: number | undefined;
  changed: number;
}

/** Updates the actions after an action, the last one first. */
interface OutputsStep {
  readonly kind: 'outputs';
  readonly action: Action;
  /** The next output; undefined until the step begins. */
  index: number | undefined;
}

/** Blocks the actions of colocated resources that depend on a blocked one. */
interface BlockingStep {
  readonly kind: 'blocking';
  readonly blocked: Iterator<Action>;
}

type Step = InputsStep | OutputsStep | BlockingStep;

const updateFromInputs = (action: Action): InputsStep => ({
  kind: 'inputs',
  action,
  inputs: action.inputs,
  lastFlags: action.flags,
  index: undefined,
  changed: CHANGED.none,
});
const updateOutputs = (action: Action): OutputsStep => ({ kind: 'outputs', action, index: undefined });
const blockDependentsOf = (action: Action): BlockingStep => ({
  kind: 'blocking',
  blocked: blockDependents(action),
});

/**
 * Updates an action from its inputs, then the actions after it, until nothing changes. The steps are on a separate
 * stack, because a chain of orderings may be too long for the call stack.
 */
export function updateActionForOrderings(action: Action): void {
  if (action.inputs.length > 0 || action.requiredInputs > 0) runSteps([updateFromInputs(action)]);
}

/** Blocks the actions that depend on a blocked one through a colocation, and updates the actions after them. */
export function updateBlockedDependents(action: Action): void {
  if (canBlockDependents(action)) runSteps([blockDependentsOf(action)]);
}

/**
 * Updates the successors of each action that a colocation has blocked. A colocation can block a start after the update of its promotion,
 * which would then stay in the graph, and wait for ever.
 */
export function updateAfterBlockedDependents({ updates }: Cluster): void {
  // An update can block further dependents, which join the list.
  for (const action of updates.blockedDependents) runSteps([updateOutputs(action)]);
}

/** Limit of nested updates, for the call stack. */
const MAX_DEPTH = 100;

/**
 * Updates an action during the update of another one. Above the limit of nested updates, as in a very long group, the
 * action is updated when the current input is done.
 */
export function updateNestedAction(action: Action): void {
  const { updates } = action.cluster;
  if (updates.depth >= MAX_DEPTH) {
    updates.waiting.push(action);
    return;
  }
  updates.depth += 1;
  updateActionForOrderings(action);
  updates.depth -= 1;
}

function runSteps(steps: Step[]): void {
  while (steps.length > 0) {
    const step = steps[steps.length - 1] as Step;
    if (step.kind === 'inputs') continueInputs(step, steps);
    else if (step.kind === 'outputs') continueOutputs(step, steps);
    else continueBlocking(step, steps);
  }
}

function continueBlocking({ blocked }: BlockingStep, steps: Step[]): void {
  const { done, value } = blocked.next();
  if (done === true) {
    steps.pop();
    return;
  }

  value.cluster.updates.blockedDependents.push(value);
  steps.push(updateFromInputs(value), blockDependentsOf(value));
}

function beginInputs(step: InputsStep): number {
  const { action } = step;
  step.inputs = action.inputs;
  step.lastFlags = action.flags;

  // With `clone-min` or `require-all=false`, each update counts the runnable inputs again: one may have been blocked since.
  if (action.requiredInputs > 0) {
    action.runnableInputs = 0;
    blockAction(action, 'not-enough-instances');
  }
  return action.inputs.length - 1;
}

/** Applies inputs until one changes its first action. That action and the actions after it are updated next. */
function continueInputs(step: InputsStep, steps: Step[]): void {
  step.index ??= beginInputs(step);
  while (step.index >= 0) {
    const input = step.inputs[step.index] as Relation;
    step.index -= 1;
    const first = applyInput(step, input);
    if (first !== undefined) steps.push(updateFromInputs(first), updateOutputs(first));
    const { waiting } = step.action.cluster.updates;
    while (waiting.length > 0) steps.push(updateFromInputs(waiting.pop() as Action));
    if (steps[steps.length - 1] !== step) return;
  }
  steps.pop();
  endInputs(step, steps);
}

function endInputs({ action, lastFlags, changed }: InputsStep, steps: Step[]): void {
  // An action that counts its inputs is blocked and released in each update. Only its net change counts, or the updates
  // would never end.
  const isChanged = action.requiredInputs > 0 ? lastFlags !== action.flags : has(changed, CHANGED.second);
  if (!isChanged) return;

  // The last step runs first: the blocking of colocated resources, then this action's inputs again, then its outputs.
  steps.push(updateOutputs(action), updateFromInputs(action));
  if (has(lastFlags, ACTION.runnable) && !is(action, ACTION.runnable)) steps.push(blockDependentsOf(action));
}

function continueOutputs(step: OutputsStep, steps: Step[]): void {
  const { outputs } = step.action;
  const index: number = step.index ?? outputs.length - 1;
  step.index = index - 1;
  if (index < 0) steps.pop();
  else steps.push(updateFromInputs((outputs[index] as Relation).second));
}

/** Applies one input to the action. Returns the first action of the relation if it was changed. */
function applyInput(step: InputsStep, input: Relation): Action | undefined {
  const second = step.action;
  let first = input.first;
  if (has(input.flags, ORDER.ifOnSameNode) && areOnDifferentNodes(first, second)) {
    input.flags = ORDER.none;
    return undefined;
  }

  // A required second action makes the first one needless, as a restart does with a reload.
  if (
    first.resource !== undefined &&
    has(input.flags, ORDER.thenCancelsFirst) &&
    !is(second, ACTION.optional)
  ) {
    setFlag(first, ACTION.optional);
    if (first.task === 'reload-agent') first.resource.willReload = false;
  }

  // A member keeps waiting for the start of its own group or clone. The end of that start waits for the member.
  const { resource } = second;
  if (first.resource !== undefined && resource !== undefined && first.resource !== resource) {
    if (!hasAncestor(resource, first.resource)) first = findEffectiveFirst(first);
  }

  let changed: number = CHANGED.none;
  if (first === input.first) {
    changed |= applyRelation(first, second, input);
  } else if (relate(first, second, input.flags, input.origin)) {
    // The new relation replaces this one. The change makes the next update of the action apply it.
    changed |= CHANGED.second;
    input.flags = ORDER.none;
  }
  step.changed |= changed;
  return has(changed, CHANGED.first) ? first : undefined;
}

/** Returns the node of an action. The start of a group has none of its own and counts for the group's assigned node. */
function getOrderedNode({ resource, task, node }: Action): Node | undefined {
  if (resource?.kind !== 'group' || task !== 'start') return node;
  return findSingleNode(resource, 'assigned');
}

function areOnDifferentNodes(first: Action, second: Action): boolean {
  const firstNode = getOrderedNode(first);
  const secondNode = getOrderedNode(second);
  return firstNode !== undefined && secondNode !== undefined && firstNode !== secondNode;
}

/** Applies the flags of a relation. Returns which of the two actions was changed. */
function applyRelation(first: Action, second: Action, input: Relation): number {
  const firstFlags = getOrderedFlags(first, second);
  const secondFlags = getOrderedFlags(second, first);

  // An unfencing restarts only the instances of a clone on the unfenced node.
  let { node } = second;
  if (has(input.flags, ORDER.firstImpliesSameNodeThen)) {
    input.flags = (input.flags & ~ORDER.firstImpliesSameNodeThen) | ORDER.firstImpliesThen;
    node = first.node;
  }

  const { origin } = input;
  const changed = applyOrderFlags({ first, second, node, firstFlags, origin }, input);

  // The pseudo-actions around the action of a member or an instance must be in the graph with it, because other actions are
  // ordered by them. They stay optional.
  if (is(first, ACTION.runnable) && has(input.flags, ORDER.firstImpliesThenGraphed)) {
    if (!has(firstFlags, ACTION.optional)) showInGraph(second, { action: first, origin });
  }
  if (has(input.flags, ORDER.thenImpliesFirstGraphed) && !has(secondFlags, ACTION.optional)) {
    showInGraph(first, { action: second, origin });
  }

  return blockAfterBlockedStop(first, second, input) ? changed | CHANGED.second : changed;
}

const IMPLYING_FLAGS = ORDER.firstImpliesThen | ORDER.thenImpliesFirst | ORDER.intermediateStop;

/** Blocks an action that is ordered after the unrunnable stop of a blocked resource. */
function blockAfterBlockedStop(first: Action, second: Action, input: Relation): boolean {
  if ((input.flags & IMPLYING_FLAGS) === 0 || first.resource === undefined) return false;
  const { managed, blocked } = first.resource.flags;
  if (managed || !blocked || is(first, ACTION.runnable) || first.task !== 'stop') return false;
  if (!is(second, ACTION.runnable)) return false;
  blockAction(second, { action: first, origin: input.origin });
  return true;
}

type RelatedActions = Pick<OrderingUpdate, 'first' | 'second' | 'node' | 'firstFlags' | 'origin'>;

/** Applies each flag of a relation. Returns which of the two actions was changed. */
function applyOrderFlags(related: RelatedActions, input: Relation): number {
  return (
    applyImplications(related, input) |
    applyMinRunnable(related, input) |
    applyNestedProbe(related, input) |
    applyBlocking(related, input)
  );
}

/** Applies one `ORDER` flag through the resource of the second action. */
function updateSecondAction(
  related: RelatedActions,
  orderFlag: number,
  firstFlags = related.firstFlags,
): number {
  const { resource } = related.second;
  if (resource === undefined) return CHANGED.none;
  if ((resource.kind === 'primitive' || resource.kind === 'group') && hasNoEffect(orderFlag, firstFlags))
    return CHANGED.none;
  const { first, second, node, origin } = related;
  return resource.methods.updateOrderedActions({ first, second, node, firstFlags, orderFlag, origin });
}

function applyImplications(related: RelatedActions, input: Relation): number {
  const { first, second, node, firstFlags, origin } = related;
  const isRequired = !has(firstFlags, ACTION.optional);
  const optionalOnly = firstFlags & ACTION.optional;
  let changed: number = CHANGED.none;
  if (has(input.flags, ORDER.firstImpliesThen)) {
    if (second.resource !== undefined) {
      changed |= updateSecondAction(related, ORDER.firstImpliesThen, optionalOnly);
    } else if (isRequired) {
      const cause = { action: first, origin: input.origin };
      changed |= clearClusterActionFlag(second, ACTION.optional, cause, CHANGED.second);
    }
  }
  if (has(input.flags, ORDER.intermediateStop)) {
    changed |= updateSecondAction(related, ORDER.intermediateStop);
  }
  if (has(input.flags, ORDER.thenImpliesFirst)) {
    if (first.resource !== undefined) {
      const orderFlag = ORDER.thenImpliesFirst;
      const update = { first, second, node, firstFlags, orderFlag, origin };
      changed |= first.resource.methods.updateOrderedActions(update);
    } else if (isRequired) {
      const cause = { action: second, origin: input.origin };
      changed |= clearClusterActionFlag(first, ACTION.runnable, cause, CHANGED.first);
    }
  }
  if (has(input.flags, ORDER.promotedThenImpliesFirst)) {
    changed |= updateSecondAction(related, ORDER.promotedThenImpliesFirst, optionalOnly);
  }
  return changed;
}

/** Clears a flag of an action without a resource. Returns `change` if the flag was set. */
function clearClusterActionFlag(action: Action, flag: number, cause: ActionCause, change: number): number {
  if (!is(action, flag)) return CHANGED.none;
  clearFlagWithCause(action, flag, cause);
  return change;
}

/** Counts a runnable input of an action that needs only some of its inputs. */
function applyMinRunnable(related: RelatedActions, input: Relation): number {
  if (!has(input.flags, ORDER.minRunnable)) return CHANGED.none;
  const { second, firstFlags } = related;
  if (second.resource !== undefined) return updateSecondAction(related, ORDER.minRunnable);
  if (!has(firstFlags, ACTION.runnable)) return CHANGED.none;
  second.runnableInputs += 1;
  if (second.runnableInputs < second.requiredInputs || is(second, ACTION.runnable)) return CHANGED.none;
  setFlag(second, ACTION.runnable);
  return CHANGED.second;
}

/** A probe through a remote connection waits for the start of the container, unless that is active elsewhere. */
function applyNestedProbe(related: RelatedActions, input: Relation): number {
  if (!has(input.flags, ORDER.nestedRemoteProbe) || related.second.resource === undefined)
    return CHANGED.none;
  const isElsewhere =
    !has(related.firstFlags, ACTION.runnable) && (related.first.resource?.activeOn.length ?? 0) > 0;
  if (!isElsewhere) return updateSecondAction(related, ORDER.unrunnableFirstBlocks);
  input.flags = ORDER.none;
  return CHANGED.none;
}

/** Applies the flags by which an action that cannot run keeps the other one from running. */
function applyBlocking(related: RelatedActions, input: Relation): number {
  const { second, firstFlags } = related;
  let changed: number = CHANGED.none;

  // No node can mount the file system, or the stop of the old copy cannot run. The database must not start then.
  if (has(input.flags, ORDER.unrunnableFirstBlocks)) {
    if (second.resource !== undefined) {
      // A clone blocks only the instances that need this first action, so the resource decides.
      changed |= updateSecondAction(related, ORDER.unrunnableFirstBlocks);
    } else if (!has(firstFlags, ACTION.runnable)) {
      // An action without a resource, such as a shutdown or the boundary of a resource set, must pass the block on.
      const cause = { action: related.first, origin: input.origin };
      changed |= clearClusterActionFlag(second, ACTION.runnable, cause, CHANGED.second);
    }
  }

  // A migration that can only begin would leave its resource between two nodes. It becomes a stop and a real start.
  changed |= updateSecondActionIf(ORDER.unmigratableThenBlocks, related, input);
  changed |= updateSecondActionIf(ORDER.firstElseThen, related, input);

  // A mere sequence blocks nothing. But two interleaved clones need it to order their instances in pairs.
  changed |= updateSecondActionIf(ORDER.ordered, related, input);

  // A one-way order has no flag above, so without this its second resource would start although the first cannot.
  return changed | updateSecondActionIf(ORDER.asymmetric, related, input);
}

const updateSecondActionIf = (orderFlag: number, related: RelatedActions, input: Relation): number =>
  has(input.flags, orderFlag) ? updateSecondAction(related, orderFlag) : CHANGED.none;

/** Adds an action to the graph even if it is optional. */
function showInGraph(action: Action, cause: ActionCause): void {
  setFlag(action, ACTION.alwaysInGraph);
  action.demand ??= cause;
}

/** Applies one `ORDER` flag to the actions of two resources. Returns which of them was changed. */
export function updateOrderedActions(update: OrderingUpdate): number {
  const { first, second, orderFlag, firstFlags } = update;
  if (hasNoEffect(orderFlag, firstFlags)) return CHANGED.none;
  const firstBefore = first.flags;
  const secondBefore = second.flags;
  applyOrderFlag(update);
  let changed: number = CHANGED.none;
  if (secondBefore !== second.flags) {
    changed |= CHANGED.second;
    if (second.resource?.parent !== undefined) updateNestedAction(second);
  }
  return firstBefore === first.flags ? changed : changed | CHANGED.first;
}
