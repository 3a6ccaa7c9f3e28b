/** `--set-parameter`, `--delete-parameter` and `--delete`: change the configuration of resources. */
import { memoize } from '../../core/base/memoize.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { parseScore } from '../../core/model/score.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import {
  attribute,
  childrenNamed,
  element,
  idOf,
  walk,
  withAttribute,
  type XmlElement,
} from '../../core/xml/element.ts';
import { formatNvpairId, type Nvpair, readSet } from '../shared/attribute-location.ts';
import { operationError, ToolError } from '../shared/tool.ts';
import { type CommandContext, getConfiguredId, getRootResource, getSelectedResource } from './context.ts';
import type { Values } from './definition.ts';

const getSetTag = ({ meta, utilization }: Values): string =>
  meta ? 'meta_attributes' : utilization ? 'utilization' : 'instance_attributes';

/** A change of a group looks up each member, also inside `pacemakerd`. A search for each would take a second in a large group. */
const groupResourcesById = memoize((cib: XmlElement) =>
  Map.groupBy(
    walk(cib).filter(({ name }) => RESOURCE_TAGS.has(name)),
    resource => idOf(resource),
  ),
);

const findResourceElement = (cib: XmlElement, id: string): XmlElement | undefined =>
  groupResourcesById(cib).get(id)?.[0];

const RESOURCE_TAGS: ReadonlySet<string> = new Set([
  'primitive',
  'group',
  'clone',
  'master',
  'bundle',
  'template',
]);

/** The pairs with this name that `--nvpair` and `--set-name` select. */
function findNvpairs(resource: XmlElement | undefined, name: string, values: Values): readonly Nvpair[] {
  if (resource === undefined) return [];
  const { nvpair: selectedId, 'set-name': selectedSetId } = values;
  return childrenNamed(resource, getSetTag(values))
    .flatMap(readSet)
    .filter(
      pair =>
        pair.name === name &&
        (selectedId === undefined || pair.id === selectedId) &&
        (selectedSetId === undefined || pair.setId === selectedSetId),
    );
}

/**
 * The resources to change, like in Pacemaker. A clone and its primitive share the attribute: it is changed in the primitive
 * if that has it, otherwise in the clone. Members of a group that have the attribute themselves are changed before the
 * group. With `--force`, only the selected resource is changed.
 */
function getAffectedResources(
  context: CommandContext,
  name: string,
  verb: 'update' | 'delete',
): readonly ResourceStatus[] {
  const { cib, values, report } = context;
  const resource = getSelectedResource(context);
  if (values.force || (verb === 'update' && getSetTag(values) === 'instance_attributes')) return [resource];
  const hasAttribute = (resource: ResourceStatus) => {
    const pairs = findNvpairs(findResourceElement(cib, getConfiguredId(resource)), name, values);
    if (pairs.length > 1) printPairs(pairs, name, context);
    return pairs.length === 1;
  };
  const { parent } = resource;
  const [child] = resource.children;
  if (parent?.kind === 'clone') {
    if (hasAttribute(resource)) return [resource];
    report.line(`Performing ${verb} of '${name}' on '${parent.id}', the parent of '${values.resource}'`);
    return [parent];
  }
  if (resource.kind === 'clone') {
    if (child?.kind !== 'primitive' || !hasAttribute(child)) return [resource];
    report.line(
      `A value for '${name}' already exists in child '${getConfiguredId(child)}', performing ${verb} on that instead of '${values.resource}'`,
    );
    return [child];
  }
  return [...resource.children.filter(hasAttribute), resource];
}

/** Lists the pairs with this name in the whole clone, group or bundle, if there are several. */
function printSimilarPairs(context: CommandContext, name: string): void {
  const { cib, values } = context;
  if (values.force || values.nvpair !== undefined) return;
  const root = findResourceElement(cib, getConfiguredId(getRootResource(getSelectedResource(context))));
  const pairs = [...(root === undefined ? [] : walk(root))].filter(
    element => element.name === 'nvpair' && attribute(element, 'name') === name,
  );
  if (pairs.length > 1) printPairs(pairs.map(readPair), name, context);
}

const readPair = (pair: XmlElement) => ({ id: idOf(pair) ?? '', value: attribute(pair, 'value') ?? '' });

function printPairs(
  pairs: readonly Pick<Nvpair, 'id' | 'value'>[],
  name: string,
  { report }: CommandContext,
): void {
  const lines = pairs.map(({ value, id }) => `  Value: ${value} \t(id=${id})`);
  report.line([`Multiple attributes match name=${name}`, ...lines, ''].join('\n'));
}

function getOnlyPair(pairs: readonly Nvpair[], name: string, context: CommandContext): Nvpair | undefined {
  if (pairs.length <= 1) return pairs[0];
  printPairs(pairs, name, context);
  throw operationError('multiple-matches');
}

const SCHEMA_WITH_SETTINGS = 37;

export async function setParameter(context: CommandContext): Promise<ExitCode> {
  const name = context.values['set-parameter'] ?? '';
  const value = context.values['parameter-value'];
  if (value === undefined) throw new ToolError('usage', 'You need to supply a value with the -v option');
  if (context.values.element) return changeElement(context, name, value);
  rejectMetaAttribute(context, name);
  printSimilarPairs(context, name);
  const changes = new Map<string, XmlElement>();
  for (const resource of getAffectedResources(context, name, 'update')) {
    await saveWithDependents(context, resource, { name, value }, changes);
  }
  if (context.report.format === 'xml' && context.report.hasSchema(SCHEMA_WITH_SETTINGS))
    context.report.xml(element('resource-settings', {}, [...changes.values()]));
  return 'ok';
}

