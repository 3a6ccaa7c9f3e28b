/** `--constraints` and `--stack`: the location and colocation constraints of a resource. */
import { sectionOf } from '../../core/cib/sections.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { formatScore } from '../../core/model/score.ts';
import { OUTPUT_SCHEMAS } from '../../core/report/schema-versions.ts';
import {
  findLocationScores,
  type LocationScore,
  lastConstraintFirst,
} from '../../core/report/simulation/location-scores.ts';
import { attribute, childrenNamed, element, idOf, type XmlElement } from '../../core/xml/element.ts';
import { type CommandContext, getConfiguredId, getRootResource, getSelectedResource } from './context.ts';

interface Search {
  readonly context: CommandContext;
  readonly locations: readonly LocationScore[];
  readonly colocations: readonly XmlElement[];
  readonly recursive: boolean;
  /** The printed constraints, for XML output. */
  readonly elements: XmlElement[];
}

export function printConstraints(
  context: CommandContext,
  { recursive }: { readonly recursive: boolean },
): ExitCode {
  const resource = getSelectedResource(context);
  const id = getConfiguredId(context.values.force ? resource : getRootResource(resource));
  const section = sectionOf(context.cib, 'constraints');
  const search: Search = {
    context,
    locations: findLocationScores(context.status),
    colocations: section === undefined ? [] : childrenNamed(section, 'rsc_colocation'),
    recursive,
    elements: [],
  };
  printLocations(search, id, 0);
  for (const dependents of [true, false]) {
    printColocations(search, id, { depth: 0, dependents, visited: new Set([id]) });
  }
  context.report.xml(element('constraints', {}, search.elements));
  return 'ok';
}

const formatBullet = (depth: number): string => (depth === 0 ? '' : `${'  '.repeat(depth)}* `);

function printLocations({ context, locations, elements }: Search, id: string, depth: number): void {
  const { report } = context;
  const scores = locations.filter(({ resource }) => resource === id);
  if (scores.length > 0) report.line(`${formatBullet(depth)}Locations:`);
  for (const location of lastConstraintFirst(scores)) {
    const score = formatScore(location.score);
    const node = location.node.name;
    report.line(`${formatBullet(depth + 1)}Node ${node} (score=${score}, id=${location.id}, rsc=${id})`);
    elements.push(element('rsc_location', { node, rsc: id, id: location.id, score }));
  }
}

interface ColocationOptions {
  readonly depth: number;
  /** Print the resources that depend on this one, instead of those that it depends on. */
  readonly dependents: boolean;
  readonly visited: Set<string>;
}

function printColocations(
  search: Search,
  id: string,
  { depth, dependents, visited }: ColocationOptions,
): void {
  const { context, recursive } = search;
  const [ownAttribute, otherAttribute] = dependents ? ['with-rsc', 'rsc'] : ['rsc', 'with-rsc'];
  const getOtherId = (colocation: XmlElement): string => attribute(colocation, otherAttribute) ?? '';
  const colocations = search.colocations
    .filter(colocation => attribute(colocation, ownAttribute) === id)
    .toSorted((left, right) => (getOtherId(left) < getOtherId(right) ? -1 : 1));
  if (colocations.length === 0) return;
  const heading = dependents ? `Resources colocated with ${id}:` : `Resources ${id} is colocated with:`;
  context.report.line(`${formatBullet(depth)}${heading}`);
  for (const colocation of colocations) {
    const otherId = getOtherId(colocation);
    const isLoop = visited.has(otherId);
    const details = isLoop ? `id=${idOf(colocation)} - loop` : formatColocation(colocation, dependents);
    context.report.line(`${formatBullet(depth + 1)}${otherId} (${details})`);
    search.elements.push(colocationElement(colocation, search.context));
    if (isLoop) continue;
    visited.add(otherId);
    printLocations(search, otherId, depth + 2);
    if (recursive) printColocations(search, otherId, { depth: depth + 2, dependents, visited });
  }
}

function formatColocation(colocation: XmlElement, dependents: boolean): string {
  const role = attribute(colocation, 'with-rsc-role');
  const roleText = role === undefined ? '' : `, ${dependents ? 'needs' : 'with'} role=${role}`;
  return `score=${attribute(colocation, 'score') ?? '0'}${roleText}, id=${idOf(colocation)}`;
}

const ATTRIBUTE_NAMES = [
  'id',
  'rsc',
  'with-rsc',
  'score',
  'node-attribute',
  'rsc-role',
  'with-rsc-role',
] as const;

function colocationElement(colocation: XmlElement, { report }: CommandContext): XmlElement {
  const hasDefault = report.hasSchema(OUTPUT_SCHEMAS['pacemaker-3.0.2']);
  const read = (name: string) =>
    attribute(colocation, name) ?? (hasDefault && name === 'node-attribute' ? '#uname' : undefined);
  return element('rsc_colocation', Object.fromEntries(ATTRIBUTE_NAMES.map(name => [name, read(name)])));
}
