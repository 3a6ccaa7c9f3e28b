/**
 * Simulated agents. They can be slow, hang and fail, but they report correctly: after a successful stop the service is
 * stopped, and a monitor returns the actual state. Only with `verify-stop` can a stop be wrong: see `executor-options.ts`.
 */
import type { Random } from '../../core/base/random.ts';
import { type NodeName, nodeName } from '../../core/model/names.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { GroundTruth } from './ground-truth.ts';

/** Durations in milliseconds, shares of runs from 0 to 1. */
export interface AgentBehaviour {
  readonly monitor: number;
  readonly start: number;
  readonly stop: number;
  readonly slowShare: number;
  readonly hangShare: number;
  readonly startFailureShare: number;
  readonly stopFailureShare: number;
  readonly promoteFailureShare: number;
  readonly monitorFailureShare: number;
  readonly migrateFailureShare: number;
  /** False on a node that is cut off from its storage: no run has an effect. */
  readonly hasStorage?: boolean;
  /** The share of the failing or hanging starts and promotions that have their effect nevertheless. Default: half. */
  readonly failedEffectShare?: number;
  /** The exit status of a failure. Default: the generic error. */
  readonly failureStatus?: number;
  /** Replaces the drawn duration. */
  readonly duration?: number | undefined;
}

export const NO_FAILURES = {
  slowShare: 0,
  hangShare: 0,
  startFailureShare: 0,
  stopFailureShare: 0,
  promoteFailureShare: 0,
  monitorFailureShare: 0,
  migrateFailureShare: 0,
} as const;

