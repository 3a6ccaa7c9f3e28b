/** The reasons for which the judge of the sweep accepts a fencing or a stop, each with its checker. */
export const ALLOWANCES = {
  /** A fault has hit the host: its power, its network, or the daemon of a remote node. */
  'damaged-host': 'needless-fencing',
  /** A stop has failed on the host. */
  'failed-stop': 'needless-fencing',
  /** A remote node loses its connection host while its connection has to stop. */
  'interrupted-disconnection': 'needless-fencing',
  /**
   * A remote node has lost its connection host, or any member during a handover, and no member may connect. A failed start bans a member
   * for the `reconnect_interval`. The next connection ends this allowance.
   */
  'stranded-remote': 'needless-fencing',
  /** The fencing of a stranded remote node was requested before its next connection. */
  'late-fencing': 'needless-fencing',
  /** The operation itself stops the service. */
  'requested-stop': 'needless-stop',
  /** An action of the service has failed. A probe that ends with its connection has not. */
  'failed-action': 'needless-stop',
  /** The executor has ended during an action that changes the service. */
  'interrupted-action': 'needless-stop',
  /** The connection host has lost the result of such an action on a remote node. Pacemaker's daemon keeps none. */
  'lost-result': 'needless-stop',
  /** The connection host has recorded such an action as pending, and was disturbed before it sent it. */
  'pending-record': 'needless-stop',
  /** The node that requests the stop has been without quorum. */
  'no-quorum': 'needless-stop',
  /** The service has run on a host that may be fenced. */
  'was-on-damaged-host': 'needless-stop',
  /** The service has run on a node in standby or shutdown, and cannot migrate. */
  'evacuated-host': 'needless-stop',
  /** Each member is in standby, shut down, or damaged and not yet rebooted and joined. */
  'no-member-left': 'needless-stop',
  /** The service is the virtual machine or container of a damaged guest. */
  'damaged-guest': 'needless-stop',
  /** The service has run in a guest whose virtual machine or container may be stopped. */
  'stopped-guest': 'needless-stop',
  /** The service is a container whose address may be stopped, or the reverse. */
  'same-replica': 'needless-stop',
} as const;

export type Allowance = keyof typeof ALLOWANCES;

/** The most frequent name is first. */
export const formatCounts = (names: readonly string[]): string =>
  [...Map.groupBy(names, name => name)]
    .sort(([, left], [, right]) => right.length - left.length)
    .map(([name, uses]) => `${name} ${uses.length}`)
    .join(', ') || 'none';
