import { stripInstanceNumber } from '../../core/model/names.ts';
import type { AgentBehaviour, AgentRun } from './agents.ts';

/** A cause of failures outside the cluster, such as a file server that is down. */
export interface Defect {
  /** A service or a fence device. */
  readonly service: string;
  /** Absent: all actions fail. */
  readonly actions?: readonly string[];
  /** Absent: on all nodes. */
  readonly node?: string | undefined;
  /** Default: `fails`. */
  readonly symptom?: Symptom;
  /** Virtual time. */
  until: number;
}

const FAILING = { startFailureShare: 1, stopFailureShare: 1, promoteFailureShare: 1 } as const;

const SYMPTOMS = {
  fails: FAILING,
  /** Until the timeout. A start leaves its service active, like a database in its crash recovery. */
  hangs: { hangShare: 1, failedEffectShare: 1 },
  /** A start leaves nothing behind, like a route without its device. */
  refuses: { ...FAILING, monitorFailureShare: 1, failedEffectShare: 0 },
} satisfies Readonly<Record<string, Partial<AgentBehaviour>>>;

export type Symptom = keyof typeof SYMPTOMS;

/** How the newest defect that concerns this run changes its agent. */
export function findSymptom(
  defects: readonly Defect[],
  run: AgentRun,
  now: number,
): Partial<AgentBehaviour> | undefined {
  const defect = defects.findLast(
    ({ service, actions, node = run.node, until }) =>
      now < until &&
      service === stripInstanceNumber(run.service) &&
      node === run.node &&
      (actions?.includes(run.action) ?? !run.action.startsWith('meta')),
  );
  return defect && SYMPTOMS[defect.symptom ?? 'fails'];
}
