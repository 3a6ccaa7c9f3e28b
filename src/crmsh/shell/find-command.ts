import { lookUp } from '../../core/base/table.ts';
import type { Command, Level } from '../session/command.ts';
import { LEVELS, ROOT } from './levels.ts';

export type CommandMatch =
  | { readonly kind: 'command'; readonly name: string; readonly command: Command }
  | { readonly kind: 'level'; readonly name: string }
  /** No match, or several: `candidates`. */
  | { readonly kind: 'none'; readonly candidates: readonly string[] };

/** Finds a command or sublevel by its name, an alias or an abbreviation. */
export function findCommand(level: Level, word: string): CommandMatch {
  const aliases = new Map<string, string>();
  for (const [name, { aliases: commandAliases = [] }] of Object.entries(level.commands)) {
    for (const alias of commandAliases) aliases.set(alias, name);
  }
  const sublevels = getSublevels(level.name);
  for (const name of sublevels)
    for (const alias of lookUp(LEVELS, name)?.aliases ?? []) aliases.set(alias, name);
  const names = [...Object.keys(level.commands), ...sublevels];
  // Scripts for crmsh abbreviate `restart` as `rest`, and `locate` as `lo`.
  const others = names.filter(name => {
    const { isProcedure, yieldsAbbreviations } = lookUp(level.commands, name) ?? {};
    return name === word || !(isProcedure || yieldsAbbreviations);
  });
  const usual = findNames(word, others, aliases);
  const candidates = usual.length > 0 ? usual : findNames(word, names, aliases);
  const [name] = candidates;
  if (name === undefined || candidates.length > 1) return { kind: 'none', candidates };
  const command = level.commands[name];
  return command === undefined ? { kind: 'level', name } : { kind: 'command', name, command };
}

const getSublevels = (level: string): readonly string[] => {
  if (level === ROOT) return Object.keys(LEVELS).filter(name => name !== 'assist' && name !== 'template');
  if (level === 'cib') return ['cibstatus'];
  return level === 'configure' ? ['assist', 'cib', 'cibstatus', 'ra', 'template'] : [];
};

/** Names of the commands and sublevels that help and completion show. */
export const listCommandNames = (level: Level): readonly string[] =>
  [...Object.keys(level.commands), ...getSublevels(level.name)].sort();

/** Matches the complete name or an alias, else all names with this prefix, else all that contain the letters in order. */
function findNames(
  word: string,
  names: readonly string[],
  aliases: ReadonlyMap<string, string>,
): readonly string[] {
  if (names.includes(word)) return [word];
  const name = aliases.get(word);
  if (name !== undefined) return [name];
  const longerNames = names.filter(name => name.startsWith(word));
  return longerNames.length > 0 ? longerNames : names.filter(name => containsLetters(name, word));
}

/** Whether the name has the same first letter and the other letters in the same order: `cfg` matches `configure`. */
function containsLetters(name: string, letters: string): boolean {
  if (letters.length < 2 || letters[0] !== name[0]) return false;
  let matched = 0;
  for (const letter of name) if (letter === letters[matched]) matched += 1;
  return matched === letters.length;
}