export interface AgentRun {
  readonly node: NodeName;
  /** Id of the resource without an instance number. */
  readonly service: string;
  readonly action: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** How a run of an agent proceeds unless it is killed. */
export interface RunPlan {
  /** Milliseconds until the exit. Undefined if the agent hangs. */
  readonly exitsAfter?: number;
  /** Milliseconds until `effect` is applied. */
  readonly takesEffectAfter?: number;
  readonly ignoresTerm: boolean;
  readonly effect?: () => void;
  /** Called at the exit. */
  readonly outcome: () => {
    readonly status: number;
    readonly stdout?: string;
    readonly parts?: readonly string[];
  };
}

type CanMigrate = (from: NodeName, to: NodeName) => boolean;

export interface AgentContext {
  readonly random: Random;
  readonly truth: GroundTruth;
  readonly canMigrate: CanMigrate;
}

/** Plans one run of a resource agent. */
export function planAgentRun(run: AgentRun, behaviour: AgentBehaviour, context: AgentContext): RunPlan {
  const { node, service } = run;
  const { random, truth } = context;
  const role = () => truth.roleOn(service, node);
  switch (run.action) {
    case 'start':
      return drawPlan(random, behaviour, {
        typicalDuration: behaviour.start,
        failureShare: behaviour.startFailureShare,
        effect: () => truth.set(service, node, role() ?? 'started'),
        requiresSuccess: false,
        status: () => OCF.ok,
      });
    case 'stop':
      return drawPlan(random, behaviour, {
        typicalDuration: behaviour.stop,
        failureShare: behaviour.stopFailureShare,
        effect: () => truth.set(service, node, undefined),
        requiresSuccess: true,
        status: () => OCF.ok,
      });
    case 'promote':
    case 'demote':
      return drawPlan(random, behaviour, {
        typicalDuration: behaviour.start,
        failureShare: behaviour.promoteFailureShare,
        effect: () => {
          if (role() !== undefined) {
            truth.set(service, node, run.action === 'promote' ? 'promoted' : 'started');
          }
        },
        requiresSuccess: run.action === 'demote',
        status: () => (role() === undefined ? OCF.notRunning : OCF.ok),
      });
    case 'migrate_to':
      return planMigration(run, behaviour, context);
    case 'migrate_from':
      return drawPlan(random, behaviour, {
        typicalDuration: behaviour.start,
        failureShare: behaviour.migrateFailureShare,
        status: () => (role() === undefined ? OCF.unknownError : OCF.ok),
      });
    case 'meta-data':
      return {
        exitsAfter: 20,
        ignoresTerm: false,
        outcome: () => ({ status: OCF.ok, stdout: AGENT_METADATA }),
      };
    case 'monitor':
      return drawPlan(random, behaviour, {
        typicalDuration: behaviour.monitor,
        failureShare: behaviour.monitorFailureShare,
        status: () => monitorStatus(role()),
      });
    case 'status':
      return drawPlan(random, behaviour, {
        typicalDuration: behaviour.monitor,
        failureShare: behaviour.monitorFailureShare,
        status: () => (role() === undefined ? UNIT_IS_STOPPED : OCF.ok),
      });
    default:
      return drawPlan(random, behaviour, {
        typicalDuration: behaviour.monitor,
        failureShare: 0,
        status: () => OCF.ok,
      });
  }
}

/** A unit has the exit statuses of an init script. */
const UNIT_IS_STOPPED = 3;

interface PlanTemplate {
  /** In milliseconds. */
  readonly typicalDuration: number;
  readonly failureShare: number;
  readonly effect?: () => void;
  /** The effect needs a successful run. Otherwise, a failed or hanging run may also have it. */
  readonly requiresSuccess?: boolean;
  readonly status: () => number;
}

function drawPlan(random: Random, behaviour: AgentBehaviour, draft: PlanTemplate): RunPlan {
  const { typicalDuration, effect, requiresSuccess = false, status } = draft;
  const ignoresTerm = random.chance(0.3);
  const hangs = random.chance(behaviour.hangShare);
  const slow = random.chance(behaviour.slowShare) ? random.within(5, 40) : 1;
  const drawnDuration = (random.within(typicalDuration >> 1, typicalDuration * 2) + 1) * slow;
  const duration = behaviour.duration ?? drawnDuration;
  const fails = random.chance(draft.failureShare);
  const takesEffect =
    behaviour.hasStorage !== false &&
    ((!fails && !hangs) || (!requiresSuccess && random.chance(behaviour.failedEffectShare ?? 0.5)));
  return {
    ...(hangs ? {} : { exitsAfter: duration }),
    ...(effect !== undefined && takesEffect ? { takesEffectAfter: random.below(duration), effect } : {}),
    ignoresTerm,
    outcome: () =>
      fails
        ? { status: behaviour.failureStatus ?? OCF.unknownError, stdout: 'No space left on device\n' }
        : { status: status() },
  };
}

/** `migrate_to` moves the service to the target at one moment, like a virtual machine. `migrate_from` only checks it. */
function planMigration(
  run: AgentRun,
  behaviour: AgentBehaviour,
  { random, truth, canMigrate }: AgentContext,
): RunPlan {
  const { node, service } = run;
  const target = nodeName(run.parameters.CRM_meta_migrate_target ?? '');
  const powerLosses = truth.countPowerLosses(target);
  let moved = false;
  return drawPlan(random, behaviour, {
    typicalDuration: behaviour.start,
    failureShare: behaviour.migrateFailureShare,
    effect: () => {
      const now = truth.roleOn(service, node);
      if (now === undefined || !canMigrate(node, target) || truth.countPowerLosses(target) > powerLosses)
        return;
      truth.set(service, node, undefined);
      truth.set(service, target, now);
      moved = true;
    },
    status: () => (moved ? OCF.ok : OCF.unknownError),
  });
}

function monitorStatus(activity: ReturnType<GroundTruth['roleOn']>): number {
  if (activity === undefined) return OCF.notRunning;
  return activity === 'promoted' ? OCF.runningPromoted : OCF.ok;
}

const AGENT_METADATA = `<?xml version="1.0"?>
<resource-agent name="Sim" version="1.0"><version>1.1</version>
<longdesc lang="en">A simulated service.</longdesc><shortdesc lang="en">simulated service</shortdesc>
<parameters><parameter name="setting"><content type="string" default="a"/></parameter></parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/>
<action name="monitor" timeout="20s" interval="10s"/><action name="promote" timeout="20s"/>
<action name="demote" timeout="20s"/><action name="migrate_to" timeout="20s"/>
<action name="migrate_from" timeout="20s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
`;
