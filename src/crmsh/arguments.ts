import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';
import { describeError, type Failure, failWith, isExpectedFailure } from '../core/base/failure.ts';
import { DISPLAYS } from '../core/crm-language/format/style.ts';
import { DEFAULT_OPTIONS, type ShellOptions } from './session/session.ts';
import { changeSetting, findSetting } from './session/settings.ts';

export interface ShellArguments {
  readonly options: ShellOptions;
  readonly file?: string;
  readonly shadow?: string;
  /** The token of the plan that the command must still have. */
  readonly token?: string;
  /** The folder of a node, or a folder with subfolders for several nodes. */
  readonly nodeFolder?: string;
  readonly show?: 'help' | 'version';
  readonly command: readonly string[];
}

export const USAGE = `Usage: crm [OPTIONS] [COMMAND [OPERAND …]]

Executes a command of the cluster shell. Without a command, starts an interactive session.
"crm help" lists the commands.

  -f, --file FILE      execute the commands in FILE ("-": standard input)
  -c, --cib NAME       use the shadow CIB NAME
  -H, --host FOLDER    connect to the node whose files are in FOLDER, or to one of several nodes there
  -D, --display TYPE   style of the printed configuration: plain, color, color-always or uppercase
  -y, --yes            answer all questions with yes
  -n, --no             answer all questions with no
  -F, --force          override refusals and errors, and answer all questions with yes
  -p, --plan           show what the command would start, stop and move, and change nothing
      --token TOKEN    commit the change only if --plan would still print this token; both can also end a command
      --may-lose SLOT  accept that a move of PostgreSQL leaves this logical slot behind; can be repeated
      --may-empty      accept that a restart of PostgreSQL empties its unlogged tables; both can also end a command
  -w, --wait           after each change, wait until the cluster has no pending actions
  -o, --opt NAME=VALUE set an option of the shell (see "crm options help")
      --history PATH   use the report PATH for "crm history"
  -R, --regression-tests, -d, --debug   without effect, for compatibility with crmsh
      --compgen POSITION LINE   print the completions of LINE at POSITION, for Tab in bash and zsh
      --version        show the version and exit
  -h, --help           show this help and exit
`;

const OPTIONS = {
  file: { type: 'string', short: 'f' },
  cib: { type: 'string', short: 'c' },
  host: { type: 'string', short: 'H' },
  display: { type: 'string', short: 'D' },
  force: { type: 'boolean', short: 'F' },
  yes: { type: 'boolean', short: 'y' },
  no: { type: 'boolean', short: 'n' },
  plan: { type: 'boolean', short: 'p' },
  token: { type: 'string' },
  'may-lose': { type: 'string', multiple: true },
  'may-empty': { type: 'boolean' },
  wait: { type: 'boolean', short: 'w' },
  opt: { type: 'string', short: 'o' },
  history: { type: 'string' },
  version: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  // Without effect, for compatibility with crmsh.
  'regression-tests': { type: 'boolean', short: 'R' },
  debug: { type: 'boolean', short: 'd' },
  profile: { type: 'string', short: 'X' },
  scriptdir: { type: 'string' },
} as const satisfies ParseArgsOptionsConfig;

/** Parses the command line. The first word that is not an option begins the command. */
export function parseArguments(
  args: readonly string[],
  defaults = DEFAULT_OPTIONS,
): ShellArguments | Failure {
  const commandStart = findCommandStart(args);
  const parsed = parseShellOptions(args.slice(0, commandStart));
  if (isExpectedFailure(parsed)) return parsed;

  // In the order of the words: of `--force` and `--opt force=no`, the later one counts.
  const options = { ...defaults };
  for (const token of parsed.tokens) {
    const problem = token.kind === 'option' ? applyOption(options, token.name, token.value) : undefined;
    if (problem !== undefined) return failWith(problem);
  }

  const { file, cib, host, token, help, version } = parsed.values;
  return {
    options,
    command: args.slice(commandStart),
    ...(file === undefined ? {} : { file }),
    ...(cib === undefined ? {} : { shadow: cib }),
    ...(host === undefined ? {} : { nodeFolder: host }),
    ...(token === undefined ? {} : { token }),
    ...(help || version ? { show: help ? 'help' : 'version' } : {}),
  };
}

/** Not strict, because the command has options of its own. */
function findCommandStart(args: readonly string[]): number {
  const { tokens } = parseArgs({ args: [...args], options: OPTIONS, strict: false, tokens: true });
  return tokens.find(({ kind }) => kind === 'positional')?.index ?? args.length;
}

function parseShellOptions(args: string[]) {
  try {
    return parseArgs({ args, options: OPTIONS, tokens: true });
  } catch (error) {
    return failWith(describeError(error));
  }
}

/** Applies an option that is a setting of the shell. Returns an error message for an invalid value. */
function applyOption(options: ShellOptions, name: keyof typeof OPTIONS, value = ''): string | undefined {
  if (name === 'force' || name === 'yes' || name === 'plan' || name === 'wait') options[name] = true;
  else if (name === 'no') options.answerNo = true;
  else if (name === 'may-lose') options.mayLose = [...(options.mayLose ?? []), ...value.split(',')];
  else if (name === 'may-empty') options.mayEmpty = true;
  else if (name === 'history') options.historySource = value;
  else if (name === 'display') {
    const display = DISPLAYS.find(candidate => candidate === value);
    if (display === undefined) return `invalid value "${value}" for --display; valid: ${DISPLAYS.join(', ')}`;
    options.display = display;
  } else if (name === 'opt') {
    const [, setting = '', text = ''] = /^([^=]+)=(.*)$/.exec(value) ?? [];
    // Scripts can set options that only crmsh has.
    if (findSetting(setting) !== undefined) return changeSetting(options, setting, text);
  }
  return undefined;
}
