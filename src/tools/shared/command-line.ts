import { memoize } from '../../core/base/memoize.ts';
import { lookUp } from '../../core/base/table.ts';

/**
 * Parses command lines like Pacemaker's tools: `-1ri5` combines short options, a value can follow its option directly or
 * as the next argument, operands can stand anywhere, and long options cannot be abbreviated. The definition of a tool's
 * options determines the types of their values, the parser and the help text.
 */
export interface OptionDefinition {
  readonly short?: string;
  /** `values` and `count` options can be repeated. For other options, the last value is used. */
  readonly takes: 'nothing' | 'count' | 'value' | 'values' | 'integer' | 'optional-value';
  readonly valueName?: string;
  readonly help: string;
  /** Key of the group in the help text; if absent, the option is listed under `Application Options`. */
  readonly group?: string;
  readonly hidden?: true;
  /** Alternative names, long or short, that the help text does not mention. */
  readonly aliases?: readonly string[];
}

export type OptionDefinitions = Readonly<Record<string, OptionDefinition>>;

interface GroupDefinition {
  readonly title: string;
  /** Completes the help text of `--help-GROUP`: `Show …`. */
  readonly helpTopic: string;
}

export interface CommandDefinition<Options extends OptionDefinitions = OptionDefinitions> {
  readonly name: string;
  readonly summary: string;
  readonly operands?: string;
  /** The tool uses or refuses operands itself, although its usage line shows none. */
  readonly checksOperands?: true;
  readonly groups: Readonly<Record<string, GroupDefinition>>;
  /** Options by long name. */
  readonly options: Options;
  /** Text below the options in the help text. */
  readonly notes?: string;
  /**
   * The command is a shell script in Pacemaker: `--help` lists all options, and there is neither `-$` nor `--help-GROUP`.
   * `usageExit` is the exit code after an unknown option.
   */
  readonly script?: { readonly usageExit: 'usage' | 'error' };
}

type ValueOf<Takes extends OptionDefinition['takes']> = Takes extends 'nothing'
  ? boolean
  : Takes extends 'count'
    ? number
    : Takes extends 'values'
      ? readonly string[]
      : Takes extends 'integer'
        ? number | undefined
        : Takes extends 'optional-value'
          ? string | true | undefined
          : string | undefined;

export type OptionValues<Options extends OptionDefinitions> = {
  readonly [Name in keyof Options]: ValueOf<Options[Name]['takes']>;
};

interface WordAfterValue {
  readonly word: string;
  readonly option: string;
}

export interface CommandLine<Options extends OptionDefinitions> {
  readonly values: OptionValues<Options>;
  /** Long names of the options on the command line, in their order. */
  readonly givenOptions: readonly (keyof Options & string)[];
  readonly operands: readonly string[];
  /** The first operand that directly follows the value of an option. */
  readonly wordAfterValue?: WordAfterValue;
  /** Requested help text: `main` (`--help`), `all` (`--help-all`) or the key of a group (`--help-GROUP`). */
  readonly help?: string;
}

/** An error in the command line. The tool ends with exit code `usage`. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** Infers the types of the options, which determine the types of their values in `CommandLine`. */
export const defineCommand = <const Options extends OptionDefinitions>(
  definition: CommandDefinition<Options>,
): CommandDefinition<Options> => definition;

type Value = boolean | number | string | string[] | undefined;

/** Parses the arguments after the name of the tool. Throws `UsageError`. */
export function parseCommandLine<Options extends OptionDefinitions>(
  command: CommandDefinition<Options>,
  args: readonly string[],
): CommandLine<Options> {
  return new CommandLineParser(command, args).parse();
}

/** Option names by their spelling on the command line. */
type Spellings = Readonly<Record<'long' | 'short', ReadonlyMap<string, string>>>;

/** `pacemakerd` parses many command lines of the same tool. */
const listSpellings = memoize(
  (command: Pick<CommandDefinition<OptionDefinitions>, 'options' | 'script'>): Spellings => {
    const spellings = { long: new Map<string, string>(), short: new Map<string, string>() };
    for (const [name, { short, aliases = [] }] of Object.entries(command.options)) {
      for (const spelling of [name, ...aliases])
        spellings[spelling.length === 1 ? 'short' : 'long'].set(spelling, name);
      const isAvailable = short !== undefined && (command.script === undefined || short !== '$');
      if (isAvailable) spellings.short.set(short, name);
    }
    return spellings;
  },
);

class CommandLineParser<Options extends OptionDefinitions> {
  readonly #command: CommandDefinition<Options>;
  readonly #args: readonly string[];
  readonly #spellings: Spellings;
  readonly #values: Record<string, Value> = {};
  readonly #givenOptions: string[] = [];
  readonly #operands: string[] = [];
  /** Index of the next argument. */
  #next = 0;
  #help: string | undefined;
  #wordAfterValue: WordAfterValue | undefined;

  constructor(command: CommandDefinition<Options>, args: readonly string[]) {
    this.#command = command;
    this.#args = args;
    this.#spellings = listSpellings(command);
    for (const name in command.options) this.#values[name] = INITIAL_VALUES[this.#takes(name)]();
  }

