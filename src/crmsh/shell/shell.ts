import { splitWords } from '../../core/crm-language/parse/statement.ts';
import { quote } from '../../core/crm-language/words.ts';
import { warnOfProcedures } from '../procedures/colleagues.ts';
import type { Command, InputLine, Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';
import { type AcceptingCommand, OUTSIDE_QUOTES, splitAcceptedLosses } from './accepted-losses.ts';
import { findCommand, listCommandNames } from './find-command.ts';
import { loadLevel, ROOT } from './levels.ts';
import { findExtraWord } from './operands.ts';
import { hasOwnPlan } from './own-plan.ts';

const PLAN_OPTION = new RegExp(String.raw`\s--(?:plan|token(?:=|\s+|$)(\S*))${OUTSIDE_QUOTES}`);
const UP_COMMANDS = ['up', 'back', '..', 'end', 'cd'];
const QUIT_COMMANDS = ['quit', 'bye', 'exit'];

/**
 * Programs that call `crm` without a shell pass `name="value"` with its quotes. As in crmsh, quotes in an argument with a
 * blank belong to the value. So do those that enclose only a part of it, as in JSON.
 */
function unquote(argument: string): string {
  const match = /^([^\s"'=]+=)?("(?:[^"\\]|\\.)*"|'[^']*')$/.exec(argument);
  if (match === null || /\s/.test(argument)) return argument;
  const split = splitWords(match[2] ?? '');
  return 'problem' in split ? argument : `${match[1] ?? ''}${split.words[0]?.text ?? ''}`;
}

/** Executes input lines and changes between levels. */
export class Shell {
  readonly session: Session;
  /** Names of the open levels, outermost first, without the root. */
  readonly openLevels: string[] = [];
  hasQuit = false;

  constructor(session: Session) {
    this.session = session;
  }

  get level(): Promise<Level> {
    return loadLevel(this.openLevels.at(-1) ?? ROOT);
  }

  get prompt(): string {
    const cibName = this.session.shadow ?? this.session.environment.CIB_file?.split('/').at(-1) ?? 'live';
    return `crm(${cibName})${this.openLevels.at(-1) ?? ''}# `;
  }

  /** Executes a line from a terminal, a file or a pipe. */
  async executeLine(line: string): Promise<boolean> {
    const text = line.trim();
    const split = splitWords(line);
    if (!('problem' in split)) {
      return this.#execute(
        split.words.map(word => word.text),
        text,
      );
    }
    // XML can contain quotes that do not pair.
    if (/^(configure\s+)?xml\s/.test(text)) return this.#execute(text.split(/\s+/), text);
    return this.session.error(split.problem.message);
  }

  /** Executes the arguments of the command line. An argument can contain a complete `xml` statement. */
  async executeWords(args: readonly string[]): Promise<boolean> {
    const words = args.flatMap(word =>
      /^xml\s+</.test(word) ? ['xml', word.slice(3).trim()] : [unquote(word)],
    );
    const isXml = words.some((word, index) => word === 'xml' && words[index + 1]?.startsWith('<'));
    const mustQuote = (word: string) => !isXml && (/[\s"'\\]/.test(word) || word === '');
    return this.#execute(words, words.map(word => (mustQuote(word) ? quote(word) : word)).join(' '));
  }

  async #execute(words: readonly string[], text: string): Promise<boolean> {
    const [first, ...operands] = words;
    if (first === undefined) return true;
    const accepted = operands.some(word => word.startsWith('--may-'))
      ? splitAcceptedLosses(text, this.session.options)
      : undefined;
    if (accepted !== undefined) return this.#executeAccepting(accepted);
    const hasPlanOption = operands.some(word => PLAN_OPTION.exec(` ${word}`)?.[0] === ` ${word}`);
    if (hasPlanOption && !(await hasOwnPlan(this.openLevels, words))) return this.#plan(text);
    if (operands.length === 0) {
      if (UP_COMMANDS.includes(first)) return this.#goUp();
      if (QUIT_COMMANDS.includes(first)) return this.#quit();
      if (first === 'ls') return this.#listCommands();
    }
    if (first === 'cd' && operands.length === 1) return this.#changeLevel(operands[0] as string);
    if (first === 'help' || first === '?') return this.#printHelp(operands);
    const match = findCommand(await this.level, first);
    if (match.kind === 'none') return this.#reportUnknownCommand(first, match.candidates);
    if (match.kind === 'command') return this.#runCommand(match, { words, text });
    return this.#enterLevel(match.name, operands, text.slice(text.indexOf(first) + first.length).trim());
  }

  /** The losses are accepted only for this line, and not for the rest of a session. */
  async #executeAccepting({ command, losses }: AcceptingCommand): Promise<boolean> {
    const { options } = this.session;
    const { mayLose, mayEmpty } = options;
    Object.assign(options, losses);
    try {
      return await this.executeLine(command);
    } finally {
      Object.assign(options, { mayLose, mayEmpty });
    }
  }

  /** Executes a command with `--plan` or `--token TOKEN` on a copy of the CIB, together with the uncommitted changes. */
  async #plan(text: string): Promise<boolean> {
    if (!PLAN_OPTION.test(text))
      return this.session.error('write --plan or --token at the end, without quotes');
    const { planCommand } = await import('../cib/plan.ts');
    const run = async (copy: Session): Promise<boolean> => {
      const shell = new Shell(copy);
      copy.isSingleCommand = true;
      shell.openLevels.push(...this.openLevels);
      return (await shell.executeLine(text.replace(PLAN_OPTION, ''))) && shell.leaveAllLevels();
    };
    return planCommand(this.session, run, PLAN_OPTION.exec(text)?.[1]);
  }

  async #runCommand(
    { name, command }: { readonly name: string; readonly command: Command },
    { words, text }: InputLine,
  ): Promise<boolean> {
    if (words.includes('--help') || words.includes('-h')) return this.#printHelp([name]);
    const extraWord = findExtraWord(command, words.slice(1));
    if (extraWord !== undefined)
      return this.session.error(
        `unexpected word "${extraWord}"; a value with blanks needs quotes. Usage: ${name} ${command.usage}`.trim(),
      );
    const level = this.openLevels.at(-1) ?? ROOT;
    const title = level === ROOT ? name : `${level} ${name}`;
    if (this.session.options.plan && !command.hasPlan)
      return this.session.error(`"${title}" has no plan; nothing was done`);
    if (command.disturbsProcedures) await warnOfProcedures(this.session, title);
    // The name can be abbreviated.
    return command.run(this.session, { words: [name, ...words.slice(1)], text: text.replace(/^\S+/, name) });
  }

  /** Enters a level. With a command, executes it there and leaves the level again. */
  async #enterLevel(name: string, command: readonly string[], text: string): Promise<boolean> {
    this.openLevels.push(name);
    if (command.length === 0) return true;
    const depth = this.openLevels.length;
    const ok = await this.#execute(command, text);
    // The command may itself have entered or left a level.
    if (this.openLevels.length !== depth) return ok;
    return (await this.#leaveLevel()) && ok;
  }

  /** Leaves the innermost level. `configure` commits or discards its changes then. */
  async #leaveLevel(): Promise<boolean> {
    const level = await this.level;
    const ok = (await level.leave?.(this.session)) ?? true;
    this.openLevels.pop();
    return ok;
  }

  async leaveAllLevels(): Promise<boolean> {
    let ok = true;
    while (this.openLevels.length > 0) ok = (await this.#leaveLevel()) && ok;
    return ok;
  }

  async #goUp(): Promise<boolean> {
    return this.openLevels.length === 0 || this.#leaveLevel();
  }

  async #quit(): Promise<boolean> {
    const ok = await this.leaveAllLevels();
    this.hasQuit = true;
    return ok;
  }

  /** Executes `cd PATH`, for example `cd ../resource`. */
  async #changeLevel(path: string): Promise<boolean> {
    for (const step of path.split('/')) {
      if (step === '..') await this.#goUp();
      else if (step !== '' && step !== '.' && !(await this.#execute([step], step))) return false;
    }
    return true;
  }

  #reportUnknownCommand(word: string, candidates: readonly string[]): boolean {
    const level = this.openLevels.at(-1);
    const place = level === undefined ? '' : ` in level ${level}`;
    return this.session.error(
      candidates.length > 0
        ? `ambiguous command "${word}"${place}: ${candidates.join(', ')}`
        : `unknown command "${word}"${place}; "help" lists the commands`,
    );
  }

  async #printHelp(topics: readonly string[]): Promise<boolean> {
    const { printHelp } = await import('./help.ts');
    return printHelp(this.session, this.openLevels.at(-1) ?? ROOT, topics);
  }

  async #listCommands(): Promise<boolean> {
    const names = listCommandNames(await this.level);
    this.session.writeLine([...names, 'help', 'ls', 'quit', 'up'].join('\n'));
    return true;
  }
}
