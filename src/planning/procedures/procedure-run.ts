/** A switchover, drain or rebalancing that a server carries out, as the API and the page show it. */
import { REBALANCE_COMMAND } from '../../core/cib/procedure-records.ts';
import type { Precision } from '../../core/events/absences.ts';
import type { ProcedureRequest } from './stage.ts';

export const RUN_STATES = ['running', 'done', 'refused', 'failed', 'interrupted'] as const;

export interface ProcedureRun {
  readonly id: string;
  readonly state: (typeof RUN_STATES)[number];
  /** The steps and waits so far. */
  readonly progress: readonly string[];
  /** The result, or the reasons of a refusal or failure. */
  readonly lines: readonly string[];
  readonly downtimes: readonly {
    readonly resource: string;
    readonly durationMs: number;
    readonly precision: Precision;
  }[];
}

/** The command of the shell with the same effect. */
export function formatProcedure(request: ProcedureRequest): string {
  if (request.kind === 'rebalance') return [REBALANCE_COMMAND, ...request.services].join(' ');
  return request.kind === 'drain'
    ? `crm node drain ${request.node}`
    : `crm resource switchover ${request.resource} ${request.node ?? ''}`.trim();
}

/** The node or the services that the request names. */
export function listSubjects(request: ProcedureRequest): readonly string[] {
  if (request.kind === 'rebalance') return request.services;
  return [request.kind === 'drain' ? request.node : request.resource];
}
