import type { Session } from './session.ts';

/** A command with its operands, as words and as text. */
export interface InputLine {
  /** The first word is the complete name of the command. */
  readonly words: readonly string[];
  readonly text: string;
}

/**
 * The state in which a command leaves the service or the node that it names. `test/services` checks it for each recipe.
 *
 * - `up`, `off`, `idle`: the service serves; none of its parts runs; it serves no client
 * - `there`, `vacated`: it serves on the named node; it serves, and no part is on that node
 * - `same`, `hands-off`: no part is started or stopped; nor does the cluster react to a crash
 * - `restarted`, `clean`, `gone`: its program has restarted; it serves, and has no failure; the configuration has none of its objects
 * - `scaled`: it has another number of copies, and no remaining copy was restarted
 * - `on-hosts`: the command acts on the hosts themselves, and has tests of its own
 * - `none`: the command reads, or sets a value of exactly the named object
 */
export type Effect =
  | 'up'
  | 'off'
  | 'idle'
  | 'there'
  | 'vacated'
  | 'same'
  | 'hands-off'
  | 'restarted'
  | 'clean'
  | 'gone'
  | 'scaled'
  | 'on-hosts'
  | 'none';

export interface Command {
  /** The operands, in the notation of manual pages. */
  readonly usage: string;
  /** One line for the list of commands. */
  readonly summary: string;
  /** Required in the levels `resource`, `service`, `node` and `maintenance` if the command takes a resource or a node. */
  readonly effect?: Effect;
  /**
   * The command may run with `--plan`: its only effect is a change of the CIB, or it has none. A command that runs an agent,
   * writes a file or needs a daemon has no plan.
   */
  readonly hasPlan: boolean;
  /** The command can get in the way of an unfinished procedure, so the shell warns of one first. */
  readonly disturbsProcedures: boolean;
  /**
   * The command needs the running cluster or its hosts for its plan, so it gets `--plan` as an operand and prints the plan
   * itself. An abbreviation that also fits another command means that one.
   */
  readonly isProcedure?: boolean;
  /** An abbreviation that also fits another command means that one, as it did before this command existed. */
  readonly yieldsAbbreviations?: boolean;
  /** With one of these as its first operand, the command also prints its plan itself. */
  readonly operandsWithOwnPlan?: readonly string[];
  /** More paragraphs for `help COMMAND`. */
  readonly help?: string;
  /** Words that `usage` does not show, such as those that only crmsh needs. Any other extra word is an error. */
  readonly otherWords?: readonly string[];
  /** The command refuses extra words itself, because `usage` does not show their number. */
  readonly checksOperands?: boolean;
  readonly aliases?: readonly string[];
  /** Returns whether the command succeeded. After a failure it has already printed the error. */
  readonly run: (session: Session, line: InputLine) => boolean | Promise<boolean>;
  /** Lists the words that can follow the given ones. The first word is the name of the command. */
  readonly complete?: (
    session: Session,
    words: readonly string[],
  ) => readonly string[] | Promise<readonly string[]>;
}

export interface Level {
  readonly name: string;
  readonly commands: Readonly<Record<string, Command>>;
  /** Called when the shell leaves the level. Returns whether this succeeded. */
  readonly leave?: (session: Session) => Promise<boolean>;
}
