/** The switchovers and drains that a server carries out. They continue without the client, whose address can move with them. */
import type { ClusterEvent } from '../core/events/event.ts';
import type { ProcedureRun } from '../planning/procedures/procedure-run.ts';
import type { ProcedureRequest } from '../planning/procedures/stage.ts';
import { type Downtime, type ProcedureClient, type ProcedureResult, runProcedure } from './procedure.ts';

interface Entry {
  run: ProcedureRun;
  isInterrupted: boolean;
  measureAgain?: ProcedureResult['measureAgain'];
}

const showDowntimes = (downtimes: readonly Downtime[]): ProcedureRun['downtimes'] =>
  downtimes.map(({ resource, durationMs, precision = 'exact' }) => ({ resource, durationMs, precision }));

const MAX_KEPT = 50;
const MAX_PROGRESS_LINES = 200;

export class ProcedureRuns {
  readonly #entries = new Map<string, Entry>();

  /** Two procedures would take the actions of each other for their own. */
  get isBusy(): boolean {
    return [...this.#entries.values()].some(({ run }) => run.state === 'running');
  }

  start(
    id: string,
    request: ProcedureRequest,
    client: Omit<ProcedureClient, 'report' | 'isInterrupted'>,
  ): ProcedureRun {
    const run = { id, state: 'running', progress: [], lines: [], downtimes: [] } as const;
    const entry: Entry = { run, isInterrupted: false };
    const update = (change: Partial<ProcedureRun>): void => {
      entry.run = { ...entry.run, ...change };
    };
    const report = (text: string): void =>
      update({ progress: [...entry.run.progress, text.trim()].slice(-MAX_PROGRESS_LINES) });
    runProcedure({ ...client, report, isInterrupted: () => entry.isInterrupted }, request).then(
      ({ outcome, lines, downtimes = [], measureAgain }) => {
        entry.measureAgain = measureAgain;
        update({ state: outcome, lines, downtimes: showDowntimes(downtimes) });
      },
      (error: Error) =>
        update({ state: 'failed', lines: [error.message, 'a repetition deletes its constraints'] }),
    );
    this.#entries.set(id, entry);
    for (const old of [...this.#entries.keys()].slice(0, -MAX_KEPT)) this.#entries.delete(old);
    return run;
  }

  /** `events`: the present record, which can have the first answer of a program that has moved. */
  read(id: string, events: readonly ClusterEvent[]): ProcedureRun | undefined {
    const entry = this.#entries.get(id);
    const downtimes = entry?.measureAgain?.(events);

    // This copy of the event history can lack old events, or be behind the procedure's copy. Then it shows fewer downtimes.
    if (entry !== undefined && downtimes?.length === entry.run.downtimes.length)
      entry.run = { ...entry.run, downtimes: showDowntimes(downtimes) };
    return entry?.run;
  }

  /** The procedure ends at its next step, and deletes its constraints. */
  interrupt(id: string): ProcedureRun | undefined {
    const entry = this.#entries.get(id);
    if (entry !== undefined) entry.isInterrupted = true;
    return entry?.run;
  }
}
