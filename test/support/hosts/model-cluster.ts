import { createConfiguration } from '../../../src/core/corosync/configuration.ts';
import {
  findValue,
  formatDocument,
  parseDocument,
  type Section,
} from '../../../src/core/corosync/document.ts';
import { hasQuorumDevice, setQuorumDevice } from '../../../src/core/corosync/quorum-device.ts';
import { readSbdSettings } from '../../../src/core/model/sbd-settings.ts';
import { COROSYNC_CONF } from '../../../src/crmsh/hosts/cluster-hosts.ts';
import { parseEnvironmentFile } from '../../../src/system/systemd/environment-file.ts';
import { FakeHost, FakeHosts } from './fake-hosts.ts';
import { type Answer, type ClusterOperation, SBD_FILE } from './fake-operations.ts';
import { answerOnModel } from './model-answers.ts';
import { listProbeOutputs, readLoadedNodes } from './model-outputs.ts';
import type { ProbeOutputs } from './probe-outputs.ts';

const DEVICE = 'corosync-qdevice';

export class ModelHost extends FakeHost {
  /** A firewall blocks Corosync and the quorum device. */
  isBlocked = false;
  /** The configuration of the running Corosync. */
  loaded: Section | undefined;
  starts = 0;
  hasCib = false;
  hasDlm = false;
  runsShop = false;
}

const createCib = () => ({
  properties: new Map<string, string>(),
  nodes: new Map<string, number | undefined>(),
  /** The XML of each further resource, by its id. */
  resources: new Map<string, string>(),
  hasShop: false,
  hasDefaults: false,
  needsTicket: false,
  /** The nodes that cannot take `shop`, and why. */
  closed: new Map<string, 'standby' | 'ban' | 'failure' | 'maintenance'>(),
});

/** It ends with the last cluster manager. `down` has the nodes that have left cleanly or were fenced. */
const createStatus = () => ({
  hasTicket: false,
  mark: '',
  down: new Set<string>(),
  /** Until the stop of the node. */
  standby: new Set<string>(),
});

export class ModelCluster extends FakeHosts<ModelHost> {
  cib = createCib();
  status = createStatus();
  canFence = true;
  readonly fenced: string[] = [];
  /** Why `shop` has stopped, each time. */
  readonly stops: ('shutdown' | 'quorum' | 'ticket')[] = [];
  #hasSeenAll = false;

  /** The first `count` hosts are a running cluster, with `shop` on the last one. */
  constructor(count: number, { hasDevice = false, sbd = '', hasShop = count > 0 } = {}) {
    super(['node1', 'node2', 'node3', 'node4', 'witness'].map(name => new ModelHost(name)));
    for (const disk of readSbdSettings(parseEnvironmentFile(sbd)).disks)
      this.disks.set(disk, { watchdog: 10, allocate: 2, loop: 1, msgwait: 25 });
    const hosts = this.hosts.slice(0, count);
    const nodes = hosts.map(({ name }, i) => ({
      id: i + 1,
      name,
      addresses: new Map([0, 1].map(link => [link, `10.0.${link}.${i + 1}`])),
    }));
    const plain = createConfiguration({ name: 'hacluster', nodes });
    const document = hasDevice
      ? setQuorumDevice(plain, { host: 'witness', algorithm: 'ffsplit', tls: 'on' })
      : plain;
    if (hasDevice) this.host('witness').active.add('corosync-qnetd');
    for (const host of hosts) {
      this.files.set(`${host.name}:${COROSYNC_CONF}`, formatDocument(document));
      if (sbd !== '') this.files.set(`${host.name}:${SBD_FILE}`, sbd);
      host.hasCertificates = hasDevice;
      host.enabled = new Set([
        'corosync',
        'pacemaker',
        ...(hasDevice ? [DEVICE] : []),
        ...(sbd ? ['sbd'] : []),
      ]);
      for (const unit of host.enabled) this.start(host, unit);
    }
    Object.assign(this.cib, { hasShop, hasDefaults: count > 0 });
    this.settle();
  }

  override listOutputs(host: ModelHost): ProbeOutputs {
    return { ...super.listOutputs(host), ...listProbeOutputs(this, host) };
  }

  override askCluster(operation: ClusterOperation, host: ModelHost): Answer {
    return answerOnModel(this, host, operation);
  }

  readConfiguration(name: string): string {
    return this.files.get(`${name}:${COROSYNC_CONF}`) ?? '';
  }

  get members(): readonly ModelHost[] {
    return this.hosts.filter(({ loaded, isBlocked }) => loaded !== undefined && !isBlocked);
  }

  get online(): readonly ModelHost[] {
    return this.members.filter(({ active }) => active.has('pacemaker'));
  }

  get shopHosts(): readonly string[] {
    return this.hosts.filter(({ runsShop }) => runsShop).map(({ name }) => name);
  }

  get isQuorate(): boolean {
    return this.online.some(host => this.countVotes(host).isQuorate);
  }

  get isInMaintenance(): boolean {
    return this.cib.properties.get('maintenance-mode') === 'true';
  }

  get unclean(): readonly string[] {
    return [...this.cib.nodes.keys()].filter(
      name => !this.members.includes(this.host(name)) && !this.status.down.has(name),
    );
  }

  identify({ name, loaded }: ModelHost, document = loaded): number | undefined {
    return document && readLoadedNodes(document).find(node => this.host(node.name).name === name)?.id;
  }

