import type { Problem } from '../core/cib/call.ts';
import { NEWEST_SCHEMA } from '../core/cib/schema/versions.ts';
import { translateToNewestSchema } from '../core/cib/upgrade/upgrade.ts';
import { checkSemantics } from '../core/cib/validate/semantics.ts';
import { listUnreadableValues } from '../core/cib/validate/values.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { OUTPUT_SCHEMAS } from '../core/report/schema-versions.ts';
import { schedule } from '../core/scheduler/schedule.ts';
import { attribute, child, withAttribute, type XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { hostTime } from '../system/clock.ts';
import { writePrivateFile } from '../system/private-file.ts';
import { describeSchemaProblems } from '../system/schema/libxml2-validator.ts';
import { SchemaValidator } from '../system/schema/schema-validator.ts';
import { defineCommand, type OptionValues } from './shared/command-line.ts';
import { withCib } from './shared/session.ts';
import {
  COMMON_OPTIONS,
  type Invocation,
  main,
  OUTPUT_GROUP,
  type Report,
  type Tool,
  ToolError,
} from './shared/tool.ts';
import { formatParseError, readInput } from './shared/xml-input.ts';

const definition = defineCommand({
  name: 'crm_verify',
  summary: 'Check a Pacemaker configuration for errors',
  groups: {
    ...OUTPUT_GROUP,
    data: { title: 'Data sources', helpTopic: 'data options' },
    additional: { title: 'Additional options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    'live-check': {
      short: 'L',
      takes: 'nothing',
      group: 'data',
      help: 'Check the CIB of the running cluster',
    },
    'xml-file': {
      short: 'x',
      takes: 'value',
      valueName: 'FILE',
      group: 'data',
      help: 'Check the CIB in this file',
    },
    'xml-pipe': { short: 'p', takes: 'nothing', group: 'data', help: 'Check the CIB on standard input' },
    'xml-text': { short: 'X', takes: 'value', valueName: 'XML', group: 'data', help: 'Check this XML text' },
    'save-xml': {
      short: 'S',
      takes: 'value',
      valueName: 'FILE',
      group: 'additional',
      help: 'Save the checked CIB in this file',
    },
    quiet: {
      short: 'q',
      takes: 'nothing',
      group: 'additional',
      help: 'Print no messages; only the exit code shows the result',
    },
  },
  notes:
    'Errors must be corrected before the cluster works properly. Warnings can be harmless, but should be checked.',
});

type Values = OptionValues<typeof definition.options>;

interface CheckedCib {
  readonly cib: XmlElement;
  /** The name in messages of libxml2: that of the file, or `Entity`. */
  readonly libxmlName: string;
  /** The original text, to find line numbers. The CIB of a running cluster has none. */
  readonly source?: string;
}

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: async ({ values }, report, invocation) => {
    const checked = await readCheckedCib(values, invocation);
    const path = values['save-xml'];
    if (path !== undefined) writePrivateFile(path, formatXml(checked.cib, { pretty: true }));
    return verifyCib(checked, report, values);
  },
};

async function readCheckedCib(values: Values, invocation: Invocation): Promise<CheckedCib> {
  const input = readInput(values);
  if (input === undefined) {
    if (!values['live-check']) {
      throw new ToolError('error', 'No configuration source specified.  Use --help for usage information.');
    }
    return { cib: await readLiveCib(invocation), libxmlName: 'Entity' };
  }
  const { parsed, libxmlName, text, description } = input;
  if (!parsed.ok) invocation.writeError(formatParseError(input));
  if (values['xml-file'] !== undefined && !parsed.ok) {
    throw new ToolError('error', `Couldn't parse input file: ${description}`);
  }
  if (!parsed.ok || parsed.root.name !== 'cib') {
    throw new ToolError(
      'protocol',
      'This tool can only check complete configurations (i.e. those starting with <cib>).',
    );
  }
  return { cib: parsed.root, libxmlName, source: text };
}

async function readLiveCib(invocation: Invocation): Promise<XmlElement> {
  try {
    return await withCib('crm_verify', invocation, session => session.queryCib());
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    if (invocation.environment.CIB_file) invocation.writeError(`${error.message}\n`);
    throw unavailableError();
  }
}

