import { refusalExitCode, refusalMessage } from '../client/refusal.ts';
import { type Pattern, parsePattern } from '../core/base/pattern.ts';
import { lookUp } from '../core/base/table.ts';
import type { ClientReply } from '../core/messages/client.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { nodeName } from '../core/model/names.ts';
import { OUTPUT_SCHEMAS } from '../core/report/schema-versions.ts';
import { element, type XmlElement } from '../core/xml/element.ts';
import {
  type AttributeLocation,
  createNvpairUpdate,
  findNode,
  findNvpairs,
  getDefaultSetId,
  getSectionName,
  hasLocation,
  type Nvpair,
  type Scope,
} from './shared/attribute-location.ts';
import { defineCommand, findLastOption, type OptionValues } from './shared/command-line.ts';
import { listOptionsDefinition, printOptionList } from './shared/print-option-list.ts';
import { type Session, withCib } from './shared/session.ts';
import {
  COMMON_OPTIONS,
  type Invocation,
  main,
  OUTPUT_GROUP,
  operationError,
  type Report,
  type Tool,
  ToolError,
} from './shared/tool.ts';

const definition = defineCommand({
  name: 'crm_attribute',
  summary: 'crm_attribute - query and change cluster options and node attributes',
  groups: {
    ...OUTPUT_GROUP,
    selections: { title: 'Selecting attributes', helpTopic: 'selecting options' },
    command: { title: 'Commands', helpTopic: 'command options' },
    additional: { title: 'Additional options', helpTopic: 'additional options' },
  },
  notes: `Examples:

  Put a node in standby mode, print its standby mode, end it:
    crm_attribute --node node1 --name standby --update on
    crm_attribute --node node1 --name standby --query
    crm_attribute --node node1 --name standby --delete

  Change a cluster option:
    crm_attribute --type crm_config --name cluster-delay --update 60s`,
  options: {
    ...COMMON_OPTIONS,
    'list-options': { ...listOptionsDefinition(['cluster']), short: 'L', group: 'command' },
    all: {
      short: 'a',
      takes: 'nothing',
      group: 'command',
      help: 'With --list-options: also advanced and deprecated options',
    },
    quiet: { short: 'q', takes: 'nothing', help: 'Print only the value', aliases: ['Q'] },
    id: {
      short: 'i',
      takes: 'value',
      valueName: 'XML_ID',
      group: 'selections',
      help: '(Advanced) Use the attribute with this XML id',
      aliases: ['attr-id'],
    },
    name: {
      short: 'n',
      takes: 'value',
      valueName: 'NAME',
      group: 'selections',
      help: 'Name of the attribute or cluster option; a query without a name prints all of them',
      aliases: ['attr-name'],
    },
    pattern: {
      short: 'P',
      takes: 'value',
      valueName: 'PATTERN',
      group: 'selections',
      help: 'Use all attributes whose names match this regular expression (with -G; with -v or -D only for attributes of nodes, and with -l or -t)',
    },
    promotion: {
      short: 'p',
      takes: 'optional-value',
      valueName: 'RESOURCE',
      group: 'selections',
      help: 'Use the promotion score of this resource (default: the resource in OCF_RESOURCE_INSTANCE), with the default lifetime reboot',
    },
    'set-name': {
      short: 's',
      takes: 'value',
      valueName: 'NAME',
      group: 'selections',
      help: '(Advanced) Use the attribute in the set with this XML id',
    },
    delete: {
      short: 'D',
      takes: 'nothing',
      group: 'command',
      help: 'Delete the attribute or cluster option',
      aliases: ['delete-attr'],
    },
    query: {
      short: 'G',
      takes: 'nothing',
      group: 'command',
      help: 'Print the value',
      aliases: ['get-value'],
    },
    update: {
      short: 'v',
      takes: 'value',
      valueName: 'VALUE',
      group: 'command',
      help: 'Set the value',
      aliases: ['attr-value'],
    },
    default: {
      short: 'd',
      takes: 'value',
      valueName: 'VALUE',
      group: 'additional',
      help: '(Advanced) Value to print if the attribute does not exist (with -G)',
    },
    lifetime: {
      short: 'l',
      takes: 'value',
      valueName: 'LIFETIME',
      group: 'additional',
      help: 'Lifetime of a node attribute: reboot (until the node leaves the cluster) or forever',
    },
    node: {
      short: 'N',
      takes: 'value',
      valueName: 'NODE',
      group: 'additional',
      help: 'Use an attribute of this node instead of a cluster option',
      aliases: ['U', 'uname', 'node-uname'],
    },
    type: {
      short: 't',
      takes: 'value',
      valueName: 'SECTION',
      group: 'additional',
      help: 'Section of the CIB: crm_config, nodes, status, rsc_defaults, op_defaults or tickets',
    },
    utilization: {
      short: 'z',
      takes: 'nothing',
      group: 'additional',
      help: 'Use a utilization attribute of the node',
    },
    wait: {
      short: 'W',
      takes: 'value',
      valueName: 'UNTIL',
      group: 'additional',
      help: 'Ignored: the tool always waits until all nodes have the new value',
    },
    score: { takes: 'nothing', hidden: true, help: 'Ignored: values such as name++ are always supported' },
    'inhibit-policy-engine': { short: '!', takes: 'nothing', hidden: true, help: 'Ignored' },
  },
});

