/** A simulated host of a scenario. Like a lab host, it starts no cluster software by itself, unless it is a guest. */
import { join } from 'node:path';
import { nodeId, nodeName } from '../../../src/core/model/names.ts';
import { Disk } from '../../../src/sim/world/disk.ts';
import { SimHost } from '../../../src/sim/world/host.ts';
import type { CommandResult } from '../cluster.ts';
import { createFirstCib } from '../configuration.ts';
import { listHosts, listSettings, type Scenario } from '../scenario.ts';
import { MemberDaemons } from './pacemakerd.ts';
import { Remoted } from './remoted.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';
import { runTool } from './tools.ts';

const REBOOT_MS = 3000;
const GUEST_START_MS = 1500;

export class Host extends SimHost {
  readonly world: SimulatedCluster;
  readonly name: string;
  readonly index: number;
  /** The environment of its daemons. */
  settings: Readonly<Record<string, string>>;
  readonly services = new Map<string, 'started' | 'promoted'>();
  readonly #role: 'member' | 'remote' | 'guest';
  isOn: boolean;
  isIsolated = false;
  daemon: MemberDaemons | Remoted | undefined;

  constructor(world: SimulatedCluster, scenario: Scenario, name: string) {
    const { all, members, guests } = listHosts(scenario);
    const member = { id: nodeId(String(all.indexOf(name) + 1)), name: nodeName(name) };
    super({ member, disk: new Disk(createFirstCib(scenario)), queue: world.time.queue });
    this.world = world;
    this.name = name;
    this.index = all.indexOf(name);
    this.#role = members.includes(name) ? 'member' : guests.includes(name) ? 'guest' : 'remote';
    this.isOn = this.#role !== 'guest';
    const pairs = listSettings(scenario, name).map(line => line.replace(/="(.*)"$/, '=$1').split(/=(.*)/, 2));
    this.settings = Object.fromEntries(pairs);
  }

  get remoted(): Remoted | undefined {
    return this.daemon instanceof Remoted ? this.daemon : undefined;
  }

  override log({ text }: { readonly text: string }): void {
    this.world.log.push(`${(this.world.now() / 1000).toFixed(3)} ${this.name} ${text}`);
  }

  /** Without a daemon, the tool looks for its socket in a folder that does not exist. */
  runTool(
    words: readonly string[],
    environment: Readonly<Record<string, string>>,
    report: (result: CommandResult) => void,
    input?: string,
  ): void {
    const { folder, time } = this.world;
    const places = {
      PCMK_node_folder: join(folder, 'none'),
      PCMK_schema_directory: folder,
      OCF_ROOT: folder,
    };
    const connection = this.daemon?.clients.connect(words[0] ?? '');
    void time.track(runTool(words, { ...environment, ...places }, connection, input).then(report));
  }

  startCorosync(): void {
    if (this.#role === 'member') this.world.network.startCorosync(this.index);
  }

  startDaemons(): void {
    this.startCorosync();
    // As from systemd. By it, the first run of a monitor after a restart differs from the runs before.
    if (this.daemon === undefined)
      this.settings = { ...this.settings, INVOCATION_ID: String(this.world.countEvent()) };
    this.daemon ??= this.#role === 'member' ? new MemberDaemons(this) : new Remoted(this);
  }

  endDaemon(): void {
    this.daemon?.end();
    this.daemon = undefined;
    // In a replay, a daemon ends only with the whole node.
    this.disk.replace(this.disk.stored);
    this.clearRunFolder();
  }

  endCorosync(end: 'stopped' | 'killed'): void {
    if (this.#role === 'member') this.world.network.endCorosync(this.index, end);
  }

  powerOn(): void {
    if (this.isOn) return;
    this.isOn = true;
    if (this.#role === 'guest') this.schedule(GUEST_START_MS, () => this.startDaemons());
  }

  powerOff(): void {
    this.isOn = false;
    this.boots += 1;
    this.services.clear();
    this.endDaemon();
    this.endCorosync('killed');
  }

  reboot(): void {
    this.powerOff();
    this.schedule(REBOOT_MS, () => this.powerOn());
  }
}
