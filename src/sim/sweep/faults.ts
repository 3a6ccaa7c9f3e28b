/** The faults and the harmless events of the sweep. Each reports to the judge what it may cost. */
import { expectDefined } from '../../core/base/assert.ts';
import { nodeName } from '../../core/model/names.ts';
import type { HealingJudge } from '../self-heal/healing-judge.ts';
import type { SimNode } from '../world/node.ts';
import type { RemoteHost } from '../world/remote/host.ts';
import { type Layout, MEMBERS, type MemberName, type SweptCluster } from './cluster.ts';
import type { Judge } from './judge.ts';

export interface Scene {
  readonly cluster: SweptCluster;
  readonly judge: Judge;
  /** This judge exists only with `self-heal`. */
  readonly healing: HealingJudge | undefined;
}

const REBOOT_MS = 12_000;
const ISOLATION_MS = 15_000;
/** Longer than the interval and the timeout of a connection's monitor. */
const CUT_MS = 35_000;

const CLUSTER_FAULTS = {
  attribute: ({ cluster }: Scene): void => {
    const value = String(cluster.now);
    cluster.request({ kind: 'attribute', operation: 'update', node: nodeName('n1'), name: 'age', value });
  },
  refresh: ({ cluster }: Scene): void => cluster.request({ kind: 'controller', operation: 'refresh' }),
  'reload-all': ({ cluster }: Scene): void => {
    for (const node of cluster.nodes) node.endSupervisor(false);
  },
  'move-connection': ({ cluster }: Scene): void => cluster.move('r1', 'n1'),
  'agent-fails': ({ cluster }: Scene): void => {
    cluster.nextRun = {
      startFailureShare: 1,
      stopFailureShare: 1,
      promoteFailureShare: 1,
      monitorFailureShare: 1,
      migrateFailureShare: 1,
    };
  },
  'agent-hangs': ({ cluster }: Scene): void => {
    cluster.nextRun = { duration: 3_600_000 };
  },
};

const MEMBER_FAULTS = {
  reload: (_: Scene, node: SimNode): void => node.endSupervisor(false),
  executor: ({ judge }: Scene, node: SimNode): void => {
    judge.loseResults(node.member.name);
    node.endExecutor({ leavesAgents: true });
  },
  standby: ({ cluster, judge }: Scene, { member }: SimNode): void => {
    judge.evacuate(member.name);
    cluster.setStandby(member.name);
  },
  shutdown: ({ judge }: Scene, node: SimNode): void => {
    judge.shutDown(node);
    if (node.supervisor?.isStarted) node.supervisor.handle({ kind: 'shut-down' });
  },
  power: ({ judge }: Scene, node: SimNode): void => {
    judge.damage(node.member.name);
    node.world.notifyCheckers(checker => checker.faultInjected('crash-node'));
    node.reset(REBOOT_MS);
  },
  isolate: ({ cluster, judge }: Scene, node: SimNode): void => {
    judge.damage(node.member.name);
    cluster.notifyCheckers(checker => checker.faultInjected('isolate'));
    cluster.network.partition(cluster.nodes.map(other => Number(other === node)));
    cluster.after(ISOLATION_MS, () => cluster.network.heal());
  },
};

const REMOTE_FAULTS = {
  power: ({ cluster: { truth } }: Scene, host: RemoteHost): void => {
    const { launcher } = host;
    if (launcher === undefined) host.reset(REBOOT_MS);
    else for (const node of [...truth.activeOn(launcher).keys()]) truth.set(launcher, node, undefined);
  },
  daemon: (_: Scene, host: RemoteHost): void => host.endDaemon(300),
  cut: ({ cluster }: Scene, { cuts }: RemoteHost): void => {
    for (const { index } of cluster.nodes) cuts.set(index, cluster.now + CUT_MS);
    cluster.after(CUT_MS, () => cuts.clear());
  },
};

export type Fault =
  | keyof typeof CLUSTER_FAULTS
  | `${keyof typeof MEMBER_FAULTS}:${MemberName}`
  | `${keyof typeof REMOTE_FAULTS}:remote`;

export function listFaults({ remote }: Layout): readonly Fault[] {
  return [
    ...Object.keys(CLUSTER_FAULTS).filter(kind => kind !== 'move-connection' || remote === 'r1'),
    ...Object.keys(MEMBER_FAULTS).flatMap(kind => MEMBERS.map(name => `${kind}:${name}`)),
    ...(remote === undefined ? [] : Object.keys(REMOTE_FAULTS).map(kind => `${kind}:remote`)),
  ] as Fault[];
}

export function injectFault(scene: Scene, fault: Fault): void {
  const { cluster, judge } = scene;
  const [kind, place] = fault.split(':');
  if (place === undefined) {
    CLUSTER_FAULTS[kind as keyof typeof CLUSTER_FAULTS](scene);
  } else if (place === 'remote') {
    const host = expectDefined(cluster.remoteHosts[0], 'the remote host');
    judge.damage(host.name);
    cluster.notifyCheckers(checker => checker.remoteFaultInjected());
    REMOTE_FAULTS[kind as keyof typeof REMOTE_FAULTS](scene, host);
  } else {
    MEMBER_FAULTS[kind as keyof typeof MEMBER_FAULTS](scene, expectDefined(cluster.findNode(place), place));
  }
  cluster.notifyCheckers(checker => checker.hostChanged());
}
