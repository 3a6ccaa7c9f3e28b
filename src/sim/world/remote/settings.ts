/** Random settings for `--remotes`. They have a `Random` of their own, so that a seed keeps its other settings. */
import { Random } from '../../../core/base/random.ts';
import { drawWeights, type Settings } from '../../settings.ts';
import { NO_FAILURES } from '../agents.ts';

/** After these, the services on a remote node continue, and it is not fenced. They are injected one at a time. */
const HARMLESS_REMOTE_FAULTS = [
  'move-connection',
  'restart-holder',
  'restart-during-move',
  'restart-all',
  'crash-holder-executor',
  'crash-holder',
  'refresh-connection',
] as const;

export const REMOTE_FAULTS = [
  ...HARMLESS_REMOTE_FAULTS,
  'crash-remote',
  'freeze-remote',
  'reboot-remote-quickly',
  'kill-daemon',
  'terminate-daemon',
  'cut-from-holder',
  'cut-from-all',
  'isolate-holder',
  'crash-during-move',
  'crash-during-start',
  'stray-connection',
  'wrong-key',
  'fence-remote',
  'stop-connection',
] as const;
export type RemoteFault = (typeof REMOTE_FAULTS)[number];

export interface RemoteSettings {
  readonly remoteNodes: readonly string[];
  readonly hasGuest: boolean;
  /** The guest's virtual machine migrates. */
  readonly isGuestMigratable: boolean;
  /** The number of replicas of a bundle with a promotable resource; 0: there is no such bundle. */
  readonly replicas: number;
  /** In seconds; 0: none. */
  readonly reconnectInterval: number;
  /** The release of the daemon. Pacemaker's `2.1.5` reports no uptime, and exits right after its request for a shutdown. */
  readonly release: '2.1.5' | '3.0' | 'own';
  /** The offset of the remote hosts' clocks, in seconds. */
  readonly clockOffset: number;
  /** The only faults are `HARMLESS_REMOTE_FAULTS`. */
  readonly isHarmless: boolean;
  readonly faults: Readonly<Partial<Record<RemoteFault, number>>>;
}

export const GUEST = { node: 'guest', launcher: 'machine' } as const;
export const GUEST_BUNDLE = { id: 'cell', resource: 'store' } as const;

/** The service that runs on this remote node whenever it can. */
export const residentOf = (node: string): string => `resident-${node}`;

export function addRemotes(settings: Settings): Settings {
  const random = new Random(settings.seed ^ 0x4e307e);
  const isHarmless = random.chance(0.25);
  const remotes: RemoteSettings = {
    remoteNodes: ['r1', 'r2'].slice(0, random.within(1, 2)),
    hasGuest: random.chance(0.4),
    isGuestMigratable: random.chance(0.3),
    replicas: random.chance(0.3) ? 2 : 0,
    reconnectInterval: random.pick([0, 0, 30]),
    release: random.pick(['2.1.5', '3.0', 'own', 'own']),
    clockOffset: random.pick([0, 0, -7200, 40]),
    isHarmless,
    faults: {
      'move-connection': 1,
      ...drawWeights(random, isHarmless ? HARMLESS_REMOTE_FAULTS : REMOTE_FAULTS),
    },
  };
  const supported: Settings = {
    ...settings,
    remotes,
    drill: undefined,
    // The remote hosts have power switches only, and no size.
    watchdogs: false,
    fabricFencing: false,
    // No device could unfence a guest.
    unfencing: settings.unfencing && !remotes.hasGuest && remotes.replicas === 0,
    features: { ...settings.features, placement: 'default' },
    // Two partitions would both use a remote node.
    noQuorumPolicy: settings.noQuorumPolicy === 'ignore' ? 'stop' : settings.noQuorumPolicy,
  };
  return isHarmless ? withoutFailures(supported) : supported;
}

const withoutFailures = (settings: Settings): Settings => ({
  ...settings,
  faults: {},
  clients: {},
  faultDuration: 2 * settings.faultDuration,
  agents: { ...settings.agents, ...NO_FAILURES },
  fencing: { ...settings.fencing, slowShare: 0, hangShare: 0, failureShare: 0, lostReplyShare: 0 },
});
