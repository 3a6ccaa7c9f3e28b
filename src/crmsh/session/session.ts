import type { Connection } from '../../client/connection.ts';
import { describeError, type Failure, isExpectedFailure } from '../../core/base/failure.ts';
import type { Draft } from '../../core/crm-language/draft.ts';
import { type Display, getTextStyle, type TextStyle } from '../../core/crm-language/format/style.ts';
import type { CibRequest, ClientReply, ClientRequest } from '../../core/messages/client.ts';
import { attribute, element, type XmlElement } from '../../core/xml/element.ts';
import type { hostTime } from '../../system/clock.ts';
import type { InputText } from '../../system/input-file.ts';
import type { CommandRunner } from '../../system/ssh/host-command.ts';

/** Input, output and connections of the shell. Tests pass their own. */
export interface ShellIo {
  readonly environment: Record<string, string | undefined>;
  readonly writeOutput: (text: string) => void;
  readonly writeError: (text: string) => void;
  /** Executes commands on this host and on others. */
  readonly runCommand: CommandRunner;
  /** Lets the commands of some work share their shells on the hosts. Without it, each has its own. */
  readonly withOpenShells?: <Result>(work: () => Promise<Result>) => Promise<Result>;
  readonly connect: (environment: Readonly<Record<string, string | undefined>>) => Promise<Connection>;
  /** Prints a question and returns the answer. Absent without a terminal. */
  readonly promptUser?: (question: string) => Promise<string>;
  readonly readStandardInput: () => Promise<InputText>;
  /** Whether the output is a terminal. */
  readonly isTerminal: boolean;
  /** The clock for the waits of procedures. Default: the clocks of this host. */
  readonly clock?: {
    readonly sleep: (milliseconds: number) => Promise<void>;
    readonly elapsedMs: () => number;
    readonly hostTime: typeof hostTime;
  };
}

export interface ShellOptions {
  force: boolean;
  /** Answers each question with yes. Unlike `force`, it overrides no refusal. */
  yes?: boolean;
  wait: boolean;
  display: Display;
  sortElements: boolean;
  answerNo: boolean;
  addQuotes: boolean;
  checkFrequency: 'always' | 'on-verify' | 'never';
  checkMode: 'strict' | 'relaxed';
  manageChildren: 'ask' | 'always' | 'never';
  colorScheme: string;
  /** Empty: the program that the environment names. */
  editor: string;
  pager: string;
  /** From `--may-lose` and `--may-empty`, for the admission. */
  mayLose?: readonly string[] | undefined;
  mayEmpty?: boolean | undefined;
  /** Show the effects of a command instead of changing the cluster. */
  plan?: boolean;
  /** Path of a report for the level `history`. Default: the running cluster. */
  historySource?: string;
}

/** The options of a shell without command-line options. */
export const DEFAULT_OPTIONS: ShellOptions = {
  force: false,
  wait: false,
  display: 'color',
  sortElements: true,
  answerNo: false,
  addQuotes: false,
  checkFrequency: 'always',
  checkMode: 'strict',
  manageChildren: 'always',
  colorScheme: 'yellow,normal,cyan,red,green,magenta',
  editor: '',
  pager: '',
};

/** Any request but a write to the configuration, which needs the admission: `cib/admit.ts`. */
type HarmlessRequest =
  | Exclude<ClientRequest, CibRequest>
  | (CibRequest & ({ readonly operation: 'query' } | { readonly section: 'status' }));

/** With `cannotConnect`, no daemon on this host has got the request. */
type SessionReply = ClientReply & { readonly cannotConnect?: true };

/** State that all levels of the shell share: the connection, the options and the uncommitted changes. */
export class Session {
  readonly io: ShellIo;
  readonly options: ShellOptions;
  /** The configuration with uncommitted changes. Read from the cluster when a command first needs it. */
  draft: Draft | undefined;
  /** A whole text has replaced objects of the draft, so its changes include some that no command names. */
  hasLoadedText = false;
  /** Name of the shadow CIB in use; absent for the live cluster. */
  shadow: string | undefined;
  /** The `promptUser` of `io`, or that of the line reader while the shell is interactive. */
  promptUser: ((question: string) => Promise<string>) | undefined;
  /** The session runs a single command from the command line, and commits its changes without confirmation. */
  isSingleCommand = false;
  /** The line of a file or pipe at which the current command begins. */
  inputLine: number | undefined;
  /** The name of the local node in a plan, which has no connection to a node. */
  localNode: string | undefined;
  /** The shadow CIB of which a plan has a copy. */
  plannedShadow: string | undefined;
  /** The session whose CIB this one has copied. */
  original: Session | undefined;
  /** The exit status of `crm` if its command fails. */
  failureStatus = 1;
  #connection: Promise<Connection> | undefined;

