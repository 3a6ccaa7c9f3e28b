import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { refusalExitCode, refusalMessage } from '../client/refusal.ts';
import { findShadowFile } from '../client/shadow-file.ts';
import { formatInputProblem } from '../core/base/encoding.ts';
import { emptyCib } from '../core/cib/empty.ts';
import { createPatchset } from '../core/cib/patchset/create.ts';
import { ensureSection } from '../core/cib/sections.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { formatPatchsetText } from '../core/report/patchset-text.ts';
import { attribute, child, element, type XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { readXmlFile } from '../system/input-file.ts';
import { writePrivateFile } from '../system/private-file.ts';
import { definition } from './crm-shadow-definition.ts';
import { findLastOption, type OptionValues } from './shared/command-line.ts';
import { type Session, withCib } from './shared/session.ts';
import { type Invocation, main, type Report, type Tool, ToolError } from './shared/tool.ts';

type Options = typeof definition.options;

const QUERIES = ['which', 'display', 'diff', 'file', 'edit'] as const;
const COMMANDS = ['create', 'create-empty', 'commit', 'delete', 'reset', 'switch'] as const;

/** The shadow CIB of a command, with its options and its output. */
interface Shadow {
  readonly name: string;
  readonly file: string;
  readonly values: OptionValues<Options>;
  readonly report: Report;
  readonly invocation: Invocation;
}

export const tool: Tool<Options> = {
  definition,
  perform: ({ values, givenOptions, operands }, report, invocation) => {
    if (operands.length > 0) throw new ToolError('usage', `non-option ARGV-elements: ${operands.join(' ')}`);
    if (givenOptions.length === 0) throw new ToolError('usage', 'Must specify a query or command option');
    const command = findLastOption(givenOptions, [...QUERIES, ...COMMANDS]);
    if (command === undefined) throw new ToolError('no-such-object', 'No shadow instance provided');
    const isQuery = QUERIES.some(query => query === command);
    const name = isQuery ? invocation.environment.CIB_shadow : (values[command] as string);
    if (name === undefined) throw new ToolError('no-such-object', 'No active shadow configuration defined');
    const file = findShadowFile(invocation.environment, name);
    return PERFORMERS[command]({ name, file, values, report, invocation });
  },
};

const PERFORMERS: Readonly<
  Record<(typeof QUERIES | typeof COMMANDS)[number], (shadow: Shadow) => ExitCode | Promise<ExitCode>>
> = {
  which: ({ name, report }) => {
    report.line(name);
    report.xml(element('shadow', { instance: name }));
    return 'ok';
  },
  file: ({ name, file, report }) => {
    report.line(file);
    report.xml(element('shadow', { instance: name, file }));
    return 'ok';
  },
  display: shadow => {
    const text = formatXml(readShadow(shadow), { pretty: true });
    shadow.report.text(text);
    shadow.report.xml(element('shadow', { instance: shadow.name }, [element('content', {}, [], text)]));
    return 'ok';
  },
  diff: printDifference,
  edit: editShadow,
  create: createFromCluster,
  reset: createFromCluster,
  'create-empty': createEmpty,
  commit: commitShadow,
  delete: deleteShadow,
  switch: shadow => {
    requireFile(shadow);
    return activateShadow(shadow, 'To switch to the named shadow instance,');
  },
};

// The file

function requireFile({ name, file }: Shadow): void {
  if (!existsSync(file))
    throw new ToolError(
      'no-such-object',
      `Could not access shadow instance '${name}': No such file or directory`,
    );
}

function readShadow(shadow: Shadow): XmlElement {
  requireFile(shadow);
  const parsed = readXmlFile(shadow.file);
  if (parsed.ok) return parsed.root;
  throw new ToolError('no-input', formatInputProblem(shadow.file, parsed));
}

function writeShadow({ name, file, invocation }: Shadow, cib: XmlElement): void {
  try {
    if (invocation.environment.CIB_shadow_dir === undefined) mkdirSync(dirname(file), { recursive: true });
    writePrivateFile(file, formatXml(cib, { pretty: true }));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new ToolError(
      code === 'ENOENT' ? 'no-such-object' : code === 'EACCES' ? 'insufficient-privileges' : 'error',
      `Could not write the shadow instance '${name}': ${message}`,
    );
  }
}

/** Calls a function with a connection to the CIB that is used without a shadow CIB. */
function withRealCib<T>({ invocation }: Shadow, use: (session: Session) => Promise<T>): Promise<T> {
  const { CIB_shadow: _, ...environment } = invocation.environment;
  return withCib('crm_shadow', { ...invocation, environment }, use);
}

// Commands

async function createFromCluster(shadow: Shadow): Promise<ExitCode> {
  if (shadow.values.reset === undefined) requireNoFile(shadow);
  else {
    requireActive(shadow);
    if (!shadow.values.force) requireFile(shadow);
  }
  const cib = await withRealCib(shadow, session => session.queryCib());
  const isResetWithoutFile = shadow.values.reset !== undefined && !existsSync(shadow.file);
  // A file without a status is a complete configuration, too.
  writeShadow(shadow, ensureSection(cib, 'status'));
  if (!isResetWithoutFile || !shadow.values.batch) return activateShadow(shadow, CREATED);
  // Only Pacemaker 3 accepts this call, so it has that release's text.
  printInstruction(
    shadow.report,
    `A new shadow instance was created. To begin using it, enter the following into your shell:\n\texport CIB_shadow=${shadow.name}`,
  );
  return 'ok';
}

const CREATED = 'A new shadow instance was created.  To begin using it';

function createEmpty(shadow: Shadow): ExitCode {
  requireNoFile(shadow);
  const { 'validate-with': schema } = shadow.values;
  const cib = emptyCib(schema === undefined ? {} : { schema });
  shadow.report.line(`Created new ${attribute(cib, 'validate-with')} configuration`);
  writeShadow(shadow, cib);
  return activateShadow(shadow, CREATED);
}

function requireNoFile({ name, file, values }: Shadow): void {
  if (!values.force && existsSync(file))
    throw new ToolError(
      'cannot-create',
      `A shadow instance '${name}' already exists.\n${needsForce('shadow file')}`,
      {
        bare: true,
      },
    );
}

const needsForce = (endangered: string): string =>
  `To prevent accidental destruction of the ${endangered}, the --force flag is required in order to proceed.`;

function requireForce(shadow: Shadow, reason: string, endangered: string): void {
  if (shadow.values.force) return;
  throw new ToolError('usage', `${reason}.${describeMismatch(shadow)}\n${needsForce(endangered)}`, {
    bare: true,
  });
}

/** While a shadow CIB is active, the others can only be replaced with `--force`. */
function requireActive(shadow: Shadow): void {
  const mismatch = describeMismatch(shadow);
  if (mismatch !== '' && !shadow.values.force)
    throw new ToolError('usage', `${mismatch.trimStart()}\n${needsForce('cluster')}`, { bare: true });
}

function describeMismatch({ name, invocation }: Shadow): string {
  const active = invocation.environment.CIB_shadow;
  return active === name || active === undefined
    ? ''
    : `\nThe supplied shadow instance (${name}) is not the same as the active one (${active}).`;
}

async function commitShadow(shadow: Shadow): Promise<ExitCode> {
  const { name, values } = shadow;
  requireForce(shadow, 'The commit command overwrites the active cluster configuration', 'cluster');
  const cib = readShadow(shadow);
  const input = values.all ? cib : child(cib, 'configuration');
  if (input === undefined)
    throw new ToolError(
      'software',
      `Could not commit shadow instance '${name}' to the CIB: it has no configuration`,
    );
  const reply = await withRealCib(shadow, session =>
    session.request({
      kind: 'cib',
      operation: 'replace',
      ...(values.all ? {} : { section: 'configuration' }),
      input,
    }),
  );
  if (reply.ok) return remindToDeactivate(shadow);
  for (const { element, tag, message } of reply.problems ?? [])
    shadow.report.error(`${tag ?? 'element'} ${element ?? ''}: ${message}`, { bare: true });
  throw new ToolError(
    refusalExitCode(reply.refusal),
    `Could not commit shadow instance '${name}' to the CIB: ${refusalMessage(reply.refusal, ['timeout', 'not-connected', 'denied', 'invalid'].includes(reply.refusal) ? reply.message : '')}`,
  );
}

function deleteShadow(shadow: Shadow): ExitCode {
  requireForce(shadow, 'The delete command removes the specified shadow file', 'shadow file');
  rmSync(shadow.file, { force: true });
  return remindToDeactivate(shadow);
}

async function printDifference(shadow: Shadow): Promise<ExitCode> {
  requireFile(shadow);
  const active = await withRealCib(shadow, session => session.queryCib());
  const patchset = createPatchset(active, readShadow(shadow), { withAttributeOrder: true });
  const { name, report } = shadow;
  if (patchset !== undefined) report.text(formatPatchsetText(patchset));
  const content =
    patchset === undefined ? [] : [element('xml-patchset', {}, [], formatXml(patchset, { pretty: true }))];
  report.xml(element('shadow', { instance: name }, content));
  return patchset === undefined ? 'ok' : 'error';
}

function editShadow(shadow: Shadow): ExitCode {
  const { file, invocation } = shadow;
  requireFile(shadow);
  const { EDITOR: editor } = invocation.environment;
  if (editor === undefined) throw new ToolError('not-configured', 'No value for EDITOR defined');
  const [program = '', ...args] = editor.split(' ');
  const { error, status } = spawnSync(program, [...args, file], { stdio: 'inherit' });
  if (error !== undefined)
    throw new ToolError('os-file', `Could not invoke EDITOR (${editor} ${file}): ${error.message}`);
  return status === 0 ? 'ok' : 'error';
}

// The active shadow CIB

const MAX_PROMPT_LENGTH = 40;

const formatPrompt = (name: string): string => `shadow[${name.slice(0, MAX_PROMPT_LENGTH)}] # `;

/** Starts a shell that uses the shadow CIB or, with `--batch`, prints the command for the present shell. */
function activateShadow({ name, values, report, invocation }: Shadow, reason: string): ExitCode {
  const { CIB_shadow: active, PS1: prompt, SHELL: shell } = invocation.environment;
  if (active === name && prompt === formatPrompt(name)) return 'ok';
  report.line('Setting up shadow instance');
  if (values.batch || shell === undefined) {
    printInstruction(
      report,
      `${reason} paste the following into your shell:\n  CIB_shadow=${name} ; export CIB_shadow`,
    );
    return 'ok';
  }
  printInstruction(report, 'Type Ctrl-D to exit the crm_shadow shell');
  const { error } = spawnSync(shell, shell.endsWith('bash') ? ['--norc', '--noprofile'] : [], {
    stdio: 'inherit',
    env: { ...invocation.environment, CIB_shadow: name, PS1: formatPrompt(name) },
  });
  if (error !== undefined)
    throw new ToolError('os-file', `Failed to launch shell '${shell}': ${error.message}`);
  return 'ok';
}

function remindToDeactivate({ name, report, invocation }: Shadow): ExitCode {
  const { CIB_shadow: active, PS1: prompt } = invocation.environment;
  if (active !== name) return 'ok';
  printInstruction(
    report,
    prompt === formatPrompt(name)
      ? 'Now type Ctrl-D to exit the crm_shadow shell'
      : 'Please remember to unset the CIB_shadow variable by pasting the following into your shell:\n  unset CIB_shadow',
  );
  return 'ok';
}

function printInstruction(report: Report, text: string): void {
  report.line(text);
  report.xml(element('instruction', {}, [], text));
}

if (import.meta.main) void main(tool);
