import { splitWords } from '../../core/crm-language/parse/statement.ts';
import { findCommand, listCommandNames } from './find-command.ts';
import { LEVELS, loadLevel, ROOT } from './levels.ts';
import type { Shell } from './shell.ts';

/** Returns the finished words, and the part of the last word that is typed. Fails inside of quotes. */
export function splitUnfinishedLine(
  line: string,
): { readonly words: readonly string[]; readonly prefix: string } | undefined {
  const split = splitWords(line);
  if ('problem' in split) return undefined;

  const words = split.words.map(word => word.text);
  const prefix = /\s$/.test(line) || line === '' ? '' : (words.pop() ?? '');
  return { words, prefix };
}

export async function completeWord(
  shell: Shell,
  words: readonly string[],
  prefix: string,
): Promise<string[]> {
  const candidates = new Set(await listCandidates(shell, words));
  return [...candidates].filter(word => word.startsWith(prefix)).sort();
}

/** Returns the completions of the last word and that word, as `readline` expects them. */
export async function completeLine(shell: Shell, line: string): Promise<[string[], string]> {
  const split = splitUnfinishedLine(line);
  if (split === undefined) return [[], line];

  const completions = await completeWord(shell, split.words, split.prefix);
  return [completions.map(word => (/[=:]$/.test(word) ? word : `${word} `)), split.prefix];
}

/** Lists the words that can follow the given ones. */
async function listCandidates(shell: Shell, words: readonly string[]): Promise<readonly string[]> {
  let levelName = shell.openLevels.at(-1) ?? ROOT;
  for (const [index, word] of words.entries()) {
    const level = await loadLevel(levelName);
    if (word === 'help') return [...listCommandNames(level), ...Object.keys(LEVELS)];
    const match = findCommand(level, word);
    if (match.kind === 'none') return [];
    if (match.kind === 'command') {
      return (await match.command.complete?.(shell.session, [match.name, ...words.slice(index + 1)])) ?? [];
    }
    levelName = match.name;
  }
  const navigation = words.length > 0 ? [] : levelName === ROOT ? ['quit'] : ['quit', 'up'];
  return [...listCommandNames(await loadLevel(levelName)), 'help', ...navigation];
}