/** Sets an XML attribute of the resource, or deletes it if there is no value. */
async function changeElement(
  context: CommandContext,
  name: string,
  value: string | undefined,
): Promise<ExitCode> {
  const { cib, session, report } = context;
  const resource = findResourceElement(cib, getConfiguredId(getSelectedResource(context)));
  if (resource === undefined) throw operationError('no-such-object');
  await session.changeCib({
    operation: 'replace',
    section: 'resources',
    input: withAttribute(resource, name, value),
  });
  report.line(
    value === undefined ? `Deleted attribute: ${name}` : `Set attribute: name=${name} value=${value}`,
  );
  return 'ok';
}

/** An instance attribute must not have the name of a meta-attribute that is already set. */
function rejectMetaAttribute(context: CommandContext, name: string): void {
  const { cib, values } = context;
  if (getSetTag(values) !== 'instance_attributes' || values.force) return;
  const root = findResourceElement(cib, getConfiguredId(getRootResource(getSelectedResource(context))));
  const pairs = [...(root === undefined ? [] : walk(root))]
    .filter(element => element.name === 'meta_attributes')
    .flatMap(readSet)
    .filter(pair => pair.name === name);
  if (pairs.length > 1) printPairs(pairs, name, context);
  const [pair] = pairs;
  if (pair === undefined || pairs.length > 1) return;
  const id = values.resource;
  context.report.note(
    `WARNING: There is already a meta attribute for '${id}' called '${name}' (id=${pair.id})\n         Delete '${pair.id}' first or use the force option to override`,
  );
  throw operationError('multiple-matches');
}

interface NewValue {
  readonly name: string;
  readonly value: string;
}

/** With `--recursive`, a meta-attribute is also set in the resources that a colocation binds to this one. */
async function saveWithDependents(
  context: CommandContext,
  resource: ResourceStatus,
  newValue: NewValue,
  changes: Map<string, XmlElement>,
): Promise<void> {
  const id = getConfiguredId(resource);
  if (changes.has(id)) return;
  changes.set(id, await saveNvpair(context, id, newValue));
  if (!context.values.recursive || !context.values.meta) return;
  for (const dependent of findDependents(context, id)) {
    await saveWithDependents(context, dependent, newValue, changes);
  }
}

function findDependents({ cib, status }: CommandContext, id: string): readonly ResourceStatus[] {
  const section = sectionOf(cib, 'constraints');
  const colocations = section === undefined ? [] : childrenNamed(section, 'rsc_colocation');
  return colocations
    .filter(constraint => attribute(constraint, 'with-rsc') === id)
    .filter(constraint => (parseScore(attribute(constraint, 'score') ?? 'INFINITY') ?? 0) > 0)
    .flatMap(constraint => status.resourceById.get(attribute(constraint, 'rsc') ?? '') ?? []);
}

/** Returns the change as the XML output shows it. */
async function saveNvpair(
  context: CommandContext,
  id: string,
  { name, value }: NewValue,
): Promise<XmlElement> {
  const { values, cib, session, report } = context;
  const resource = findResourceElement(cib, id);
  if (resource === undefined) throw operationError('no-such-object');
  const pair = getOnlyPair(findNvpairs(resource, name, values), name, context);
  const setId = pair?.setId ?? values['set-name'] ?? `${id}-${getSetTag(values)}`;
  const pairId = pair?.id ?? values.nvpair ?? formatNvpairId(setId, name);
  const input = element(resource.name, { id }, [
    element(getSetTag(values), { id: setId }, [element('nvpair', { id: pairId, name, value })]),
  ]);
  await session.changeCib({ operation: 'modify', section: 'resources', input, allowCreate: true });
  const isSetShown = pair === undefined || values['set-name'] !== undefined;
  const setText = isSetShown ? ` set=${setId}` : '';
  report.line(`Set '${id}' option: id=${pairId}${setText} name=${name} value=${value}`);
  const shownPair = element('nvpair', { id: pairId, value, name });
  return element(resource.name === 'master' ? 'clone' : resource.name, { id }, [
    element(getSetTag(values), { id: setId }, [shownPair]),
  ]);
}

export async function deleteParameter(context: CommandContext): Promise<ExitCode> {
  const { values, cib, session, report } = context;
  const name = values['delete-parameter'] ?? '';
  if (values.element) return changeElement(context, name, undefined);
  printSimilarPairs(context, name);
  const resources = values.meta
    ? getAffectedResources(context, name, 'delete')
    : [getSelectedResource(context)];
  for (const resource of resources.slice(0, 1)) {
    const id = getConfiguredId(resource);
    const pair = getOnlyPair(findNvpairs(findResourceElement(cib, id), name, values), name, context);
    if (pair === undefined) continue;
    await session.changeCib({ operation: 'delete', xpath: `//nvpair[@id='${pair.id}']` });
    report.line(`Deleted '${id}' option: id=${pair.id} name=${name}`);
  }
  return 'ok';
}

/** Deletes the resource if its type is that of `--resource-type`. */
export async function deleteResource(context: CommandContext): Promise<ExitCode> {
  const { values, session } = context;
  const tag = values['resource-type'];
  if (values.resource === undefined) throw new ToolError('usage', 'Must supply a resource id with -r');
  if (tag === undefined) {
    throw new ToolError(
      'no-such-object',
      'You need to specify a resource type with -t\nError performing operation: No such object',
    );
  }
  const input = element(tag, { id: values.resource });
  await session.changeCib({ operation: 'delete', section: 'resources', input });
  return 'ok';
}
