import { stripInstanceNumber } from '../../core/model/names.ts';
import type { AgentRun } from './agents.ts';

/** A cause of failures outside the cluster, such as a file server that is down. */
export interface Defect {
  /** A service or a fence device. */
  readonly service: string;
  /** Absent: all actions fail. */
  readonly actions?: readonly string[];
  /** Absent: on all nodes. */
  readonly node?: string | undefined;
  /** Virtual time. */
  until: number;
}

export const failsByDefect = (defects: readonly Defect[], run: AgentRun, now: number): boolean =>
  defects.some(
    ({ service, actions, node = run.node, until }) =>
      now < until &&
      service === stripInstanceNumber(run.service) &&
      node === run.node &&
      (actions?.includes(run.action) ?? !run.action.startsWith('meta')),
  );

export const FAILING_AGENT = { startFailureShare: 1, stopFailureShare: 1, promoteFailureShare: 1 } as const;
