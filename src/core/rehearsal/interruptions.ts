/** The downtime of services that follows from the actions of a transition. */
import { getPrimitives } from '../scheduler/explain/plan-queries.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import { getTopResource, getXmlId } from '../scheduler/model/tree.ts';
import { getEnd, type TimedAction } from './timeline.ts';

export interface Interruption {
  readonly resource: string;
  readonly startMs: number;
  /** `null`: the resource stays stopped or demoted. */
  readonly durationMs: number | null;
}

/** The copies that provide a service before the first action: the primaries if it has some, or else all that run. */
interface Service {
  readonly copies: number;
  readonly needsPromotion: boolean;
}

/** By the id in the actions. A fence device is no service. */
function listServices({ resources }: Cluster): ReadonlyMap<string, Service> {
  const primitives = resources.flatMap(getPrimitives).filter(({ flags }) => !flags.fenceDevice);
  const byId = Map.groupBy(primitives, part =>
    getTopResource(part).flags.unique ? part.id : getXmlId(part),
  );
  return new Map(
    [...byId].map(([id, parts]) => {
      const running = parts.filter(({ activeOn }) => activeOn.some(({ unclean }) => !unclean));
      const primaries = running.filter(({ role }) => role === 'Promoted');
      return [id, { copies: primaries.length || running.length, needsPromotion: primaries.length > 0 }];
    }),
  );
}

/** Guesses the kind of a service from the actions of a past transition, whose cluster is unknown. */
const guessService = (steps: readonly TimedAction[]): Service => ({
  copies: 1,
  needsPromotion: steps.some(({ operation }) => operation === 'demote'),
});

/**
 * A service is away from the begin of the stop or demotion of its last copy, to the end of the start or promotion with which it
 * stays. `cluster` has the state before the first action.
 */
export function listInterruptions(
  actions: readonly TimedAction[],
  cluster?: Cluster,
): readonly Interruption[] {
  const services = cluster && listServices(cluster);
  const ordered = actions.toSorted((left, right) => left.startMs - right.startMs);
  return [...Map.groupBy(ordered, ({ resource }) => resource)].flatMap(([resource, steps]) => {
    const service = services === undefined ? guessService(steps) : services.get(resource);
    const span = service && findDowntime(steps, service);
    return span === undefined ? [] : { resource, ...span };
  });
}

function findDowntime(
  steps: readonly TimedAction[],
  service: Service,
): Omit<Interruption, 'resource'> | undefined {
  const [ending, returning] = service.needsPromotion ? ['demote', 'promote'] : ['stop', 'start'];
  // The stop on the source of a migration ends no copy.
  const sources = steps.some(({ operation }) => operation === 'migrate_from')
    ? steps.flatMap(({ operation, node }) => (operation === 'migrate_to' ? node : []))
    : [];
  const changes = steps.flatMap(step => {
    if (step.operation === returning) return step.failure ? [] : { time: getEnd(step), copies: 1 };
    return step.operation === ending && !sources.includes(step.node)
      ? { time: step.startMs, copies: -1 }
      : [];
  });
  let { copies } = service;
  let startMs: number | undefined;
  let endMs = 0;
  for (const change of changes.sort((left, right) => left.time - right.time)) {
    if (change.copies < 0 && copies === 1) startMs ??= change.time;
    if (change.copies > 0 && copies === 0) endMs = change.time;
    copies = Math.max(copies + change.copies, 0);
  }
  return startMs === undefined ? undefined : { startMs, durationMs: copies === 0 ? null : endMs - startMs };
}
