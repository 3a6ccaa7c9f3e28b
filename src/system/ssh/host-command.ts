/** A command for `sh`. */
export interface HostCommand {
  /** Name or address of another host, also as `USER@HOST`. Absent for this host. */
  readonly host?: string;
  readonly script: string;
  /** The meaning of the script, as data. A real host runs the script, and the fake of the tests this operation. */
  readonly operation?: { readonly kind: string };
  /** For a person who waits, such as `start the cluster`. It must have no secret. */
  readonly purpose?: string;
  readonly input?: string | Uint8Array;
  readonly timeoutSeconds?: number;
  /** The time limit for a login that comes before the command. */
  readonly loginSeconds?: number;
  /** Whether the command uses the terminal, as an editor does. It then has no output here. */
  readonly usesTerminal?: boolean;
  /** ssh runs as this local account, and may ask for a password at the terminal. The script does not get sudo. */
  readonly passwordLogin?: { readonly account: string };
}

export type Script = Omit<HostCommand, 'host'>;

export interface HostResult {
  /** The exit status. 255 also means that the host cannot be reached. */
  readonly status: number;
  readonly output: string;
  readonly errors: string;
}

export const UNKNOWN_STATUS = 255;

/** After a timeout or a lost connection, the command may have run, may still run, or may not have begun. */
export const isUnknownResult = ({ status }: HostResult): boolean => status === UNKNOWN_STATUS;

/** Executes a command. Tests pass their own hosts. */
export type CommandRunner = (command: HostCommand) => Promise<HostResult>;

export const quoteForShell = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** For a command that a person reads: a word without special characters gets no quotes. */
export const quoteIfNeeded = (word: string): string =>
  /^[\w@:./-]+$/.test(word) ? word : quoteForShell(word);

/** The reason of a failed command, in one line. */
export function describeFailure({ status, output, errors }: HostResult): string {
  const text = errors.trim() === '' ? output.trim() : errors.trim();
  return text === '' ? `exit status ${status}` : text.split('\n').slice(-3).join('; ');
}
