/** The common part of all command-line tools: `--help`, `--version`, output formats, error messages and exit codes. */

import type { Connection } from '../../client/connection.ts';
import { refusalMessage } from '../../client/refusal.ts';
import { FAILED_REPETITION, REPETITION_VARIABLE } from '../../core/messages/repeatable.ts';
import { type ExitCode, exitMessage, exitNumber } from '../../core/model/exit-code.ts';
import { formatVersion } from '../../core/model/version.ts';
import { formatResult } from '../../core/report/result.ts';
import type { ClusterStatus, ClusterStatusInput } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { checkArgumentBytes } from '../../system/input-file.ts';
import { writeOutputFile, writePrivateFile } from '../../system/private-file.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { STANDARD_ERROR, STANDARD_OUTPUT, writeFully } from '../../system/write-fully.ts';
import {
  type CommandDefinition,
  type CommandLine,
  type OptionDefinitions,
  parseCommandLine,
  UsageError,
} from './command-line.ts';
import { formatHelp, versionElement } from './help.ts';
import { findOutputSchema } from './output-schema.ts';

/** One call of a tool: its arguments, its environment and its output streams. */
export interface Invocation {
  /** The arguments after the name of the tool. */
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Connection to the cluster, if the tool runs inside `pacemakerd`. */
  readonly connection?: Connection;
  /** The services of `pacemakerd`, if a query runs inside it. */
  readonly daemon?: DaemonServices;
  /** The end of `--timeout`, by `performance.now`: see `withDeadline`. */
  readonly deadline?: number;
  readonly writeOutput: (text: string) => void;
  readonly writeError: (text: string) => void;
  /** The width of the terminal, if the standard error is one. */
  readonly findErrorColumns?: () => number | undefined;
}

export interface DaemonServices {
  /** Reads only the operation histories that have changed since the last query. */
  readonly readStatus: (input: ClusterStatusInput) => ClusterStatus;
  /** Lets the daemon handle its other events. */
  readonly pause: () => Promise<void>;
  /** The content of the caller's `CIB_file`. */
  readonly cibFile: XmlElement | undefined;
}

/** `console` is text on a terminal that is updated when the cluster changes. */
export type OutputFormat = 'text' | 'console' | 'xml' | 'html' | 'json' | 'none';

/** Options that every tool has. */
export const COMMON_OPTIONS = {
  version: { short: '$', takes: 'nothing', help: 'Show the version and exit' },
  verbose: { short: 'V', takes: 'count', help: 'Increase the level of detail (can be repeated)' },
  'output-as': {
    takes: 'value',
    valueName: 'FORMAT',
    help: 'Output format: text (default) or xml' as string,
    group: 'output',
  },
  'output-to': {
    takes: 'value',
    valueName: 'DEST',
    help: 'File to write the output to, or "-" for standard output (default)',
    group: 'output',
  },
  'text-fancy': { takes: 'nothing', help: 'Ignored', group: 'output', hidden: true },
} as const satisfies OptionDefinitions;

export const OUTPUT_GROUP = { output: { title: 'Output Options', helpTopic: 'output help' } } as const;

/** Output of a tool in the selected format. Text is written at once, XML as one document when the tool ends. */
export class Report {
  readonly format: OutputFormat;
  readonly #environment: Invocation['environment'];
  readonly #command: string;
  readonly #writeOutput: (text: string) => void;
  readonly #writeError: (text: string) => void;
  readonly #body: XmlElement[] = [];
  readonly #errors: string[] = [];

  constructor(options: {
    readonly format: OutputFormat;
    readonly command: string;
    readonly environment: Invocation['environment'];
    readonly writeOutput: (text: string) => void;
    readonly writeError: (text: string) => void;
  }) {
    this.format = options.format;
    this.#command = options.command;
    this.#environment = options.environment;
    this.#writeOutput = options.writeOutput;
    this.#writeError = options.writeError;
  }

