import { refusalExitCode, refusalMessage } from '../client/refusal.ts';
import { type AccessStyle, formatAccess, mapAccess } from '../core/cib/access/format-access.ts';
import type { CibOperation } from '../core/cib/call.ts';
import { refuse } from '../core/cib/call.ts';
import { digestOnDisk, digestOnWire } from '../core/cib/digest.ts';
import { emptyCib } from '../core/cib/empty.ts';
import { performCall, selectMatches } from '../core/cib/perform-call.ts';
import { isSectionName } from '../core/cib/sections.ts';
import type { CibRequest, ClientReply } from '../core/messages/client.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { FEATURE_SET, formatBuildInfo } from '../core/model/version.ts';
import { attribute, element, type XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { formatElementPath } from '../core/xml/select.ts';
import { systemTime } from '../system/clock.ts';
import { lookUpUser } from '../system/local-accounts.ts';
import { defineCommand, findLastOption, type OptionValues } from './shared/command-line.ts';
import { ConnectionError, formatProblem, type Session, withCib, withDeadline } from './shared/session.ts';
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
import { resolveAttributes } from './shared/xpath-attributes.ts';

function commandOption(short: string, help: string) {
  return { short, takes: 'nothing', group: 'commands', help } as const;
}

const definition = defineCommand({
  name: 'cibadmin',
  checksOperands: true,
  summary: 'cibadmin - query and edit the Pacemaker configuration',
  groups: {
    ...OUTPUT_GROUP,
    commands: { title: 'Commands', helpTopic: 'command help' },
    data: { title: 'Data', helpTopic: 'data help' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    features: {
      short: '!',
      takes: 'nothing',
      help: 'Show the version and the supported features, and exit',
      hidden: true,
    },
    upgrade: commandOption('u', 'Convert the configuration to the newest schema version (requires --force)'),
    query: commandOption('Q', 'Print the CIB, or the part selected by --scope or --xpath'),
    erase: commandOption('E', 'Erase the contents of the entire CIB (requires --force)'),
    bump: commandOption('B', 'Increase the epoch of the CIB by 1'),
    create: commandOption('C', 'Create an element; fails if it already exists'),
    modify: commandOption(
      'M',
      'Merge the input into an existing element; fails if it does not exist (see --allow-create)',
    ),
    patch: commandOption('P', 'Apply the patchset in the input'),
    replace: commandOption('R', 'Replace the element with the same name and id'),
    delete: commandOption('D', 'Delete the first element that has the name and all attributes of the input'),
    'delete-all': commandOption('d', 'Delete all elements that match --xpath (requires --force)'),
    empty: {
      short: 'a',
      takes: 'optional-value',
      valueName: 'SCHEMA',
      group: 'commands',
      help: 'Print an empty CIB, for this schema version if given',
    },
    'md5-sum': commandOption('5', 'Print the digest of the input, as used for CIB files on disk'),
    'md5-sum-versioned': commandOption(
      '6',
      'Print the digest of the input, as used for patchsets between nodes',
    ),
    'xml-text': {
      short: 'X',
      takes: 'value',
      valueName: 'XML',
      group: 'data',
      help: 'Use this XML text as input',
    },
    'xml-file': {
      short: 'x',
      takes: 'value',
      valueName: 'FILE',
      group: 'data',
      help: 'Use this file as input',
    },
    'xml-pipe': { short: 'p', takes: 'nothing', group: 'data', help: 'Use standard input as input' },
    scope: {
      short: 'o',
      takes: 'value',
      valueName: 'SECTION',
      group: 'additional',
      help: 'Use only this section of the CIB: configuration, nodes, resources, constraints, crm_config, rsc_defaults, op_defaults, acls, fencing-topology, tags, alerts, status',
    },
    xpath: {
      short: 'A',
      takes: 'value',
      valueName: 'XPATH',
      group: 'additional',
      help: 'Use only the elements that match this XPath expression',
    },
    'node-path': {
      short: 'e',
      takes: 'nothing',
      group: 'additional',
      help: 'Print the XPath of each matching element instead of its contents (with -Q and --xpath)',
    },
    'no-children': {
      short: 'n',
      takes: 'nothing',
      group: 'additional',
      help: 'Omit the children of the printed elements',
    },
    'allow-create': {
      short: 'c',
      takes: 'nothing',
      group: 'additional',
      help: 'Create elements that do not exist (with --modify)',
    },
    // pcs looks for this option in the help before it adds a disk to fence_scsi.
    'update-status': {
      takes: 'nothing',
      group: 'additional',
      help: 'Accepted for pcs: --patch always applies the changes of the status, too',
    },
    force: { short: 'f', takes: 'nothing', group: 'additional', help: 'Confirm a dangerous command' },
    local: {
      short: 'l',
      takes: 'nothing',
      group: 'additional',
      help: 'Use the copy of the CIB on the local node',
    },
    timeout: {
      short: 't',
      takes: 'value',
      valueName: 'SECONDS',
      group: 'additional',
      help: 'Maximum time to wait for pacemakerd; a change that times out may still be applied',
    },
    user: {
      short: 'U',
      takes: 'value',
      valueName: 'NAME',
      group: 'additional',
      help: 'Use the permissions (ACLs) of this user; only root and hacluster can choose another user',
    },
    'show-access': {
      short: 'S',
      takes: 'optional-value',
      valueName: 'STYLE',
      group: 'additional',
      help: 'Mark what the user of --user may read and write (with -Q); STYLE is auto (default), color, text or namespace',
    },
    'sync-call': { short: 's', takes: 'nothing', help: 'Ignored', hidden: true },
    score: { takes: 'nothing', help: 'Ignored', hidden: true },
    node: { short: 'N', takes: 'value', help: 'Ignored', hidden: true },
  },
});

type Values = OptionValues<typeof definition.options>;

const COMMANDS = [
  'upgrade',
  'query',
  'erase',
  'bump',
  'create',
  'modify',
  'patch',
  'replace',
  'delete',
  'delete-all',
  'empty',
  'md5-sum',
  'md5-sum-versioned',
] as const;

const DANGEROUS_COMMANDS: ReadonlySet<string> = new Set(['upgrade', 'erase', 'delete-all']);

const COMMANDS_WITH_INPUT: ReadonlySet<string> = new Set(['create', 'modify', 'patch', 'replace', 'delete']);

export const tool: Tool<typeof definition.options> = {
  definition,
  printsSecrets: true,
  perform: ({ values, givenOptions, operands }, report, invocation) => {
    if (operands.length > 0) throw new ToolError('usage', `non-option ARGV-elements: ${operands.join(' ')}`);
    const command = findLastOption(givenOptions, COMMANDS);
    if (command === undefined && !values.features) {
      throw new ToolError('usage', 'a command is missing, such as --query; see --help');
    }
    const accessStyle = getAccessStyle(values, command);
    if (command !== undefined && DANGEROUS_COMMANDS.has(command) && !values.force) {
      throw new ToolError(
        'unsafe',
        'The supplied command is considered dangerous.  To prevent accidental destruction of the cluster, the --force flag is required in order to proceed.',
        { bare: true },
      );
    }
    if (values.features) {
      report.text(formatBuildInfo());
      return 'ok';
    }
    switch (command) {
      case undefined:
        return 'usage';
      case 'empty':
        return printEmpty(report, values.empty);
      case 'md5-sum':
      case 'md5-sum-versioned':
        return printDigest(report, values, command);
      default: {
        // A slow program before the pipe must not use up the time.
        const request = values.timeout === undefined ? undefined : createRequest(values, command);
        return withCib('cibadmin', withDeadline(selectUser(invocation, values), values.timeout), session =>
          accessStyle === undefined
            ? performRequest(session, report, values, request ?? createRequest(values, command))
            : printAccess(session, report, values, accessStyle),
        ).catch(addInitMessage);
      }
    }
  },
};

/** Scripts search for this message of Pacemaker. */
function addInitMessage(error: unknown): never {
  if (!(error instanceof ConnectionError)) throw error;
  const message = `${error.message}\nInit failed, could not perform requested operations`;
  throw new ToolError(error.exit, message, { bare: true });
}

function getAccessStyle(
  { 'show-access': style, user }: Values,
  command: (typeof COMMANDS)[number] | undefined,
): AccessStyle | undefined {
  if (style === undefined) return undefined;
  const name = style === true || style === 'auto' ? 'auto' : ACCESS_STYLES.find(name => name === style);
  if (name === undefined) throw new ToolError('usage', `Unrecognized value for --show-access: "${style}"`);
  if (command !== 'query') throw new ToolError('usage', '--show-access requires --query');
  if (user === undefined) {
    throw new ToolError('usage', 'The supplied command requires -U user specified.', { bare: true });
  }
  return name === 'auto' ? (process.stdout.isTTY === true ? 'color' : 'text') : name;
}

/** Schemas before 2.0 have another syntax of ACLs. */
const hasAclTargets = (cib: XmlElement): boolean =>
  !/^pacemaker-[01]\./.test(attribute(cib, 'validate-with') ?? '');

const ACCESS_STYLES: readonly AccessStyle[] = ['color', 'text', 'namespace'];

/** The ACLs of the user in `--user` apply. To see the access of another user, the whole CIB must be readable. */
const selectUser = (invocation: Invocation, { user, 'show-access': style }: Values): Invocation =>
  user === undefined || style !== undefined
    ? invocation
    : { ...invocation, environment: { ...invocation.environment, CIB_user: user } };

async function printAccess(
  session: Session,
  report: Report,
  values: Values,
  style: AccessStyle,
): Promise<ExitCode> {
  const { user: name, groups } = lookUpUser(values.user ?? '');
  const user = { name, groups };
  const cib = await session.queryCib();
  const accessByElement = hasAclTargets(cib) ? mapAccess(cib, user, systemTime()) : undefined;
  if (accessByElement === undefined) {
    const [reason, hint] = hasAclTargets(cib)
      ? ['Already in requested state', 'The ACLs do not restrict this user.']
      : [refusalMessage('schema'), 'Upgrade the configuration first: cibadmin --upgrade --force'];
    const message = `Could not evaluate access per request (${user.name}, error: ${reason})\n${hint}`;
    throw new ToolError('config', message, { bare: true });
  }
  const selection = performCall(cib, createRequest(values, 'query'), { validate: () => [] });
  if (!selection.ok) return printRefusal(report, selection);
  const text = formatAccess(selection.output ?? cib, accessByElement, { style, user });
  report.text(text);
  report.xml(element('output', {}, [], text));
  return 'ok';
}

function printEmpty(report: Report, schema: string | true | undefined): ExitCode {
  const cib = emptyCib({ epoch: 1, ...(typeof schema === 'string' ? { schema } : {}) });
  return printDocument(report, cib);
}

/** The first output schema that describes `cibadmin`. It has the document as a text. */
const SCHEMA_WITH_CIBADMIN = 41;

function printDocument(report: Report, document: XmlElement): ExitCode {
  const text = formatXml(document, { pretty: true });
  report.text(text);
  if (report.format !== 'xml') return 'ok';
  report.xml((report.hostSchema ?? 0) < SCHEMA_WITH_CIBADMIN ? document : element('output', {}, [], text));
  return 'ok';
}

function printDigest(report: Report, values: Values, type: 'md5-sum' | 'md5-sum-versioned'): ExitCode {
  const input = readElement(values);
  if (input === undefined) {
    throw new ToolError('usage', 'Please supply XML to process with -X, -x or -p', { bare: true });
  }
  const digest = type === 'md5-sum' ? digestOnDisk(input) : digestOnWire(input);
  report.note(type === 'md5-sum' ? 'Digest: ' : `Versioned (${FEATURE_SET}) digest: `);
  report.line(digest);
  report.xml(element('md5-sum', { digest }));
  return 'ok';
}

function readElement(values: Values): XmlElement | undefined {
  const input = readInput(values);
  if (input === undefined) return undefined;
  if (input.parsed.ok) return input.parsed.root;
  throw new ToolError('config', `${formatParseError(input)}Couldn't parse input from ${input.description}.`, {
    bare: true,
  });
}

async function performRequest(
  session: Session,
  report: Report,
  values: Values,
  given: CibRequest,
): Promise<ExitCode> {
  const { xpath } = values;
  if (given.operation === 'query' && values['node-path'] && xpath !== undefined) {
    return printPaths(report, await session.queryCib(), xpath);
  }
  const request = await resolveAttributes(session, given);
  if (request === undefined) return 'ok';
  const reply = await session.request(request);
  if (!reply.ok) return printRefusal(report, reply);
  if (reply.output !== undefined) printDocument(report, reply.output);
  return 'ok';
}

function createRequest(values: Values, operation: CibOperation): CibRequest {
  const { xpath, force, local } = values;
  const input = COMMANDS_WITH_INPUT.has(operation) ? readElement(values) : undefined;
  const scope = getScope(values, operation);
  return {
    kind: 'cib',
    operation,
    ...(xpath === undefined ? (scope === undefined ? {} : { section: scope }) : { xpath }),
    ...(input === undefined ? {} : { input }),
    ...(values['no-children'] ? { noChildren: true } : {}),
    ...(values['allow-create'] ? { allowCreate: true } : {}),
    ...(force ? { force } : {}),
    ...(local ? { local } : {}),
  };
}

/** Like Pacemaker, a query of an unknown section prints the whole CIB. A change must not affect another section. */
function getScope({ scope }: Values, operation: CibOperation): string | undefined {
  if (scope === undefined || scope === 'cib' || isSectionName(scope)) return scope;
  if (operation === 'query') return undefined;
  throw new ToolError('usage', `Invalid value "${scope}" for -o/--scope`);
}

function printRefusal(report: Report, reply: Extract<ClientReply, { readonly ok: false }>): ExitCode {
  report.error(`Call failed: ${reply.message}`, { bare: true });
  for (const problem of reply.problems ?? []) report.error(formatProblem(problem), { bare: true });
  if (reply.output !== undefined) printDocument(report, reply.output);
  return refusalExitCode(reply.refusal);
}

function printPaths(report: Report, cib: XmlElement, xpath: string): ExitCode {
  const matches = selectMatches(cib, xpath);
  if ('refusal' in matches) return printRefusal(report, matches);
  if (matches.length === 0) return printRefusal(report, refuse('no-such-object'));
  const paths = matches.map(({ path }) => formatElementPath(cib, path));
  const results = paths.map(id => element('xpath-query-path', { id }));
  if (report.format === 'xml') return printDocument(report, element('xpath-query', {}, results));
  for (const path of paths) report.line(path);
  return 'ok';
}

if (import.meta.main) void main(tool);
