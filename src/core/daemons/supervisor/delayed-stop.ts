/**
 * A host that this node has switched off for a reboot would stay off if `pacemakerd` ended before the `on` (`fencer/power-on.ts`). So a
 * shutdown waits for that at its begin, and once more at its end, since the shutdown itself can need a fencing.
 */

import { addDuration, type Instant, seconds } from '../../base/time.ts';
import type { SupervisorEffect, SupervisorEnv, SupervisorEvent } from '../contract.ts';
import type { EffectOf } from '../daemon-messages.ts';
import { owesPowerOn } from '../fencer/power-on.ts';
import type { FencerState } from '../fencer/state.ts';

/** The longest wait before a shutdown or a reload. The node works as usual meanwhile. */
export const POWER_ON_WAIT = seconds(60);
/** The longest wait before the exit. It is short, because the controller has stopped, and the peers wait for this node to leave. */
const EXIT_WAIT = seconds(10);

export interface DelayedStop {
  /** Absent while the shutdown has not begun. */
  readonly exit?: EffectOf<'exit'>;
  readonly until: Instant;
}

interface Daemons {
  readonly fencer: FencerState;
  readonly delayedStop?: DelayedStop | undefined;
}

type Step<State> = readonly [State, readonly SupervisorEffect[]];

const WAITING = {
  kind: 'log',
  level: 'notice',
  text: 'the shutdown waits until a fenced host is on',
} as const;

export function stepWithDelayedStop<State extends Daemons>(
  step: (state: State, event: SupervisorEvent) => Step<State>,
  state: State,
  event: SupervisorEvent,
  env: SupervisorEnv,
): Step<State> {
  if (event.kind === 'shut-down' && owesPowerOn(state.fencer, env.node.name)) {
    const delayedStop = state.delayedStop ?? { until: addDuration(env.now, POWER_ON_WAIT) };
    return [{ ...state, delayedStop }, [WAITING]];
  }

  const stepped = delayExit(step(state, event), env);
  const [next, effects] = stepped;
  const { delayedStop } = next;
  if (delayedStop === undefined) return stepped;
  if (delayedStop.until > env.now && owesPowerOn(next.fencer, env.node.name)) return stepped;

  const released = { ...next, delayedStop: undefined };
  if (delayedStop.exit !== undefined) return [released, [...effects, delayedStop.exit]];
  const [stopping, laterEffects] = delayExit(step(released, { kind: 'shut-down' }), env);
  return [stopping, [...effects, ...laterEffects]];
}

/** Only an orderly exit waits: after an error, or its own fencing, this process must end at once. */
function delayExit<State extends Daemons>(stepped: Step<State>, env: SupervisorEnv): Step<State> {
  const [state, effects] = stepped;
  const exit = effects.find(effect => effect.kind === 'exit');
  if (exit?.outcome !== 'stopped' || !owesPowerOn(state.fencer, env.node.name)) return stepped;

  const delayedStop = { exit, until: addDuration(env.now, EXIT_WAIT) };
  return [{ ...state, delayedStop }, effects.map(effect => (effect === exit ? WAITING : effect))];
}
