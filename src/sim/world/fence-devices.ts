/** Simulated fence devices: the power switches of the nodes and their fence agent. */
import type { Random } from '../../core/base/random.ts';
import { type NodeName, nodeName } from '../../core/model/names.ts';
import type { RunPlan } from './agents.ts';

/** Durations in milliseconds, shares from 0 to 1. */
export interface FencingBehaviour {
  readonly duration: number;
  readonly slowShare: number;
  readonly hangShare: number;
  /** Share of runs that fail without switching. */
  readonly failureShare: number;
  /** Share of runs that switch but report a failure. */
  readonly lostReplyShare: number;
}

export interface PowerSwitches {
  readonly hasNode: (node: NodeName) => boolean;
  readonly off: (node: NodeName) => void;
  readonly on: (node: NodeName) => void;
  /** Switches off, and on again after a while. */
  readonly cycle: (node: NodeName) => void;
  readonly names: () => readonly NodeName[];
}

/** Plans one run of the fence agent. */
export function planFencing(
  run: { readonly action: string; readonly parameters: Readonly<Record<string, string>> },
  behaviour: FencingBehaviour,
  { random, powerSwitches }: { random: Random; powerSwitches: PowerSwitches },
): RunPlan {
  const { action, parameters } = run;
  const target = readFencingTarget(parameters);
  const duration =
    random.within(behaviour.duration >> 1, behaviour.duration * 2) *
    (random.chance(behaviour.slowShare) ? 8 : 1);
  const hangs = random.chance(behaviour.hangShare);
  const fails =
    random.chance(behaviour.failureShare) || (changesPower(action) && !powerSwitches.hasNode(target));
  const losesReply = changesPower(action) && random.chance(behaviour.lostReplyShare);
  const takesEffect = changesPower(action) && !fails && (!hangs || random.chance(0.5));
  const effect = () => {
    if (action === 'on') powerSwitches.on(target);
    else if (action === 'off') powerSwitches.off(target);
    else powerSwitches.cycle(target);
  };
  return {
    ...(hangs ? {} : { exitsAfter: duration + 1 }),
    ...(takesEffect ? { takesEffectAfter: random.below(duration + 1), effect } : {}),
    ignoresTerm: random.chance(0.3),
    outcome: () => {
      if (fails || losesReply) return { status: 1 };
      return { status: 0, ...outputOf(action, powerSwitches) };
    },
  };
}

export const readFencingTarget = (parameters: Readonly<Record<string, string>>): NodeName =>
  nodeName(parameters.nodename ?? parameters.plug ?? parameters.port ?? '');

export const switchesOff = (action: string): boolean => action === 'off' || action === 'reboot';
const changesPower = (action: string): boolean => action === 'on' || switchesOff(action);

function outputOf(action: string, powerSwitches: PowerSwitches): { stdout: string } {
  if (action === 'metadata' || action === 'meta-data') return { stdout: FENCE_METADATA };
  if (action === 'list') return { stdout: powerSwitches.names().join('\n') };
  return { stdout: '' };
}

/** A device with `method=onoff` and the name of a listed agent gets a reboot as `off` and `on`: see `fencer/split-agents.ts`. */
const FENCE_METADATA = `<?xml version="1.0"?>
<resource-agent name="fence_sim" shortdesc="Power switch of a simulated node">
<longdesc>Throws the power Power switch of a simulated node.</longdesc>
<parameters>
<parameter name="action" required="1"><content type="string" default="reboot"/></parameter>
<parameter name="method" required="0"><content type="select" default="cycle"/></parameter>
<parameter name="nodename" required="0"><content type="string"/></parameter>
<parameter name="port" required="0"><content type="string"/></parameter>
</parameters>
<actions><action name="on" automatic="0"/><action name="off"/><action name="reboot"/><action name="status"/>
<action name="list"/><action name="monitor"/><action name="metadata"/></actions>
</resource-agent>
`;