  countVotes(host: ModelHost) {
    const { loaded = parseDocument('').document } = host;
    const members = host.isBlocked ? [host] : this.members;
    const { isBlocked, active } = this.host('witness');
    const hasDevice = hasQuorumDevice(loaded);
    const hasVote =
      hasDevice &&
      host.active.has(DEVICE) &&
      host.hasCertificates &&
      active.size > 0 &&
      !isBlocked &&
      !host.isBlocked;
    const isTwoNode = findValue(loaded, 'quorum.two_node') === '1';
    const quorum = isTwoNode ? 1 : Math.floor((readLoadedNodes(loaded).length + Number(hasDevice)) / 2) + 1;
    const total = members.length + Number(hasVote);
    const isWaiting = isTwoNode && total < 2 && (!this.#hasSeenAll || host.isBlocked);
    return { members, hasVote, total, quorum, isQuorate: total >= quorum && !isWaiting };
  }

  /** Each unit of a node requires Corosync. */
  override start(host: ModelHost, unit: string): void {
    if (host.active.has(unit)) return;
    if (host.loaded === undefined && host.enabled.has('sbd')) host.active.add('sbd');
    host.loaded ??= parseDocument(this.readConfiguration(host.name)).document;
    host.active.add('corosync').add(unit);
    host.starts += 1;
    this.#checkTimes(host);
  }

  /** The accidents of the real programs with the times that a node has loaded. */
  #checkTimes({ name, loaded, active }: ModelHost): void {
    if (loaded === undefined) return;
    const read = (path: string, defaultMs: number) => Number(findValue(loaded, path) ?? defaultMs);

    const { disks, watchdogTimeout } = readSbdSettings(
      parseEnvironmentFile(this.readFile(name, SBD_FILE) ?? ''),
    );
    const isDistrusted =
      hasQuorumDevice(loaded) && read('quorum.device.sync_timeout', 30_000) > watchdogTimeout;
    if (active.has('sbd') && disks.length === 0 && isDistrusted)
      this.unsafeActions.push(`sbd resets ${name}, because sync_timeout outlasts its watchdog`);

    if (this.members.length > 2 && read('totem.consensus', 3600) < 3000)
      this.unsafeActions.push(`${name} has a short consensus with more than two members`);
  }

  override stop(host: ModelHost, unit: string): void {
    if (!host.active.has(unit)) return;
    if (unit === 'corosync') {
      this.stop(host, 'pacemaker');
      if (host.hasDlm) this.unsafeActions.push(`Corosync has stopped under DLM on ${host.name}`);
      host.active.clear();
      host.loaded = undefined;
    }
    host.active.delete(unit);
    if (unit !== 'pacemaker') return;
    this.status.down.add(host.name);
    this.status.standby.delete(host.name);
    this.#stopShop(host, 'shutdown');
    host.hasDlm &&= !this.#isManaged(host);
  }

  powerOff(name: string): void {
    Object.assign(this.host(name), {
      isOn: false,
      active: new Set(),
      loaded: undefined,
      runsShop: false,
      hasDlm: false,
    });
  }

  reload(): void {
    for (const host of this.members) host.loaded = parseDocument(this.readConfiguration(host.name)).document;
    for (const host of this.members)
      if (this.members.some(({ loaded }) => this.identify(host, loaded) === undefined))
        this.unsafeActions.push(`the member ${host.name} was cut off`);
    for (const host of this.members) this.#checkTimes(host);
  }

  override erase(host: ModelHost, { isFounding = false } = {}): void {
    super.erase(host);
    host.hasCib = false;
    // A host with a new key and no running peer begins a new cluster.
    if (!isFounding || this.online.length > 0) return;
    this.cib = createCib();
    for (const other of this.hosts) other.hasCib = false;
  }

  /** A fencing takes some time. */
  passTime(): void {
    for (const name of this.canFence && this.isQuorate && !this.isInMaintenance ? this.unclean : []) {
      this.fenced.push(name);
      this.status.down.add(name);
      this.host(name).runsShop = false;
    }
    this.settle();
  }

  /** The reaction of the cluster manager. */
  override settle(): void {
    const { online, cib, isQuorate } = this;
    this.#hasSeenAll = this.members.length > 0 && (this.#hasSeenAll || isQuorate);
    if (online.length === 0) this.status = createStatus();
    const hasTicket = this.status.hasTicket || !cib.needsTicket;
    for (const host of online) {
      host.hasCib = true;
      cib.nodes.set(host.name, this.identify(host));
      this.status.down.delete(host.name);
      if (!isQuorate || !hasTicket) this.#stopShop(host, isQuorate ? 'ticket' : 'quorum');
      if (this.status.standby.has(host.name)) this.#stopShop(host, 'shutdown');
    }
    // The history of a node in maintenance counts even if that node is offline.
    const isKnown = this.hosts.some(
      host => host.runsShop && (online.includes(host) || !this.#isManaged(host)),
    );
    const target = online.findLast(({ name }) => !cib.closed.has(name) && !this.status.standby.has(name));
    const canStart =
      cib.hasShop && isQuorate && hasTicket && !this.isInMaintenance && this.unclean.length === 0;
    if (target !== undefined && canStart && !isKnown) target.runsShop = true;
  }

  #isManaged({ name }: ModelHost): boolean {
    return !this.isInMaintenance && this.cib.closed.get(name) !== 'maintenance';
  }

  #stopShop(host: ModelHost, reason: ModelCluster['stops'][number]): void {
    if (!host.runsShop || !this.#isManaged(host)) return;
    host.runsShop = false;
    this.stops.push(reason);
  }
}