  /** The version of the output schema that is installed on this host, if any. */
  get hostSchema(): number | undefined {
    return findOutputSchema(this.#environment);
  }

  /** Whether the host's schema has a version's additions. Without a schema, nothing forbids them. */
  hasSchema(version: number): boolean {
    return (this.hostSchema ?? version) >= version;
  }

  /** Prints text, without adding a newline. Other formats ignore it. */
  text(text: string): void {
    if (this.format === 'text' || this.format === 'console') this.#writeOutput(text);
  }

  line(text: string): void {
    this.text(`${text}\n`);
  }

  /** Adds elements to the XML document. Other formats ignore them. */
  xml(...elements: readonly XmlElement[]): void {
    if (this.format === 'xml') this.#body.push(...elements);
  }

  /** Reports an error after the name of the tool, or without it (`bare`). XML output contains errors in the document. */
  error(message: string, { bare = false }: { readonly bare?: boolean } = {}): void {
    const text = bare ? message : `${this.#command}: ${message}`;
    if (this.format === 'xml') this.#errors.push(text);
    else this.#writeError(text.endsWith('\n') ? text : `${text}\n`);
  }

  /** Writes to standard error in every format. */
  log(text: string): void {
    this.#writeError(`${text}\n`);
  }

  /** Prints a note to standard error. Only text output has notes. */
  note(text: string): void {
    if (this.format === 'text') this.#writeError(`${text}\n`);
  }

  /** Prints text in every format. */
  raw(text: string): void {
    this.#writeOutput(text);
  }

  finish(request: string, exit: ExitCode): void {
    if (this.format !== 'xml') return;
    this.#writeOutput(
      formatResult({ request, body: this.#body, exit, errors: this.#errors, schema: this.hostSchema }),
    );
  }
}

/** Ends the tool with an error message and an exit code. */
export class ToolError extends Error {
  override readonly name = 'ToolError';
  readonly exit: ExitCode;
  readonly bare: boolean;

  constructor(exit: ExitCode, message: string, { bare = false }: { readonly bare?: boolean } = {}) {
    super(message);
    this.exit = exit;
    this.bare = bare;
  }
}

/** The error with which Pacemaker's tools report that the requested operation failed. */
export class OperationError extends ToolError {
  readonly details: readonly string[];

  constructor(exit: ExitCode, reason: string, details: readonly string[]) {
    super(exit, [`Error performing operation: ${reason}`, ...details].join('\n'));
    this.details = details;
  }
}

/** `details` are further lines, such as the errors in an invalid configuration. */
export const operationError = (
  exit: ExitCode,
  reason: string = exitMessage(exit),
  details: readonly string[] = [],
): OperationError => new OperationError(exit, reason, details);

type CommonOptions = typeof COMMON_OPTIONS;

export interface Tool<Options extends OptionDefinitions> {
  readonly definition: CommandDefinition<Options>;
  /** Supported formats. The first one is the default. */
  readonly formats?: readonly OutputFormat[];
  /** The tool refuses `--output-as` and `--output-to`. */
  readonly lacksOutputOptions?: true;
  /** The output can have passwords, so only its owner may read the file of `--output-to`. */
  readonly printsSecrets?: true;
  readonly perform: (
    commandLine: CommandLine<Options>,
    report: Report,
    invocation: Invocation,
  ) => Promise<ExitCode> | ExitCode;
}

/** Runs a tool and returns its exit code. */
export async function executeTool<Options extends CommonOptions & OptionDefinitions>(
  tool: Tool<Options>,
  invocation: Invocation,
): Promise<ExitCode> {
  const { definition, formats = ['text', 'xml', 'none'] } = tool;
  const { args, writeOutput, writeError } = invocation;
  let commandLine: CommandLine<Options>;
  try {
    commandLine = parseCommandLine(definition, args);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    writeError(`${definition.name}: ${error.message}\n`);
    return definition.script?.usageExit ?? 'usage';
  }
  if (commandLine.help !== undefined) {
    writeOutput(formatHelp(definition, commandLine.help));
    return 'ok';
  }
  const values: CommandLine<CommonOptions>['values'] = commandLine.values;
  const { 'output-as': formatName = formats[0], 'output-to': path } = values;
  if (tool.lacksOutputOptions && (values['output-as'] ?? path) !== undefined) {
    writeError(`${definition.name}: Unknown option ${path === undefined ? '--output-as' : '--output-to'}\n`);
    return 'usage';
  }
  const format = formats.find(format => format === formatName);
  if (format === undefined) {
    writeError(`${definition.name}: Error creating output format ${formatName}: Unknown output format\n`);
    return 'error';
  }
  const fileContent: string[] = [];
  const isFile = path !== undefined && path !== '-';
  const report = new Report({
    format,
    command: definition.name,
    environment: invocation.environment,
    writeOutput: isFile ? text => void fileContent.push(text) : writeOutput,
    writeError,
  });
  const exit = values.version
    ? printVersion(report)
    : await performAndReportErrors(tool, commandLine, report, invocation);
  report.finish([definition.name, ...args.map(quoteArgument)].join(' '), exit);
  // No output: a crm_mon in the background writes the file.
  if (!isFile || fileContent.length === 0) return exit;
  try {
    (tool.printsSecrets ? writePrivateFile : writeOutputFile)(path, fileContent.join(''));
    return exit;
  } catch (error) {
    writeError(`${definition.name}: ${(error as Error).message}\n`);
    return 'cannot-create';
  }
}

/** As in Pacemaker, only an empty argument and one of several words get quotes. */
const quoteArgument = (word: string): string => (word === '' || /\s/.test(word) ? quoteForShell(word) : word);

function printVersion(report: Report): ExitCode {
  report.text(formatVersion());
  report.xml(versionElement());
  return 'ok';
}

/**
 * A word after a value is probably the rest of that value, which lacks its quotes: the tool must not use a part of it.
 * Pacemaker ignores all extra words, so other ones, and those of an agent, only get a warning.
 */
function checkExtraWords<Options extends OptionDefinitions>(
  { name, operands: usage, checksOperands }: CommandDefinition<Options>,
  { operands, wordAfterValue }: CommandLine<Options>,
  { report, invocation }: { readonly report: Report; readonly invocation: Invocation },
): void {
  if (usage !== undefined || checksOperands || operands.every(word => word === '')) return;
  if (wordAfterValue !== undefined && invocation.environment.OCF_RESOURCE_INSTANCE === undefined) {
    const { word, option } = wordAfterValue;
    throw new UsageError(
      `extra word "${word}" after the value of --${option}; put a value with blanks in quotes`,
    );
  }
  report.log(`${name}: warning: extra words are ignored: ${operands.join(' ')}`);
}

async function performAndReportErrors<Options extends OptionDefinitions>(
  tool: Tool<Options>,
  commandLine: CommandLine<Options>,
  report: Report,
  invocation: Invocation,
): Promise<ExitCode> {
  const isRepetition = invocation.environment[REPETITION_VARIABLE] !== undefined;
  try {
    checkExtraWords(tool.definition, commandLine, { report, invocation });
    const exit = await tool.perform(commandLine, report, invocation);
    return isRepetition && exit !== 'ok' ? reportFailedRepetition(report) : exit;
  } catch (error) {
    if (isRepetition && error instanceof ToolError) return reportFailedRepetition(report);
    if (error instanceof UsageError) report.error(error.message);
    else if (error instanceof ToolError) report.error(error.message, { bare: error.bare });
    else throw error;
    return error instanceof ToolError ? error.exit : 'usage';
  }
}

function reportFailedRepetition(report: Report): ExitCode {
  report.error(`Error performing operation: ${refusalMessage('not-connected', FAILED_REPETITION)}`);
  return 'disconnected';
}

/** The main function of the program of a tool. */
export async function main<Options extends CommonOptions & OptionDefinitions>(
  tool: Tool<Options>,
): Promise<void> {
  const args = process.argv.slice(2);
  const problem = checkArgumentBytes(args);
  if (problem !== undefined) {
    writeFully(STANDARD_ERROR, `${tool.definition.name}: ${problem}\n`);
    process.exitCode = exitNumber('usage');
    return;
  }
  const exit = await executeTool(tool, {
    args,
    environment: process.env,
    writeOutput: text => writeFully(STANDARD_OUTPUT, text),
    writeError: text => writeFully(STANDARD_ERROR, text),
    findErrorColumns: () => (process.stderr.isTTY ? process.stderr.columns || 80 : undefined),
  });
  process.exitCode = exitNumber(exit);
}
