/** Settings for actions of minutes. */
import type { Random } from '../core/base/random.ts';

export interface LongAction {
  /** Id of a primitive. */
  readonly id: string;
  readonly operation: 'start' | 'stop' | 'promote' | 'migrate_to';
  readonly durationMs: number;
}

export const LONG_TIMEOUT = '180s';

export function drawLongActions(
  random: Random,
  primitives: readonly { readonly id: string; readonly migratable: boolean }[],
) {
  const { id, migratable } = random.pick(primitives);
  const special = id === 'database' ? 'promote' : migratable ? 'migrate_to' : 'start';
  const operation = random.pick(['start', 'stop', special] as const);
  const longAction: LongAction = { id, operation, durationMs: random.pick([20_000, 60_000, 150_000]) };
  const drill = random.pick(['long-action', 'failover-time'] as const);
  return { ...(random.chance(0.3) && { longAction }), ...(random.chance(0.2) && { drill }) };
}