  parse(): CommandLine<Options> {
    while (this.#next < this.#args.length) {
      const arg = this.#args[this.#next++] as string;
      if (arg === '--') {
        this.#operands.push(...this.#args.slice(this.#next));
        break;
      }
      if (arg.startsWith('--')) this.#parseLongOption(arg);
      else if (arg.startsWith('-') && arg.length > 1) this.#parseShortOptions(arg);
      else this.#addOperand(arg);
    }
    return {
      values: this.#values as OptionValues<Options>,
      givenOptions: this.#givenOptions as (keyof Options & string)[],
      operands: this.#operands,
      ...(this.#wordAfterValue === undefined ? {} : { wordAfterValue: this.#wordAfterValue }),
      ...(this.#help === undefined ? {} : { help: this.#help }),
    };
  }

  #addOperand(word: string): void {
    const option = this.#givenOptions.at(-1);
    const hasValue = option !== undefined && !['nothing', 'count'].includes(this.#takes(option));
    if (hasValue && word !== '') this.#wordAfterValue ??= { word, option };
    this.#operands.push(word);
  }

  #parseLongOption(arg: string): void {
    const equals = arg.indexOf('=');
    const spelling = equals < 0 ? arg.slice(2) : arg.slice(2, equals);
    const name = this.#spellings.long.get(spelling);
    if (name === undefined) this.#parseHelpOption(arg);
    else this.#setOption(name, equals < 0 ? undefined : arg.slice(equals + 1), `--${spelling}`);
  }

  #parseHelpOption(arg: string): void {
    const { script } = this.#command;
    const isGroup = script === undefined && arg.startsWith('--help-');
    const topic = arg === '--help' ? 'main' : isGroup ? arg.slice(7) : undefined;
    if (topic !== 'main' && topic !== 'all' && lookUp(this.#command.groups, topic ?? '') === undefined) {
      throw new UsageError(script === undefined ? `Unknown option ${arg}` : `unrecognized option '${arg}'`);
    }
    this.#help ??= topic;
  }

  #parseShortOptions(arg: string): void {
    for (let i = 1; i < arg.length; i += 1) {
      const letter = arg[i] as string;
      const name = this.#spellings.short.get(letter);
      if (name === undefined) {
        if (letter !== 'h' && letter !== '?') throw new UsageError(this.#formatUnknownLetter(letter));
        this.#help ??= 'main';
        continue;
      }
      const takes = this.#takes(name);
      if (takes === 'nothing' || takes === 'count') {
        this.#setOption(name, undefined, `-${letter}`);
        continue;
      }
      this.#setOption(name, i + 1 < arg.length ? arg.slice(i + 1) : undefined, `-${letter}`);
      return;
    }
  }

  #formatUnknownLetter(letter: string): string {
    return this.#command.script === undefined ? `Unknown option -${letter}` : `invalid option -- '${letter}'`;
  }

  #takes(name: string): OptionDefinition['takes'] {
    return this.#command.options[name]?.takes ?? 'nothing';
  }

  /** `attachedValue` is the value in the same argument, as in `--node=a` or `-Na`. */
  #setOption(name: string, attachedValue: string | undefined, spelling: string): void {
    const takes = this.#takes(name);
    const previous = this.#values[name];
    const readValue = () => attachedValue ?? this.#readNextArgument(spelling);
    this.#givenOptions.push(name);
    if (takes === 'nothing') this.#values[name] = true;
    else if (takes === 'count') this.#values[name] = (previous as number) + 1;
    else if (takes === 'values') (previous as string[]).push(readValue());
    else if (takes === 'integer') this.#values[name] = parseIntegerValue(readValue(), spelling);
    else if (takes === 'optional-value')
      this.#values[name] = attachedValue ?? this.#readOptionalValue() ?? true;
    else this.#values[name] = readValue();
  }

  #readNextArgument(spelling: string): string {
    const arg = this.#args[this.#next++];
    if (arg === undefined) throw new UsageError(`Missing argument for ${spelling}`);
    return arg;
  }

  /** The next argument, unless it looks like an option. */
  #readOptionalValue(): string | undefined {
    const arg = this.#args[this.#next];
    if (arg === undefined || arg.startsWith('-')) return undefined;
    this.#next += 1;
    return arg;
  }
}

const INITIAL_VALUES: Readonly<Record<OptionDefinition['takes'], () => Value>> = {
  nothing: () => false,
  count: () => 0,
  values: () => [],
  value: () => undefined,
  integer: () => undefined,
  'optional-value': () => undefined,
};

/** The last option on the command line that is one of `names`. */
export const findLastOption = <Name extends string>(
  givenOptions: readonly string[],
  names: readonly Name[],
): Name | undefined => givenOptions.findLast((option): option is Name => names.some(name => name === option));

function parseIntegerValue(text: string, spelling: string): number {
  const value = /^\s*[+-]?(?:\d+|0x[\da-f]+)$/i.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(value))
    throw new UsageError(`Cannot parse integer value “${text}” for ${spelling}`);
  return value;
}
