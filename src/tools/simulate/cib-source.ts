/** Reads the CIB for `crm_simulate` from the cluster, a file or standard input, and writes the output files. */

import { closeSync, writeFileSync } from 'node:fs';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { lookUp } from '../../core/base/table.ts';
import { finalizeChange } from '../../core/cib/finalize-change.ts';
import { isSchema } from '../../core/cib/schema/versions.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { versionOf } from '../../core/cib/version.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { attribute, child, withAttribute, withAttributes, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import {
  describeFileError,
  type InputXml,
  readXmlFile,
  STANDARD_INPUT,
  writeCibFile,
} from '../../system/input-file.ts';
import { openOutputFile, openPrivateFile } from '../../system/private-file.ts';
import { type CommandLine, findLastOption } from '../shared/command-line.ts';
import { withCib } from '../shared/session.ts';
import { type Invocation, ToolError } from '../shared/tool.ts';
import type { definition } from './definition.ts';

interface CibSource {
  readonly read: () => Promise<XmlElement>;
  /** Replaces a CIB file by the simulated CIB. Does nothing for a running cluster and for standard input. */
  readonly replace: (before: XmlElement, after: XmlElement) => Promise<void>;
  /** Whether this is the CIB of the cluster, or the file that `CIB_file` names. */
  readonly isLive: boolean;
}

const SOURCE_OPTIONS = ['live-check', 'xml-file', 'xml-pipe'] as const;
const STANDARD_OUTPUT = 1;

/** The source of the last source option. The default is standard input or, if that is a terminal, the cluster. */
export function getCibSource(
  { values, givenOptions }: CommandLine<typeof definition.options>,
  invocation: Invocation,
): CibSource {
  const path = values['xml-file'];
  switch (findLastOption(givenOptions, SOURCE_OPTIONS)) {
    case 'live-check':
      return createLiveSource(invocation);
    case 'xml-pipe':
      return STANDARD_INPUT_SOURCE;
    case 'xml-file':
      return path === undefined || path === '-' ? STANDARD_INPUT_SOURCE : createFileSource(path);
    default:
      return isStandardInputTerminal() ? createLiveSource(invocation) : STANDARD_INPUT_SOURCE;
  }
}

/** Loads `node:tty` only when needed, because that takes longer than a small simulation. */
const isStandardInputTerminal = (): boolean => process.getBuiltinModule('node:tty').isatty(STANDARD_INPUT);

const createLiveSource = (invocation: Invocation): CibSource => ({
  read: () => withCib('crm_simulate', invocation, session => session.queryCib()),
  replace: (_, input) =>
    withCib('crm_simulate', invocation, async session => {
      if (session.target === 'file') await session.changeCib({ operation: 'replace', input });
    }),
  isLive: true,
});

const STANDARD_INPUT_SOURCE: CibSource = {
  read: async () => requireCib(readXmlFile(STANDARD_INPUT), 'standard input'),
  replace: async () => {},
  isLive: false,
};

const createFileSource = (path: string): CibSource => ({
  read: async () => readCibFile(path),
  replace: async (before, after) => {
    try {
      writeCibFile(path, formatXml(updateVersion(before, after), { pretty: true }));
    } catch (error) {
      throw fileError(`Could not write ${path}`, error);
    }
  },
  isLive: false,
});

/** Sets the version of a changed CIB, as the CIB manager does. */
export function updateVersion(before: XmlElement, after: XmlElement): XmlElement {
  const outcome = finalizeChange(before, after, { validate: () => [] });
  return outcome.ok ? outcome.cib : before;
}

/**
 * Transfers the changes of a simulation to the original CIB, whose schema can be older: the status, the quorum and the
 * nodes. Pacemaker adds each new node by a change of its own, which raises the epoch.
 */
export function transferStatus(simulated: XmlElement, before: XmlElement, original: XmlElement): XmlElement {
  const simulatedStatus = child(simulated, 'status');
  const status = simulatedStatus && omitNewNodeNames(simulatedStatus, child(original, 'status'));
  const nodes = sectionOf(simulated, 'nodes');
  const newNodes = (nodes?.children.length ?? 0) - (sectionOf(before, 'nodes')?.children.length ?? 0);
  const replaceSection = (section: XmlElement | undefined, parent: XmlElement): XmlElement => ({
    ...parent,
    children: parent.children.map(child => (child.name === section?.name ? section : child)),
  });
  const withStatus = replaceSection(status, original);
  const result = {
    ...withStatus,
    children: withStatus.children.map(child =>
      child.name === 'configuration' && newNodes > 0 ? replaceSection(nodes, child) : child,
    ),
  };
  return withAttributes(result, {
    'have-quorum': attribute(simulated, 'have-quorum'),
    ...(newNodes > 1 ? { epoch: versionOf(original).epoch + newNodes - 1 } : {}),
  });
}

/** The simulation needs the name of the node in its records to sort them. Pacemaker neither adds nor changes it. */
function omitNewNodeNames(section: XmlElement, original: XmlElement | undefined): XmlElement {
  if (section === original) return section;
  const children = section.children.map(part => {
    const earlier = original === undefined ? undefined : child(original, part.name, attribute(part, 'id'));
    return omitNewNodeNames(part, earlier);
  });
  if (section.name !== 'lrm_rsc_op') return { ...section, children };
  return withAttribute(section, 'on_node', original && attribute(original, 'on_node'));
}

/** Pacemaker's warning for a CIB that turns the validation off. */
export const findSchemaWarning = (cib: XmlElement): string | undefined =>
  attribute(cib, 'validate-with') === 'none'
    ? 'Schema validation of configuration is disabled (support for validate-with set to "none" is deprecated and will be removed in a future release)'
    : undefined;

export const readCibFile = (path: string): XmlElement => requireCib(readXmlFile(path), path);

function requireCib(parsed: InputXml, sourceName: string): XmlElement {
  if (!parsed.ok && parsed.code !== undefined)
    throw new ToolError('software', `Could not read ${sourceName}: Invalid argument: ${parsed.message}`);
  if (!parsed.ok) throw new ToolError('bad-data', formatInputProblem(sourceName, parsed));
  if (parsed.root.name !== 'cib') throw new ToolError('bad-data', `${sourceName}: not a CIB`);
  const schema = attribute(parsed.root, 'validate-with') ?? 'none';
  if (schema !== 'none' && !isSchema(schema)) {
    throw new ToolError('error', `${sourceName}: unknown schema ${schema}`);
  }
  return parsed.root;
}

interface OutputOptions {
  /** A failure ends the tool with it. */
  readonly exit?: ExitCode;
  /** The text has no parameter of a resource, so other users may read the file. */
  readonly isPublic?: boolean;
}

/** Writes a file, or standard output if the path is `-`. The text can have several parts. */
export function writeOutputFile(
  path: string,
  text: string | Iterable<string>,
  { exit, isPublic = false }: OutputOptions = {},
): void {
  try {
    const file = path === '-' ? STANDARD_OUTPUT : isPublic ? openOutputFile(path) : openPrivateFile(path);
    for (const batch of typeof text === 'string' ? [text] : joinParts(text)) writeFileSync(file, batch);
    if (file !== STANDARD_OUTPUT) closeSync(file);
  } catch (error) {
    throw fileError(`Could not write ${path}`, error, exit);
  }
}

const BATCH_LENGTH = 100_000;

/** Joins short texts, so that a file is written in few steps. */
function* joinParts(parts: Iterable<string>): Generator<string> {
  let batch = '';
  for (const part of parts) {
    batch += part;
    if (batch.length < BATCH_LENGTH) continue;
    yield batch;
    batch = '';
  }
  yield batch;
}

const EXIT_CODES: Readonly<Record<string, ExitCode>> = {
  ENOENT: 'no-such-object',
  EACCES: 'insufficient-privileges',
  EIO: 'io-error',
};

/** Adds the reason of a system error to a message. The exit code is `exit` or, if absent, that of the system error. */
export function fileError(message: string, error: unknown, exit?: ExitCode): ToolError {
  const { code = '' } = error as NodeJS.ErrnoException;
  return new ToolError(exit ?? lookUp(EXIT_CODES, code) ?? 'error', `${message}: ${describeFileError(code)}`);
}
