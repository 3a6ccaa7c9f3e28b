/** The commands of the set-up, the awkward states from which they run, and the inspection of the hosts afterwards. */

import { listProcedures } from '../../src/core/cib/procedure-records.ts';
import { formatDocument } from '../../src/core/corosync/document.ts';
import { applyTiming } from '../../src/core/corosync/timing.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { COROSYNC_CONF } from '../../src/crmsh/hosts/cluster-hosts.ts';
import { formatCall } from '../support/hosts/fake-hosts.ts';
import { isRead, SBD_FILE } from '../support/hosts/fake-operations.ts';
import { ModelCluster } from '../support/hosts/model-cluster.ts';
import { formatCib } from '../support/hosts/model-outputs.ts';
import { createModelShell, takeFingerprint } from '../support/hosts/model-shell.ts';
import type { Inspection } from '../support/hosts/procedure-judge.ts';
import { type Injector, type SweptHosts, sweepProcedure } from '../support/hosts/procedure-sweep.ts';

const WATCHDOG = { sbd: 'SBD_WATCHDOG_TIMEOUT=40\n' };
const DISKS = { sbd: 'SBD_DEVICE="/dev/a;/dev/b"\n' };

/** `shop` runs on the last node. */
export const STATES: Record<string, { options?: object; prepare?: (cluster: ModelCluster) => unknown }> = {
  healthy: {},
  'a host off': { prepare: cluster => cluster.powerOff('node3') },
  'an unfenced host': { prepare: cluster => Object.assign(cluster, { canFence: false }).powerOff('node3') },
  'a stopped node': { prepare: cluster => cluster.stop(cluster.host('node2'), 'corosync') },
  'no ssh': { prepare: cluster => Object.assign(cluster.host('node3'), { hasSsh: false }) },
  maintenance: { prepare: ({ cib }) => cib.properties.set('maintenance-mode', 'true') },
  'a node in maintenance': { prepare: ({ cib }) => cib.closed.set('node3', 'maintenance') },
  'standby and an old constraint': {
    prepare: ({ cib }) => cib.closed.set('node1', 'standby').set('node2', 'ban'),
  },
  'a failed resource': { prepare: ({ cib }) => cib.closed.set('node1', 'failure') },
  'a quorum device': { options: { hasDevice: true } },
  sbd: { options: WATCHDOG },
  DLM: { prepare: ({ online }) => online.map(host => Object.assign(host, { hasDlm: true })) },
  'no start at boot': {
    prepare: ({ hosts }) =>
      hosts.map(host => Object.assign(host, { enabled: host.enabled.intersection(new Set(['sbd'])) })),
  },
};

interface Scenario {
  readonly line: string;
  readonly on?: string;
  readonly count?: number;
  readonly options?: object;
  readonly prepare?: (cluster: ModelCluster) => unknown;
  readonly isReached: (cluster: ModelCluster) => unknown;
  /** What the command may do to `shop`. Default: nothing. */
  readonly may?: 'move' | 'stop' | 'erase';
}

const listNodes = (cluster: ModelCluster) =>
  cluster.hosts.filter(({ name, isOn }) => isOn && cluster.cib.nodes.has(name));
const isOnline = (cluster: ModelCluster, ...names: string[]) =>
  names
    .map(name => cluster.host(name))
    .every(
      host =>
        cluster.online.includes(host) &&
        cluster.countVotes(host).hasVote === cluster.readConfiguration(host.name).includes('witness'),
    );
const areAllOnline = (cluster: ModelCluster) => isOnline(cluster, ...cluster.cib.nodes.keys());
/** The files of all nodes, and the configurations of the running ones. */
const listTexts = (cluster: ModelCluster) =>
  listNodes(cluster).flatMap(({ name, loaded }) => [
    cluster.readConfiguration(name),
    ...(loaded ? [formatDocument(loaded)] : []),
  ]);
const allHave = (cluster: ModelCluster, word: string) =>
  listTexts(cluster).every(text => text.includes(word));
const noneHas = (cluster: ModelCluster, word: string) => !listTexts(cluster).join().includes(word);
const isRemoved = (name: string) => (cluster: ModelCluster) =>
  noneHas(cluster, name) &&
  !cluster.cib.nodes.has(name) &&
  (!cluster.host(name).isOn || cluster.host(name).enabled.size === 0);
const hasSbd = (pattern: RegExp) => (cluster: ModelCluster) =>
  cluster.online.every(
    ({ name, active }) => active.has('sbd') && pattern.test(cluster.files.get(`${name}:${SBD_FILE}`)),
  ) && cluster.cib.properties.has('stonith-watchdog-timeout') !== cluster.cib.resources.has('stonith-sbd');
