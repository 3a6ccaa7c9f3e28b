import { lookUp } from '../../core/base/table.ts';
import type { Command, Level } from '../session/command.ts';
import { HELP_TOPICS } from '../session/help-topics.ts';
import type { Session } from '../session/session.ts';
import { findCommand, listCommandNames } from './find-command.ts';
import { LEVELS, loadLevel, ROOT } from './levels.ts';

/** Prints help for `help`, `help COMMAND`, `help LEVEL`, `help LEVEL COMMAND` or `help TOPIC`, starting in the given level. */
export async function printHelp(
  session: Session,
  levelName: string,
  topics: readonly string[],
): Promise<boolean> {
  let level = await loadLevel(levelName);
  for (const topic of topics) {
    const match = findCommand(level, topic);
    const name = (match.kind === 'none' ? topic.replace(/s?$/i, 's') : topic).toLowerCase();
    const page = lookUp(HELP_TOPICS, name);
    if (page !== undefined) {
      session.write(`${name}: ${page.summary}\n\n${page.text}\n`);
      return true;
    }
    if (match.kind === 'none' && level.name === ROOT) return printHelpOfAnyLevel(session, topic);
    if (match.kind === 'none') return reportNoHelp(session, topic);
    if (match.kind === 'command') {
      session.write(formatCommandHelp(match.name, match.command));
      return true;
    }
    level = await loadLevel(match.name);
  }
  session.write(formatLevelHelp(level));
  return true;
}

const reportNoHelp = (session: Session, topic: string): false =>
  session.error(`no help for "${topic}"; "help" lists the commands`);

/** A reader knows the name of a command, such as `undo`, and not its level. Several levels can have it. */
async function printHelpOfAnyLevel(session: Session, name: string): Promise<boolean> {
  const levels = await Promise.all(Object.keys(LEVELS).map(loadLevel));
  const texts = levels.flatMap(level => {
    const command = lookUp(level.commands, name);
    return command === undefined ? [] : formatCommandHelp(`${level.name} ${name}`, command);
  });
  if (texts.length === 0) return reportNoHelp(session, name);

  session.write(texts.join('\n'));
  return true;
}

function formatLevelHelp(level: Level): string {
  const names = listCommandNames(level);
  const width = Math.max(...names.map(name => name.length)) + 2;
  const lines = names.map(name => {
    const summary = level.commands[name]?.summary ?? `level: ${lookUp(LEVELS, name)?.summary ?? ''}`;
    return `  ${name.padEnd(width)}${summary}\n`;
  });
  const title =
    level.name === ROOT
      ? 'crm: the cluster shell'
      : `${level.name}: ${lookUp(LEVELS, level.name)?.summary ?? ''}`;
  const footer = '"help COMMAND" describes a command, "up" leaves the level, "quit" ends the shell.';
  const hasTopics = level.name === ROOT || level.name === 'configure';
  const topics = Object.entries(hasTopics ? HELP_TOPICS : {}).map(
    ([name, { summary }]) => `  "help ${name}" explains ${summary}.\n`,
  );
  return `${title}\n\n${lines.join('')}\n  ${footer}\n${topics.join('')}`;
}

function formatCommandHelp(name: string, { summary, usage, aliases = [], help }: Command): string {
  const usageText = `${name} ${usage}`.trim().replaceAll('\n', '\n  ');
  const aliasText = aliases.length === 0 ? '' : `\nAliases: ${aliases.join(', ')}\n`;
  const helpText = help === undefined ? '' : `\n${help.trim()}\n`;
  return `${name}: ${summary}\n\nUsage:\n  ${usageText}\n${aliasText}${helpText}`;
}
