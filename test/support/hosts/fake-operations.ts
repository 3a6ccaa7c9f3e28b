/** The effect of each operation of `crmsh/hosts/operations.ts` on `FakeHosts`. A missing entry does not compile. */

import assert from 'node:assert/strict';
import type { Operation } from '../../../src/crmsh/hosts/operations.ts';
import { CERTIFICATE_FOLDER } from '../../../src/crmsh/hosts/scripts/quorum-device.ts';
import { REMOTE_UNIT } from '../../../src/crmsh/hosts/scripts/remote.ts';
import { DISK_TIMEOUTS } from '../../../src/crmsh/hosts/scripts/sbd.ts';
import { COROSYNC_CONF } from '../../../src/planning/procedures/setup/operations.ts';
import type { HostCommand, HostResult } from '../../../src/system/ssh/host-command.ts';
import type { FakeHost, FakeHosts } from './fake-hosts.ts';
import { answerProbes } from './probe-outputs.ts';

export const SBD_FILE = '/etc/sysconfig/sbd';

/** `Inquiry`, `observeHost` and `readHostFile` create the last three. */
type AnyOperation =
  | Operation
  | { readonly kind: 'inquire' }
  | { readonly kind: 'observe'; readonly probes: readonly string[] }
  | { readonly kind: 'read-file'; readonly path: string };
type Kind = AnyOperation['kind'];

/** The output of a success, or a failure. */
export type Answer = string | undefined | HostResult;

type Entry<Chosen> = (operation: Chosen, host: FakeHost, fake: FakeHosts) => Answer;
type Table = { readonly [Name in Kind]: Entry<Extract<AnyOperation, { readonly kind: Name }>> };

export const failCommand = (status: number, errors: string): HostResult => ({ status, output: '', errors });

const NO_FILE = failCommand(1, 'No such file or directory');
const AUTHKEY = btoa('key');
const CERTIFICATES = btoa('certs');
const CLIENT = 'corosync-qdevice';

/** For a check that each fake host passes, and for a change of something that it lacks. */
const succeed = (): Answer => '';

const CLUSTER_READS = [
  'read-cib',
  'read-last-cib',
  'read-status',
  'read-quorum',
  'read-votes',
  'read-links',
  'read-start',
  'simulate-end',
] as const;
const CLUSTER_CHANGES = [
  'reload-corosync',
  'mark',
  'edit-cib',
  'hold-resources',
  'begin-standby',
  'end-standby',
  'delete-node',
  'set-defaults',
  'command',
  'reboot',
  'cause-fault',
] as const;

/** `FakeHosts.askCluster` gets these. */
export type ClusterOperation = Extract<
  Operation,
  { readonly kind: (typeof CLUSTER_READS | typeof CLUSTER_CHANGES)[number] }
>;

const askCluster: Entry<ClusterOperation> = (operation, host, fake) => fake.askCluster(operation, host);

const fillTable = <Name extends Kind, Value>(kinds: readonly Name[], value: Value): Record<Name, Value> =>
  Object.fromEntries(kinds.map(kind => [kind, value])) as Record<Name, Value>;

/** With the lock and the access over ssh, which precede the steps of a procedure. */
const READS = {
  ...fillTable(CLUSTER_READS, askCluster),
  ...fillTable(
    [
      'log-in',
      'check-access',
      'read-login',
      'provide-key',
      'collect-keys',
      'merge-keys',
      'forward-keys',
      'record-users',
      'test-logins',
    ],
    succeed,
  ),
  ...fillTable(
    [
      'lock',
      'check-corosync',
      'check-device-client',
      'list-device-clients',
      'check-sbd',
      'read-driver',
      'await-port',
    ],
    succeed,
  ),
  inquire: () => '',
  observe: ({ probes }, host, fake) => answerProbes(probes, { ...fake.listOutputs(host), ...host.outputs }),
  'resolve-names': ({ names }, { name }, { hosts }) =>
    [name, ...names.filter(other => hosts.some(host => host.name === other))].join('\n'),
  'check-closed-port': ({ address }, _, fake) => {
    const { isOn, active } = fake.host(`node${address.split('.').at(-1)}`);
    return isOn && !active.has('corosync') ? '' : failCommand(1, '');
  },
  ping: () => failCommand(1, ''),
  'read-boot-setting': (_, { enabled }) => (enabled.has('pacemaker') ? 'enabled' : 'disabled'),
  'read-file': ({ path }, { name }, fake) => fake.readFile(name, path) ?? NO_FILE,
  'read-optional-file': ({ path }, { name }, fake) => fake.readFile(name, path),
  'export-file': ({ path }, { name }, fake) => {
    const text = fake.readFile(name, path);
    return text === undefined ? NO_FILE : `644:root:root:${path}\n${btoa(text)}`;
  },
  'read-shared-files': (_, { name }, fake) => `${AUTHKEY}\n${fake.readFile(name, COROSYNC_CONF)}`,
  'save-files': (_, { name, enabled }, fake) =>
    [
      ...[...enabled].map(unit => `enabled ${unit}\n`),
      ...[...new Set([COROSYNC_CONF, ...fake.listPaths(name)])].map(
        path => `600 root root :${btoa(fake.readFile(name, path) ?? '')} ${path}\n`,
      ),
    ].join(''),
  'pack-folder': ({ folder }, host) =>
    folder === CERTIFICATE_FOLDER && host.hasCertificates ? CERTIFICATES : '',
  'create-certificates': () => CERTIFICATES,
  'read-settings': (_, { name }, fake) => fake.readFile(name, '/etc/default/pacemaker') ?? '',
  'read-remote-key': (_, { remoteKey }) => remoteKey,
  'simulate-packages': (_, host) =>
    `package manager: apt-get\n${host.hasNewPackage ? '' : 'Remv pacemaker [2]\n'}`,
  'read-disk': ({ disk }, _, { disks }) => {
    const header = disks.get(disk);
    if (typeof header !== 'object') return failCommand(1, 'no header');
    return `UUID : 1\n${DISK_TIMEOUTS.map(([name]) => `Timeout (${name}) : ${header[name]}\n`).join('')}`;
  },
  'check-disk': ({ disk, keepsHeader }, _, { disks }) =>
    disks.get(disk) === 'data' || (keepsHeader && disks.has(disk)) ? failCommand(1, '') : '',
} satisfies Partial<Table>;