type Values = OptionValues<typeof definition.options>;

const SCOPES: Readonly<Record<string, Scope>> = {
  crm_config: 'crm_config',
  nodes: 'nodes',
  forever: 'nodes',
  status: 'status',
  reboot: 'status',
  rsc_defaults: 'rsc_defaults',
  op_defaults: 'op_defaults',
  tickets: 'tickets',
};

/** The selected attributes, and the connection and output of the tool. */
interface CommandContext {
  readonly session: Session;
  readonly report: Report;
  readonly values: Values;
  readonly cib: XmlElement;
  readonly name: string | undefined;
  readonly location: AttributeLocation;
}

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: ({ values, givenOptions }, report, invocation) => {
    const { 'list-options': listName, all } = values;
    if (listName !== undefined) return printOptionList(report, listName, { names: ['cluster'], all });
    const isPromotionScore = findLastOption(givenOptions, ['name', 'promotion']) === 'promotion';
    const getName = () =>
      isPromotionScore ? getPromotionName(values, invocation) : getAttributeName(values);
    // A usage error comes first. Only an empty --promotion is none before Pacemaker 3, which then reports a missing cluster.
    if (values.promotion !== '' || report.hasSchema(OUTPUT_SCHEMAS['pacemaker-3.0.2'])) getName();
    const scope = getScope(values);
    return withCib('crm_attribute', invocation, async session => {
      const cib = await session.queryCib();
      const location = await getLocation({ session, cib, scope, values }, invocation);
      const context = { session, report, values, cib, name: getName(), location };
      if (values.delete) return deleteAttributes(context);
      if (values.update !== undefined) return updateAttributes(context);
      return printAttributes(context);
    });
  },
};

/** The name of the promotion score of the resource that `--promotion` names, or for which an agent calls the tool. */
function getPromotionName({ promotion }: Values, { environment }: Invocation): string {
  const resource =
    typeof promotion === 'string' && promotion !== '' ? promotion : environment.OCF_RESOURCE_INSTANCE;
  if (resource) return `master-${resource}`;
  throw new ToolError(
    'usage',
    '-p/--promotion must be called from an OCF resource agent or with a resource ID specified',
  );
}

/** The name of the selected attribute. There is none if `--pattern` or `--id` selects it. */
function getAttributeName(values: Values): string | undefined {
  const { pattern, name, update } = values;
  const isChange = update !== undefined || values.delete;
  // A pattern changes permanent attributes only if an option names their section.
  const scopes = (values.lifetime ?? values.type) === undefined ? ['status'] : ['status', 'nodes'];
  if (pattern !== undefined && isChange && !scopes.includes(getScope(values))) {
    throw new ToolError(
      'usage',
      'Error: pattern can only be used with query, or with till-reboot update or delete',
    );
  }
  if (isChange && name === undefined && pattern === undefined) {
    if (values.delete) {
      throw new ToolError('usage', 'Error: must specify attribute name or pattern to delete');
    }
    if (values.id === undefined) throw operationError('software', 'Invalid argument (--name is missing)');
  }
  return pattern === undefined ? name : undefined;
}

function getScope({ lifetime, type, promotion, node }: Values): Scope {
  const scopeName = lifetime ?? type ?? (promotion === undefined ? undefined : 'status');
  if (scopeName === undefined) return node === undefined ? 'crm_config' : 'nodes';
  const scope = lookUp(SCOPES, scopeName);
  if (scope === undefined) throw operationError('protocol', 'No message of desired type');
  return scope;
}

async function getLocation(
  {
    session,
    cib,
    scope,
    values,
  }: Pick<CommandContext, 'session' | 'cib' | 'values'> & { readonly scope: Scope },
  invocation: Invocation,
): Promise<AttributeLocation> {
  if (scope !== 'nodes' && scope !== 'status') return { scope };
  const name = await session.findAttributeNode(values.node, invocation);
  const node = findNode(cib, name);
  if (node === undefined) throw new ToolError('no-such-object', `Could not map name=${name} to a UUID`);
  return { scope, node, utilization: values.utilization };
}

function parseNamePattern(source: string): Pattern {
  const pattern = parsePattern(source);
  if (pattern === undefined) throw new ToolError('usage', `'${source}' is not a valid regular expression`);
  return pattern;
}

