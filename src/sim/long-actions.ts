/** Settings for actions of minutes. */
import type { Random } from '../core/base/random.ts';

export interface LongAction {
  /** Id of a primitive. */
  readonly id: string;
  readonly operation: string;
  readonly durationMs: number;
}

export const LONG_TIMEOUT = '180s';

export type Drill = 'long-action' | 'failover-time' | 'failing-services' | 'renamed-service';

interface Primitive {
  readonly id: string;
  readonly migratable: boolean;
}

export function drawLongActions(random: Random, primitives: readonly Primitive[]) {
  const first = drawLongAction(random, primitives);
  const drill: Drill = random.pick(['long-action', 'failover-time'] as const);
  const [hasLongActions, hasDrill] = [random.chance(0.3), random.chance(0.2)];
  // Drawn last, so that older seeds keep their drill.
  const otherDrill: Drill = random.pick(['failing-services', 'renamed-service'] as const);
  const drills = hasDrill ? { drill } : random.chance(0.15) && { drill: otherDrill };
  const others = Array.from({ length: random.below(4) }, () => drawLongAction(random, primitives));
  const distinct = new Map([first, ...others].map(action => [`${action.id} ${action.operation}`, action]));
  return { longActions: hasLongActions ? [...distinct.values()] : [], ...drills };
}

function drawLongAction(random: Random, primitives: readonly Primitive[]): LongAction {
  const { id, migratable } = random.pick(primitives);
  const operation = random.pick([
    'start',
    'stop',
    ...(migratable ? ['migrate_to', 'migrate_from'] : []),
    ...(id === 'database' ? ['promote', 'demote', 'notify'] : []),
    ...(id === 'copy' ? ['notify'] : []),
  ]);
  return { id, operation, durationMs: random.pick([20_000, 60_000, 150_000]) };
}
