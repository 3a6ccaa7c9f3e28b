import { type Failure, failWith } from '../core/base/failure.ts';
import { lookUp } from '../core/base/table.ts';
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
  -F, --force          skip confirmations, and override warnings and refusals
  -n, --no             answer all confirmations with no
  -p, --plan           show what the command would start, stop and move, and change nothing
      --token TOKEN    commit the change only if --plan would still print this token; both can also end a command
  -w, --wait           after each change, wait until the cluster has no pending actions
  -o, --opt NAME=VALUE set an option of the shell (see "crm options help")
      --history PATH   use the report PATH for "crm history"
  -R, --regression-tests, -d, --debug   without effect, for compatibility with crmsh
      --compgen POSITION LINE   print the completions of LINE at POSITION, for Tab in bash and zsh
      --version        show the version and exit
  -h, --help           show this help and exit
`;

const FLAGS: Readonly<Record<string, string>> = {
  '-F': '--force',
  '-n': '--no',
  '-p': '--plan',
  '-w': '--wait',
  '-R': '--regression-tests',
  '-d': '--debug',
  '-h': '--help',
};
const OPTIONS_WITH_VALUE: Readonly<Record<string, string>> = {
  '-f': '--file',
  '-c': '--cib',
  '-H': '--host',
  '-D': '--display',
  '-o': '--opt',
  '-X': '--profile',
};
const LONG_OPTIONS_WITH_VALUE = [...Object.values(OPTIONS_WITH_VALUE), '--history', '--scriptdir', '--token'];

interface ParsedOptions {
  readonly options: ShellOptions;
  /** Values of the options that are not settings of the shell, by their long name. */
  readonly values: Record<string, string>;
  show?: 'help' | 'version';
}

/** Parses the command line. The first word that is not an option begins the command. */
export function parseArguments(
  args: readonly string[],
  defaults = DEFAULT_OPTIONS,
): ShellArguments | Failure {
  const parsed: ParsedOptions = {
    options: { ...defaults },
    values: {},
  };
  let index = 0;
  while (index < args.length) {
    const word = args[index] as string;
    if (!/^-./.test(word)) break;
    index += 1;
    if (word === '--') break;
    const [, name = word, attachedValue] = /^(--[\w-]+)(?:=(.*))?$/s.exec(word) ?? splitShortOption(word);
    if (LONG_OPTIONS_WITH_VALUE.includes(name)) {
      const value = attachedValue ?? args[index++];
      if (value === undefined) return failWith(`option ${word} needs a value`);
      const problem = applyOption(parsed, name, value);
      if (problem !== undefined) return failWith(problem);
    } else if (!applyFlag(parsed, name)) return failWith(`unknown option ${word}`);
  }
  const { values, options, show } = parsed;
  return {
    options,
    command: args.slice(index),
    ...(values['--file'] === undefined ? {} : { file: values['--file'] }),
    ...(values['--cib'] === undefined ? {} : { shadow: values['--cib'] }),
    ...(values['--host'] === undefined ? {} : { nodeFolder: values['--host'] }),
    ...(values['--token'] === undefined ? {} : { token: values['--token'] }),
    ...(show === undefined ? {} : { show }),
  };
}

/** Splits `-fFILE`. Returns the word, the long name of the option and its value. */
function splitShortOption(word: string): readonly [string, string, string | undefined] {
  const name = lookUp(OPTIONS_WITH_VALUE, word.slice(0, 2)) ?? lookUp(FLAGS, word) ?? word;
  return [word, name, word.length > 2 ? word.slice(2) : undefined];
}

/** Returns false for an unknown option. */
function applyFlag(parsed: ParsedOptions, name: string): boolean {
  const { options } = parsed;
  switch (name) {
    case '--force':
      options.force = true;
      return true;
    case '--no':
      options.answerNo = true;
      return true;
    case '--plan':
      options.plan = true;
      return true;
    case '--wait':
      options.wait = true;
      return true;
    case '--help':
      parsed.show = 'help';
      return true;
    case '--version':
      parsed.show = 'version';
      return true;
    case '--regression-tests':
    case '--debug':
      return true;
    default:
      return false;
  }
}

/** Returns an error message for an invalid value. */
function applyOption({ options, values }: ParsedOptions, name: string, value: string): string | undefined {
  if (name === '--display') {
    const display = DISPLAYS.find(candidate => candidate === value);
    if (display === undefined) return `invalid value "${value}" for --display; valid: ${DISPLAYS.join(', ')}`;
    options.display = display;
  } else if (name === '--opt') {
    const [, setting = '', text = ''] = /^([^=]+)=(.*)$/.exec(value) ?? [];
    // Scripts can set options that only crmsh has.
    if (findSetting(setting) !== undefined) return changeSetting(options, setting, text);
  } else if (name === '--history') options.historySource = value;
  else values[name] = value;
  return undefined;
}
