/** The record and the primary in the models of PostgreSQL and MariaDB. */
import type { Step } from '../../src/core/replication/decision.ts';
import { type DatabaseRecord, formatRecord } from '../../src/core/replication/record.ts';

export interface Leader {
  readonly node: string;
  readonly isPromoted: boolean;
  readonly awaited: string | undefined;
  readonly steps: readonly Step[];
  /** Whether the record is still the one that the steps were planned with. */
  readonly isCurrent: boolean;
}

interface Election {
  readonly record: DatabaseRecord | undefined;
  /** A write without an answer, whose comparison would still succeed. */
  readonly late: DatabaseRecord | undefined;
  readonly leader: Leader | undefined;
}

/** Only the change of a generation matters, so each stored record has this one. A restored record has 0. */
export const GENERATION = 1;

export const listSubsets = ([first, ...rest]: readonly string[]): string[][] =>
  first === undefined ? [[]] : listSubsets(rest).flatMap(subset => [subset, [first, ...subset]]);

export const withLeader = <State extends Election>(state: State, change: Partial<Leader>): State => ({
  ...state,
  leader: state.leader && { ...state.leader, ...change },
});

export function withRecord<State extends Election>(state: State, record: DatabaseRecord): State {
  if (state.record !== undefined && formatRecord(record) === formatRecord(state.record)) return state;
  const isCurrent = state.leader?.steps.length === 0;
  return withLeader(
    { ...state, record: { ...record, generation: GENERATION }, late: undefined },
    { isCurrent },
  );
}

export const encodeRecord = (record: DatabaseRecord | undefined): string =>
  record === undefined ? '' : `${record.generation}${record.primary}${record.standby ?? ''}`;

export function encodeLeader(leader: Leader | undefined): string {
  if (leader === undefined) return '';
  let key = `,${leader.node}${+leader.isPromoted}${+leader.isCurrent}${leader.awaited ?? ''}`;
  for (const step of leader.steps)
    key +=
      step.kind.slice(0, 2) +
      (step.kind === 'write' ? encodeRecord(step.record) : 'standby' in step ? (step.standby ?? '') : '');
  return key;
}
