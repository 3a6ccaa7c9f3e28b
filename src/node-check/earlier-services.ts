/** Finds the needs of a service that its predecessors can meet. On a spare node, those predecessors are stopped, so their files are missing. */
import { INSTALLED_FILE } from '../core/health/host-facts.ts';
import type { Inquiry } from './inquiry.ts';
import type { Need } from './needs.ts';
import type { Service } from './services.ts';
import {
  CREATED_FOLDERS,
  listCommands,
  listServiceUnits,
  listWords,
  readUnit,
  type Unit,
} from './unit-properties.ts';
import { listUnits } from './units.ts';

export interface EarlierServices {
  /** The stopped ones that the cluster or systemd would start first. */
  readonly units: readonly Unit[];
  /** One of those units, or a resource with an OCF agent, can write files. */
  readonly canWrite: boolean;
}

/** These leave no file for another service, except on the cluster's storage. */
const AGENTS_WITHOUT_FILES = /^(?:IPaddr2?|Filesystem|LVM.*|drbd)$/;

/** `unit` is that of the service, if it has one. */
export async function readEarlierServices(
  inquiry: Inquiry,
  service: Service,
  unit: Unit | undefined,
): Promise<EarlierServices> {
  const agents = service.listRequiredAgents();
  const names = [
    ...agents.flatMap(agent => (agent.standard === 'ocf' ? [] : listUnits({ ...service, agent }))),
    ...(unit ? [...listServiceUnits(unit, 'Requires'), ...listServiceUnits(unit, 'Wants')] : []),
  ];
  const all = await Promise.all(
    names.filter(name => !name.startsWith('systemd-')).map(name => readUnit(inquiry, name)),
  );
  const units = all.filter(
    other => !other('ActiveState').includes('active') && !other('LoadState').includes('not-found'),
  );
  const hasWritingAgent =
    !service.isActiveHere &&
    agents.some(({ standard, type }) => standard === 'ocf' && !AGENTS_WITHOUT_FILES.test(type));
  return { units, canWrite: hasWritingAgent || units.some(other => other('What').length === 0) };
}

/** Whether a job runs first, such as one that fetches secrets. */
export const hasJob = ({ units }: EarlierServices): boolean =>
  units.some(unit => unit('Type').includes('oneshot'));

const listStartLines = (unit: Unit): readonly string[] =>
  ['ExecStartPreEx', 'ExecStartEx', 'ExecStartPostEx']
    .flatMap(property => listCommands(unit, property))
    .map(({ path, words }) => [path, ...words].join(' '));

/** Whether an earlier unit owns that folder, or has that path in a command. */
export const providesPath = ({ units }: EarlierServices, path: string): boolean =>
  units.some(
    unit =>
      listStartLines(unit).some(line =>
        line
          .split(/[\s;&|<>=:"']+/)
          .slice(1)
          .includes(path),
      ) ||
      Object.entries(CREATED_FOLDERS).some(([property, parent]) =>
        listWords(unit, property).some(name => `${path}/`.startsWith(`${parent}/${name}/`)),
      ),
  );

export function providesNeed(earlier: EarlierServices, need: Need): boolean {
  if ('path' in need) return providesPath(earlier, need.path);
  return (
    (need.kind === 'account' || need.kind === 'group') &&
    earlier.units
      .flatMap(listStartLines)
      .some(line => /(?:user|group)add|add(?:user|group)|sysusers/.test(line))
  );
}

/**
 * The file of a condition is often a signal between programs. It proves nothing beside the running unit, which can have created or deleted
 * it until its stop. An earlier service can do the same, but hardly with an installed file.
 */
export function selectLastingConditions(
  conditions: readonly Need[],
  unit: Unit,
  { canWrite }: EarlierServices,
): readonly Need[] {
  if (unit('ActiveState').some(state => state !== 'inactive' && state !== 'failed')) return [];
  return conditions.filter(need => !canWrite || ('path' in need && INSTALLED_FILE.test(need.path)));
}

/** The code of an earlier service can do more than its settings show. The finding stays, because a mistake of the host is more likely. */
export function qualifyLack(reason: string, need: Need, { canWrite }: EarlierServices): string {
  if (!canWrite || need.kind === 'source') return reason;
  return reason
    .replace(/ is missing$/, '$& (unless an earlier service creates it)')
    .replace(/ forbids its start$/, '$& (unless an earlier service deletes it)');
}
