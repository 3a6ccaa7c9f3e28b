/** The operations on hosts that the decisions of the set-up choose. `crmsh/hosts/operations.ts` has their scripts. */

import { unreachable } from '../../../core/base/assert.ts';

export interface ClusterHost {
  readonly name: string;
  /** Name or address for ssh. Absent for this host. */
  readonly host?: string;
}

export const COROSYNC_CONF = '/etc/corosync/corosync.conf';

/** The units that each member of a cluster runs. */
export const MEMBER_UNITS = ['corosync', 'pacemaker'] as const;

export const UNITS = [...MEMBER_UNITS, 'corosync-qdevice', 'sbd', 'pacemaker_remote', 'sbd_remote'] as const;

export type Unit = (typeof UNITS)[number];

/** The files that all nodes share. */
export interface ClusterFiles {
  /** The text of corosync.conf. */
  readonly configuration: string;
  /** The key for the encryption, coded in base64. Empty if the cluster has none. */
  readonly authkey: string;
}

export type NodeOperation =
  | { readonly kind: 'unit'; readonly verb: 'stop' | 'restart' | 'enable' | 'disable'; readonly unit: Unit }
  | { readonly kind: 'start-cluster' }
  /** Stops the executor, too. Corosync continues. */
  | { readonly kind: 'stop-manager' }
  /** Does not start the cluster manager. */
  | { readonly kind: 'install-packages'; readonly packages: readonly string[] }
  /** Replaces the files of an earlier cluster, and starts the node. */
  | {
      readonly kind: 'install-node';
      readonly files: ClusterFiles;
      readonly enabledUnits?: readonly string[] | undefined;
    }
  | { readonly kind: 'uninstall-node' }
  /** `texts`: by the name of the host. The host of the shell is a step of its own. */
  | {
      readonly kind: 'write-corosync';
      readonly texts: ReadonlyMap<string, string>;
      readonly isLocal: boolean;
    }
  | { readonly kind: 'reload-corosync' }
  | { readonly kind: 'remove-device-client' }
  /** A standby that ends with the stop of each node. All nodes get it in one write. */
  | { readonly kind: 'begin-standby'; readonly nodeIds: readonly string[] }
  | { readonly kind: 'end-standby'; readonly names: readonly string[] }
  /** These two change the configuration. */
  | { readonly kind: 'delete-node'; readonly name: string }
  | { readonly kind: 'set-defaults'; readonly values: Readonly<Record<string, string>> };

/** Completes "cannot …". */
export function describeOperation(operation: NodeOperation): string {
  switch (operation.kind) {
    case 'unit':
      return `${operation.verb === 'restart' ? 'start' : operation.verb} ${operation.unit}`;
    case 'start-cluster':
    case 'install-node':
      return 'start the cluster';
    case 'stop-manager':
      return 'stop Pacemaker';
    case 'install-packages':
      return 'install the packages (see /var/log/crm-install.log there)';
    case 'uninstall-node':
      return 'leave the cluster';
    case 'write-corosync':
      return `write ${COROSYNC_CONF}`;
    case 'reload-corosync':
      return 'reload corosync.conf';
    case 'remove-device-client':
      return 'stop corosync-qdevice';
    case 'begin-standby':
      return 'put the nodes in standby';
    case 'end-standby':
      return 'end the standby of the nodes';
    case 'delete-node':
      return `delete ${operation.name} from the configuration`;
    case 'set-defaults':
      return 'limit the group haclient, and set the defaults of resources';
    default:
      return unreachable(operation);
  }
}

/** One command of a script that changes the CIB. Without a value, a property or a parameter is deleted. */
export type CibEdit =
  | { readonly kind: 'property'; readonly name: string; readonly value?: string | undefined }
  | {
      readonly kind: 'parameter';
      readonly id: string;
      readonly name: string;
      readonly value?: string | undefined;
    }
  | {
      readonly kind: 'attribute' | 'remote-attribute';
      readonly node: string;
      readonly name: string;
      readonly value: string;
    }
  | { readonly kind: 'status'; readonly xml: string }
  | { readonly kind: 'create-disk-device' | 'delete-resource'; readonly id: string }
  /** Deletes the record of a restart, which is out of date after the edits before this one. */
  | { readonly kind: 'delete-record'; readonly path: string }
  | { readonly kind: 'release-holds' }
  /** Waits until the cluster is idle. */
  | { readonly kind: 'settle' };

export const setProperty = (name: string, value?: string): CibEdit => ({ kind: 'property', name, value });
