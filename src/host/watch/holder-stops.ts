/**
 * Decides how the holders of a disk are ended, and which of them must stay. Invariants:
 *
 * 1. No daemon of the cluster and no unmanaged resource is ended, and no process that shares a namespace with one.
 * 2. A unit is stopped through systemd, and a container through its runtime. After a signal, `Restart=` or `--restart` would start
 *    `rsync --delete` again on the empty folder, and that would empty the backup.
 * 3. A unit that only runs the jobs of others is not stopped for one of them: cron, sshd or containerd.
 */
import type { Container, Holder } from './disk-holders.ts';

const CLUSTER_UNIT = /^(?:pacemaker|corosync|sbd|booth)(?:[-_@].*)?\.service$/;

export interface UnitFacts {
  readonly mainPid: number;
  /** It has `Restart=`. */
  readonly restarts: boolean;
  /** Its `KillMode=` lets the other processes outlive the main one. */
  readonly runsJobs: boolean;
}

interface HostFacts {
  /** The units of the holders, by name. */
  readonly units: ReadonlyMap<string, UnitFacts>;
  readonly isUnmanaged: (holder: Holder) => boolean;
}

export interface HolderStops {
  readonly units: readonly string[];
  readonly containers: readonly Container[];
  /** They have no supervisor that ends them, and get SIGTERM. */
  readonly loose: readonly Holder[];
  /** All that may get SIGKILL later. */
  readonly ended: readonly Holder[];
}

export function planHolderStops(holders: readonly Holder[], { units, isUnmanaged }: HostFacts): HolderStops {
  const isMain = ({ pid, unit = '' }: Holder): boolean => units.get(unit)?.mainPid === pid;

  // Invariant 1. The services that an agent has started are in the executor's unit, too, but none is its main process.
  const isDaemon = (holder: Holder): boolean => CLUSTER_UNIT.test(holder.unit ?? '') && isMain(holder);
  const spared = holders.filter(holder => isDaemon(holder) || isUnmanaged(holder));
  const sparedNamespaces = new Set(spared.map(({ namespace }) => namespace));
  const ended = holders.filter(({ namespace }) => !sparedNamespaces.has(namespace));

  // Invariants 2 and 3. The main process of a unit can be the client of a runtime, which ends with its container.
  const needsUnitStop = (holder: Holder): boolean => {
    const { unit = '' } = holder;
    const facts = units.get(unit);
    if (facts === undefined || CLUSTER_UNIT.test(unit)) return false;
    if (spared.some(other => other.unit === unit)) return false;
    return isMain(holder) || (facts.restarts && !facts.runsJobs);
  };
  const stoppedUnits = new Set(ended.filter(needsUnitStop).flatMap(({ unit }) => unit ?? []));
  const containers = new Map(
    ended.flatMap(({ container }) => (container ? [[container.id, container]] : [])),
  );

  const loose = ended.filter(
    ({ unit = '', container }) => !stoppedUnits.has(unit) && container === undefined,
  );
  return { units: [...stoppedUnits], containers: [...containers.values()], loose, ended };
}
