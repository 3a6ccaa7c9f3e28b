/**
 * The one model of a unit: its properties on D-Bus, as in org.freedesktop.systemd1(5). systemd has already merged the drop-ins, replaced
 * the specifiers and split the commands. The executor gets the values from its own connection, and all others from `busctl`.
 */
import { parseEnvironmentFile, type Variables } from './environment-file.ts';

export type CommandSetting = `Exec${'Condition' | 'StartPre' | 'Start' | 'StartPost' | 'Stop' | 'StopPost'}`;

export interface UnitCommand {
  readonly setting: CommandSetting;
  readonly program: string;
  /** The first one is the name of the program. The others can contain a password. */
  readonly words: readonly string[];
  /** Its prefixes, such as `ignore-failure` for `-` and `privileged` for `+`. */
  readonly flags: readonly string[];
  /** The end of its last run. `pid` is 0 if there was none. */
  readonly end: Readonly<Record<'pid' | 'code' | 'status', number>>;
}

/** The prefixes are a list since systemd 243; the older property has only that of `-`. Four times follow, and then the last process. */
type CommandRow = readonly [string, readonly string[], readonly string[] | boolean, ...(readonly unknown[])];

export interface UnitCondition {
  /** Such as `ConditionPathExists`. */
  readonly type: string;
  /** `|`: another condition can stand in for it. */
  readonly isAlternative: boolean;
  readonly isNegated: boolean;
  readonly parameter: string;
}

/** A property that the kind of unit or the release of systemd lacks is empty. */
export class UnitProperties {
  readonly #values: ReadonlyMap<string, unknown>;

  constructor(values: Iterable<readonly [name: string, value: unknown]>) {
    this.#values = new Map(values);
  }

  /** Returns a property as text, also a number. */
  getText(name: string): string {
    return String(this.#values.get(name) ?? '');
  }

  /** Whether it is true, or a text or a list that is not empty. */
  has(name: string): boolean {
    return this.#values.get(name) !== false && this.getText(name) !== '';
  }

  list<Entry = string>(name: string): readonly Entry[] {
    return (this.#values.get(name) ?? []) as readonly Entry[];
  }

  listCommands(...settings: readonly CommandSetting[]): readonly UnitCommand[] {
    return settings.flatMap(setting => {
      const rows = this.list<CommandRow>(this.#values.has(`${setting}Ex`) ? `${setting}Ex` : setting);
      return rows.map(([program, words, prefixes, ...run]) => {
        const [pid = 0, code = 0, status = 0] = run.slice(4).map(Number);
        const flags = prefixes === true ? ['ignore-failure'] : prefixes || [];
        return { setting, program, words, flags, end: { pid, code, status } };
      });
    });
  }

  /** The conditions and the assertions of the unit. */
  listConditions(): readonly UnitCondition[] {
    return ['Conditions', 'Asserts']
      .flatMap(name => this.list<readonly [string, boolean, boolean, string]>(name))
      .map(([type, isAlternative, isNegated, parameter]) => ({ type, isAlternative, isNegated, parameter }));
  }

  /** A path can have wildcards. */
  listEnvironmentFiles(): readonly { readonly path: string; readonly isOptional: boolean }[] {
    return this.list<readonly [string, boolean]>('EnvironmentFiles').map(([path, isOptional]) => ({
      path,
      isOptional,
    }));
  }

  /** `texts` are the contents of `listEnvironmentFiles`. A file overrides `Environment=` and the files before it. */
  getVariables(texts: readonly string[]): Variables {
    const direct = this.list('Environment').map(assignment => assignment.split(/=(.*)/s));
    return Object.assign(Object.fromEntries(direct), ...texts.map(parseEnvironmentFile));
  }
}

/** The arguments that a command gets: `${NAME}` is a part of a word, and `$NAME` alone is any number of words. */
export function expandArguments({ words, flags }: UnitCommand, variables: Variables): readonly string[] {
  if (flags.includes('no-env-expand')) return words.slice(1);
  const getValue = (name: string): string => (Object.hasOwn(variables, name) && variables[name]) || '';
  const split = (value: string): readonly string[] =>
    (value.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map(word => word.replace(/(["'])(.*?)\1/g, '$2'));
  return words
    .slice(1)
    .flatMap(word =>
      /^\$\w+$/.test(word)
        ? split(getValue(word.slice(1)))
        : word.replace(/\$\$|\$\{(\w+)\}/g, (_, name?: string) =>
            name === undefined ? '$' : getValue(name),
          ),
    );
}

/** The object of a unit. systemd loads the unit when a client reads it. */
export const getUnitPath = (name: string): string =>
  `/org/freedesktop/systemd1/unit/${name.replace(/^\d|[^A-Za-z0-9]/g, character => `_${character.charCodeAt(0).toString(16)}`)}`;

/** The arguments of `busctl` that print all properties of a unit. */
export const listQueryWords = (name: string): readonly string[] => [
  ...['--json=short', 'call', 'org.freedesktop.systemd1', getUnitPath(name)],
  ...['org.freedesktop.DBus.Properties', 'GetAll', 's', ''],
];

/** Reads that output. Without an answer, all properties are empty, also `Id`. */
export function parseUnitProperties(output: string): UnitProperties {
  try {
    const [variants] = JSON.parse(output).data as readonly [Record<string, { readonly data: unknown }>];
    return new UnitProperties(Object.entries(variants).map(([name, { data }]) => [name, data]));
  } catch {
    return new UnitProperties([]);
  }
}
