/** The one line of the journal that explains the failure of a unit. */
import { findSystemError } from '../../core/model/system-errors.ts';
import type { JournalLine } from './systemd-journal.ts';
import { hideUnitSecrets, readAssignments } from './systemd-secrets.ts';
import type { Unit, UnitState } from './systemd-unit.ts';

/** An earlier error has not ended the service. */
const LAST_WORDS_MS = 2000;
/** A program that ends so soon has served nobody, so its last line is no ordinary output. */
const SHORT_RUN_MS = 5000;

const ERROR =
  /error|exception|fatal|panic|emerg|alert|fail|cannot|can't|could not|unable|invalid|unknown|missing|not found|not set|denied|refused|expired|^u?mount\b/i;
/** The lines that report no error. They include the indented lines of a stack trace. */
const HARMLESS = /^\s|\b(?:warn|warning|notice|info|debug|ignoring)\b/i;

/** The first error counts, because the later ones are its consequences. */
export function selectCause(journal: readonly JournalLine[], startedAtMs: number): string | undefined {
  const endMs = journal.at(-1)?.timeMs ?? 0;
  const lines = journal.filter(({ text, timeMs }) => endMs - timeMs <= LAST_WORDS_MS && !HARMLESS.test(text));
  // The other lines of systemd only repeat that the unit has failed.
  const cause =
    lines.find(({ text }) => findSystemError(text)) ??
    lines.find(({ text, isFromSystemd }) => !isFromSystemd && ERROR.test(text));
  if (cause !== undefined || endMs - startedAtMs > SHORT_RUN_MS) return cause?.text;
  return lines.findLast(({ text, isFromSystemd }) => !isFromSystemd && text !== '')?.text;
}

/** The required unit that has made a start fail with the result `dependency`. */
export async function findFailedRequirement(unit: Unit, state: UnitState): Promise<Unit | undefined> {
  for (const property of ['Unit.Requires', 'Unit.BindsTo'] as const)
    for (const name of (await unit.readProperty(state, property)) as readonly string[]) {
      const required = unit.selectOther(name);
      if ((await required.readState())?.activeState === 'failed') return required;
    }
  return undefined;
}

/** The exit statuses with which systemd ends before it has executed the program: see systemd.exec(5). */
const FAILED_STEPS = new Map([
  [200, 'enter the WorkingDirectory='],
  [203, 'execute the program'],
  [209, 'open the StandardOutput='],
  [216, 'find a group of the unit'],
  [217, 'find the account of User='],
  [226, 'mount a path such as those of ReadWritePaths='],
]);

/** On a busy host, the journal can lack the message of a process that has ended at once. */
async function describeExitStatus(unit: Unit, state: UnitState): Promise<string | undefined> {
  if ((await unit.readFailure(state)) !== 'exit-code') return undefined;
  const step = FAILED_STEPS.get(await unit.readNumber(state, 'Service.ExecMainStatus'));
  return step && `with that status, systemd reports that it cannot ${step}`;
}

export async function describeCause(
  unit: Unit,
  journal: readonly JournalLine[],
  startedAtMs: number,
): Promise<string | undefined> {
  const line = selectCause(journal, startedAtMs);
  const state = await unit.readState();
  if (state === undefined) return undefined;
  if (line === undefined) return describeExitStatus(unit, state);
  // A killed program has had no time for last words.
  if (['signal', 'oom-kill'].includes((await unit.readFailure(state)) ?? '')) return undefined;
  return hideUnitSecrets(line.replace(`${unit.name}: `, ''), await readAssignments(unit, state));
}
