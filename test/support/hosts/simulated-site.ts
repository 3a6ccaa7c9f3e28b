/** Fake hosts that run the daemons of the simulator, for a roll, a drill and a restore. They record each unsafe step. */

import type { ClusterStatus } from '../../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { formatXml } from '../../../src/core/xml/format.ts';
import { COROSYNC_CONF } from '../../../src/planning/procedures/setup/operations.ts';
import { readCib } from '../../../src/sim/steered-cluster.ts';
import type { HostCommand, HostResult } from '../../../src/system/ssh/host-command.ts';
import { ScriptedCluster } from '../clusters/scripted-cluster.ts';
import { FakeHost, FakeHosts } from './fake-hosts.ts';
import { type Answer, type ClusterOperation, failCommand } from './fake-operations.ts';
import type { ProbeOutputs } from './probe-outputs.ts';

class Host extends FakeHost {
  override enabled = new Set(['pacemaker']);
  override active = new Set(['corosync-qdevice']);
  /** Its disk has a CIB with resources. */
  isUsed = true;
  isShuttingDown = false;
  /** Of the command of a roll. */
  exitStatus = 0;
  /** `start`: no `web` starts. `crash`: after a boot, the probe and the stop of `web` fail. */
  defect: 'start' | 'crash' | undefined;
  startCluster = (): void => undefined;

  get startsAtBoot(): boolean {
    return this.enabled.has('pacemaker');
  }

  set startsAtBoot(isEnabled: boolean) {
    if (isEnabled) this.enabled.add('pacemaker');
    else this.enabled.delete('pacemaker');
  }
}

const DISK = '/dev/shared';

export class SimulatedSite extends FakeHosts<Host> {
  readonly cluster: ScriptedCluster;
  readonly names: readonly string[];
  /** By a drill, as in `web b`. */
  readonly killed: string[] = [];
  /** The hosts on which the shell of a procedure runs. */
  readonly shells = new Set<string>();
  quorumDevice: 'alive' | 'dead' | undefined;
  /** The number of commands that the administrator has typed. */
  runs = 0;

  constructor(count: number) {
    const cluster = new ScriptedCluster(count);
    const { world } = cluster;
    super(world.nodes.map(({ member }) => new Host(member.name)));
    this.cluster = cluster;
    this.names = world.nodes.map(({ member }) => member.name);
    for (const node of world.nodes) {
      const host = this.host(node.member.name);
      // A node of the simulator starts the cluster with its power.
      const powerOff = node.powerOff.bind(node);
      host.startCluster = node.powerOn.bind(node);
      node.powerOn = () => {
        Object.assign(host, {
          isOn: node.isInstalled,
          active: new Set(host.startsAtBoot ? ['corosync-qdevice'] : []),
        });
        if (host.startsAtBoot) host.startCluster();
      };
      node.powerOff = () => {
        Object.assign(host, { isOn: false, isShuttingDown: false });
        powerOff();
      };
    }
    const behave = world.agentBehaviour;
    world.agentBehaviour = run => {
      const defect = run.service === 'web' && this.host(run.node).defect;
      const hasCrashed = defect === 'crash' && this.cluster.node(run.node).boots > 0;
      const failures = hasCrashed && { monitorFailureShare: 1, stopFailureShare: 1 };
      return { ...behave(run), startFailureShare: Number(defect === 'start'), ...failures };
    };
  }

  get sbdDisk(): 'empty' | 'header' | 'data' {
    const content = this.disks.get(DISK) ?? 'empty';
    return typeof content === 'string' ? content : 'header';
  }

  set sbdDisk(content: 'header' | 'data') {
    this.disks.set(DISK, content === 'data' ? content : { watchdog: 5, allocate: 2, loop: 1, msgwait: 10 });
  }

  /** Nothing if no cluster runs. */
  readStatus(): ClusterStatus | undefined {
    const nodes = this.cluster.world.nodes.filter(({ supervisor }) => supervisor?.isStarted);
    const node = nodes.find(({ supervisor }) => supervisor?.process.state.controller.dcState) ?? nodes[0];
    const cib = node && readCib(node);
    return node && cib && readClusterStatus({ cib, now: node.clock() });
  }

