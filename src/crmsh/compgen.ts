/** `crm --compgen POSITION LINE`: the completions for Tab in bash or zsh. crmsh's script for bash uses the same call. */
import { isExpectedFailure } from '../core/base/failure.ts';
import { parseArguments, type ShellArguments, USAGE } from './arguments.ts';
import type { Session } from './session/session.ts';
import { completeWord, splitUnfinishedLine } from './shell/completion.ts';
import { Shell } from './shell/shell.ts';

type OpenSession = (args: ShellArguments) => Promise<Session | undefined>;

/** `line` begins with the name of the program, and ends at the cursor. */
export async function listCompletions(line: string, openSession: OpenSession): Promise<readonly string[]> {
  const split = splitUnfinishedLine(line);
  if (split === undefined || split.words.length === 0) return [];
  const { words, prefix } = split;

  // Fails, for example, while the value of `--file` is typed. The shell then offers files.
  const args = parseArguments(words.slice(1));
  if (isExpectedFailure(args)) return [];
  if (args.command.length === 0 && prefix.startsWith('-'))
    return [...new Set(USAGE.match(/--(?!compgen)[\w-]+/g))].filter(option => option.startsWith(prefix));

  const session = await openSession(args);
  if (session === undefined) return [];
  const completions = await completeWord(new Shell(session), args.command, prefix).catch(() => []);
  await session.close();

  // For bash, a new word begins after a colon, as in `ocf:heartbeat:IP`.
  const wordStart = prefix.lastIndexOf(':') + 1;
  return completions.map(word => word.slice(wordStart));
}
