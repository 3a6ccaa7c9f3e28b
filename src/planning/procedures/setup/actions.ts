/** The actions of the set-up. `crmsh/setup/perform.ts` carries them out. */

import type { QuorumDevice } from '../../../core/corosync/quorum-device.ts';
import type { Facts } from './facts.ts';
import type { CibEdit, ClusterHost, NodeOperation } from './operations.ts';
import type { RemoteNode } from './remote-configuration.ts';
import type { TakeoverRecord } from './takeover-record.ts';

export interface ConnectedHost extends ClusterHost {
  /** Addresses of the host, for which the others store its identity. */
  readonly addresses: readonly string[];
}

export type QuorumServer = QuorumDevice & { readonly clusterName: string };

/** The timeouts in the header of a disk of sbd, in seconds. */
export type DiskTimeouts = Readonly<Record<'watchdog' | 'allocate' | 'loop' | 'msgwait', number>>;

/** `yes` lets `sbd` choose: msgwait, or without disks twice the watchdog timeout. A number is seconds, and 0 is no delay. */
export type StartDelay = 'yes' | number;

/** All times are seconds. */
export interface SbdSetup {
  readonly watchdog: string;
  /** Empty: the nodes rely on their watchdogs alone. */
  readonly disks: readonly string[];
  /** Without disks, only `watchdog` counts. */
  readonly timeouts: DiskTimeouts;
  /** Above 0: a node writes a crash dump instead of restarting at once, and has this time for it. */
  readonly crashdumpTimeout: number;
  readonly startDelay: StartDelay;
}

export type HostAction = NodeOperation & {
  readonly hosts: readonly ClusterHost[];
  readonly timeoutSeconds?: number;
};

/** A task is several operations that need no observation between them, or a change of the CIB by the shell. */
interface Tasks {
  /** Gives a joining host the keys, the settings and the secrets. `users`: the accounts for ssh, as `USER@HOST`. */
  'copy-to-node': {
    from: ClusterHost;
    to: ConnectedHost;
    members: readonly ConnectedHost[];
    users: readonly string[];
    usesAgent: boolean;
    hasDevice: boolean;
  };
  /** `clients`: those of the nodes that need certificates. */
  'prepare-device': {
    server: QuorumServer;
    isNew: boolean;
    nodes: readonly ClusterHost[];
    clients: readonly ClusterHost[];
  };
  'create-admin-address': { address: string };

  'add-remote': { node: RemoteNode; isStandby: boolean };
  'change-remote': { verb: 'standby' | 'online' | 'disconnect' | 'delete'; node: RemoteNode };
  'delete-status': { name: string };

  'create-disks': { hosts: readonly ClusterHost[]; disks: readonly string[]; timeouts: DiskTimeouts };
  /** `usedDisks`: they get their new header only now, because a running sbd drops a disk whose header changes. */
  'write-sbd': { hosts: readonly ClusterHost[]; setup: SbdSetup; usedDisks: readonly string[] };
  /** `path`: that of the settings. */
  'purge-sbd': { hosts: readonly (ClusterHost & { readonly path: string })[] };
  'change-cib': { goal: 'delete-timeout' | 'restore-timeout' | 'set-fencing'; edits: readonly CibEdit[] };

  'try-daemons': { hosts: readonly ClusterHost[]; packages: readonly string[] };
  /** Saves the record before and after the edits, and has it as its output. Without edits, it does nothing. */
  'begin-maintenance': { begin: RestartBegin; record: TakeoverRecord; edits: readonly CibEdit[] };
  'restore-status': { record: TakeoverRecord };
  'connect-remotes': { record: TakeoverRecord };
  'compare-resources': { record: TakeoverRecord };
  'rehearse-end': { record: TakeoverRecord };
  'end-maintenance': { record: TakeoverRecord; recordFile: string };
}

export type Task<Kind extends keyof Tasks = keyof Tasks> = {
  [Name in Kind]: Readonly<{ kind: Name } & Tasks[Name]>;
}[Kind];
export type Action = HostAction | Task;

export interface RestartBegin {
  readonly first: Facts;
  readonly recordFile: string;
  /** The record of an interrupted run. */
  readonly record: TakeoverRecord | undefined;
}