const unavailableError = (): ToolError =>
  new ToolError('no-input', 'CIB query failed: Input file not available');

/** Without `validate-with`, a CIB is valid if it conforms to one of these schemas. */
const DEFAULT_SCHEMAS: readonly string[] = [NEWEST_SCHEMA, 'pacemaker-2.10', 'pacemaker-1.3'];

function selectSchema(cib: XmlElement): XmlElement {
  if (attribute(cib, 'validate-with') !== undefined) return cib;
  const candidates = DEFAULT_SCHEMAS.map(schema => withAttribute(cib, 'validate-with', schema));
  const validator = new SchemaValidator();
  return candidates.find(candidate => validator.check(candidate).length === 0) ?? cib;
}

async function verifyCib(checked: CheckedCib, report: Report, values: Values): Promise<ExitCode> {
  const { verbose, quiet } = values;
  const print = (text: string): void => {
    if (!quiet) report.log(text);
  };
  // pcs shows the errors in the XML document.
  const printError = (text: string): void => {
    print(text);
    if (report.format === 'xml') report.error(text, { bare: true });
  };
  const isVerbose = verbose > 0 || report.format === 'xml';
  const problems = await findProblems(checked);
  for (const problem of problems) printError(formatProblem(problem, checked));
  // Pacemaker's clients do not open an invalid CIB file.
  if (problems.length > 0 && checked.source === undefined) throw unavailableError();
  const messages =
    problems.length > 0
      ? ['error: CIB did not pass schema validation']
      : listMessages(translateToNewestSchema(checked.cib));
  // Pacemaker accepts these values, so they do not change the exit status.
  if (verbose > 0)
    for (const message of listUnreadableValues(child(checked.cib, 'configuration') ?? checked.cib))
      print(`warning: ${message}`);
  if (messages.length === 0) return 'ok';
  const hasErrors = messages.some(message => message.startsWith('error: '));
  // Before version 3, the XML of Pacemaker does not list mere warnings.
  const isListed = hasErrors || report.hasSchema(OUTPUT_SCHEMAS['pacemaker-3.0.2']);
  if (isVerbose) for (const message of messages) (isListed ? printError : print)(message);
  const summary = hasErrors
    ? 'Errors found during check: config not valid'
    : 'Warnings found during check: config may not be valid';
  print(`crm_verify: ${summary}`);
  if (!isVerbose) print('-V may provide more details');
  return 'config';
}

async function findProblems({ cib, source }: CheckedCib): Promise<readonly Problem[]> {
  const problems = new SchemaValidator().check(selectSchema(cib));
  if (!problems.some(({ kind }) => kind === 'schema')) return problems;
  // libxml2 needs WebAssembly, which a process without executable memory lacks.
  if (!('WebAssembly' in globalThis)) return problems;
  const others = problems.filter(({ kind }) => kind !== 'schema');
  return [...(await describeSchemaProblems(cib, source)), ...others];
}

/** Formats a schema error like libxml2, because cluster shells parse this format. */
function formatProblem({ message, tag, line, kind }: Problem, { libxmlName }: CheckedCib): string {
  const location =
    line === undefined ? '' : libxmlName === 'Entity' ? `Entity: line ${line}: ` : `${libxmlName}:${line}: `;
  const errorType = kind === 'reference' ? 'validity error' : 'Relax-NG validity error';
  return `${location}element ${tag ?? 'cib'}: ${errorType} : ${message}`;
}

/** Errors and warnings about a valid CIB. Those of the scheduler need a status section. */
function listMessages(cib: XmlElement): readonly string[] {
  const messages = checkSemantics(cib).map(({ level, message }) => `${level}: ${message}`);
  if (child(cib, 'status') === undefined) return messages;
  const schedulerMessages = schedule({ cib, ...hostTime() })
    .problems.filter(message => /^(error|warning): /.test(message))
    .filter(message => !isReported(message, messages));
  return [...new Set([...messages, ...schedulerMessages])];
}

/** Whether another message is about the same constraint. */
function isReported(message: string, messages: readonly string[]): boolean {
  const [constraint] = /constraint '[^']*'/.exec(message) ?? [];
  return constraint !== undefined && messages.some(other => other.includes(constraint));
}

if (import.meta.main) void main(tool);
