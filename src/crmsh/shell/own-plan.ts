import { findCommand } from './find-command.ts';
import { loadLevel, ROOT } from './levels.ts';

/** Whether the words name a command that reads `--plan` itself, from the innermost of the open levels. */
export async function hasOwnPlan(openLevels: readonly string[], words: readonly string[]): Promise<boolean> {
  let level = openLevels.at(-1) ?? ROOT;
  for (const [i, word] of words.entries()) {
    const match = findCommand(await loadLevel(level), word);
    if (match.kind === 'none') return false;
    if (match.kind === 'command') {
      const { isProcedure = false, operandsWithOwnPlan = [] } = match.command;
      return isProcedure || operandsWithOwnPlan.includes(words[i + 1] ?? '');
    }
    level = match.name;
  }
  return false;
}
