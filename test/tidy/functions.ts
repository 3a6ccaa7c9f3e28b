export interface FunctionSize {
  readonly name: string;
  readonly lines: number;
}

const HEAD =
  /^( *)(?:export )?(?:(?:function\*? (\w+))|(?:const (\w+)(?:: [^=]+)? = (?:\([^)]*\)|\w+)(?:: [^=]+)? =>)|(?:(?:static |private |override |get |set )*(#?\w+)\([^;]*\)?(?:: [^;]+)? \{$))/;

/**
 * Lists the functions and methods of a source file with their length. Requires formatted code, because a function ends at
 * the first closing bracket with the indentation of its first line.
 */
export function findFunctions(text: string): FunctionSize[] {
  const lines = text.split('\n');
  const functions: FunctionSize[] = [];
  for (const [start, line] of lines.entries()) {
    const head = HEAD.exec(line);
    if (head === null || /^\s*(?:if|for|while|switch|return|else)\b/.test(line)) continue;
    const indent = head[1] ?? '';
    const name = head[2] ?? head[3] ?? head[4] ?? '';
    const end = lines.findIndex(
      (candidate, i) =>
        i > start && candidate.startsWith(`${indent}}`) && !candidate.startsWith(`${indent}}:`),
    );
    // An arrow function without a block has no closing line before the next statement.
    const nextStatement = new RegExp(`^ {0,${indent.length}}[\\w#]`);
    const hasBlock = !lines
      .slice(start + 1, end)
      .some(inner => (indent !== '' && inner.startsWith('}')) || nextStatement.test(inner));
    if (end > start && hasBlock) functions.push({ name, lines: end - start + 1 });
  }
  return functions;
}
