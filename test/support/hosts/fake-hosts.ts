/**
 * The one fake of hosts: their files, units and disks. It carries out the operation of a command by the tables in `fake-operations.ts`,
 * and never reads its script. `ModelCluster` adds a model of a cluster manager, and `SimulatedSite` the daemons of the simulator.
 */

import assert from 'node:assert/strict';
import { isIPv4 } from 'node:net';
import type { DiskTimeouts } from '../../../src/planning/procedures/setup/actions.ts';
import { COROSYNC_CONF, UNITS } from '../../../src/planning/procedures/setup/operations.ts';
import { type HostCommand, type HostResult, UNKNOWN_STATUS } from '../../../src/system/ssh/host-command.ts';
import { splitDestination } from '../../../src/system/ssh/logins.ts';
import {
  type Answer,
  applyOperation,
  type ClusterOperation,
  failCommand,
  getOperation,
  isRead,
  SBD_FILE,
} from './fake-operations.ts';
import { NEW_HOST, type ProbeOutputs } from './probe-outputs.ts';

export class FakeHost {
  readonly name: string;
  isOn = true;
  hasSsh = true;
  /** Units. */
  active = new Set<string>();
  enabled = new Set<string>();
  hasCertificates = false;
  hasNewPackage = false;
  /** In base64. */
  remoteKey = '';
  /** They replace the outputs of these probes. */
  outputs: ProbeOutputs = {};

  constructor(name: string) {
    this.name = name;
  }
}

/** `HOST: KIND`, and the words and numbers of the operation, as in `node2: unit stop pacemaker`. Tests select commands by it. */
export function formatCall({ host, operation }: HostCommand): string {
  const listWords = (value: unknown): readonly string[] =>
    typeof value === 'object' && value !== null
      ? Object.values(value).flatMap(listWords)
      : (String(value ?? '').match(/^[\w/.@:-]{1,60}$/) ?? []);
  const { kind, ...fields } = operation ?? { kind: 'script' };
  return [`${host}: ${kind}`, ...listWords(fields)].join(' ');
}

export class FakeHosts<Host extends FakeHost = FakeHost> {
  readonly hosts: readonly Host[];
  /** By `HOST:PATH`. */
  readonly files = new Map<string, string>();
  /** The shared disks that are not empty: with a header of sbd, or with other data. */
  readonly disks = new Map<string, DiskTimeouts | 'data'>();
  /** Each successful change, as in `reboot b`. */
  readonly log: string[] = [];
  readonly unsafeActions: string[] = [];

  constructor(hosts: readonly Host[]) {
    this.hosts = hosts;
  }

  /** The last number of an address is the position of its host, from 1. */
  host(destination: string): Host {
    const { host: name } = splitDestination(destination);
    const host = isIPv4(name)
      ? this.hosts[Number(name.split('.').at(-1)) - 1]
      : this.hosts.find(other => other.name === name);
    return host ?? assert.fail(`no host ${destination}`);
  }

  /** `origin`: the host of the shell. */
  execute(command: HostCommand, origin: string): HostResult {
    const operation = getOperation(command);
    const host = this.host(command.host ?? origin);
    if (!host.isOn || (!host.hasSsh && host.name !== origin))
      return failCommand(UNKNOWN_STATUS, 'No route to host');
    const answer = applyOperation(operation, host, this) ?? '';
    if (typeof answer !== 'string') return answer;
    if (!isRead(command)) {
      this.log.push(`${operation.kind} ${host.name}`);
      this.settle();
    }
    return { status: 0, output: answer, errors: '' };
  }

  readFile(name: string, path: string): string | undefined {
    return this.files.get(`${name}:${path}`);
  }

  listPaths(name: string): readonly string[] {
    return [...this.files.keys()].flatMap(key =>
      key.startsWith(`${name}:`) ? key.slice(name.length + 1) : [],
    );
  }

  deleteFiles(name: string): void {
    for (const path of this.listPaths(name)) this.files.delete(`${name}:${path}`);
  }

  listOutputs({ name, active, enabled }: Host): ProbeOutputs {
    return {
      ...NEW_HOST,
      name,
      nodeName: name,
      units: () =>
        [
          ...UNITS.map(unit => `${active.has(unit) ? '' : 'in'}active ${unit}`),
          ...[...enabled].map(unit => `enabled ${unit}`),
        ].join('\n'),
      sbd: () => `${SBD_FILE}\nMonday\n${this.readFile(name, SBD_FILE) ?? ''}`,
      configuration: this.files.get(`${name}:${COROSYNC_CONF}`) ?? '',
    };
  }

  start(host: Host, unit: string): void {
    host.active.add(unit);
  }

  stop(host: Host, unit: string): void {
    host.active.delete(unit);
  }

  /** Moves the files of the cluster away. With `isFounding`, the host then gets a new key. */
  erase(host: Host, _options: { readonly isFounding?: boolean } = {}): void {
    for (const unit of ['pacemaker', 'corosync']) this.stop(host, unit);
    this.files.delete(`${host.name}:${COROSYNC_CONF}`);
  }

  /** For the operations that depend on a cluster. Here none runs. */
  askCluster({ kind }: ClusterOperation, { name }: Host): Answer {
    return assert.fail(`${name} has no cluster that answers ${kind}`);
  }

  /** The reaction of the cluster to a change. */
  settle(): void {}
}

/** Hosts without a cluster. */
export function createFakeHosts(names: readonly string[], configuration?: string): FakeHosts {
  const fake = new FakeHosts(names.map(name => new FakeHost(name)));
  if (configuration !== undefined)
    for (const name of names) fake.files.set(`${name}:${COROSYNC_CONF}`, configuration);
  return fake;
}
