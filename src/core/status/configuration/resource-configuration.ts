import { memoize } from '../../base/memoize.ts';
import { equalsIgnoringCase } from '../../base/text.ts';
import { type Duration, milliseconds } from '../../base/time.ts';
import { resolveReference } from '../../cib/id-index.ts';
import { isRemoteAgent } from '../../cib/remote-nodes.ts';
import { isTrue, parseBoolean } from '../../model/boolean.ts';
import { parseIntervalOrZero } from '../../model/interval.ts';
import { compareRoles, parseRole, type Role } from '../../model/role.ts';
import { INFINITY, parseScore } from '../../model/score.ts';
import { isUnique } from '../../model/unique-clone.ts';
import { formatAgentKey } from '../../operation-history/node-history.ts';
import { attribute, child, type XmlElement } from '../../xml/element.ts';
import type { AgentName, ConfiguredOperation } from '../cluster-status.ts';
import { type Draft, getTopResource, type ResourceConfiguration, type ResourceDraft } from '../draft.ts';
import { Flags } from '../resource-flags.ts';
import { readAttributeSets, readParameters } from './attribute-sets.ts';

/** Returns the outermost resource above a new resource; `undefined` if the new resource is at the top itself. */
const getTopOfParent = (parent: ResourceDraft | undefined): ResourceDraft | undefined =>
  parent === undefined || parent.kind === 'bundle' ? undefined : getTopResource(parent);

/** Reads the configuration of a resource from its element, into which its template has been merged. */
export function readResourceConfiguration(
  draft: Draft,
  xml: XmlElement,
  parent: ResourceDraft | undefined,
): ResourceConfiguration {
  const agent = readAgentName(xml);
  const meta = readMeta(draft, xml, parent, agent);
  const flags = new Flags();
  readManagement(draft, flags, meta);
  readTypeFlags(draft, xml, parent, { flags, meta });
  readRequires(draft, xml, { flags, meta });
  const reconnectInterval =
    flags.remoteConnection && !meta.has('container') ? readReconnectInterval(draft, xml, parent) : undefined;
  const threshold = parseScore(meta.get('migration-threshold') ?? 'INFINITY');
  return {
    agent,
    agentKey: formatAgentKey(xml),
    operations: readConfiguredOperations(draft, xml),
    utilization: readUtilization(draft, xml),
    meta,
    flags,
    targetRole: parseTargetRole(meta.get('target-role'), (getTopOfParent(parent)?.flags ?? flags).promotable),
    priority: parseScore(meta.get('priority') ?? '0') ?? 0,
    stickiness: parseScore(meta.get('resource-stickiness') ?? '0') ?? 0,
    migrationThreshold: threshold === undefined || threshold < 0 ? INFINITY : threshold,
    multipleActive: parseMultipleActive(meta.get('multiple-active')?.toLowerCase()),
    failureTimeout: reconnectInterval ?? parseTime(meta.get('failure-timeout')),
    reconnectInterval: reconnectInterval ?? milliseconds(0),
  };
}

function readAgentName(xml: XmlElement): AgentName | undefined {
  const standard = attribute(xml, 'class');
  const type = attribute(xml, 'type');
  if (standard === undefined || type === undefined) return undefined;
  const provider = attribute(xml, 'provider');
  return provider === undefined ? { standard, type } : { standard, provider, type };
}

const NO_OPERATIONS: readonly ConfiguredOperation[] = [];

function readConfiguredOperations(draft: Draft, xml: XmlElement): readonly ConfiguredOperation[] {
  const operations = child(xml, 'operations');
  if (operations === undefined) return NO_OPERATIONS;
  return readOperations(resolveReference(operations, draft.rules.ids));
}

const readOperations = memoize((operations: XmlElement): readonly ConfiguredOperation[] =>
  operations.children.filter(child => child.name === 'op').map(readOperation),
);

const readOperation = (element: XmlElement): ConfiguredOperation => ({
  xml: element,
  name: attribute(element, 'name') ?? '',
  interval: milliseconds(parseIntervalOrZero(attribute(element, 'interval'))),
  enabled: parseBoolean(attribute(element, 'enabled')) !== false,
});

const NO_UTILIZATION: ReadonlyMap<string, string> = new Map();

function readUtilization({ rules }: Draft, xml: XmlElement): ReadonlyMap<string, string> {
  if (child(xml, 'utilization') === undefined) return NO_UTILIZATION;
  const utilization = new Map<string, string>();
  readAttributeSets(rules, xml, 'utilization', utilization);
  return utilization;
}

/**
 * Reads the meta-attributes of a resource. Attributes of the element come first, then its sets, the sets of its parents,
 * resource defaults, and other meta-attributes of the parent, such as the options of a clone.
 */