const startNode: Entry<unknown> = (_, host, fake): undefined => {
  const hasDevice = fake.readFile(host.name, COROSYNC_CONF)?.includes('device {');
  for (const unit of ['corosync', ...(hasDevice ? [CLIENT] : []), 'pacemaker']) fake.start(host, unit);
};

const unpack: Entry<{ readonly archive: string }> = ({ archive }, host): undefined => {
  host.hasCertificates ||= archive === CERTIFICATES;
};

const CHANGES: Omit<Table, keyof typeof READS> = {
  ...fillTable(CLUSTER_CHANGES, askCluster),
  ...fillTable(
    [
      'try-daemons',
      'load-driver',
      'load-saved-driver',
      'set-start-timeout',
      'skip-start-delay',
      'hand-over',
      'recall',
      'reload-service',
      'end-fault',
    ],
    succeed,
  ),
  unit: ({ verb, unit }, host, fake): undefined => {
    if (verb === 'stop' || verb === 'restart') fake.stop(host, unit);
    if (verb === 'restart') fake.start(host, unit);
    if (verb === 'enable') host.enabled.add(unit);
    if (verb === 'disable') host.enabled.delete(unit);
  },
  'start-cluster': startNode,
  'stop-manager': (_, host, fake) => void fake.stop(host, 'pacemaker'),
  'install-node': ({ files, enabledUnits = ['corosync', 'pacemaker'] }, host, fake) => {
    fake.erase(host, { isFounding: files.authkey !== AUTHKEY });
    fake.files.set(`${host.name}:${COROSYNC_CONF}`, files.configuration);
    host.enabled = new Set([...enabledUnits, ...(host.enabled.has('sbd') ? ['sbd'] : [])]);
    return startNode(undefined, host, fake);
  },
  'uninstall-node': (_, host, fake): undefined => {
    host.enabled.clear();
    fake.erase(host);
  },
  'install-packages': (_, host, { unsafeActions }): undefined => {
    if (host.active.has('pacemaker'))
      unsafeActions.push(`the package was replaced under the running ${host.name}`);
    host.hasNewPackage = true;
  },
  'write-file': ({ path, content }, { name }, { files }) =>
    void files.set(`${name}:${path}`, String(content)),
  'restore-files': ({ files }, { name }, fake): undefined => {
    for (const { path, content } of files)
      if (content !== undefined) fake.files.set(`${name}:${path}`, atob(content));
  },
  'unpack-folder': unpack,
  'install-certificates': unpack,
  'start-device-server': (_, { active }) => void active.add('corosync-qnetd'),
  'remove-device-client': (_, host, fake): undefined => {
    fake.stop(host, CLIENT);
    host.enabled.delete(CLIENT);
    host.hasCertificates = false;
  },
  'write-remote-key': ({ key }, host): undefined => {
    host.remoteKey = key;
  },
  'start-remote': (_, { active, enabled }): undefined => {
    for (const units of [active, enabled]) units.add(REMOTE_UNIT);
  },
  'disable-remote': (_, host): undefined => {
    for (const units of [host.active, host.enabled]) units.delete(REMOTE_UNIT);
    host.remoteKey = '';
  },
  'create-disk': ({ disk, timeouts }, _, fake): undefined => {
    const users = fake.hosts.filter(({ name }) => fake.readFile(name, SBD_FILE)?.includes(disk));
    if (users.some(({ active }) => active.has('sbd')))
      fake.unsafeActions.push(`${disk} was initialized under a running sbd`);
    if (fake.disks.get(disk) === 'data') fake.unsafeActions.push(`overwrite of the data on ${disk}`);
    fake.disks.set(disk, timeouts);
  },
  'enable-restored-sbd': (_, { enabled }) => void enabled.add('sbd'),
  'disable-sbd': ({ path }, { name, enabled }, { files }): undefined => {
    enabled.delete('sbd');
    files.delete(`${name}:${path}`);
  },
};

const ENTRIES: Table = { ...READS, ...CHANGES };

export const applyOperation: Entry<AnyOperation> = (operation, host, fake) =>
  (ENTRIES[operation.kind] as Entry<AnyOperation>)(operation, host, fake);

export const getOperation = ({ operation, script }: HostCommand): AnyOperation =>
  (operation as AnyOperation | undefined) ??
  assert.fail(`a fake host runs only operations, and not this script:\n${script}`);

export function isRead(command: HostCommand): boolean {
  const operation = getOperation(command);
  return operation.kind === 'edit-cib'
    ? operation.edits.every(({ kind }) => kind === 'settle')
    : operation.kind in READS;
}
