import { instant } from '../../src/core/base/time.ts';
import { changeLines } from '../../src/core/report/simulation/change-text.ts';
import { formatScoreLine } from '../../src/core/report/simulation/scores-text.ts';
import { schedule } from '../../src/core/scheduler/schedule.ts';
import { graphElement } from '../../src/core/transition/graph-xml.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { parseXml } from '../../src/core/xml/parse.ts';

/** Schedules a transition for a CIB. Returns graph, scores, summary and problems as text. */
export function schedulePlan(source: string, milliseconds: number): string {
  const parsed = parseXml(source);
  if (!parsed.ok) throw new Error(`line ${parsed.line}: ${parsed.message}`);
  const plan = schedule({ cib: parsed.root, now: instant(milliseconds) });
  return [
    formatXml(graphElement(plan.graph), { pretty: true }),
    ...plan.scores.map(formatScoreLine),
    ...changeLines(plan.changes),
    ...plan.problems,
  ].join('\n');
}
