/**
 * The rules that hold only for a status that the daemons of this project have written. So a simulation on a status of Pacemaker has
 * Pacemaker's result.
 */
type OwnRule =
  /** A healthy migration that is half done continues to its target, even if that is banned by now. Otherwise the virtual machine would reboot. */
  | 'migration-completes'
  /** After a `migrate_to` without a success, the source is stopped before the target: the hypervisor may still deliver the machine. */
  | 'source-stops-first'
  /** A probe or a stop on the target ends a migration, even within the same second. */
  | 'target-resolves-migration'
  /** An instance of an anonymous clone is always stopped on the source of its migration. One stop is enough. */
  | 'instance-leaves-source'
  /** A migration to a remote node waits for the connection, because the target must record it. */
  | 'connection-before-migration'
  /** The connection of a guest moves without a stop. Otherwise an aborted transition would have the guest fenced. */
  | 'guests-hand-over'
  /** After a failed `migrate_from`, a connection stays with its holder. */
  | 'failed-handover-keeps-holder'
  /** A failure on a remote node still counts if a new connection revokes the fencing. */
  | 'remote-fencing-is-revocable'
  /** A running resource, a connection and a fence device do not wait for the fencing of a guest. */
  | 'continues-beside-guest'
  /** A guest counts as fenced after all stops and probes of its virtual machine, which can run on either node of a migration. */
  | 'guest-ends-everywhere'
  /** A node is unfenced only after its join. A fenced node that has not rebooted would get its storage back. */
  | 'join-before-unfencing'
  /** An instance that cannot stop keeps its node and its role. Otherwise another one would start or be promoted beside it. */
  | 'blocked-instance-stays'
  /** A promoted instance is still promoted after a reload, so its followers need no restart. */
  | 'reload-keeps-role'
  /** `demote` does not inherit `on-fail=ignore`. Otherwise two instances would be promoted. */
  | 'failed-demotion-counts'
  /** The failure of a resource whose stop is blocked is not cleared. It gets no new monitor, so it would be shown as running. */
  | 'keeps-last-failure'
  /** The record of a running action does not expire. No probe can take its place yet, so the service could run twice. */
  | 'pending-never-expires'
  /** An ignored failure expires by the clock of the DC, like a counted one. */
  | 'failures-expire-by-dc'
  /** Healthy resources leave their nodes only after the probes. A resource that is probed after a cleanup may be running, and then nothing has to move. */
  | 'waits-for-probes'
  /** A resource without a node takes no capacity from a running one, unless it has a higher priority. */
  | 'running-keeps-capacity'
  /** An action also waits for a notification that has entered the graph after it. Otherwise a mandatory ordering depends on the order in the CIB. */
  | 'waits-for-late-notifications';

/** All rules hold together. The name is for the reader of the calling code. */
export const followsRule = (status: { readonly hasOwnStatus: boolean }, _rule: OwnRule): boolean =>
  status.hasOwnStatus;
