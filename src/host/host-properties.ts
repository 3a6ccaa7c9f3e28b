import { availableParallelism, loadavg } from 'node:os';
import type { HostLoad } from '../core/cluster/load.ts';
import type { HostProperties } from '../core/daemons/contract.ts';
import { readHostOption, readOption } from '../core/model/options/registry.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The capacity of this host, and its settings in the environment of `pacemakerd`. */
export function readHostProperties(
  environment: Environment,
): Pick<HostProperties, 'processors' | 'actionLimit' | 'startState' | 'measureLoad'> {
  const startState = readHostOption('PCMK_node_start_state', environment).toLowerCase();
  const actionLimit = readActionLimit(environment);
  return {
    processors: availableParallelism(),
    measureLoad: createLoadMeter(),
    ...(startState === 'online' || startState === 'standby' ? { startState } : {}),
    ...(actionLimit === undefined ? {} : { actionLimit }),
  };
}

function readActionLimit({ PCMK_node_action_limit: setting }: Environment): number | undefined {
  if (setting === undefined) return undefined;
  const { value } = readOption(
    'host',
    'PCMK_node_action_limit',
    new Map([['PCMK_node_action_limit', setting]]),
  );
  return value === undefined ? undefined : Number.parseInt(value, 10);
}

/**
 * Returns a function that measures the load since its last call. It uses the processor time of the main thread: the time
 * in which the thread waits for a processor belongs to the load of the host.
 */
function createLoadMeter(): () => HostLoad {
  let last = readTimes();
  return () => {
    const current = readTimes();
    const daemonLoad = Math.min(1, (current.busy - last.busy) / Math.max(1, current.elapsed - last.elapsed));
    last = current;
    return { loadAverage: loadavg()[0] ?? 0, daemonLoad };
  };
}

/** In milliseconds. */
function readTimes(): { readonly busy: number; readonly elapsed: number } {
  const { user, system } = process.threadCpuUsage();
  return { busy: (user + system) / 1000, elapsed: performance.now() };
}
