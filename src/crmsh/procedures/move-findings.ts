/** The shell's part of the admission of a procedure's moves: the facts of the primaries, and the one question. */

import { selectLosses } from '../../planning/procedures/move-findings.ts';
import type { Consent } from '../../planning/procedures/stage.ts';
import { type Finding, formatFinding, selectRefusals } from '../../planning/risks/finding.ts';
import type { PrimaryChange } from '../../planning/risks/primary-changes.ts';
import { judgeUnloggedTables } from '../../planning/risks/unlogged-tables.ts';
import { confirmOnTerminal } from '../cib/admit.ts';
import { reportResult } from '../cib/client.ts';
import type { Session } from '../session/session.ts';

export const readConsent = ({ options }: Session): Consent => ({
  isForced: options.force,
  mayLose: options.mayLose,
});

type EndedPrimary = Pick<PrimaryChange, 'id' | 'server' | 'primary' | 'ending'>;

interface Moves {
  readonly primaries: readonly EndedPrimary[];
  readonly findings: readonly Finding[];
  /** About nodes that are not ready for a service that would move there. */
  readonly warnings?: readonly string[];
  /** A plan asks no question, and a drill has one of its own. */
  readonly asks: boolean;
}

/** A roll can end the primary of a database several times, and only the present one has rows. */
async function judgeTables(
  session: Session,
  primaries: readonly EndedPrimary[],
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [first] of Map.groupBy(primaries, ({ id }) => id).values()) {
    if (first?.ending === undefined) continue;
    const { listUnloggedTables } = await import('../cib/primary-facts.ts');
    findings.push(...judgeUnloggedTables(first, await listUnloggedTables(session, first), session.options));
  }
  return findings;
}

/** Returns whether the procedure may begin. Only a terminal gets a question: a script keeps its exit status. */
export async function confirmMoves(
  session: Session,
  { primaries, findings, warnings = [], asks }: Moves,
): Promise<boolean> {
  const tables = await judgeTables(session, primaries);
  const refusals = selectRefusals(tables).map(formatFinding);
  if (refusals.length > 0) return reportResult(session, { outcome: 'refused', lines: refusals });

  const losses = [...selectLosses(findings), ...tables];
  for (const text of new Set([...losses.map(formatFinding), ...warnings])) session.warn(text);

  const hasQuestion = warnings.length > 0 || losses.some(({ verdict }) => verdict === 'asked');
  if (!asks || !hasQuestion) return true;

  if (warnings.length > 0 && session.io.isTerminal)
    session.writeLine('If you have repaired that, "crm cluster health" checks the nodes again.');
  return confirmOnTerminal(session, 'Continue');
}
