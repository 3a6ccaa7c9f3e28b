/**
 * The problem of a node that does not get its own messages back from Corosync. It can write nothing to the CIB then. So tools
 * read this fact from its controller, and its recorder sends the alert.
 */

export const MESSAGES_STALLED = 'messages-stalled';
export const MIN_STALL_SECONDS = 30;

export const describeStall = (node: string): string =>
  `The network of Corosync delivers no messages to ${node}`;

export const STALL_ADVICE =
  'Its status is outdated, and the cluster may recover no service. The usual cause is a switch or a tunnel that drops large packets: ' +
  '"journalctl -u corosync" then shows "Retransmit List". Compare the MTU in "corosync-cfgtool -n" with that of the path.';
