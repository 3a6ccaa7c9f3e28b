/** A node of an older release lacks the agent of a gate. After a move to it, the pooler would stay paused for the lease. */

import { formatList } from '../../../base/text.ts';
import type { CibFailure } from '../../../cib/call.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { peerCan } from '../../../cluster/protocol.ts';
import { isGateAgent } from '../../../model/gate-agent.ts';
import { attribute, idOf, walk, type XmlElement } from '../../../xml/element.ts';
import type { Turn } from '../turn.ts';

const listGates = (resources: XmlElement | undefined): readonly (string | undefined)[] =>
  [...(resources === undefined ? [] : walk(resources))]
    .filter(xml => isGateAgent({ provider: attribute(xml, 'provider'), type: attribute(xml, 'type') }))
    .map(idOf);

/** An existing gate can still be changed and deleted. */
export function refuseNewGate(
  { state, env }: Turn,
  change: { readonly before: XmlElement; readonly after: XmlElement },
): CibFailure | undefined {
  const [before, after] = [sectionOf(change.before, 'resources'), sectionOf(change.after, 'resources')];
  if (before === after) return undefined;

  const outdated = state.view.peers.filter(peer => !peerCan(env, peer, 'runs-gates'));
  if (outdated.length === 0) return undefined;

  const existing = listGates(before);
  const added = listGates(after).find(id => !existing.includes(id));
  if (added === undefined) return undefined;

  const message = `The gate ${added} cannot be added while the releases are mixed: first upgrade ${formatList(outdated)}`;
  return { ok: false, refusal: 'invalid', message };
}
