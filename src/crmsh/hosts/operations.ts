/**
 * An operation reads or changes a host, and is data: `{ kind: 'unit', verb: 'stop', unit: 'pacemaker' }`. This table turns each into its
 * script, and `test/support/hosts/fake-operations.ts` into its effect on the hosts of a test.
 */

import { expectDefined } from '../../core/base/assert.ts';
import { runOnHost } from '../../observation/host-access.ts';
import {
  type ClusterHost,
  COROSYNC_CONF,
  describeOperation,
  type NodeOperation,
} from '../../planning/procedures/setup/operations.ts';
import type { HostCommand, HostResult, Script } from '../../system/ssh/host-command.ts';
import type { Session } from '../session/session.ts';
import { judgeResults, type Outcome } from './outcome.ts';
import { BACKUP_SCRIPTS } from './scripts/backup.ts';
import { CIB_SCRIPTS } from './scripts/cib.ts';
import { COROSYNC_SCRIPTS } from './scripts/corosync.ts';
import { DRILL_SCRIPTS } from './scripts/drill.ts';
import { FILE_SCRIPTS } from './scripts/files.ts';
import { NODE_SCRIPTS } from './scripts/nodes.ts';
import { PACKAGE_SCRIPTS } from './scripts/packages.ts';
import { DEVICE_SCRIPTS } from './scripts/quorum-device.ts';
import { RELOAD_SCRIPTS } from './scripts/reload.ts';
import { REMOTE_SCRIPTS } from './scripts/remote.ts';
import { ROLL_SCRIPTS } from './scripts/roll.ts';
import { SBD_SCRIPTS } from './scripts/sbd.ts';
import { SSH_SCRIPTS } from './scripts/ssh.ts';

const SCRIPTS = {
  ...BACKUP_SCRIPTS,
  ...CIB_SCRIPTS,
  ...COROSYNC_SCRIPTS,
  ...DEVICE_SCRIPTS,
  ...DRILL_SCRIPTS,
  ...FILE_SCRIPTS,
  ...NODE_SCRIPTS,
  ...ROLL_SCRIPTS,
  ...PACKAGE_SCRIPTS,
  ...RELOAD_SCRIPTS,
  ...REMOTE_SCRIPTS,
  ...SBD_SCRIPTS,
  ...SSH_SCRIPTS,
};

type Scripts = typeof SCRIPTS;

/** The key of an entry is the kind, and its parameter has the other fields. */
export type Operation = {
  [Kind in keyof Scripts]: Scripts[Kind] extends (fields: infer Fields) => Script | HostResult
    ? Readonly<{ kind: Kind } & Fields>
    : never;
}[keyof Scripts];

/** They replace those of the table. */
export type RunOptions = Pick<HostCommand, 'timeoutSeconds' | 'loginSeconds' | 'passwordLogin' | 'purpose'>;

export const LOCAL_HOST: ClusterHost = { name: 'this host' };

/** A host of which only `[USER@]HOST` is known. */
export const toHost = (destination: string): ClusterHost => ({ name: destination, host: destination });

export function runOperation(
  session: Session,
  host: ClusterHost,
  operation: Operation,
  options?: RunOptions,
): Promise<HostResult> {
  const script = (SCRIPTS[operation.kind] as (operation: Operation) => Script | HostResult)(operation);
  return 'script' in script
    ? runOnHost(session, host, { ...script, ...options, operation })
    : Promise.resolve(script);
}

/** The same one for all hosts, or one for each. */
type Operations<Host> = Operation | ((host: Host) => Operation);

/** Acts on all hosts at the same time. The results have the order of the hosts. */
export const runOnEach = <Host extends ClusterHost>(
  session: Session,
  hosts: readonly Host[],
  operation: Operations<Host>,
  options?: RunOptions,
): Promise<readonly HostResult[]> =>
  Promise.all(
    hosts.map(host =>
      runOperation(session, host, typeof operation === 'function' ? operation(host) : operation, options),
    ),
  );

/** Runs an operation whose output does not matter. `purpose` completes "cannot …". */
export const performOperation = async <Host extends ClusterHost>(
  session: Session,
  hosts: readonly Host[],
  operation: Operations<Host>,
  purpose: string,
): Promise<Outcome> => judgeResults(hosts, await runOnEach(session, hosts, operation, { purpose }), purpose);

export async function performOnNodes(
  session: Session,
  hosts: readonly ClusterHost[],
  operation: NodeOperation,
  options?: RunOptions,
): Promise<Outcome> {
  const select = ({ name }: ClusterHost): Operation =>
    operation.kind === 'write-corosync'
      ? {
          kind: 'write-file',
          path: COROSYNC_CONF,
          content: expectDefined(operation.texts.get(name), 'a text for each host'),
        }
      : operation;
  const purpose = describeOperation(operation);
  const results = await runOnEach(session, hosts, select, { ...options, purpose });
  const movesFiles = operation.kind === 'install-node' || operation.kind === 'uninstall-node';
  const notes = results.flatMap(({ output }, i) =>
    movesFiles && output.trim() !== ''
      ? `${hosts[i]?.name}: the former files of Corosync and Pacemaker are now in ${output.trim()}`
      : [],
  );
  return { ...judgeResults(hosts, results, purpose), notes };
}
