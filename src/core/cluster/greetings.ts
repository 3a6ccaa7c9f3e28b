import { updateState } from '../base/turn.ts';
import { listAbsences } from './absent-nodes.ts';
import { fillNames } from './node-identity.ts';
import { NO_REPORT, type Turn, transmit } from './process-group-state.ts';

/** Sends a greeting even if ring and quorum are unchanged: for a process that has joined, or with a new node list. */
export function greetAgain<Payload>(turn: Turn<Payload>): void {
  updateState(turn, { announced: NO_REPORT });
  greetIfDue(turn);
}

/** Sends a greeting if the last one does not have the present ring and quorum. */
export function greetIfDue<Payload>(turn: Turn<Payload>): void {
  const { ring, quorum, announced, incarnation, previous, view } = turn.state;

  // Corosync reports quorum before or after its ring. With the report of another ring, a minority could claim quorum.
  if (ring === 0 || quorum.ring !== ring) return;
  if (announced.ring === ring && announced.quorate === quorum.quorate) return;

  const { node, boot, protocol } = turn.env;
  const configuredNodes = fillNames(turn.env.configuredNodes, turn.state.names);
  const number = turn.state.greetingCount + 1;
  updateState(turn, { greetingCount: number, announced: quorum });
  transmit(turn, {
    kind: 'greeting',
    node,
    incarnation,
    number,
    boot,
    protocol,
    configuredNodes,
    previous,
    ring,
    quorate: quorum.quorate,
    isEstablished: view.quorate,
    absentNodes: listAbsences(turn.state.absentNodes, turn.env.now),
  });
}
