/** A cluster on lab hosts. The hosts serve several scenarios; each begins with new daemons and an empty state. */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { formatXml } from '../../../src/core/xml/format.ts';
import type { Call, Cluster, CommandResult, HostAction, Observation } from '../cluster.ts';
import { createFirstCib } from '../configuration.ts';
import { quote } from '../perform.ts';
import { listHosts, listSettings, listSteps, type Scenario } from '../scenario.ts';
import { DEFAULT_SCORES, type Metadata } from '../stand-ins.ts';
import { Lab } from './lab.ts';
import type { Product } from './products.ts';

const WAIT_FOR_SYSTEMD = 'until systemctl show -P Version >/dev/null 2>&1; do sleep 0.3; done';
const CIB_FILE = '/var/lib/pacemaker/cib/cib.xml';

/** `systemctl stop` alone would wait for the resources. Without its socket, a killed `pacemakerd` gets no successor. */
const formatReset = ({ keepsCorosync }: { readonly keepsCorosync: boolean }): string => `
for unit in pacemaker pacemaker-execd pacemaker_remote ${keepsCorosync ? '' : 'corosync'}; do
  [ ! -L /run/systemd/units/invocation:$unit.service ] && [ $unit != pacemaker ] || units="$units $unit"
done
rm -f /run/crm/pacemakerd.socket
systemctl stop --no-block $units; systemctl kill --signal=KILL $units; systemctl stop $units; systemctl reset-failed
rm -rf /var/lib/pacemaker/*/* /var/log/pacemaker/* /run/crm/* /run/pacemaker* /run/twin/* /run/resource-agents/* \\
  /usr/lib/ocf/resource.d/twin/* /dev/shm/qb-[0-9]* ${keepsCorosync ? '' : '/dev/shm/qb-* /var/lib/corosync/*'}
find /var/lib/pacemaker -maxdepth 1 -type f -delete`;

/** Corosync can need longer for its ring than the short `dc-deadtime`: a fast cluster manager would begin alone. */
const formatWaitForRing = (members: number): string =>
  `for i in $(seq 16); do [ $(corosync-quorumtool -l | grep -c ' node[0-9]') -lt ${members} ] || break; sleep 0.5; done`;

/** Whether a scenario begins and ends with all members in one usual ring of Corosync, unless one is fenced. */
const leavesCorosyncAlone = (scenario: Scenario): boolean =>
  !scenario.isStopped &&
  scenario.quorum === undefined &&
  !/@(?:st|power|isolate)|crm_node|crmadmin|^ *crm (?:cluster|corosync|node delete)/m.test(scenario.steps);

/** With a long token timeout and without real-time priority, because many hosts share the processors. */
const formatCorosyncConfiguration = (members: readonly string[], quorum = ''): string => `totem {
  version: 2
  cluster_name: twin
  token: 5000
  seqno_unchanged_const: 6
}
system {
  sched_rr: no
}
nodelist {
${members.map((name, index) => `  node {\n    name: ${name}\n    nodeid: ${index + 1}\n    ring0_addr: 10.77.0.${index + 1}\n  }`).join('\n')}
}
quorum {
  provider: corosync_votequorum
  two_node: ${members.length === 2 ? 1 : 0}
${quorum}
}
logging {
  to_syslog: yes
}
`;

/** Scenarios with the same key can use the same hosts. */
export const findHostKey = (scenario: Scenario): string => JSON.stringify(listHosts(scenario));

/** A script may have changed anything. */
export const changesHosts = (scenario: Scenario): boolean =>
  listSteps(scenario).some(step => step.instructions.some(({ verb }) => verb === 'shell'));

export class LabCluster implements Cluster {
  readonly #lab: Lab;
  readonly #product: Product;
  readonly #shared: string;
  #scenario: Scenario | undefined;
  #hosts!: ReturnType<typeof listHosts>;
  #calls = new Map<string, Call>();
  #journalLines = 0;

  constructor(product: Product, productFolder: string) {
    this.#lab = new Lab(product.root, productFolder);
    this.#product = product;
    this.#shared = join(this.#lab.folder, 'shared');
  }