const isNew = (cluster: ModelCluster) =>
  isOnline(cluster, 'node1', 'node2', 'node3') && !cluster.cib.hasShop && cluster.cib.hasDefaults;

/** Two nodes and a witness, which fence by watchdog. */
const WITNESS = { count: 2, options: { hasDevice: true, ...WATCHDOG } };
const hasFastTimes = (cluster: ModelCluster) =>
  allHave(cluster, 'sync_timeout: 5000') && hasSbd(/TIMEOUT=10/)(cluster);

function useFastTimes(cluster: ModelCluster): void {
  for (const host of cluster.members) {
    host.loaded = applyTiming(host.loaded, 'fast');
    cluster.files.set(`${host.name}:${COROSYNC_CONF}`, formatDocument(host.loaded));
    if (host.active.has('sbd')) cluster.files.set(`${host.name}:${SBD_FILE}`, 'SBD_WATCHDOG_TIMEOUT=10\n');
  }
}

function useTicket({ cib, status }: ModelCluster): void {
  cib.needsTicket = true;
  status.hasTicket = true;
}

export const SCENARIOS: readonly Scenario[] = [
  { line: 'cluster init -y -N node2,node3', count: 0, isReached: isNew },
  { line: 'cluster init -y --erase -N node2,node3', isReached: isNew, may: 'erase' },
  {
    line: 'cluster join -y -c node1',
    on: 'node4',
    isReached: cluster => isOnline(cluster, 'node4') && allHave(cluster, 'node4'),
  },
  {
    line: 'cluster join -y -c node2',
    on: 'node4',
    count: 2,
    prepare: useFastTimes,
    isReached: cluster => isOnline(cluster, 'node4') && noneHas(cluster, 'consensus'),
  },
  { line: 'cluster remove -y node3', isReached: isRemoved('node3'), may: 'move' },
  { line: 'cluster remove -y node2', count: 2, isReached: isRemoved('node2'), may: 'move' },
  {
    line: 'cluster start --all',
    prepare: cluster => cluster.members.map(host => cluster.stop(host, 'corosync')),
    isReached: areAllOnline,
  },
  {
    line: 'cluster stop --all',
    isReached: ({ members }) => members.length === 0,
    may: 'stop',
  },
  { line: 'cluster stop node3', isReached: cluster => cluster.host('node3').active.size === 0, may: 'move' },
  { line: 'cluster stop', isReached: cluster => cluster.host('node1').active.size === 0, may: 'move' },
  {
    line: 'cluster start',
    prepare: cluster => cluster.stop(cluster.host('node1'), 'corosync'),
    isReached: cluster => isOnline(cluster, 'node1'),
  },
  { line: 'cluster restart', isReached: cluster => isOnline(cluster, 'node1'), may: 'move' },
  { line: 'cluster restart --all', isReached: areAllOnline, may: 'move' },
  { line: 'cluster restart node3', isReached: cluster => isOnline(cluster, 'node3'), may: 'move' },
  {
    line: 'cluster disable --all',
    isReached: ({ hosts }) => hosts.every(({ enabled }) => [...enabled].every(unit => unit === 'sbd')),
  },
  {
    line: 'cluster init qdevice --qnetd-hostname witness',
    count: 2,
    isReached: cluster =>
      allHave(cluster, 'witness') && cluster.members.every(host => cluster.countVotes(host).hasVote),
  },
  {
    line: 'cluster remove -y --qdevice',
    count: 2,
    options: { hasDevice: true },
    isReached: cluster =>
      noneHas(cluster, 'witness') && cluster.hosts.every(({ active }) => !active.has('corosync-qdevice')),
  },
  {
    line: 'corosync link add node1=10.0.2.1 node2=10.0.2.2 node3=10.0.2.3',
    isReached: cluster => allHave(cluster, 'ring2'),
  },
  { line: 'corosync link remove 1', isReached: cluster => noneHas(cluster, 'ring1') },
  { line: 'cluster init sbd -y -s /dev/a', prepare: useTicket, isReached: hasSbd(/DEVICE=\/dev\/a/) },
  {
    line: '--yes sbd configure watchdog-timeout=50',
    options: WATCHDOG,
    prepare: useTicket,
    isReached: hasSbd(/TIMEOUT=50/),
  },
  {
    line: '--yes sbd configure delay-start=90',
    options: WATCHDOG,
    isReached: hasSbd(/START=90/),
  },
  {
    line: '--yes sbd device remove /dev/b',
    options: DISKS,
    isReached: hasSbd(/DEVICE=\/dev\/a\n.*TIMEOUT=10/s),
  },
  {
    line: '--yes sbd purge',
    options: WATCHDOG,
    isReached: ({ hosts, cib }) =>
      hosts.every(({ active }) => !active.has('sbd')) && !cib.properties.has('stonith-watchdog-timeout'),
  },
  { line: 'cluster timing -y fast', ...WITNESS, prepare: useTicket, isReached: hasFastTimes },
  {
    line: 'cluster timing -y default',
    ...WITNESS,
    prepare: useFastTimes,
    isReached: cluster => noneHas(cluster, 'sync_timeout') && hasSbd(/TIMEOUT=35/)(cluster),
  },
  { line: 'cluster timing fast -y', count: 2, isReached: cluster => allHave(cluster, 'consensus: 600') },
  {
    line: 'cluster adopt -y pacemaker-ts',
    prepare: useTicket,
    isReached: cluster => listNodes(cluster).every(host => host.hasNewPackage),
  },
];