function findSelectedNvpairs({ cib, name, location, values }: CommandContext): readonly Nvpair[] {
  const pattern = values.pattern === undefined ? undefined : parseNamePattern(values.pattern);
  const { id, 'set-name': setId } = values;
  return findNvpairs(cib, location).filter(
    pair =>
      (name === undefined || pair.name === name) &&
      (pattern === undefined || pattern.test(pair.name)) &&
      (id === undefined || pair.id === id) &&
      (setId === undefined || pair.setId === setId),
  );
}

function printAttributes(context: CommandContext): ExitCode {
  const { report, values, location, name = '' } = context;
  const pairs = findSelectedNvpairs(context);
  const { default: defaultValue, node: host } = values;
  const isDefault = pairs.length === 0 && defaultValue !== undefined;
  const attributes = isDefault ? [{ name, value: defaultValue }] : pairs;
  if (attributes.length === 0) throw operationError('no-such-object', 'No such device or address');
  const { scope } = location;
  for (const { name, value } of attributes) {
    report.line(values.quiet ? value : `scope=${scope}  name=${name} value=${value}`);
    report.xml(
      element('attribute', { name, value, ...(isDefault && host !== undefined ? { host } : {}), scope }),
    );
  }
  return 'ok';
}

async function updateAttributes(context: CommandContext): Promise<ExitCode> {
  const { session, values } = context;
  if (usesAttributeManager(context)) {
    const value = values.update ?? '';
    await session.requestOutput({
      kind: 'attribute',
      operation: 'update',
      value,
      ...getManagerSelection(context),
    });
    return 'ok';
  }
  const pairs = findSelectedNvpairs(context);
  if (values.pattern === undefined) await saveNvpair(context, getOnlyPair(context, pairs));
  else for (const pair of pairs) await saveNvpair(context, pair);
  return 'ok';
}

/** Sets the value of an existing pair, or creates a new one. */
async function saveNvpair(context: CommandContext, pair: Nvpair | undefined): Promise<void> {
  const { session, report, cib, location, values, name } = context;
  const value = values.update ?? '';
  const setId = values['set-name'] ?? pair?.setId;
  const id = values.id ?? pair?.id;
  const input = createNvpairUpdate(location, { name: name ?? pair?.name ?? '', value, setId, id });
  const section = getSectionName(location);
  // A change must not create the node_state of a node that has never joined.
  const reply: ClientReply = hasLocation(cib, location)
    ? await session.request({ kind: 'cib', operation: 'modify', section, input, allowCreate: true })
    : { ok: false, refusal: 'no-such-object', message: '' };
  if (reply.ok) return;
  const reason = refusalMessage(reply.refusal, reply.message);
  const details = `section=${location.scope}, set=${setId ?? getDefaultSetId(location)}`;
  report.error(`Error setting ${name}=${value} (${details}): ${reason}`, { bare: true });
  throw operationError(refusalExitCode(reply.refusal), reason);
}

async function deleteAttributes(context: CommandContext): Promise<ExitCode> {
  const { session, report, location, values } = context;
  if (usesAttributeManager(context)) {
    await session.requestOutput({
      kind: 'attribute',
      operation: 'delete',
      ...getManagerSelection(context),
    });
    return 'ok';
  }
  const { scope } = location;
  const pairs = findSelectedNvpairs(context);
  if (values.pattern === undefined) getOnlyPair(context, pairs);
  const type = scope === 'crm_config' || scope === 'tickets' ? 'option' : 'attribute';
  for (const { id, name } of pairs) {
    await session.changeCib({ operation: 'delete', xpath: `//nvpair[@id='${id}']` });
    // Pacemaker prints only an id that it had to look up.
    report.line(`Deleted ${scope} ${type}: id=${values.id === undefined ? id : '(null)'} name=${name}`);
  }
  return 'ok';
}

/** Whether the attribute manager stores the attribute: it manages all transient attributes of a running cluster. */
const usesAttributeManager = ({ session, location }: CommandContext): boolean =>
  location.scope === 'status' && session.target === 'cluster';

/** The part of a request to the attribute manager that selects the attributes. */
function getManagerSelection({ name, location, values }: CommandContext) {
  const { pattern, 'set-name': set } = values;
  return {
    ...(name === undefined ? {} : { name }),
    ...(pattern === undefined ? {} : { pattern }),
    ...(set === undefined ? {} : { set }),
    ...(location.utilization === true ? { utilization: true } : {}),
    ...(location.node === undefined ? {} : { node: nodeName(location.node.name) }),
  };
}

/** Ends the tool with an error if there are several pairs. */
function getOnlyPair({ report, name }: CommandContext, pairs: readonly Nvpair[]): Nvpair | undefined {
  if (pairs.length <= 1) return pairs[0];
  report.line(`Multiple attributes match name=${name}`);
  for (const { value, id } of pairs) report.line(`  Value: ${value} \t(id=${id})`);
  throw new ToolError(
    'multiple-matches',
    "Please choose from one of the matches below and supply the 'id' with --attr-id",
  );
}

if (import.meta.main) void main(tool);
