import { refusalExitCode } from '../client/refusal.ts';
import { applyPatchset } from '../core/cib/patchset/apply.ts';
import { createPatchset } from '../core/cib/patchset/create.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { attribute, element, type XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { type InputText, parseInputText, readInputFile, STANDARD_INPUT } from '../system/input-file.ts';
import { type CommandLine, defineCommand, findLastOption } from './shared/command-line.ts';
import {
  COMMON_OPTIONS,
  type Invocation,
  main,
  OUTPUT_GROUP,
  type Report,
  type Tool,
  ToolError,
} from './shared/tool.ts';

const definition = defineCommand({
  name: 'crm_diff',
  summary: 'crm_diff - compare two Pacemaker configurations, or apply a patchset to one',
  groups: {
    ...OUTPUT_GROUP,
    xml: { title: 'Original XML', helpTopic: 'options for the original XML' },
    operation: { title: 'Operation', helpTopic: 'operations' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    original: {
      short: 'o',
      takes: 'value',
      valueName: 'FILE',
      group: 'xml',
      help: 'File with the original XML, or "-" for standard input',
    },
    'original-string': {
      short: 'O',
      takes: 'value',
      valueName: 'XML',
      group: 'xml',
      help: 'The original XML as text',
    },
    new: {
      short: 'n',
      takes: 'value',
      valueName: 'FILE',
      group: 'operation',
      help: 'Print the patchset from the original XML to the XML in this file',
    },
    'new-string': {
      short: 'N',
      takes: 'value',
      valueName: 'XML',
      group: 'operation',
      help: 'Print the patchset from the original XML to this XML',
    },
    patch: {
      short: 'p',
      takes: 'value',
      valueName: 'FILE',
      group: 'operation',
      help: 'Apply the patchset in this file to the original XML, and print the result',
    },
    cib: {
      short: 'c',
      takes: 'nothing',
      group: 'additional',
      help: 'Treat the XML as CIBs: add a digest, ignore the order of attributes, and apply a patchset only to its source version',
    },
    stdin: {
      short: 's',
      takes: 'nothing',
      group: 'additional',
      help: 'Read the XML from standard input',
    },
    'no-version': {
      short: 'u',
      takes: 'nothing',
      group: 'additional',
      help: 'Leave the version of the CIB out of the patchset',
    },
  },
  notes: `Exit status: 0 if there is no difference, 1 if a patchset was printed.

Examples:

  cibadmin --query > old.xml                             Save the configuration
  crm_diff --original old.xml --new new.xml > patch.xml  Compare it with another one
  crm_diff --original old.xml --patch patch.xml          Apply the difference to the file
  cibadmin --patch --xml-file patch.xml                  Apply the difference to the cluster`,
});

type Options = typeof definition.options;

export const tool: Tool<Options> = {
  definition,
  printsSecrets: true,
  perform: (commandLine, report, invocation) => {
    const { values, givenOptions } = commandLine;
    if (values['no-version'] && values.cib && values.patch === undefined)
      throw new ToolError('usage', 'error: -u/--no-version incompatible with -c/--cib', { bare: true });
    const original = readXml(commandLine, invocation, 'first', ['original-string', 'original']);
    const operand = readXml(commandLine, invocation, 'second', ['new-string', 'new', 'patch']);
    if (original === undefined) throw unreadable('first');
    if (operand === undefined) throw unreadable('second');
    return givenOptions.includes('patch')
      ? printPatched(report, values, original, operand)
      : printPatchset(report, values, original, operand);
  },
};

const unreadable = (description: 'first' | 'second'): ToolError =>
  new ToolError('bad-data', `Could not parse the ${description} XML fragment`, { bare: true });

type Source = 'original-string' | 'original' | 'new-string' | 'new' | 'patch';

/** The last option counts. Standard input (`--stdin`) comes before a file, but after a text. */
function readXml(
  { values, givenOptions }: CommandLine<Options>,
  { writeError }: Invocation,
  description: 'first' | 'second',
  sources: readonly [text: Source, ...files: Source[]],
): XmlElement | undefined {
  const source = findLastOption(givenOptions, sources);
  const value = source && values[source];
  const isText = source === sources[0];
  if (values.stdin && !isText) writeError(`Input ${description} XML fragment:`);
  else if (value === undefined) return undefined;
  const path = values.stdin || value === '-' || value === undefined ? STANDARD_INPUT : value;
  const input: InputText = isText ? { ok: true, text: value ?? '' } : readInputFile(path);
  // Empty input has no line to name. Standard input is empty after the first fragment.
  if (input.ok && input.text === '') return undefined;
  const xml = input.ok ? parseInputText(input.text) : input;
  if (xml.ok) return xml.root;
  if (xml.code === undefined) writeError(`${xml.line > 0 ? `line ${xml.line}` : value}: ${xml.message}\n`);
  return undefined;
}

type Values = CommandLine<Options>['values'];

function printPatchset(report: Report, values: Values, source: XmlElement, target: XmlElement): ExitCode {
  if (source.name !== target.name) {
    report.error(`The elements ${source.name} and ${target.name} cannot be compared`);
    return 'ok';
  }
  const patchset = createPatchset(source, target, {
    withoutVersions: values['no-version'],
    withDigest: values.cib,
    withAttributeOrder: !values.cib,
  });
  if (patchset === undefined) return 'ok';
  printResult(report, 'patchset', patchset);
  return 'error';
}

function printPatched(report: Report, values: Values, original: XmlElement, patchset: XmlElement): ExitCode {
  if (values['no-version']) report.error('warning: -u/--no-version ignored with -p/--patch', { bare: true });
  if (attribute(patchset, 'format') !== '2')
    throw new ToolError(
      'software',
      'Could not apply patch: Invalid argument (the format of the patchset is not 2)',
    );
  const result = applyPatchset(original, patchset, { ignoreVersions: !values.cib });
  if ('refusal' in result)
    throw new ToolError(refusalExitCode(result.refusal), `Could not apply patch: ${result.message}`);
  printResult(report, 'updated', result);
  return 'ok';
}

/** As in Pacemaker, XML output contains the document as text. */
function printResult(report: Report, name: string, document: XmlElement): void {
  const text = formatXml(document, { pretty: true });
  report.text(text);
  report.xml(element(name, {}, [], text));
}

if (import.meta.main) void main(tool);
