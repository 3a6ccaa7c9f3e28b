/** The hosts of a simulated cluster, as the scripts of a roll, a drill and a restore find them. They record each unsafe step. */

import assert from 'node:assert/strict';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { readCib } from '../sim/steered-cluster.ts';
import type { HostCommand, HostResult } from '../system/ssh/host-command.ts';
import { answerProbes, NEW_HOST, OBSERVATION, type ProbeOutputs } from './probe-outputs.ts';
import type { Step } from './procedure-sweep.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

class Host {
  isUp = true;
  hasSsh = true;
  startsAtBoot = true;
  /** The client of the quorum device. */
  runsDevice = true;
  usesSbd = false;
  /** Its disk has a CIB with resources. */
  isUsed = true;
  isShuttingDown = false;
  /** Of the command of a roll. */
  exitStatus = 0;
  /** `start`: no `web` starts. `crash`: after a boot, the probe and the stop of `web` fail. */
  defect: 'start' | 'crash' | undefined;
  /** In base64, by the path. */
  readonly files = new Map<string, string>();
  startCluster = (): void => undefined;
}

type Answer = string | number | undefined;
type Script = readonly [RegExp, string, Step['kind'], (name: string, command: HostCommand) => Answer];

const COROSYNC_CONF = '/etc/corosync/corosync.conf';

export class ProcedureHosts {
  readonly cluster: ScriptedCluster;
  readonly names: readonly string[];
  /** `command b`, `reboot b`: each script that changes a host. */
  readonly log: string[] = [];
  readonly unsafeActions: string[] = [];
  /** The hosts on which the shell of a procedure runs. */
  readonly shells = new Set<string>();
  quorumDevice: 'alive' | 'dead' | undefined;
  sbdDisk: 'empty' | 'header' | 'data' = 'empty';
  readonly #hosts = new Map<string, Host>();

