/** How well the services run, in numbers that a procedure saves at its begin and must reach again. */
import { COUNT, dictionary, list, type TypeOf } from '../../core/base/shape.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { listServices, type Service } from './copies.ts';

/** By the id of the service: its healthy copies, those that are promoted, and those with a positive promotion score. */
export const CENSUS = dictionary(list(COUNT));
export type Census = TypeOf<typeof CENSUS>;

const COUNTED = ['healthy instances', 'promoted instances', 'instances that can be promoted'];

function countCopies({ copies }: Service): readonly number[] {
  const healthy = copies.filter(({ isHealthy }) => isHealthy);
  return [healthy, healthy.filter(copy => copy.isPromoted), healthy.filter(({ score = 0 }) => score > 0)].map(
    ({ length }) => length,
  );
}

export const takeCensus = (status: ClusterStatus): Census =>
  Object.fromEntries(
    listServices(status).flatMap(service =>
      service.copies.length > 0 ? [[service.id, countCopies(service)]] : [],
    ),
  );

/** Only whether each service runs, and has a primary. */
export const reduceCensus = (census: Census): Census =>
  Object.fromEntries(
    Object.entries(census).map(([id, counts]) => [id, counts.slice(0, 2).map(count => Math.min(count, 1))]),
  );

/** `db (2 of 3 healthy instances)`, for each service that is below its numbers and should run. */
export const listShortages = (status: ClusterStatus, census: Census): readonly string[] =>
  listServices(status).flatMap(service => {
    const root = status.resourceById.get(service.id);
    if (!Object.hasOwn(census, service.id) || (root && isStoppedOnPurpose(root))) return [];
    const [counts, expected = []] = [countCopies(service), census[service.id]];
    const i = counts.findIndex((count, position) => count < (expected[position] ?? 0));
    return i < 0 ? [] : `${service.id} (${counts[i]} of ${expected[i]} ${COUNTED[i]})`;
  });
