/** No action of a gate fails with its command `open`, so only a node attribute shows that the clients may be locked out. */

import { isGateAgent, nameOpenFailure } from '../model/gate-agent.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';
import { listServices } from './settings.ts';

export const findClosedGates = (status: ClusterStatus): readonly Finding[] =>
  listServices(status).flatMap(([id, gate]) => {
    if (!isGateAgent(gate.agent ?? {})) return [];

    // While the gate runs nowhere, the timer of its last host repeats the open.
    const nodes = gate.activeOn.length > 0 ? gate.activeOn : status.nodes.filter(({ online }) => online);
    return nodes.flatMap(({ name, attributes }): Finding | readonly Finding[] => {
      const failure = attributes.get(nameOpenFailure(id));
      if (!failure) return [];
      return {
        kind: 'gate-not-open',
        severity: 'attention',
        subject: id,
        text: `${id} cannot open on ${name}, so its clients may still wait`,
        details: `Its command open has failed there: ${failure}. It is repeated until it succeeds, and meanwhile a move from ${name} holds no client back.`,
        resources: [id],
        nodes: [name],
      };
    });
  });