  /** Records an action that takes the node out of the cluster, if the others cannot do without it. */
  checkSpare(action: string, name: string): void {
    const status = this.readStatus();
    const isInMaintenance = status?.options.maintenanceMode || status?.nodeByName.get(name)?.maintenance;
    if (isInMaintenance) this.unsafeActions.push(`${action} of ${name} in maintenance`);
    if (!status?.nodes.some(node => node.name !== name && node.online && !node.standby))
      this.unsafeActions.push(`${action} of ${name}, the last node`);
    if (action !== 'standby' && this.#countVotes() <= this.#quorum)
      this.unsafeActions.push(`${action} of ${name}, whose vote is needed`);
  }

  override execute(command: HostCommand, origin: string): HostResult {
    // Only the set-up may replace a header.
    if (command.operation?.kind === 'create-disk' && this.sbdDisk === 'header')
      this.unsafeActions.push('overwrite of a disk with its header');
    return super.execute(command, origin);
  }

  override askCluster(operation: ClusterOperation, host: Host): Answer {
    const { name } = host;
    switch (operation.kind) {
      case 'read-last-cib': {
        const node = this.cluster.node(name);
        const cib = readCib(node) ?? node.disk.durable;
        return cib === undefined ? '' : formatXml(cib);
      }
      case 'read-start':
        if (operation.pid === 1) return `boot${this.cluster.node(name).boots}`;
        return this.shells.has(name) ? `run${this.runs}` : '';
      case 'read-votes':
        return this.#formatVotes();
      case 'command':
        return this.#patch(name);
      case 'reboot':
        return this.#reboot(name);
      case 'cause-fault':
        if (operation.drill.kind === 'service') return this.#kill(name, operation.drill.subject);
        return operation.drill.kind === 'cut' ? this.#cut(name) : super.askCluster(operation, host);
      default:
        return super.askCluster(operation, host);
    }
  }

  override readFile(name: string, path: string): string | undefined {
    return path === COROSYNC_CONF ? this.#formatCorosync() : super.readFile(name, path);
  }

  override listOutputs(host: Host): ProbeOutputs {
    const active = this.cluster.node(host.name).isPowered ? 'active corosync\nactive pacemaker\n' : '';
    return {
      ...super.listOutputs(host),
      addresses: `eth0 192.0.2.${this.hosts.indexOf(host) + 1}/24`,
      units: active + (host.startsAtBoot ? 'enabled pacemaker\n' : ''),
      hasResources: host.isUsed ? 'yes' : '',
    };
  }

  override start(host: Host, unit: string): void {
    if (unit === 'pacemaker') host.startCluster();
    else super.start(host, unit);
  }

  override erase(host: Host): void {
    if (host.isUsed && this.cluster.node(host.name).isPowered)
      this.unsafeActions.push(`erasure of the cluster on ${host.name}`);
    host.isUsed = false;
    super.erase(host);
  }

  #formatCorosync(): string {
    const nodes = this.names.map(
      (name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: 192.0.2.${i + 1}\n}\n`,
    );
    const device = this.quorumDevice ? 'quorum {\ndevice {\nmodel: net\n}\n}\n' : '';
    return `totem {\ncluster_name: shop\n}\nnodelist {\n${nodes.join('')}}\n${device}`;
  }

  get #quorum(): number {
    return this.names.length === 2 && this.quorumDevice === undefined ? 1 : 2;
  }

  #listMembers(): readonly string[] {
    return this.names.filter(name => this.cluster.node(name).isPowered);
  }

  #countVotes(): number {
    return this.#listMembers().length + Number(this.quorumDevice === 'alive');
  }

  #formatVotes(): string {
    const members = this.#listMembers().map((name, i) => ` ${i + 1} 1 ${name}\n`);
    return `Total votes: ${this.#countVotes()}\nQuorum: ${this.#quorum}\n${members.join('')}`;
  }

  #checkEmpty(action: string, name: string): void {
    this.checkSpare(action, name);
    if (!this.readStatus()?.nodeByName.get(name)?.standby)
      this.unsafeActions.push(`${action} of ${name} in use`);
    for (const id of ['web', 'store', 'lock'].filter(service => this.cluster.locate(service).includes(name)))
      this.unsafeActions.push(`${action} of ${name} with ${id}`);
  }

  #patch(name: string): Answer {
    this.#checkEmpty('command', name);
    const { exitStatus } = this.host(name);
    return exitStatus === 0 ? 'patched\n' : failCommand(exitStatus, '');
  }

  #reboot(name: string): Answer {
    const [host, node] = [this.host(name), this.cluster.node(name)];
    // systemd refuses a second request.
    if (host.isShuttingDown) return failCommand(1, '');
    this.#checkEmpty('reboot', name);
    if (!this.log.includes(`command ${name}`)) this.unsafeActions.push(`reboot of ${name} without its patch`);
    host.isShuttingDown = true;
    node.supervisor?.handle({ kind: 'shut-down' });
    // systemd waits for the end of pacemakerd, which takes longer if another node is lost meanwhile.
    const reset = (): void => void (node.supervisor ? node.schedule(1000, reset) : node.reset(5000));
    node.schedule(3000, reset);
    return '';
  }

  #kill(name: string, service: string): Answer {
    const node = this.cluster.node(name);
    if (this.readStatus()?.options.maintenanceMode) this.unsafeActions.push('kill in maintenance');
    this.killed.push(`${service} ${name}`);
    this.cluster.world.truth.set(service, node.member.name, undefined);
    return `${Math.floor(node.clock())}\n`;
  }

  /** To the others, a host that is cut off looks like one that hangs. */
  #cut(name: string): Answer {
    this.checkSpare('cut', name);
    this.cluster.node(name).freeze();
    return `${Math.floor(this.cluster.node(name).clock())}\n`;
  }
}