  async prepare(scenario: Scenario, standIns: Metadata): Promise<void> {
    const lab = this.#lab;
    this.#hosts = listHosts(scenario);
    const { all, members, remotes, guests } = this.#hosts;
    if (this.#scenario === undefined) await this.#install();
    else {
      const hasFenced = this.readCalls().some(({ action }) => action === 'off' || action === 'reboot');
      const keepsCorosync = [this.#scenario, scenario].every(leavesCorosyncAlone) && !hasFenced;
      if (!keepsCorosync) await lab.control('heal');
      await this.control('power-on', all);
      await Promise.all(all.map(host => lab.run(host, formatReset({ keepsCorosync }))));
    }
    this.#scenario = scenario;
    this.#createSharedFiles(standIns);
    await Promise.all(all.map(host => lab.runOrThrow(host, this.#formatSetup(scenario, host, standIns))));
    if (guests.length > 0) await lab.control('kill', ...guests);
    await this.control('start', remotes);
    if (!scenario.isStopped)
      await Promise.all(members.map(host => lab.runOrThrow(host, 'systemctl start corosync')));
  }

  async #install(): Promise<void> {
    const lab = this.#lab;
    const { all, members, guests } = this.#hosts;
    await lab.control('up', String(all.length));
    cpSync(join(import.meta.dirname, 'stand-in'), join(lab.folder, 'stand-in'));
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(lab.folder, 'key')]);
    const install = async (host: string) => {
      const script = `${WAIT_FOR_SYSTEMD}
        ${await this.#product.install(members.includes(host) ? 'cluster' : 'remote')}
        rm -rf /etc/systemd/system/*.requires /etc/systemd/system/*.wants/pacemaker*
        ln -s ${this.#shared} /twin
        mkdir -p /usr/lib/ocf/resource.d/twin /usr/share/twin /etc/pacemaker /root/.ssh /etc/tmpfiles.d
        cp ${lab.folder}/stand-in /usr/share/twin/alert
        echo 'd /run/twin' >/etc/tmpfiles.d/twin.conf; mkdir -p /run/twin
        install -m 640 -g haclient ${lab.folder}/key /etc/pacemaker/authkey; chgrp haclient /etc/pacemaker
        install -m 600 ${lab.folder}/key /root/.ssh/id_ed25519; cp ${lab.folder}/key.pub /root/.ssh/authorized_keys
        printf 'StrictHostKeyChecking no\\nLogLevel ERROR\\n' >/root/.ssh/config
        ${guests.includes(host) ? 'systemctl enable pacemaker_remote' : 'systemctl daemon-reload'}`;
      await lab.runOrThrow(host, script);
    };
    await Promise.all(all.map(install));
  }

  /** Alert agents do not run as root. */
  #createSharedFiles(standIns: Metadata): void {
    const shared = this.#shared;
    rmSync(shared, { recursive: true, force: true });
    for (const name of ['calls', 'faults', 'metadata']) {
      mkdirSync(join(shared, name), { recursive: true });
      chmodSync(join(shared, name), 0o777);
    }
    writeFileSync(join(shared, 'journal'), '');
    chmodSync(join(shared, 'journal'), 0o666);
    writeFileSync(join(shared, 'scores'), `${DEFAULT_SCORES}\n`);
    for (const [name, text] of Object.entries(standIns))
      writeFileSync(join(shared, 'metadata', name), `${text}\n`);
    this.#calls = new Map();
    this.#journalLines = 0;
  }

  #formatSetup(scenario: Scenario, host: string, standIns: Metadata): string {
    const { members } = this.#hosts;
    const write = (file: string, text: string) => `printf %s ${quote(text)} >${file}`;
    const link = (name: string) =>
      `ln -f /usr/share/twin/alert ${name.startsWith('fence_') ? '/usr/sbin' : '/usr/lib/ocf/resource.d/twin'}/${name}`;
    return [
      write('/etc/default/pacemaker', `${listSettings(scenario, host).join('\n')}\n`),
      ...Object.keys(standIns).map(link),
      ...(scenario.hasSsh ? ['systemctl enable --now ssh'] : []),
      ...(members.includes(host)
        ? [
            write('/etc/corosync/corosync.conf', formatCorosyncConfiguration(members, scenario.quorum)),
            write(CIB_FILE, formatXml(createFirstCib(scenario))),
            `chown hacluster:haclient ${CIB_FILE}; chmod 600 ${CIB_FILE}`,
          ]
        : []),
    ].join('\n');
  }

  runTool(host: string, command: string, input?: string): Promise<CommandResult> {
    return this.#lab.run(host, input === undefined ? command : `printf '%s\\n' ${quote(input)} | ${command}`);
  }

  runShell(host: string, script: string): Promise<CommandResult> {
    return this.#lab.run(host, script);
  }

