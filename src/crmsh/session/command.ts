import type { Session } from './session.ts';

/** A command with its operands, as words and as text. */
export interface InputLine {
  /** The first word is the complete name of the command. */
  readonly words: readonly string[];
  readonly text: string;
}

export interface Command {
  /** The operands, in the notation of manual pages. */
  readonly usage: string;
  /** One line for the list of commands. */
  readonly summary: string;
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
