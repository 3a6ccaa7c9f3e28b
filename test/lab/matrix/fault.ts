/** The fault of a cell, as shell commands, in this order. */
export interface Fault {
  onAllNodes?: string;
  /** Runs where the service is. */
  onHost?: string;
  /** Runs in the file system of the service, where no fencing interrupts it. */
  onDisk?: string;
  /** It starts the service by hand. After a monitor has found the service stopped, no manager can prevent a second copy. */
  isBetweenMonitors?: boolean;
  /** The outage that the fault itself can cause, if that is a matter of chance or the price of an option. */
  ownGapSeconds?: number;
  /** How often an administrator then moves the service to the other node. */
  moves?: number;
  /** Runs on all nodes, after the judgement. */
  undo?: string;
}
