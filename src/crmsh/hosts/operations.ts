/** The operations that change a host are data. One table turns each into its script, and the tests have a model of the same table. */
import { expectDefined } from '../../core/base/assert.ts';
import { type ActionResult, OK } from '../../planning/procedures/decision.ts';
import {
  type CommandRunner,
  type HostCommand,
  type HostResult,
  isUnknownResult,
  quoteForShell,
} from '../../system/ssh/host-command.ts';
import { writeHostFile } from '../../system/ssh/host-files.ts';
import type { Session } from '../shell/session.ts';
import { type ClusterHost, COROSYNC_CONF } from './cluster-hosts.ts';
import {
  CERTIFICATE_FOLDER,
  type ClusterFiles,
  INSTALL_SCRIPT,
  START_SCRIPT,
  UNINSTALL_SCRIPT,
} from './node-scripts.ts';
import type { Unit } from './probes.ts';
import { findHostFailure, runOnHost } from './run-on-hosts.ts';

export type Operation =
  | { readonly kind: 'unit'; readonly verb: 'stop' | 'restart' | 'enable' | 'disable'; readonly unit: Unit }
  | { readonly kind: 'start-cluster' }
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
  /** These two change the CIB. */
  | { readonly kind: 'delete-node'; readonly name: string }
  | { readonly kind: 'set-resource-defaults'; readonly values: Readonly<Record<string, string>> };

/** A table without an entry for each operation does not compile. */
export type OperationTable<Result> = {
  readonly [Kind in Operation['kind']]: (operation: Extract<Operation, { readonly kind: Kind }>) => Result;
};

export const lookUpOperation = <Result>(table: OperationTable<Result>, operation: Operation): Result =>
  (table[operation.kind] as (operation: Operation) => Result)(operation);

/** A real host runs the script, and a model the operation. */
export interface OperationCommand extends HostCommand {
  readonly operation?: Operation;
}

interface Entry {
  /** Completes "cannot …". */
  readonly purpose: string;
  readonly run: (runCommand: CommandRunner, hostName: string) => Promise<HostResult>;
  /** Makes a note for the administrator from an output that is not empty. */
  readonly describeOutput?: (output: string) => string;
}

/** Stopping the services of a node takes as long as their agents need. */
const TIMEOUT_SECONDS = 1800;
const DEVICE = 'corosync-qdevice';

const createEntry = (purpose: string, script: string, options: Partial<HostCommand> = {}): Entry => ({
  purpose,
  run: runCommand => runCommand({ script, timeoutSeconds: TIMEOUT_SECONDS, ...options }),
});

const describeOldFiles = (folder: string): string => `the files of the previous cluster are now in ${folder}`;

const ENTRIES: OperationTable<Entry> = {
  unit: ({ verb, unit }) =>
    createEntry(
      `${verb === 'restart' ? 'start' : verb} ${unit}`,
      `systemctl ${verb === 'enable' || verb === 'disable' ? '--quiet ' : ''}${verb} ${unit}`,
    ),
  'start-cluster': () => createEntry('start the cluster', START_SCRIPT),
  'install-node': ({ files: { configuration, authkey }, enabledUnits = ['corosync', 'pacemaker'] }) => {
    const input = `${Buffer.from(configuration).toString('base64')}\n${authkey}\n${enabledUnits.join(' ')}\n`;
    return {
      ...createEntry('start the cluster', INSTALL_SCRIPT, { input }),
      describeOutput: describeOldFiles,
    };
  },
  'uninstall-node': () => ({
    ...createEntry('leave the cluster', UNINSTALL_SCRIPT),
    describeOutput: describeOldFiles,
  }),
  'write-corosync': ({ texts }) => ({
    purpose: `write ${COROSYNC_CONF}`,
    run: (runCommand, name) =>
      writeHostFile(runCommand, {
        path: COROSYNC_CONF,
        content: expectDefined(texts.get(name), 'a text for each host'),
      }),
  }),
  'reload-corosync': () =>
    createEntry('reload corosync.conf', 'corosync-cfgtool -R', { timeoutSeconds: 120 }),
  'remove-device-client': () =>
    createEntry(
      `stop ${DEVICE}`,
      `systemctl stop ${DEVICE} && systemctl --quiet disable ${DEVICE} && rm -rf ${CERTIFICATE_FOLDER}`,
    ),
  'delete-node': ({ name }) =>
    createEntry(`delete ${name} from the configuration`, `crm_node --force --remove ${quoteForShell(name)}`, {
      timeoutSeconds: 120,
    }),
  'set-resource-defaults': ({ values }) => {
    // The set has the name that `configure rsc_defaults` uses, so that a later value replaces this one.
    const commands = Object.entries(values).map(
      ([name, value]) =>
        `crm_attribute --type rsc_defaults --set-name rsc-options --name ${name} --update ${value}`,
    );
    return createEntry('set the defaults of resources', commands.join(' && '), { timeoutSeconds: 60 });
  },
};

export const describeOperation = (operation: Operation): string =>
  lookUpOperation(ENTRIES, operation).purpose;

/** Acts on all hosts at the same time, and prints nothing. */
export async function performOperation(
  session: Session,
  hosts: readonly ClusterHost[],
  operation: Operation,
): Promise<{ readonly result: ActionResult; readonly notes: readonly string[] }> {
  const { purpose, run, describeOutput } = lookUpOperation(ENTRIES, operation);
  const label = (command: HostCommand): OperationCommand => ({ ...command, operation });
  const results = await Promise.all(
    hosts.map(host => run(command => runOnHost(session, host, label(command)), host.name)),
  );
  const notes = results.flatMap(({ output }, i) =>
    describeOutput === undefined || output.trim() === ''
      ? []
      : `${hosts[i]?.name}: ${describeOutput(output.trim())}`,
  );
  const lines = findHostFailure(hosts, results, purpose)?.parts;
  if (lines === undefined) return { result: OK, notes };
  return { result: { kind: results.some(isUnknownResult) ? 'unknown' : 'failed', lines }, notes };
}