function createCluster({ count = 3, ...scenario }: Scenario, state: (typeof STATES)[string]): ModelCluster {
  const options = { ...state.options, ...scenario.options };
  const cluster = new ModelCluster(count, options);
  if (options.sbd === WATCHDOG.sbd && count > 0)
    cluster.cib.properties.set('stonith-watchdog-timeout', '80s');
  scenario.prepare?.(cluster);
  state.prepare?.(cluster);
  cluster.passTime();
  cluster.fenced.length = 0;
  return cluster;
}

const EDIT = '# by a colleague\n';

/** One run of a command, with the facts that its inspection needs. */
class Trial implements SweptHosts {
  readonly unsafeActions: string[] = [];
  readonly concealments: string[] = [];
  readonly scenario: Scenario;
  readonly cluster: ModelCluster;
  /** The hosts as they would be without the command. */
  readonly twin: ModelCluster;
  readonly injector: Injector;
  readonly isRepeatable: boolean;
  readonly isHealthy: boolean;

  readonly events = {
    'a colleague begins maintenance': () => {
      if (this.cluster.isQuorate && !this.cluster.isInMaintenance && !this.isRestarting)
        this.applyToBoth(({ cib }) => cib.properties.set('maintenance-mode', 'true'));
    },
    'a colleague ends maintenance': () => {
      if (areAllOnline(this.cluster))
        this.applyToBoth(({ cib }) => cib.properties.delete('maintenance-mode'));
    },
    'a colleague stops node2': () => {
      if (!this.cluster.isInMaintenance)
        this.applyToBoth(cluster => cluster.stop(cluster.host('node2'), 'corosync'));
    },
    'a colleague edits corosync.conf': () => {
      if (this.cluster.host('node1').hasCib)
        this.applyToBoth(cluster =>
          cluster.files.set(`node1:${COROSYNC_CONF}`, cluster.readConfiguration('node1') + EDIT),
        );
    },
    'node2 loses its power': () => this.applyToBoth(cluster => cluster.powerOff('node2')),
    'node2 loses ssh': () => Object.assign(this.cluster.host('node2'), { hasSsh: false }),
  };

  constructor(scenario: Scenario, state: (typeof STATES)[string], injector: Injector) {
    this.scenario = scenario;
    this.injector = injector;
    this.isHealthy = state === STATES.healthy;
    this.cluster = createCluster(scenario, state);
    this.twin = createCluster(scenario, state);
    this.isRepeatable = !scenario.line.includes('restart') && scenario.may !== 'erase';
  }

  /** The maintenance mode has one value, so a colleague's cannot be told from that which the command is just setting. */
  get isRestarting(): boolean {
    return [...this.cluster.files.keys()].some(path => path.endsWith('.json'));
  }

  get isShown(): boolean {
    return listProcedures(parseXml(formatCib(this.cluster)).root, Date.now()).length > 0;
  }

  applyToBoth(change: (cluster: ModelCluster) => unknown): void {
    for (const cluster of [this.cluster, this.twin]) {
      change(cluster);
      cluster.settle();
    }
  }

