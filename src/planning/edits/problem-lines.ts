/** Finds the lines of a text for the problems that name only their object. */

import { listStatements } from '../base/statements.ts';
import type { ChangeProblem } from '../change.ts';

const listWords = (text: string): readonly string[] => text.match(/[\w#.-]*\w/g) ?? [];

/** A message quotes the faulty name or value. So the line is that of the statement which shares most words with it. */
export function addLines(text: string, problems: readonly ChangeProblem[]): readonly ChangeProblem[] {
  const statements = new Map(listStatements(text).map(statement => [statement.id, statement]));
  return problems.map(problem => {
    const { line, object = '', message } = problem;
    const statement =
      statements.get(object) ?? statements.get(`node ${object}`) ?? statements.get(`acl_target ${object}`);
    if (line !== undefined || statement === undefined) return problem;

    // The head of a statement has the id and the agent, which a message names for any fault.
    const [head = '', ...clauses] = statement.body.split('\n');
    const quoted = [...new Set(listWords(message))].filter(word => !listWords(head).includes(word));
    const countQuoted = (clause: string): number =>
      quoted.filter(word => listWords(clause).includes(word)).length;
    const scores = [0, ...clauses.map(countQuoted)];
    return { ...problem, line: statement.line + scores.indexOf(Math.max(...scores)) };
  });
}
