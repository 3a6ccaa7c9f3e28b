import { findCommand } from './find-command.ts';
import { loadLevel, ROOT } from './levels.ts';

/** Whether the words name a command that reads `--plan` itself, from the innermost of the open levels. */
export async function hasOwnPlan(openLevels: readonly string[], words: readonly string[]): Promise<boolean> {
  let level = openLevels.at(-1) ?? ROOT;
  for (const word of words) {
    const match = findCommand(await loadLevel(level), word);
    if (match.kind !== 'level') return match.kind === 'command' && match.command.isProcedure === true;
    level = match.name;
  }
  return false;
}
