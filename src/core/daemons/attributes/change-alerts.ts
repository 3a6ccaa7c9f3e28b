/** Alerts for changed attributes. The node that writes the attributes to the CIB sends them, once for the cluster. */

import { readRemoteStates } from '../../cib/remote-states.ts';
import { sectionOf } from '../../cib/sections.ts';
import { nodeId as toNodeId } from '../../model/names.ts';
import { hideValue } from '../../model/secrets.ts';
import { createAlerts } from '../alerts.ts';
import type { Announcement } from '../daemon-messages.ts';
import { readTransientAttributes } from './cib-writes.ts';
import type { Turn } from './state.ts';

type CibChange = Extract<Announcement, { readonly kind: 'cib-changed' }>;

export function sendChangeAlerts(turn: Turn, { before, after }: CibChange): void {
  const { members, peers } = turn.state;

  // Without `before`, the CIB was only read from the disk. The test for the section `alerts` only saves the comparison.
  const isWriter = peers[0] === turn.env.node.name;
  if (!isWriter || before === undefined || sectionOf(after, 'alerts') === undefined) return;

  // Values that disappear together with their node cause no alert, so only the present nodes are compared.
  const clusterNodes = members.filter(({ name }) => peers.includes(name));
  const remoteNodes = [...readRemoteStates(after).values()]
    .filter(({ isConnected }) => isConnected)
    .map(({ name }) => ({ name, id: toNodeId(name) }));

  for (const { name: node, id: nodeId } of [...clusterNodes, ...remoteNodes]) {
    const oldAttributes = readTransientAttributes(before, nodeId);
    const newAttributes = readTransientAttributes(after, nodeId);
    if (oldAttributes === newAttributes) continue;

    for (const name of new Set([...oldAttributes.keys(), ...newAttributes.keys()])) {
      const value = newAttributes.get(name)?.value;
      if (oldAttributes.get(name)?.value === value) continue;

      // The alert for a deletion has no value, and none has that of a secret.
      const shown = value === undefined ? {} : { value: hideValue(name, value) };
      const event = { kind: 'attribute', node, nodeId, name, ...shown } as const;
      turn.effects.push(...createAlerts(after, event, turn.env));
    }
  }
}