function readMeta(
  draft: Draft,
  xml: XmlElement,
  parent: ResourceDraft | undefined,
  agent: AgentName | undefined,
): ReadonlyMap<string, string> {
  const meta = new Map<string, string>();
  const { attributes } = xml;
  for (let i = 0; i < attributes.length; i += 2) {
    const name = attributes[i] as string;
    if (name !== 'clone') meta.set(name, attributes[i + 1] as string);
  }
  const subject = { agent };
  readAttributeSets(draft.rules, xml, 'meta_attributes', meta, subject);
  if (parent !== undefined) {
    const inherited = new Map<string, string>();
    for (let current: ResourceDraft | undefined = parent; current !== undefined; current = current.parent) {
      readAttributeSets(draft.rules, current.xml, 'meta_attributes', inherited, subject);
    }
    inherit(meta, inherited);
  }
  readAttributeSets(draft.rules, draft.resourceDefaults, 'meta_attributes', meta, subject);
  if (parent !== undefined) inherit(meta, parent.meta);
  return meta;
}

function inherit(
  meta: Map<string, string>,
  inherited: Iterable<readonly [name: string, value: string]>,
): void {
  for (const [name, value] of inherited) {
    if (!meta.has(name) && !equalsIgnoringCase(value, '#default')) meta.set(name, value);
  }
}

type Meta = ReadonlyMap<string, string>;

function readManagement({ options }: Draft, flags: Flags, meta: Meta): void {
  flags.managed = !options.maintenanceMode;
  const managed = meta.get('is-managed');
  if (managed !== undefined && !equalsIgnoringCase(managed, 'default')) flags.managed = isTrue(managed);
  if (isTrue(meta.get('maintenance')) || options.maintenanceMode) {
    flags.managed = false;
    flags.maintenance = true;
  }
}

interface ReadContext {
  readonly flags: Flags;
  readonly meta: Meta;
}

function readTypeFlags(
  draft: Draft,
  xml: XmlElement,
  parent: ResourceDraft | undefined,
  { flags, meta }: ReadContext,
): void {
  const critical = meta.get('critical');
  flags.critical = critical === undefined || isTrue(critical);
  flags.notify = isTrue(meta.get('notify'));
  flags.remoteConnection = isRemoteAgent(xml);
  flags.bundled = parent !== undefined && (parent.kind === 'bundle' || parent.flags.bundled);
  const migrate = meta.get('allow-migrate');
  const isRemote = flags.remoteConnection && !meta.has('container');
  flags.migratable = migrate === undefined ? isRemote : isTrue(migrate);
  if ((getTopOfParent(parent)?.kind ?? xml.name) === 'clone') {
    flags.unique = isUnique(meta);
    flags.promotable = isTrue(meta.get('promotable'));
  } else {
    flags.unique = true;
  }
  if (equalsIgnoringCase(attribute(xml, 'class'), 'stonith')) {
    draft.options.haveFencing = true;
    flags.fenceDevice = true;
  }
}

/** Reads the condition for a start (`requires`): quorum, the fencing of lost nodes, or also the unfencing of its node. */
function readRequires({ options }: Draft, xml: XmlElement, { flags, meta }: ReadContext): void {
  const requirement =
    parseRequirement(meta.get('requires')?.toLowerCase()) ?? getDefaultRequirement(options, xml, flags);
  // A fence device unfences its node itself, so it cannot wait for that.
  const cannotUnfence = requirement === 'unfencing' && (flags.fenceDevice || !options.fencingEnabled);
  flags.needsQuorum = requirement === 'quorum' || cannotUnfence;
  flags.needsFencing = !cannotUnfence && (requirement === 'fencing' || requirement === 'unfencing');
  flags.needsUnfencing = !cannotUnfence && requirement === 'unfencing';
}

type Requirement = 'nothing' | 'quorum' | 'fencing' | 'unfencing';

const parseRequirement = (text: string | undefined): Requirement | undefined =>
  text === 'nothing' || text === 'quorum' || text === 'fencing' || text === 'unfencing' ? text : undefined;

function getDefaultRequirement(options: Draft['options'], xml: XmlElement, flags: Flags): Requirement {
  if (flags.fenceDevice || (flags.remoteConnection && xml.name === 'primitive')) return 'quorum';
  if (options.unfencing) return 'unfencing';
  if (options.fencingEnabled) return 'fencing';
  return options.noQuorumPolicy === 'ignore' ? 'nothing' : 'quorum';
}

const parseMultipleActive = (text: string | undefined): ResourceConfiguration['multipleActive'] =>
  text === 'stop_only' || text === 'block' || text === 'stop_unexpected' ? text : 'stop_start';

function readReconnectInterval(
  draft: Draft,
  xml: XmlElement,
  parent: ResourceDraft | undefined,
): Duration | undefined {
  const text = readParameters(draft, { xml, parent }, undefined).get('reconnect_interval');
  return text === undefined ? undefined : parseTime(text);
}

const parseTime = (text: string | undefined): Duration => milliseconds(parseIntervalOrZero(text));

function parseTargetRole(text: string | undefined, promotable: boolean): Role | undefined {
  if (text === undefined || equalsIgnoringCase(text, 'Started') || equalsIgnoringCase(text, 'default'))
    return undefined;
  const role = parseRole(text);
  if (role === undefined || role === 'Unknown') return undefined;
  if (compareRoles(role, 'Started') <= 0) return role;
  return promotable && role === 'Unpromoted' ? role : undefined;
}