  async control(action: HostAction, hosts: readonly string[]): Promise<void> {
    const lab = this.#lab;
    const runOnEach = (member: string, remote = member) =>
      Promise.all(hosts.map(host => lab.run(host, this.#hosts.members.includes(host) ? member : remote)));
    switch (action) {
      case 'power-on':
        for (const host of hosts) {
          if ((await lab.run(host, '[ -e /run/twin ]')).status === 0) continue;
          await lab.control('boot', host);
          await lab.run(host, `${WAIT_FOR_SYSTEMD}; mkdir -p /run/twin`);
        }
        return;
      case 'start':
        await this.control('power-on', hosts);
        await runOnEach('systemctl start corosync', 'systemctl start pacemaker_remote');
        await runOnEach(
          `${formatWaitForRing(await this.#countRunningMembers())}; systemctl start pacemaker`,
          ':',
        );
        return;
      case 'stop':
        await runOnEach('systemctl stop pacemaker corosync', 'systemctl stop pacemaker_remote');
        return;
      case 'power-off':
        await lab.control('kill', ...hosts);
        return;
      case 'isolate':
        for (const host of hosts) await lab.control('isolate', host);
        return;
      case 'heal':
        await lab.control('heal');
    }
  }

  async #countRunningMembers(): Promise<number> {
    const script = '[ -L /run/systemd/units/invocation:corosync.service ]';
    const results = await Promise.all(this.#hosts.members.map(host => this.#lab.run(host, script)));
    return results.filter(({ status }) => status === 0).length;
  }

  setFault(calls: string, result: string, repetition: 'once' | 'always'): void {
    writeFileSync(join(this.#shared, 'faults', calls), `${result} ${repetition}\n`);
  }

  clearFaults(): void {
    execFileSync('find', [join(this.#shared, 'faults'), '-type', 'f', '-delete']);
  }

  async setService(host: string, resource: string, role: string | undefined): Promise<void> {
    const file = `/run/twin/${resource}`;
    await this.#lab.run(host, role === undefined ? `rm -f ${file}` : `echo ${role} >${file}`);
  }

  readCalls(): readonly Call[] {
    const lines = readFileSync(join(this.#shared, 'journal'), 'utf8').split('\n').slice(0, -1);
    for (; this.#journalLines < lines.length; this.#journalLines += 1) {
      const [event, id = '', ...words] = (lines[this.#journalLines] ?? '').split(' ');
      if (event === 'begin') this.#calls.set(id, this.#readCall(id, words));
      else Object.assign(this.#calls.get(id) ?? {}, { end: this.#journalLines, result: words[0] });
    }
    return [...this.#calls.values()];
  }

  #readCall(id: string, [node = '', kind, action = '', ...subject]: readonly string[]): Call {
    const file = join(this.#shared, 'calls', id);
    const variables = readFileSync(file, 'utf8').split('\0').slice(0, -1).sort();
    return {
      node,
      kind: kind as Call['kind'],
      subject: subject.join(' '),
      action,
      environment: Object.fromEntries(variables.map(text => text.split(/=(.*)/s, 2))),
      input: existsSync(`${file}.input`) ? readFileSync(`${file}.input`, 'utf8') : '',
      begin: this.#journalLines,
    };
  }

  /** A host that is off has no facts, like one that has booted and runs no cluster software. */
  async observeHosts(): Promise<Observation['hosts']> {
    const script = `for unit in corosync pacemaker pacemaker_remote; do
        [ ! -L /run/systemd/units/invocation:$unit.service ] || echo "unit $unit: active"
      done
      if [ -L /run/systemd/units/invocation:corosync.service ]; then
        corosync-quorumtool -s | sed -nE 's/^(Expected votes|Total votes|Quorum|Quorate|Flags): */corosync \\1: /p
          s/^ +([0-9]+) +([0-9]+) .*(node[0-9]+).*/corosync member \\3: id \\1, \\2 votes/p'
        stat -c 'file %n: %U:%G %a' ${CIB_FILE}
      fi
      for file in ${(this.#scenario?.files ?? []).join(' ')}; do
        [ ! -e $file ] || echo "file $file: $(stat -c '%U:%G %a' $file) $(tr '\\n' '|' <$file)"
      done`;
    const observe = async (host: string) => {
      const lines = (await this.#lab.run(host, script)).output.split('\n').slice(0, -1);
      return lines.map(line => `${host} ${line.trim()}`.split(/: (.*)/, 2));
    };
    return Object.fromEntries((await Promise.all(this.#hosts.all.map(observe))).flat());
  }

  pause(milliseconds: number): Promise<void> {
    return wait(milliseconds);
  }

  now(): number {
    return performance.now();
  }

  /** Copies the detailed log of each host that is on. */
  async saveLogs(folder: string): Promise<void> {
    mkdirSync(folder, { recursive: true });
    for (const host of this.#hosts.all) {
      const { output } = await this.#lab.run(host, 'cat /var/log/pacemaker/pacemaker.log');
      writeFileSync(join(folder, `${host}.log`), output);
    }
  }

  remove(): Promise<void> {
    return this.#lab.remove();
  }
}