  constructor(count: number) {
    this.cluster = new ScriptedCluster(count);
    const { world } = this.cluster;
    this.names = world.nodes.map(({ member }) => member.name);
    for (const node of world.nodes) {
      const host = new Host();
      this.#hosts.set(node.member.name, host);
      // A node of the simulator starts the cluster with its power.
      const powerOff = node.powerOff.bind(node);
      host.startCluster = node.powerOn.bind(node);
      node.powerOn = () => {
        Object.assign(host, { isUp: node.isInstalled, runsDevice: host.startsAtBoot });
        if (host.startsAtBoot) host.startCluster();
      };
      node.powerOff = () => {
        Object.assign(host, { isUp: false, isShuttingDown: false });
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

  host(name: string): Host {
    return this.#hosts.get(name) ?? assert.fail(`no host ${name}`);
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

  describe({ script }: HostCommand, name: string): Step {
    const [, label, kind] = this.#findScript(script);
    return { label: `${label} ${name}`, kind };
  }

  /** `origin`: the host of the shell. */
  execute(command: HostCommand, origin: string): HostResult {
    const name = this.names.find((_, i) => command.host === `192.0.2.${i + 1}`) ?? command.host ?? origin;
    const { isUp, hasSsh } = this.host(name);
    if (!isUp || (!hasSsh && name !== origin)) return { status: 255, output: '', errors: 'No route to host' };
    const [, label, kind, run] = this.#findScript(command.script);
    const answer = run(name, command) ?? '';
    if (typeof answer === 'number') return { status: answer, output: '', errors: '' };
    if (kind === 'change') this.log.push(`${label} ${name}`);
    return { status: 0, output: answer, errors: '' };
  }

  #findScript(script: string): Script {
    return this.#scripts.find(([pattern]) => pattern.test(script)) ?? [/^/, 'script', 'read', () => ''];
  }

  readonly #scripts: readonly Script[] = [
    [OBSERVATION, 'facts', 'read', (name, { script }) => answerProbes(script, this.#listOutputs(name))],
    [/^cat --/, 'corosync.conf', 'read', () => this.#formatCorosync()],
    [/^uname/, 'names', 'read', name => [name, ...this.names].join('\n')],
    [/^# start of process 1\n/, 'boot', 'read', name => `boot${this.cluster.node(name).boots}`],
    [/^# start of process/, 'process', 'read', name => (this.shells.has(name) ? `run${this.runs}` : '')],
    [/^corosync-quorumtool/, 'votes', 'read', () => this.#formatVotes()],
    [/^flock/, 'command', 'change', name => this.#patch(name)],
    [/--no-block reboot$/, 'reboot', 'change', name => this.#reboot(name)],
    [/--unit crm-roll/, 'hand-over', 'change', () => ''],
    [/^systemctl stop crm-roll/, 'recall', 'change', () => ''],
    [
      /^systemctl is-enabled/,
      'setting',
      'read',
      name => (this.host(name).startsAtBoot ? 'enabled' : 'disabled'),
    ],
    [/--force-kill/, 'kill', 'change', (name, { script }) => this.#kill(name, script)],
    [/nft -f/, 'cut', 'change', name => this.#cut(name)],
    [/^systemctl stop pacemaker-drill/, 'end-fault', 'change', () => ''],
    [/^# read the files/, 'files', 'read', name => this.#formatFiles(name)],
    [/^# write the files/, 'write', 'change', (name, { input }) => this.#write(name, `${input}`)],
    [/read -r configuration/, 'install', 'change', (name, { input }) => this.#install(name, `${input}`)],
    [/^sbd .* dump$/, 'header', 'read', () => (this.sbdDisk === 'header' ? 'UUID : 1' : 1)],
    [/blkid/, 'disk', 'read', () => (this.sbdDisk === 'data' ? 1 : '')],
    [/^sbd .* create$/, 'initialize', 'change', () => this.#initializeDisk()],
    [/enable sbd$/, 'sbd', 'change', name => void Object.assign(this.host(name), { usesSbd: true })],
    [/systemctl start corosync/, 'start', 'change', (name, { script }) => this.#start(name, script)],
  ];

  /** The number of commands that the administrator has typed. */
  runs = 0;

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
    return this.host(name).exitStatus || 'patched\n';
  }

  #reboot(name: string): Answer {
    const [host, node] = [this.host(name), this.cluster.node(name)];
    // systemd refuses a second request.
    if (host.isShuttingDown) return 1;
    this.#checkEmpty('reboot', name);
    if (!this.log.includes(`command ${name}`)) this.unsafeActions.push(`reboot of ${name} without its patch`);
    host.isShuttingDown = true;
    node.supervisor?.handle({ kind: 'shut-down' });
    // systemd waits for the end of pacemakerd, which takes longer if another node is lost meanwhile.
    const reset = (): void => void (node.supervisor ? node.schedule(1000, reset) : node.reset(5000));
    node.schedule(3000, reset);
    return '';
  }

  #start(name: string, script: string): undefined {
    const host = this.host(name);
    if (script.includes('pacemaker')) host.startCluster();
    host.runsDevice ||= script.includes('start corosync-qdevice');
  }

  #kill(name: string, script: string): Answer {
    const [, service = ''] = /--resource '(\w+)'/.exec(script) ?? [];
    const node = this.cluster.node(name);
    if (this.readStatus()?.options.maintenanceMode) this.unsafeActions.push('kill in maintenance');
    this.cluster.world.truth.set(service, node.member.name, undefined);
    return `${Math.floor(node.clock())}\n`;
  }

  /** To the others, a host that is cut off looks like one that hangs. */
  #cut(name: string): Answer {
    this.checkSpare('cut', name);
    this.cluster.node(name).freeze();
    return `${Math.floor(this.cluster.node(name).clock())}\n`;
  }

  #formatUnits(name: string): string {
    const active = this.cluster.node(name).isPowered ? 'active corosync\nactive pacemaker\n' : '';
    return active + (this.host(name).startsAtBoot ? 'enabled pacemaker\n' : '');
  }

  #formatFiles(name: string): string {
    const files = new Map([[COROSYNC_CONF, btoa(this.#formatCorosync())], ...this.host(name).files]);
    return (
      this.#formatUnits(name) + [...files].map(([path, text]) => `600 root root :${text} ${path}\n`).join('')
    );
  }

  #listOutputs(name: string): ProbeOutputs {
    const { isUsed, files } = this.host(name);
    return {
      ...NEW_HOST,
      name,
      addresses: `eth0 192.0.2.${this.names.indexOf(name) + 1}/24`,
      units: this.#formatUnits(name),
      hasResources: isUsed ? 'yes' : '',
      configuration: atob(files.get(COROSYNC_CONF) ?? ''),
    };
  }

  #write(name: string, input: string): undefined {
    for (const [, text = '', path = ''] of input.matchAll(/ :(\S*) (.*)/g))
      this.host(name).files.set(path, text);
  }

  #install(name: string, input: string): undefined {
    const [configuration = '', , units = ''] = input.split('\n');
    const host = this.host(name);
    if (host.isUsed && this.cluster.node(name).isPowered)
      this.unsafeActions.push(`erasure of the cluster on ${name}`);
    Object.assign(host, { startsAtBoot: units.includes('pacemaker'), isUsed: false, runsDevice: true });
    host.files.set(COROSYNC_CONF, configuration);
    host.startCluster();
  }

  #initializeDisk(): undefined {
    if (this.sbdDisk !== 'empty') this.unsafeActions.push(`overwrite of a disk with its ${this.sbdDisk}`);
    this.sbdDisk = 'header';
  }
}
