import { updateState } from '../base/turn.ts';
import { listAbsences } from './absent-nodes.ts';
import { fillNames } from './node-identity.ts';
import { NO_REPORT, type State, type Turn, transmit } from './process-group-state.ts';

export function greetAgain<Payload>(turn: Turn<Payload>): void {
  updateState(turn, { announced: NO_REPORT });
  greetIfDue(turn);
}

/** Sends a greeting if the last one does not have the present ring and quorum. */
export function greetIfDue<Payload>(turn: Turn<Payload>): void {
  const { ring, quorum, announced, incarnation, previous, view } = turn.state;
  if (ring === 0 || quorum.ring !== ring) return;
  if (announced.ring === ring && announced.quorate === quorum.quorate) return;
  const { node, boot } = turn.env;
  // Beside a process of 0.1.0, a peer of 0.4.0 or 0.5.0 forms no membership until each greeting has only one version.
  const { version, oldest } = turn.env.protocol;
  const protocol = { version, oldest: hasUnsupportedProcess(turn.state) ? version : oldest };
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

export const hasUnsupportedProcess = <Payload>({ processes }: State<Payload>): boolean =>
  [...processes.values()].some(({ isUnsupported }) => isUnsupported);
