/**
 * The disk of each `Filesystem` resource, and whether the kernel still uses it. Invariants:
 *
 * 1. Only a disk that the host's mount table has shown at the resource's folder is tested. The parameter `device` can be a label,
 *    and after a failed start multipath or DRBD can hold that device.
 * 2. The record of a disk outlasts the executor, and ends with a stop that has succeeded. So a disk is also tested if somebody has
 *    unmounted it by hand.
 * 3. A disk that another resource has mounted stays, as with two subvolumes. The last of their stops tests it.
 * 4. A bind mount, a read-only mount, and a file system that several hosts may mount have no disk here.
 */
import { execFile } from 'node:child_process';
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { ExecutorEffect, Service } from '../../core/daemons/contract.ts';
import { isBindMount, isMeantToBeWritable, mayEndUsers } from '../../core/model/mount-parameters.ts';
import { BlockingQueue, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';
import type { Log } from '../log.ts';
import { listHolders } from './disk-holders.ts';
import { DiskRelease, type Release, type UnmountedDisk } from './disk-release.ts';
import { thawUnmounted } from './frozen-volume.ts';
import { type HolderControl, stopContainer } from './holder-control.ts';
import { readManagedName } from './host-objects.ts';
import { findMountAt, isLocalDisk, type Mount, readMountTable, selectMountsOf } from './mount-table.ts';
import { signalProcess } from './process-handle.ts';
import type { RecordedDisk, ServiceRecords } from './service-records.ts';
import type { ServiceUnits } from './service-units.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

const MAX_OPEN_MS = 2000;
const UNMOUNT_TIMEOUT_MS = 5000;

const NOTHING_LEFT: Release = { parts: [], awaited: [], killed: [] };

const queue = new BlockingQueue('', { threads: 4, maxWaiting: 1000 });
/** Two exclusive opens of one device would refuse each other. */
const opens = new SharedReads<boolean>();

/** The kernel claims a device until its file system has no mount and no open file in any namespace. */
async function isClaimed(device: string): Promise<boolean> {
  try {
    await (await open(device, constants.O_RDONLY | constants.O_EXCL)).close();
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBUSY';
  }
}

const listHostMounts = (disk: RecordedDisk): readonly Mount[] => selectMountsOf(disk, readMountTable());

/** Whether the kernel uses the disk although the host has no mount of it. A test without an answer proves no release. */
async function isInUse(disk: RecordedDisk): Promise<boolean> {
  if (listHostMounts(disk).length > 0) return false;

  const test = opens.read(disk.source, () => queue.run(() => isClaimed(disk.source)));
  return (await waitAtMost(test, MAX_OPEN_MS)) ?? true;
}

/** The host or another service has the other subvolumes of a pool. */
function listFurtherMountPoints(mount: Mount): readonly string[] {
  if (mount.root !== '/') return [];
  return selectMountsOf(mount, readMountTable())
    .map(({ mountPoint }) => mountPoint)
    .filter(mountPoint => mountPoint !== mount.mountPoint);
}

/**
 * The agent unmounts the further mounts of its disk, but reports no failure of that, and misses a mount by another name of the device.
 * Returns those that stay.
 */
async function unmountFurther(
  disk: RecordedDisk,
  otherFolders: readonly string[],
): Promise<readonly Mount[]> {
  const listFurther = () => listHostMounts(disk).filter(mount => disk.further.includes(mount.mountPoint));
  if (listFurther().length === 0) return [];

  // Invariant 3.
  const others = await Promise.all(otherFolders.map(findMountAt));
  if (others.some(mount => mount?.number === disk.number)) return [];

  for (const { id, mountPoint } of listFurther().toReversed()) {
    // `umount` would remove another file system that is mounted over this one.
    if ((await findMountAt(mountPoint))?.id !== id) continue;
    await promisify(execFile)('umount', [mountPoint], { timeout: UNMOUNT_TIMEOUT_MS }).catch(() => undefined);
  }
  return listFurther();
}

export class ServiceDisks {
  readonly #records: ServiceRecords;
  readonly #control: HolderControl;
  readonly #units: ServiceUnits;
  /** The resources whose last stop has begun with a mounted disk. */
  readonly #mountedAtStop = new Set<string>();

  constructor(records: ServiceRecords, control: HolderControl, units: ServiceUnits) {
    this.#records = records;
    this.#control = control;
    this.#units = units;
  }

  /** Records the disk at the folder of the resource. Returns its mount, if there is one. */
  async record(service: Service): Promise<Mount | undefined> {
    const { parameters, resource } = service;
    if (!parameters.directory || isBindMount(parameters) || !isMeantToBeWritable(parameters))
      return undefined;

    const mount = await findMountAt(readManagedName(service));
    if (mount === undefined || !isLocalDisk(mount)) return undefined;

    const { number, type, source, options, mountPoint } = mount;
    const further = listFurtherMountPoints(mount);
    this.#records.update(resource, { disks: [{ number, type, source, options, mountPoint, further }] });
    return mount;
  }

  /** The mount can be older than the executor, and the resource may have no monitor. */
  async recordBeforeStop(stop: Spawn): Promise<void> {
    if (!stop.repeatsStop) this.#mountedAtStop.delete(stop.resource);
    if (await this.record(stop)) this.#mountedAtStop.add(stop.resource);
  }

  recordStop({ resource }: Service): void {
    this.#mountedAtStop.delete(resource);
    this.#records.update(resource, { disks: [] });
  }

  /** After a probe that has found no mount. Returns the device if it is still in use. */
  async findHeldDevice(service: Service): Promise<string | undefined> {
    const [disk] = this.#records.get(service.resource).disks;
    if (disk !== undefined && (await isInUse(disk))) return disk.source;

    this.recordStop(service);
    return undefined;
  }

  /** After the agent has reported its stop. `deadline` is on the clock of `performance`. */
  async release(stop: Spawn, deadline: number, log: Log['write']): Promise<Release> {
    const [disk] = this.#records.get(stop.resource).disks;
    if (disk === undefined) return NOTHING_LEFT;

    const own = listHostMounts(disk).filter(({ mountPoint }) => mountPoint === disk.mountPoint);
    const mounts = own.length > 0 ? own : await unmountFurther(disk, stop.spares?.folders ?? []);
    if (mounts.length > 0)
      return { ...NOTHING_LEFT, parts: mounts.map(mount => `mount ${mount.mountPoint}`) };

    return new DiskRelease(this.#describeUnmounted(stop, disk, log), deadline, log).run();
  }

  #describeUnmounted(stop: Spawn, disk: RecordedDisk, log: Log['write']): UnmountedDisk {
    // After an earlier unmount by hand, another host may have written to the disk. A thaw would overwrite that.
    const mayThaw = this.#mountedAtStop.has(stop.resource);
    const noStops = { units: [], containers: [], loose: [], ended: [] };

    return {
      source: disk.source,
      isInUse: () => isInUse(disk),
      thaw: async () => (mayThaw ? thawUnmounted(disk, log) : undefined),
      listHolders: () => listHolders(disk),
      planStops: async holders =>
        mayEndUsers(stop.parameters)
          ? this.#control.planStops(holders, stop.spares?.services ?? [])
          : noStops,
      stopUnit: unit => this.#units.requestStop(unit),
      stopContainer,
      signal: signalProcess,
    };
  }
}
