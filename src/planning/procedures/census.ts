/** How well the services run, in numbers that a procedure saves at its begin and must reach again. */
import { COUNT, dictionary, list, type TypeOf } from '../../core/base/shape.ts';
import { mayOutlastStop } from '../../core/health/copies.ts';
import { isMeantToBeStopped } from '../../core/health/expectations.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { listServices, type Service } from './copies.ts';

/** By the id of the service: its `Counts`, in their order. */
export const CENSUS = dictionary(list(COUNT));
export type Census = TypeOf<typeof CENSUS>;

interface Counts {
  readonly healthy: number;
  readonly promoted: number;
  /** The number of copies with a positive promotion score. */
  readonly ready: number;
}

const NOUNS = [
  ['healthy', 'healthy instances'],
  ['promoted', 'promoted instances'],
  ['ready', 'instances that can be promoted'],
] as const;

function countCopies({ copies }: Service): Counts {
  const healthy = copies.filter(({ isHealthy }) => isHealthy);
  return {
    healthy: healthy.length,
    promoted: healthy.filter(({ isPromoted }) => isPromoted).length,
    ready: healthy.filter(({ score = 0 }) => score > 0).length,
  };
}

export const takeCensus = (services: readonly Service[]): Census =>
  Object.fromEntries(
    services.flatMap(service => {
      const { healthy, promoted, ready } = countCopies(service);
      return service.copies.length > 0 ? [[service.id, [healthy, promoted, ready]]] : [];
    }),
  );

/** An administrator may have stopped or deleted the service since a procedure began. */
export function shouldRun(status: ClusterStatus, id: string): boolean {
  const root = status.resourceById.get(id);
  return root !== undefined && !isMeantToBeStopped(status, root);
}

interface Comparison {
  readonly service: Service;
  readonly present: Counts;
  readonly expected: Counts;
}

const compare = (status: ClusterStatus, census: Census): readonly Comparison[] =>
  listServices(status).flatMap(service => {
    if (!Object.hasOwn(census, service.id) || !shouldRun(status, service.id)) return [];
    const [healthy = 0, promoted = 0, ready = 0] = census[service.id] ?? [];
    return { service, present: countCopies(service), expected: { healthy, promoted, ready } };
  });

/** `db (2 of 3 healthy instances)`, for each service that is below its numbers. */
export const listShortages = (status: ClusterStatus, census: Census): readonly string[] =>
  compare(status, census).flatMap(({ service, present, expected }) => {
    const [key, noun] = NOUNS.find(([name]) => present[name] < expected[name]) ?? [];
    return key === undefined ? [] : `${service.id} (${present[key]} of ${expected[key]} ${noun})`;
  });

export interface Outage {
  readonly id: string;
  /** `web is not running`, `db has no primary`. */
  readonly text: string;
}

/** The services that no longer serve. A clone may lack instances, but a group needs its members. */
export const listOutages = (status: ClusterStatus, census: Census): readonly Outage[] =>
  compare(status, census).flatMap(({ service: { id, missing }, present, expected }) => {
    if (present.healthy < expected.healthy && missing.length > 0 && mayOutlastStop(status, id))
      return { id, text: `${id} may be down, or still run after its failed stop` };
    if (present.healthy < expected.healthy && missing.length > 0)
      return { id, text: `${present.healthy === 0 ? id : `${missing[0]} of ${id}`} is not running` };
    return present.promoted === 0 && expected.promoted > 0 ? { id, text: `${id} has no primary` } : [];
  });
