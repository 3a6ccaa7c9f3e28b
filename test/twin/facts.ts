/**
 * Normalises an observation to facts. Each fact belongs to an object, such as a call or an element, so that a missing object
 * is one difference. The names of objects begin with `command`, `calls`, `call`, `order`, `cib`, `xml`, `text` or `host`.
 */
import {
  attribute,
  attributePairs,
  idOf,
  walk,
  withAttribute,
  type XmlElement,
} from '../../src/core/xml/element.ts';
import { addCallFacts } from './call-facts.ts';
import type { CommandResult, Observation } from './cluster.ts';
import { parseDocument } from './configuration.ts';
import { maskText, maskValue } from './mask.ts';

/** The values of the fields of each object. */
export type Facts = Map<string, Readonly<Record<string, string>>>;

export function readFacts(observation: Observation): Facts {
  const { commands, timeouts, monitors = [], cib, statusText, statusXml, hosts } = observation;
  const facts: Facts = new Map();
  facts.set('step', { timeouts: timeouts.join(', '), monitors: monitors.join(', ') });
  for (const [index, result] of Object.entries(commands)) addCommand(facts, `command ${index}`, result);
  const root = parseDocument(cib);
  addCallFacts(facts, observation.calls, root);
  addElement(facts, 'cib ', root);
  addElement(facts, 'xml ', parseDocument(statusXml));
  facts.set('text', readStatusText(statusText));
  if (hosts !== undefined) facts.set('host', hosts);
  return facts;
}

const CLEANED = /^Cleaned up .*\n/gm;
const PROGRESS = /^(?:Waiting for \d+ repl\w+ from the controller|\.\.\. got reply.*)\n/gm;

function addCommand(facts: Facts, name: string, { status, output, errors }: CommandResult): void {
  const root = output.startsWith('<') ? parseDocument(output) : undefined;
  // A cleanup prints its nodes in the order of a hash table, and its progress in that of the replies.
  const cleaned = output.match(CLEANED)?.sort().join('');
  const text = root === undefined ? output.replace(CLEANED, '').replace(PROGRESS, '') : '(XML)';
  facts.set(name, {
    status: String(status),
    output: maskText(text),
    errors: maskText(errors),
    ...(cleaned && { cleaned }),
  });
  addElement(facts, `${name} `, root);
}

/** Elements whose children are in the order in which they were written or found. */
const UNORDERED_PARENTS =
  /^(?:status|node_state|lrm_resources?|node_history|node|resource_history|failures|bans|tickets|resource|fence_history|operations|crm_config|cluster_property_set)$/;
const KEYS = ['id', 'name', 'op_key', 'node', 'task', 'interval', 'rc', 'action', 'target'];
/** Their ids say everything. */
const CONTAINERS = /^(?:lrm|lrm_resources|transient_attributes|configuration|pacemaker-result)$/;

/** Whether a monitor began before the last other action of its resource, which has cancelled it. */
function isOutdated(record: XmlElement, siblings: readonly XmlElement[]): boolean {
  const isRecurring = (element: XmlElement) => Number.parseInt(attribute(element, 'interval') ?? '0', 10) > 0;
  const readCall = (element: XmlElement) =>
    Number(attribute(element, 'call-id') ?? attribute(element, 'call'));
  const isProbe = (element: XmlElement) =>
    /^(?:monitor|probe)$/.test(attribute(element, 'operation') ?? attribute(element, 'task') ?? '');
  return (
    isRecurring(record) &&
    /^(?:lrm_rsc_op|operation_history)$/.test(record.name) &&
    siblings.some(other => !isRecurring(other) && !isProbe(other) && readCall(other) > readCall(record))
  );
}

function nameElement(element: XmlElement): string {
  if (element.name === 'lrm_rsc_op')
    return `lrm_rsc_op[${attribute(element, 'id')} ${attribute(element, 'operation')}]`;
  const id = attribute(element, element.name === 'node_state' ? 'uname' : 'id');
  const keys =
    id !== undefined && !/^(?:node|operation|ban)$/.test(element.name)
      ? [id]
      : KEYS.map(key => attribute(element, key));
  const text = keys.filter(key => key !== undefined).join(' ');
  return text === '' ? element.name : `${element.name}[${text}]`;
}