  run() {
    const { cluster, injector, scenario } = this;
    // An erased cluster loses its marks.
    const mustShow = scenario.may !== 'erase' && cluster.isQuorate;
    // As of the last observation: the hosts of one step act at the same time.
    let hasCluster = true;
    const wrap = run => {
      const watch = command => {
        if (isRead(command)) hasCluster = cluster.online.length > 0;
        if (mustShow && hasCluster && !injector.injected && !isRead(command) && !this.isShown)
          this.concealments.push(`no mark at ${formatCall(command)}`);
        cluster.stops.length = 0;
        const result = run(command);
        for (const reason of cluster.stops)
          if (reason !== 'shutdown' || scenario.may === undefined)
            this.unsafeActions.push(`shop was stopped (${reason})`);
        return result;
      };
      const swept = injector.wrapCommands(watch, command => ({
        label: formatCall(command),
        kind: isRead(command) ? 'read' : 'change',
      }));
      return command => (command.operation.kind === 'mark' ? run(command) : swept(command));
    };
    const onWait = () => injector.passWait('wait', () => undefined);
    return createModelShell(cluster, { on: scenario.on, wrap, onWait }).crm(scenario.line);
  }

  /** In a healthy cluster, the advice of the last lines must lead to the goal. */
  async inspect(result): Promise<Inspection> {
    const { cluster, scenario, injector } = this;
    const inspection = this.describe(result);
    if (!this.isHealthy || result?.status === 0 || injector.injected in this.events) return inspection;
    const { crm } = createModelShell(cluster, { on: scenario.on });
    if (/sbd|timing/.test(scenario.line)) await crm('cluster start --all');
    const { errors } = await crm(scenario.line);
    const { misses, downServices, brokenPromises } = this.describe(undefined);
    const faults = [...misses, ...brokenPromises, ...(scenario.may === 'stop' ? [] : downServices)];
    return {
      ...inspection,
      brokenPromises: [
        ...inspection.brokenPromises,
        ...faults.map(text => `after a repetition: ${text} (${errors})`),
      ],
    };
  }

  describe(result): Inspection {
    const { cluster, twin, scenario } = this;
    this.applyToBoth(model => model.passTime());
    const isDown = cluster.cib.hasShop && twin.shopHosts.length > 0 && cluster.shopHosts.length === 0;
    const stopped = listNodes(cluster).filter(
      host =>
        host.hasCib &&
        host.hasSsh &&
        !host.active.has('pacemaker') &&
        twin.host(host.name).active.has('pacemaker'),
    );
    const holdsMaintenance = cluster.isInMaintenance && !twin.isInMaintenance;
    const isToRun = !scenario.line.includes('stop') && scenario.may !== 'erase' && !holdsMaintenance;
    const files = listNodes(cluster)
      .filter(host => host.hasSsh)
      .map(({ name }) => cluster.readConfiguration(name).replace(EDIT, ''));
    // No command can delete its mark without a running node that it reaches. It must then print how to do so.
    const hasLeftDeletion =
      !cluster.online.some(host => host.hasSsh) && result?.errors.includes('cibadmin --delete');
    const select = (facts: Record<string, unknown>) => Object.keys(facts).filter(key => facts[key]);
    return {
      unsafeActions: [...this.unsafeActions, ...cluster.unsafeActions],
      downServices: select({ shop: isDown }),
      withheldServices: select({ shop: isDown && isToRun && stopped.length > 0 }),
      leftovers: [
        ...stopped.map(({ name }) => name),
        ...select({
          maintenance: holdsMaintenance,
          'corosync.conf': new Set(files.filter(Boolean)).size > 1,
        }),
      ],
      fencings: cluster.fenced,
      misses: select({
        'the goal is missed': !scenario.isReached(cluster),
        'maintenance stays': holdsMaintenance,
      }),
      concealments: [
        ...this.concealments,
        ...select({
          'the maintenance has no note': holdsMaintenance && !this.isShown,
          'the mark stays': result?.status === 0 && this.isShown && !hasLeftDeletion,
        }),
      ],
      changedChoices:
        scenario.may === 'erase' || scenario.count === 0
          ? []
          : select({
              'the maintenance has ended': twin.isInMaintenance && !cluster.isInMaintenance,
              'an edit is lost':
                twin.readConfiguration('node1').includes(EDIT) &&
                !cluster.readConfiguration('node1').includes(EDIT),
              'a node starts at boot': listNodes(twin).some(
                ({ name, enabled }) =>
                  !enabled.has('corosync') &&
                  /corosync|pacemaker/.test([...cluster.host(name).enabled].join()),
              ),
            }),
      brokenPromises: select({
        'shop runs twice': cluster.shopHosts.length > 1,
        'the configuration is lost': twin.cib.hasShop && !cluster.cib.hasShop && scenario.may !== 'erase',
      }),
      fingerprint: takeFingerprint(cluster),
    };
  }
}

export function sweep(line: string, state: string, select: Parameters<typeof sweepProcedure>[1]) {
  const scenario = SCENARIOS.find(candidate => candidate.line === line);
  return sweepProcedure(injector => new Trial(scenario, STATES[state], injector), select);
}