  constructor(io: ShellIo, options: ShellOptions) {
    this.io = io;
    this.options = options;
    this.promptUser = io.promptUser;
  }

  get style(): TextStyle {
    return getTextStyle(this.options, this.io.isTerminal);
  }

  get environment(): Record<string, string | undefined> {
    return this.io.environment;
  }

  /** Whether the shell works on a CIB file or a shadow CIB instead of the live cluster. */
  get usesCibFile(): boolean {
    const { CIB_file: file, CIB_shadow: shadow } = this.environment;
    return (file !== undefined && file !== '') || (shadow !== undefined && shadow !== '');
  }

  /** Whether the configuration is a file that other hosts will run. A shadow CIB belongs to the cluster of this host. */
  get editsOffline(): boolean {
    const { CIB_file: file, CIB_shadow: shadow } = this.environment;
    return this.original?.editsOffline ?? (Boolean(file) && !shadow);
  }

  write(text: string): void {
    this.io.writeOutput(text);
  }

  writeLine(text: string): void {
    this.write(`${text}\n`);
  }

  /** Prints an error. Returns false, the result of a failed command. */
  error(message: string): false {
    const location = this.inputLine === undefined ? '' : `line ${this.inputLine}: `;
    this.io.writeError(`ERROR: ${location}${message}\n`);
    return false;
  }

  /** Prints a failure, and returns any other result. */
  accept<Result>(result: Result | Failure): Result | undefined {
    if (!isExpectedFailure(result)) return result;
    for (const message of result.parts ?? [result.message]) this.error(message);
    return undefined;
  }

  warn(message: string): void {
    this.io.writeError(`WARNING: ${message}\n`);
  }

  info(message: string): void {
    this.io.writeError(`INFO: ${message}\n`);
  }

  /** Sends a request and connects first if necessary. A failed connection does not throw: the reply is a refusal. */
  request(request: HarmlessRequest, options?: { readonly mayBeLost: boolean }): Promise<SessionReply> {
    return this.requestUnjudged(request, options);
  }

  /** Can also change the configuration: for an admitted write, the hold of a procedure, and a note of an agent or a daemon. */
  async requestUnjudged(request: ClientRequest, { mayBeLost = false } = {}): Promise<SessionReply> {
    try {
      this.#connection ??= this.io.connect(this.environment);
      const reply = await (await this.#connection).request(request);
      if (reply.ok && reply.provisional !== undefined && !mayBeLost) this.warn(reply.provisional);
      return reply;
    } catch (error) {
      this.#connection = undefined;
      const message = describeError(error);
      return { ok: false, refusal: 'not-connected', message, cannotConnect: true };
    }
  }

  async close(): Promise<void> {
    const connection = this.#connection;
    this.#connection = undefined;
    if (connection !== undefined) (await connection.catch(() => undefined))?.close();
  }

  /** Validates a configuration against its schema and returns the error messages. */
  async validate(cib: XmlElement): Promise<readonly string[]> {
    const { SchemaValidator } = await import('../../system/schema/schema-validator.ts');
    const problems = new SchemaValidator().validate(cib);
    return problems.map(
      problem => (problem.element === undefined ? '' : `${problem.element}: `) + problem.message,
    );
  }

  /** Discards the draft and the connection, for a change to another CIB. */
  async reset(): Promise<void> {
    this.draft = undefined;
    await this.close();
  }

  /** Returns the current CIB. If the request fails, prints the error and returns nothing. */
  async queryCib(): Promise<XmlElement | undefined> {
    const reply = await this.request({ kind: 'cib', operation: 'query' });
    if (reply.ok) return reply.output ?? element('cib');
    this.error(reply.message);
    return undefined;
  }

  /** Name of the node that the shell is connected to. */
  async findLocalNode(): Promise<string | undefined> {
    const reply = await this.request({ kind: 'controller', operation: 'who-am-i' });
    return reply.ok && reply.output !== undefined ? attribute(reply.output, 'node') : this.localNode;
  }

  /** Asks the user a yes-or-no question. Without a terminal the answer is yes with `--yes` or `--force`, otherwise no. */
  async confirm(question: string): Promise<boolean> {
    return this.options.yes === true || this.confirmOverride(question);
  }

  /** Asks whether to go on despite an error. Only a person or `--force` decides that, and not `--yes`. */
  async confirmOverride(question: string): Promise<boolean> {
    if (this.options.force) return true;
    if (this.options.answerNo || this.promptUser === undefined) return false;
    for (;;) {
      const answer = (await this.promptUser(`${question} (y/n)? `)).trim().toLowerCase();
      if (answer === 'y' || answer === 'yes') return true;
      if (answer === 'n' || answer === 'no' || answer === '') return false;
    }
  }
}
