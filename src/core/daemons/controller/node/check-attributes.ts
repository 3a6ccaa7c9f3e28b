/**
 * Writes the verdicts of the executor (`executor/check-verdicts.ts`) as the node attributes of `check-attribute`. Invariants:
 *
 * 1. An attribute is 1 if a resource that names it serves on the node. Without any verdict, it keeps its value.
 * 2. A value that does not reach the CIB, or is deleted there, is sent again: after a time, and at each step of a join.
 * 3. An attribute that no resource names any more is deleted.
 */
import { withEntry, withoutEntry } from '../../../base/map-edits.ts';
import { addDuration, milliseconds, seconds } from '../../../base/time.ts';
import type { NodeListing } from '../../../messages/executor.ts';
import { findExecutorOptions } from '../../../model/executor-options.ts';
import type { CheckVerdict } from '../../../model/url-check.ts';
import type { CheckValue } from '../../daemon-messages.ts';
import type { LocalState } from '../state.ts';
import { type Turn, updateLocal } from '../turn.ts';
import { nodeStateOf, readTransientAttribute } from './history.ts';
import { onServedNode } from './served-node.ts';

/** The time for a value to reach the CIB after its dampening. */
const WRITE_TIME = seconds(5);
/** All nodes delete their values at nearly the same time. A rule should not see only some of them. */
const DELETION_DAMPENING = seconds(2);

const readValue = ({ state, env }: Turn, name: string): string | undefined =>
  readTransientAttribute(nodeStateOf(state.cib, env.node.id), name);

export function setCheckVerdict(turn: Turn, resource: string, verdict: CheckVerdict | undefined): void {
  const { checkVerdicts: old } = turn.state.local;
  if (verdict === undefined && !old.has(resource)) return;
  updateLocal(turn, {
    checkVerdicts: verdict ? withEntry(old, resource, verdict) : withoutEntry(old, resource),
  });
}

/** A node that has left the cluster has lost its attributes. They return at once, before a transition can move the address away. */
export function adoptCheckVerdicts(turn: Turn, verdicts: NonNullable<NodeListing['verdicts']>): void {
  const checkVerdicts = new Map(
    verdicts.map(([resource, verdict]) => {
      const isLost = readValue(turn, verdict.attribute) === undefined;
      return [resource, isLost ? { ...verdict, dampeningMs: 0 } : verdict];
    }),
  );
  updateLocal(turn, { checkVerdicts });
}

const hasWork = ({ executor, checkVerdicts, sentVerdicts }: LocalState): boolean =>
  executor === 'ready' && checkVerdicts.size + sentVerdicts.size > 0;

/** Runs for this node and the remote nodes that it holds. The pings of the executor bring the steps for a repetition. */
export function updateCheckAttributes(turn: Turn): void {
  const { cibAgreed, local, servedNodes } = turn.state;
  if (!cibAgreed || local.executor !== 'ready') return;

  if (hasWork(local)) updateAttributesOfNode(turn);
  for (const [name, node] of servedNodes) {
    const isConnected = node.isHeld && node.connection?.isLost === false;
    if (isConnected && hasWork(node.local)) onServedNode(turn, name, updateAttributesOfNode);
  }
}

function updateAttributesOfNode(turn: Turn): void {
  // Among several resources with one attribute, one that serves counts (invariant 1).
  const { table } = turn.state.executorOptions;
  const wanted = new Map<string, CheckVerdict>();
  for (const [resource, verdict] of turn.state.local.checkVerdicts) {
    const isConfigured = findExecutorOptions(table, resource).checkAttribute === verdict.attribute;
    if (isConfigured && !wanted.get(verdict.attribute)?.serves) wanted.set(verdict.attribute, verdict);
  }
  for (const verdict of wanted.values()) sendVerdict(turn, verdict);

  // A rule must not read the last value of a check that no longer exists (invariant 3).
  for (const name of turn.state.local.sentVerdicts.keys()) {
    const isNamed =
      wanted.has(name) || Object.values(table).some(({ checkAttribute }) => checkAttribute === name);
    if (isNamed) continue;
    sendValue(turn, { name, value: undefined, dampeningMs: DELETION_DAMPENING });
    updateLocal(turn, { sentVerdicts: withoutEntry(turn.state.local.sentVerdicts, name) });
  }
}

/** Sends the value unless the CIB has it or will soon have it (invariant 2). */
function sendVerdict(turn: Turn, verdict: CheckVerdict): void {
  const { attribute: name, serves, dampeningMs } = verdict;
  const { join, local } = turn.state;
  const { sentVerdicts } = local;
  const value = serves ? '1' : '0';

  // The dampening is the delay before the CIB gets a value. A changed dampening is sent even with the same value.
  // A value counts as in flight only during one join: a `pacemakerd` that has just started is alone at first, and the merge with its
  // peers drops the values of that time.
  const sent = sentVerdicts.get(name);
  const isSent = sent?.serves === serves && sent.dampeningMs === dampeningMs;
  const isInFlight = isSent && sent.join === join && turn.env.now < sent.dueAt;
  if (isInFlight || (isSent && readValue(turn, name) === value)) return;

  sendValue(turn, { name, value, dampeningMs });
  const dueAt = addDuration(turn.env.now, milliseconds(dampeningMs + WRITE_TIME));
  updateLocal(turn, { sentVerdicts: withEntry(sentVerdicts, name, { ...verdict, join, dueAt }) });
}

function sendValue({ effects, env }: Turn, fields: Omit<CheckValue, 'kind' | 'node'>): void {
  effects.push({ kind: 'send-to-attributes', body: { kind: 'check-value', node: env.node.name, ...fields } });
}
