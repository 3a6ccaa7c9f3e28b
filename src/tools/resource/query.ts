/** The commands of `crm_resource` that print the status or the configuration of resources. */

import type { ExitCode } from '../../core/model/exit-code.ts';
import { formatOutline, formatSections, type Outline, section } from '../../core/report/outline.ts';
import { resourceLine } from '../../core/report/status/resource-line.ts';
import { getActiveNodes, isActive } from '../../core/report/status/resource-properties.ts';
import { resourceOutline } from '../../core/report/status/resource-tree.ts';
import { resourceElement } from '../../core/report/status/resource-xml.ts';
import { PLAIN_VIEW } from '../../core/report/status/view.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { attribute, element, idOf, walk, withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { operationError } from '../shared/tool.ts';
import { type CommandContext, getConfiguredId, getPrimitives, getSelectedResource } from './context.ts';

/** A `list` element of Pacemaker's output schema. */
const listElement = (name: string, items: readonly string[], item?: string): XmlElement =>
  element(
    'list',
    { name, count: items.length },
    items.map(text => element('item', { name: item }, [], text)),
  );

export function printResources({ report, status }: CommandContext): ExitCode {
  const outlines = status.resources.flatMap(resource =>
    resourceOutline(status, resource, { ...PLAIN_VIEW, inactive: true, withoutNodes: true }),
  );
  report.text(
    formatSections([section('Full List of Resources', outlines.length === 0 ? ['No resources'] : outlines)]),
  );
  report.xml(
    element(
      'resources',
      {},
      status.resources.map(resource => resourceElement(resource)),
    ),
  );
  if (outlines.length === 0) throw operationError('no-such-object');
  return 'ok';
}

export function printResourceIds({ report, status }: CommandContext): ExitCode {
  const ids = status.resources.flatMap(getPrimitives).map(({ id }) => id);
  if (ids.length === 0) {
    report.error('NO resources configured\n', { bare: true });
    throw operationError('no-such-object');
  }
  for (const id of ids) report.line(id);
  report.xml(listElement('resource names', ids, 'resource'));
  return 'ok';
}

export function printActiveNodes(context: CommandContext): ExitCode {
  const { report, values } = context;
  const id = values.resource ?? '';
  const instances = findInstances(context, getSelectedResource(context));
  const promotedNodes = new Set(
    instances
      .flatMap(getPrimitives)
      .filter(({ role }) => role === 'Promoted')
      .flatMap(({ activeOn }) => activeOn),
  );
  const nodes = [...new Set(instances.flatMap(getActiveNodes))].toSorted((left, right) =>
    left.name < right.name ? -1 : 1,
  );
  for (const node of nodes) {
    const role = promotedNodes.has(node) ? ' Promoted' : '';
    report.line(values.quiet ? node.name : `resource ${id} is running on: ${node.name}${role}`);
  }
  if (nodes.length === 0 && !values.quiet) report.note(`resource ${id} is NOT running`);
  report.xml(
    element(
      'nodes',
      { resource: id },
      nodes.map(node => element('node', promotedNodes.has(node) ? { state: 'promoted' } : {}, [], node.name)),
    ),
  );
  return 'ok';
}

/** All instances of an anonymous clone if the selected id is that of its primitive or group; else the resource itself. */
function findInstances(
  { values, status }: CommandContext,
  resource: ResourceStatus,
): readonly ResourceStatus[] {
  const { parent } = resource;
  if (parent?.kind !== 'clone' || status.resourceById.has(values.resource ?? '')) return [resource];
  return parent.children;
}

/** Prints the XML of the resource: as stored in the CIB (`raw`), or with its template expanded. */
export function printConfiguration(context: CommandContext, { raw }: { readonly raw: boolean }): ExitCode {
  const { report, status, cib } = context;
  const resource = getSelectedResource(context);
  const id = getConfiguredId(resource);
  const storedXml = raw ? [...walk(cib)].find(element => idOf(element) === id) : undefined;
  // The instances of a clone are marked with their number.
  const instance = attribute(resource.xml, 'clone');
  const xml = storedXml === undefined ? resource.xml : withAttribute(storedXml, 'clone', instance);
  const text = formatXml(xml, { pretty: true });
  if (resource.kind === 'primitive') report.line(resourceLine(status, resource, { pending: true }));
  else for (const part of resourceOutline(status, resource, PLAIN_VIEW)) report.text(formatParts(part));
  report.text(`Resource XML:\n${text}`);
  const isShown = (part: ResourceStatus) => part.parent?.kind !== 'group' || isActive(part, 'any');
  const view = { pending: true, isShown };
  report.xml(element('resource_config', {}, [resourceElement(resource, view), element('xml', {}, [], text)]));
  return 'ok';
}

/** The parts of a group, clone or bundle, without its heading. */
const formatParts = (outline: Outline): string =>
  typeof outline === 'string' ? outline : outline.items.map(item => formatOutline(item)).join('');

export function printParameter(context: CommandContext): ExitCode {
  const { report, values } = context;
  const resource = getSelectedResource(context);
  const name = values['get-parameter'] ?? '';
  const value = findParameter(resource, name, context);
  if (value === undefined) {
    report.error(`Attribute '${name}' not found for '${resource.id}'`, { bare: true });
    return 'ok';
  }
  report.line(value);
  report.xml(element('list', { name: 'attributes', count: 1 }, [element('item', { name }, [], value)]));
  return 'ok';
}

function findParameter(
  resource: ResourceStatus,
  name: string,
  { values, status }: CommandContext,
): string | undefined {
  if (values.element) return attribute(resource.xml, name);
  if (values.meta) return resource.meta.get(name);
  if (values.utilization) return resource.utilization.get(name);
  return readParameters(status, resource, resource.activeOn[0]).get(name);
}
