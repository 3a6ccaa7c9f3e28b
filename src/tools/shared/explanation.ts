/** Prints explanations of the plan as text, XML or JSON (`--why`, `--why-action`). */

import { RemedySearch } from '../../core/rehearsal/find-remedy.ts';
import { answerElement, answerLines, describeAnswer } from '../../core/report/explanation/answer.ts';
import { explain, type Question, type Unknown } from '../../core/scheduler/explain/explain.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import { element } from '../../core/xml/element.ts';
import { type Report, ToolError } from './tool.ts';

/** Computes the plan for a CIB and prints the answers to a question about it. */
export function printAnswers(
  input: ScheduleInput,
  question: Question,
  { report, scores }: { readonly report: Report; readonly scores: boolean },
): void {
  const present = schedule(input);
  const explanations = explain(present, question);
  if ('unknown' in explanations) throw unknownError(explanations);
  const search = new RemedySearch(input, present);
  const answers = explanations.map(explanation => describeAnswer(explanation, search.advise(explanation)));
  if (report.format === 'json') {
    report.raw(`${JSON.stringify({ question, answers }, undefined, 2)}\n`);
    return;
  }
  for (const answer of answers) for (const line of answerLines(answer, { scores })) report.line(line);
  report.xml(element('explanations', {}, answers.map(answerElement)));
}

export const JSON_NOT_SUPPORTED = new ToolError(
  'usage',
  'Only explanations (--why, --why-action) are printed as JSON',
);

const TYPE_NAMES = { resource: 'Resource', node: 'Node', action: 'Action' } as const;

function unknownError({ unknown, name }: Unknown): ToolError {
  const location = unknown === 'action' ? 'in the plan' : 'found';
  return new ToolError('no-such-object', `${TYPE_NAMES[unknown]} '${name}' is not ${location}`);
}
