/** Runs the shell on a host of a `ModelCluster`, in virtual time. A script that the model does not know fails the test. */

import { COROSYNC_CONF } from '../crmsh/hosts/cluster-hosts.ts';
import { Shell } from '../crmsh/shell/shell.ts';
import type { ClusterFiles } from '../planning/procedures/setup/operations.ts';
import { hostTime } from '../system/clock.ts';
import type { CommandRunner, HostCommand, HostResult } from '../system/ssh/host-command.ts';
import { type ModelCluster, type ModelHost, SBD_FILE } from './model-cluster.ts';
import { formatCib, formatLinks, formatMonitor, listProbeOutputs } from './model-outputs.ts';
import { answerProbes } from './probe-outputs.ts';
import type { CommandResult } from './procedure-judge.ts';
import { createTestSession } from './test-session.ts';

interface Call {
  readonly cluster: ModelCluster;
  readonly host: ModelHost;
  readonly input: string;
}

/** Gets the groups of its pattern. A text is the output, and `false` a failure. */
type Program = readonly [RegExp, (call: Call, ...groups: string[]) => unknown];

const KEY = 'a2V5';
const NODE_UNITS = 'corosync corosync-qdevice pacemaker';

const readFile = ({ cluster, host }: Call, path = '') => cluster.files.get(`${host.name}:${path}`);

const writeFile = ({ cluster, host, input }: Call, path = '') =>
  cluster.files.set(`${host.name}:${path}`, input);

