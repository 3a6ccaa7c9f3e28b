/** `PCMK_node_start_state`: the node joins the cluster in standby, or leaves it when it joins. */

import { updateState } from '../../../base/turn.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { mayBeActive } from '../../../operation-history/operation-record.ts';
import { attribute, child, childrenNamed, element, type XmlElement } from '../../../xml/element.ts';
import type { Member } from '../../contract.ts';
import { log, type Turn, writeCib } from '../turn.ts';
import { readNodeField } from './history.ts';
import { deleteShutdownAttribute } from './shutdown.ts';

/**
 * Writes the node attribute `standby` before the node joins for the first time. Nothing changes if only `pacemakerd` has
 * restarted, for example for an upgrade, while the services of the node have continued. Deletes the shutdown request of the
 * previous `pacemakerd`.
 */
export function applyStartState(turn: Turn): void {
  const { hasAppliedStartState, shutdown } = turn.state;
  updateState(turn, { hasAppliedStartState: true });
  if (hasAppliedStartState || shutdown !== undefined) return;

  deleteShutdownAttribute(turn, turn.env.node, { kind: 'start-state' });
  const { startState } = turn.env.host;
  if (startState !== undefined && !isRestart(turn)) writeStartState(turn, turn.env.node, startState);
}

export function writeStartState(
  turn: Turn,
  { id, name, type }: Member & { readonly type?: 'remote' },
  startState: 'standby' | 'online',
): void {
  // An existing attribute is changed under its ids: beside a second one, the old value could prevail.
  const nodes = turn.state.cib && sectionOf(turn.state.cib, 'nodes');
  const node = nodes === undefined ? undefined : child(nodes, 'node', id);
  const { set, pair } = findStandby(node) ?? { set: `nodes-${id}`, pair: `nodes-${id}-standby` };

  const value = startState === 'standby' ? 'on' : 'off';
  const input = element('nodes', {}, [
    element('node', { id, uname: name, type }, [
      element('instance_attributes', { id: set }, [element('nvpair', { id: pair, name: 'standby', value })]),
    ]),
  ]);

  // Only a remote node has a type. Its holder writes the state and the log, so the line names the node.
  const subject = type === undefined ? '' : `${name} is `;
  const text = `${subject}joining the cluster in the state ${startState}, as PCMK_node_start_state requires`;
  log(turn, 'notice', text);
  const write = { operation: 'modify', section: 'nodes', input, allowCreate: true } as const;
  writeCib(turn, write, { kind: 'start-state' });
}

function isRestart({ state, env }: Turn): boolean {
  const isMember = readNodeField(state.cib, env.node.id, 'join') === 'member';
  const histories = [...(state.local.history?.values() ?? [])];
  return isMember || histories.some(({ records }) => mayBeActive([...records.values()]));
}

/** Ids of the attribute, if the node has it, and of its set. */
function findStandby(node: XmlElement | undefined): { set: string; pair: string } | undefined {
  for (const set of node === undefined ? [] : childrenNamed(node, 'instance_attributes')) {
    const pair = childrenNamed(set, 'nvpair').find(element => attribute(element, 'name') === 'standby');
    if (pair !== undefined) return { set: attribute(set, 'id') ?? '', pair: attribute(pair, 'id') ?? '' };
  }
  return undefined;
}
