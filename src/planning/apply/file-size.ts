/** The limits of a file for `apply` and `configure load`. The merge and the plan of a larger one would exhaust the memory of a small host. */

import { parseConfiguration } from '../../core/crm-language/parse/parse-configuration.ts';
import type { SyntaxProblem } from '../../core/crm-language/parse/statement.ts';

const MAX_FILE_LENGTH = 4 * 1024 * 1024;
/** 100 for each resource of the largest supported cluster. */
const MAX_FILE_WORDS = 200_000;
/** With those that its recipe lines give. */
export const MAX_FILE_STATEMENTS = 15_000;

const describeExcess = (limit: string): string =>
  `the file is too large: in this line it exceeds the limit of ${limit}`;

/** Has the line in which the text exceeds a limit. */
export function findSizeProblem(text: string): SyntaxProblem | undefined {
  const describe = (offset: number, limit: string): SyntaxProblem => ({
    line: text.slice(0, offset).split('\n').length,
    message: describeExcess(limit),
  });
  if (text.length > MAX_FILE_LENGTH) return describe(MAX_FILE_LENGTH, `${MAX_FILE_LENGTH} characters`);
  let count = 0;
  for (const { index } of text.matchAll(/\S+/g)) {
    count += 1;
    if (count > MAX_FILE_WORDS) return describe(index, `${MAX_FILE_WORDS} words`);
  }
  return undefined;
}

export const createStatementExcess = (line: number): SyntaxProblem => ({
  line,
  message: describeExcess(`${MAX_FILE_STATEMENTS} statements`),
});

export function checkStatementCount(
  statements: readonly { readonly line: number }[],
): readonly SyntaxProblem[] {
  const line = statements[MAX_FILE_STATEMENTS]?.line;
  return line === undefined ? [] : [createStatementExcess(line)];
}

/** All limits, for a caller that does not have the statements. A statement has at least one line. */
export function checkTextSize(text: string): readonly SyntaxProblem[] {
  const excess = findSizeProblem(text);
  if (excess !== undefined) return [excess];
  const isShort = text.split('\n').length <= MAX_FILE_STATEMENTS;
  return isShort ? [] : checkStatementCount(parseConfiguration(text, { nodes: [] }).statements);
}
