/** Queries and stops the supervisors of the holders of a disk: systemd, docker and podman. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Service } from '../../core/daemons/contract.ts';
import { readProcess } from '../../system/process-table.ts';
import { type Container, type Holder, readSupervisors } from './disk-holders.ts';
import { type HolderStops, planHolderStops } from './holder-stops.ts';
import type { ServiceProcesses } from './service-processes.ts';
import type { ServiceUnits } from './service-units.ts';

const QUERY_TIMEOUT_MS = 5000;

const run = promisify(execFile);

interface HolderControlOptions {
  readonly units: ServiceUnits;
  readonly processes: ServiceProcesses;
  readonly findUnit: (agent: Service['agent']) => string | undefined;
}

export async function stopContainer({ runtime, id }: Container, killAfterMs: number): Promise<void> {
  const seconds = String(Math.floor(killAfterMs / 1000));
  await run(runtime, ['stop', '-t', seconds, id], { timeout: Math.ceil(killAfterMs) + QUERY_TIMEOUT_MS });
}

/** A daemon starts the container, so it has no mark of its resource. Rejects if the runtime does not answer. */
async function listContainerRoots({ agent, parameters, resource }: Service): Promise<readonly number[]> {
  const words = ['container', 'inspect', '--format', '{{.State.Pid}}', '--', parameters.name || resource];
  try {
    const { stdout } = await run(agent.type, words, { timeout: QUERY_TIMEOUT_MS });
    return [Number(stdout)];
  } catch (error) {
    if ((error as { readonly killed?: boolean }).killed) throw error;
    // This host has no such container.
    return [];
  }
}

function descendsFrom(ancestors: ReadonlySet<number>, holder: Holder): boolean {
  for (let { pid } = holder; pid > 1; pid = readProcess(pid)?.parent ?? 0)
    if (ancestors.has(pid)) return true;
  return false;
}

export class HolderControl {
  readonly #options: HolderControlOptions;

  constructor(options: HolderControlOptions) {
    this.#options = options;
  }

  async planStops(holders: readonly Holder[], unmanaged: readonly Service[]): Promise<HolderStops> {
    // The stop of this unit would end the executor, as in a demo that another unit has started.
    const ownUnit = readSupervisors(process.pid).unit;
    const names = new Set(
      holders.flatMap(({ unit }) => (unit === undefined || unit === ownUnit ? [] : unit)),
    );
    const units = await Promise.all(
      [...names].map(async name => [name, await this.#options.units.readFacts(name)] as const),
    );

    const members = await Promise.all(unmanaged.map(service => this.#listMembers(service)));
    const unmanagedPids = new Set(members.flat());
    return planHolderStops(holders, {
      units: new Map(units.flatMap(([name, facts]) => (facts ? [[name, facts]] : []))),
      isUnmanaged: holder => descendsFrom(unmanagedPids, holder),
    });
  }

  async #listMembers(service: Service): Promise<readonly number[]> {
    const { units, processes, findUnit } = this.#options;
    if (['docker', 'podman'].includes(service.agent.type) && service.agent.standard === 'ocf')
      return listContainerRoots(service);

    const unit = findUnit(service.agent);
    const members =
      unit === undefined
        ? processes.select(await processes.census.search(), service.resource)
        : await units.listProcesses(unit);
    return members.map(({ pid }) => pid);
  }
}