const READS: readonly Program[] = [
  [/^(# observe .*)/, ({ cluster, host }, title) => answerProbes(title, listProbeOutputs(cluster, host))],
  [/^ip -o addr/, ({ cluster, host }) => formatLinks(cluster, host)],
  [/^(?:timeout 10 )?cibadmin --query/, ({ cluster }) => formatCib(cluster)],
  [/^crm_node --quorum/, ({ cluster, host }) => `${Number(cluster.countVotes(host).isQuorate)}\n`],
  [/^crm_mon/, ({ cluster }) => formatMonitor(cluster)],
  [/^file=\$\(mktemp\)/, () => '<result><actions></actions></result>'],
  [/^uname -n/, ({ cluster, host }) => [host, ...cluster.hosts].map(({ name }) => name).join('\n')],
  [/^cat -- '(.*)'$/, (call, path) => readFile(call, path) ?? false],
  [/^\[ ! -e \S+ \] \|\| cat (\S+)$/, readFile],
  [/^\{ base64/, call => `${KEY}\n${readFile(call, COROSYNC_CONF)}`],
  [
    / -s install/,
    ({ host }) => `package manager: apt-get\n${host.hasNewPackage ? '' : 'Remv pacemaker [2]\n'}`,
  ],
  [
    /^sbd -d '(.*)' dump/,
    ({ cluster }, disk) => {
      const values = (cluster.files.get(disk) ?? '-1 10 -2 2 -3 1 -4 25').split(' ');
      return `UUID : 1\n${['watchdog', 'allocate', 'loop', 'msgwait'].map((name, i) => `Timeout (${name}) : ${values[2 * i + 1]}\n`).join('')}`;
    },
  ],
  [
    /nssdb.*tar -C "\$folder" -cf/s,
    ({ host }) => (host.hasCertificates || host.name === 'witness' ? 'Y2VydHM=' : ''),
  ],
  [/^ping /, () => false],
  // Checks that succeed, and files that the model lacks.
  [
    /^(?:# lock|true$|command -v|! blkid|cat \/sys|\[ "\$\(id|setting\(|account=|echo "\$CRM|file=\S+ssh-users|folder=\S+secrets|crm_resource --wait \S+$)/,
    () => '',
  ],
];

function runUnits({ cluster, host }: Call, verb = '', units = ''): void {
  for (const unit of units.trim().split(' ')) {
    const isUnused =
      unit === 'corosync-qdevice' && !cluster.readConfiguration(host.name).includes('device {');
    if (verb === 'stop' || verb === 'restart') cluster.stop(host, unit);
    if (verb.endsWith('start') && !isUnused) cluster.start(host, unit);
    if (verb === 'enable') host.enabled.add(unit);
    if (verb === 'disable') host.enabled.delete(unit);
  }
}

function install(call: Call, { configuration, authkey }: ClusterFiles, units: readonly string[]): void {
  const { cluster, host } = call;
  cluster.erase(host);
  if (authkey !== KEY && cluster.online.length === 0) cluster.found();
  cluster.files.set(`${host.name}:${COROSYNC_CONF}`, configuration);
  host.enabled = new Set([...units, ...(host.enabled.has('sbd') ? ['sbd'] : [])]);
  runUnits(call, 'start', NODE_UNITS);
}

function setProperty({ cluster }: Call, name = '', value = ''): void {
  if (value === '') return void cluster.cib.properties.delete(name);
  cluster.cib.properties.set(name, value.replaceAll("'", ''));
  if (name.endsWith('watchdog-timeout') && cluster.online.some(({ active }) => !active.has('sbd')))
    cluster.harms.push('the cluster relies on a watchdog that does not run');
}

function createDisk({ cluster }: Call, disk = '', timeouts = ''): void {
  if (
    cluster.hosts.some(
      ({ name, active }) => active.has('sbd') && cluster.files.get(`${name}:${SBD_FILE}`)?.includes(disk),
    )
  )
    cluster.harms.push(`${disk} was initialized under a running sbd`);
  cluster.files.set(disk, timeouts);
}

function installPackage({ cluster, host }: Call): void {
  if (host.active.has('pacemaker'))
    cluster.harms.push(`the package was replaced under the running ${host.name}`);
  host.hasNewPackage = true;
}

function deleteNode({ cluster }: Call, name = ''): void {
  if (cluster.host(name).runsShop || cluster.unclean.includes(name))
    cluster.harms.push(`${name} was deleted, and may run shop`);
  cluster.cib.nodes.delete(name);
  cluster.cib.closed.delete(name);
}

const OPERATIONS = {
  unit:
    ({ verb, unit }) =>
    call =>
      runUnits(call, verb, unit),
  'start-cluster': () => call => runUnits(call, 'start', NODE_UNITS),
  'install-node':
    ({ files, enabledUnits = ['corosync', 'pacemaker'] }) =>
    call =>
      install(call, files, enabledUnits),
  'uninstall-node': () => call => {
    call.host.enabled.clear();
    call.cluster.erase(call.host);
  },
  'write-corosync': () => call => writeFile(call, COROSYNC_CONF),
  'reload-corosync': () => call => call.cluster.reload(),
  'remove-device-client': () => call => {
    for (const verb of ['stop', 'disable']) runUnits(call, verb, 'corosync-qdevice');
    call.host.hasCertificates = false;
  },
  'delete-node':
    ({ name }) =>
    call =>
      deleteNode(call, name),
  'set-resource-defaults': () => call => Object.assign(call.cluster.cib, { hasDefaults: true }),
};

/** For the scripts that are no operations. All matches of a script run, in the order of its text. */
const CHANGES: readonly Program[] = [
  [/^file='(.*)'\nreplace_file/g, writeFile],
  [/(?:rm -f |mv ')(\/[^\s']+)/g, ({ cluster, host }, path) => cluster.files.delete(`${host.name}:${path}`)],
  [/systemctl (?:--quiet )?(start|stop|restart|enable|disable)((?: [a-z][a-z-]+)+)/g, runUnits],
  [/enable --now (corosync-qnetd)/g, ({ host }, unit) => host.active.add(unit)],
  [/^corosync-cfgtool -R/g, ({ cluster }) => cluster.reload()],
  [/nssdb.*tar -C "\$folder" -xf/g, ({ host }) => Object.assign(host, { hasCertificates: true })],
  [/crm_config --name (\S+) --(?:delete|update ('.*?'|\S+))/g, setProperty],
  [/<ticket_state/g, ({ cluster }) => Object.assign(cluster.status, { hasTicket: true })],
  [
    /--(modify|delete) .*(<procedure .*?>)/gs,
    ({ cluster }, verb, mark) => Object.assign(cluster.status, { mark: verb === 'modify' ? mark : '' }),
  ],
  [/--create .*(<primitive id="(.*?)".*>)/g, ({ cluster }, xml, id) => cluster.cib.resources.set(id, xml)],
  [/configure delete (\S+)/g, ({ cluster }, id) => cluster.cib.resources.delete(id)],
  [/^sbd -d '(.*)' (.*) create/g, createDisk],
  [/--runtime mask/g, installPackage],
  [/sbd_delay_start|attrd_updater|crm_resource --wait|^modprobe/g, () => undefined],
];

export const isRead = ({ script }: HostCommand): boolean => READS.some(([pattern]) => pattern.test(script));

const fail = (status: number, errors: string): HostResult => ({ status, output: '', errors });

function runScript(call: Call, { script, operation }: HostCommand): HostResult {
  const { cluster, host } = call;
  if (!host.isOn || !host.hasSsh) return fail(255, 'No route to host');
  if (/^(?:set -e\n)?(?:cibadmin|crm|attrd)/.test(script) && !cluster.online.includes(host))
    return fail(102, 'not connected');
  for (const [pattern, read] of READS) {
    const match = pattern.exec(script);
    if (match === null) continue;
    const output = read(call, ...match.slice(1)) ?? '';
    return typeof output === 'string'
      ? { status: 0, output, errors: '' }
      : fail(1, 'No such file or directory');
  }
  if (OPERATIONS[operation?.kind] === undefined) runChanges(call, script);
  else OPERATIONS[operation.kind](operation)(call);
  cluster.settle();
  return { status: 0, output: '', errors: '' };
}

function runChanges(call: Call, script: string): void {
  const parts = CHANGES.flatMap(([pattern, run]) =>
    [...script.matchAll(pattern)].map(match => ({ match, run })),
  );
  if (parts.length === 0) throw new Error(`the model does not know this script:\n${script}`);
  for (const { match, run } of parts.sort((left, right) => left.match.index - right.match.index))
    run(call, ...match.slice(1));
}

interface ShellOptions {
  readonly on?: string;
  /** Can change each command or its result. The commands of the local host have its name, too. */
  readonly wrap?: (runCommand: CommandRunner) => CommandRunner;
  readonly onWait?: () => unknown;
}

/** Each pause lasts this long, so that a time limit passes after a few. */
const PAUSE_MS = 9000;

export function createModelShell(
  cluster: ModelCluster,
  { on = 'node1', wrap = run => run, onWait }: ShellOptions = {},
) {
  /** As `HOST: SCRIPT`. */
  const commands: string[] = [];
  const run = wrap(async command => {
    const { host = on, script, input = '' } = command;
    commands.push(`${host}: ${script}`);
    return runScript({ cluster, host: cluster.host(host), input: String(input) }, command);
  });
  let elapsed = 0;
  const sleep = async (): Promise<void> => {
    elapsed += PAUSE_MS;
    await onWait?.();
    cluster.passTime();
  };
  const bench = createTestSession(command => run({ host: on, ...command }), {
    clock: { sleep, elapsedMs: () => elapsed, hostTime },
  });
  /** Like `crm LINE`, which can begin with `--force`. */
  const crm = async (line: string): Promise<CommandResult> => {
    bench.session.options.force = line.startsWith('--force ');
    const ok = await new Shell(bench.session).executeWords(line.replace(/^--force /, '').split(' '));
    return {
      status: ok ? 0 : bench.session.failureStatus,
      output: bench.takeOutput(),
      errors: bench.takeErrors(),
    };
  };
  return { ...bench, commands, crm };
}

/** Differs after any change of the hosts or the configuration, and after a restart. */
export const takeFingerprint = ({ hosts, files, cib }: ModelCluster): string =>
  JSON.stringify([hosts, files, cib], (_, value) =>
    value instanceof Map || value instanceof Set ? [...value].sort() : value,
  );
