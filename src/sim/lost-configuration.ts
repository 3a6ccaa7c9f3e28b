import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { Checker } from './world/checker.ts';
import { readCibOfDc } from './world/dc.ts';
import type { World } from './world/world.ts';

/** Clients can configure a node that has lost its disk, and that CIB can prevail. The checker `durability` judges this loss. */
export class LostConfiguration extends Checker {
  readonly #world: World;
  #wasDiskLost = false;

  constructor(world: World) {
    super();
    this.#world = world;
  }

  override diskLost(): void {
    this.#wasDiskLost = true;
  }

  /** Then the cluster manages no resource, as in Pacemaker, so that no experiment can expect a recovery. */
  get hasLostFenceDevices(): boolean {
    const cib = readCibOfDc(this.#world);
    if (!this.#wasDiskLost || cib === undefined) return false;
    const { options } = readClusterStatus({ cib, now: this.#world.node(0).clock() });
    return options.fencingEnabled && !options.haveFencing;
  }
}
