/** A command for `sh`. */
export interface HostCommand {
  /** Name or address of another host. Absent for this host. */
  readonly host?: string;
  readonly script: string;
  readonly input?: string | Uint8Array;
  readonly timeoutSeconds?: number;
  /** Whether the command uses the terminal, as an editor does. It then has no output here. */
  readonly usesTerminal?: boolean;
  /** Whether ssh may ask for a password at the terminal. */
  readonly allowsPassword?: boolean;
}

export interface HostResult {
  /** The exit status. 255 also means that the host cannot be reached. */
  readonly status: number;
  readonly output: string;
  readonly errors: string;
}

/** Executes a command. Tests pass their own hosts. */
export type CommandRunner = (command: HostCommand) => Promise<HostResult>;

export const quoteForShell = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** The reason of a failed command, in one line. */
export function describeFailure({ status, output, errors }: HostResult): string {
  const text = errors.trim() === '' ? output.trim() : errors.trim();
  return text === '' ? `exit status ${status}` : text.split('\n').slice(-3).join('; ');
}