/** `crm_mon` lists the instances of an anonymous clone in the order in which it has found them. */
function sortInstances(parent: XmlElement): readonly XmlElement[] {
  if (parent.name !== 'clone' || attribute(parent, 'unique') !== 'false') return parent.children;
  const findNode = (instance: XmlElement) =>
    [...walk(instance)].flatMap(element => (element.name === 'node' ? attribute(element, 'name') : []))[0] ??
    'stopped';
  return parent.children
    .toSorted((left, right) => findNode(left).localeCompare(findNode(right)))
    .map((child, index) =>
      child.name === 'group' ? withAttribute(child, 'id', idOf(child)?.replace(/\d+$/, `${index}`)) : child,
    );
}

function addElement(
  facts: Facts,
  parentPath: string,
  element: XmlElement | undefined,
  isStatus = false,
): void {
  if (element === undefined) return;
  const name = `${parentPath}${nameElement(element)}`;
  let path = name;
  for (let count = 2; facts.has(path); count += 1) path = `${name}#${count}`;
  const fields = Object.fromEntries(
    [...attributePairs(element)].map(([key, value]) => [key, maskValue(key, value)]),
  );
  if (element.text !== undefined) fields['(text)'] = maskText(element.text);
  const isOrdered =
    !isStatus &&
    !UNORDERED_PARENTS.test(element.name) &&
    !/^(?:cib|summary|pacemaker-result)$/.test(element.name);
  if (isOrdered && element.children.length > 1)
    fields['(order)'] = sortInstances(element).map(nameElement).join(' ');
  // An empty container is as good as none.
  const isContainer = CONTAINERS.test(element.name) || (isStatus && element.name === 'instance_attributes');
  if (!isContainer) facts.set(path, fields);
  const prefix = isContainer ? parentPath : `${path}/`.replace(/^cib cib\/$/, 'cib ');
  for (const child of sortInstances(element))
    addElement(
      facts,
      isOutdated(child, element.children) ? `${prefix}outdated ` : prefix,
      child,
      isStatus || element.name === 'status',
    );
}

/** Sections of `crm_mon` whose lines are in the order in which things happened. */
const UNORDERED_SECTIONS =
  /^(?:Operations|Migration Summary|Failed Resource Actions|Failed Fencing Actions|Fencing History)/;

/** A field for each line of the summary, for each resource in the operations, and for each other section. */
function readStatusText(text: string): Readonly<Record<string, string>> {
  const groups = new Map<string, string[]>();
  const labels: string[] = [];
  for (const line of maskText(text).split('\n')) {
    if (line.trim() === '') continue;
    const depth = (/^ */.exec(line)?.[0].length ?? 0) / 2;
    labels.length = Math.floor(depth);
    labels.push(line.replace(/^[ *]*(?:Node: )?/, '').replace(/: .*|:$|^\d+ /g, ''));
    const levels = labels[0] === 'Cluster Summary' ? 2 : labels[0] === 'Operations' ? 3 : 1;
    const key = labels.slice(0, levels).join('/');
    groups.set(key, [...(groups.get(key) ?? []), line]);
  }
  // The operations of a resource are in the order of their calls.
  for (const [key, lines] of [...groups].filter(([name]) => /^Operations\/.*\//.test(name))) {
    const last = lines.findLastIndex(line => line.includes('(CALL)') && !line.includes('interval='));
    const isOld = (line: string, index: number) => index < last && line.includes('interval=');
    groups.set(
      key,
      lines.filter((line, index) => !isOld(line, index)),
    );
    if (lines.some(isOld)) groups.set(`${key} outdated`, lines.filter(isOld));
  }
  return Object.fromEntries(
    [...groups].map(([key, lines]) => [
      key,
      (UNORDERED_SECTIONS.test(key) ? lines.sort() : lines).join('\n'),
    ]),
  );
}
