/** The changes of the configuration that a node of 0.9.0 would get wrong, and the nodes that have that release. */
import { parseProtocol } from '../cib/incarnations.ts';
import { sectionOf } from '../cib/sections.ts';
import { listUnitParameters } from '../cib/unit-parameters.ts';
import { isTimerAgent } from '../model/jobs.ts';
import { PROTOCOL_VERSION } from '../model/version.ts';
import { SITE_PARAMETER } from '../postgresql/attributes.ts';
import { attribute, child, childrenNamed, idOf, walk, type XmlElement } from '../xml/element.ts';

/** The agents of the provider `pacemaker` that 0.9.0 lacks. A node that cannot stop a resource without its agent is fenced. */
export const NEW_AGENTS: readonly string[] = ['MariaDB', 'Redis'];

export interface MisreadChange {
  readonly object: string;
  /** It follows the names of the nodes. */
  readonly mistake: string;
}

function findAgentMistake(definition: XmlElement): string | undefined {
  const [standard = '', provider, type = ''] = ['class', 'provider', 'type'].map(name =>
    attribute(definition, name),
  );
  if (isTimerAgent({ standard, type })) return `can run the job of ${type} twice`;

  const isNew = standard === 'ocf' && provider === 'pacemaker' && NEW_AGENTS.includes(type);
  return isNew ? `lacks the agent ocf:pacemaker:${type}` : undefined;
}

/** Returns the mistake for each primitive and template with a new agent or a timer, by the id. */
function mapAgentMistakes(cib: XmlElement): ReadonlyMap<string, string> {
  const resources = sectionOf(cib, 'resources');
  const mistakes = new Map<string, string>();
  if (resources === undefined) return mistakes;

  for (const resource of walk(resources)) {
    const reference = attribute(resource, 'template');
    const template = reference === undefined ? undefined : child(resources, 'template', reference);
    const mistake = findAgentMistake(template ?? resource);
    if (mistake !== undefined) mistakes.set(idOf(resource) ?? '', mistake);
  }
  return mistakes;
}

function listNewAgents(before: XmlElement, after: XmlElement): readonly MisreadChange[] {
  const formerMistakes = mapAgentMistakes(before);
  return [...mapAgentMistakes(after)]
    .filter(([id, mistake]) => formerMistakes.get(id) !== mistake)
    .map(([object, mistake]) => ({ object, mistake }));
}

const DATE_ATTRIBUTES = ['start', 'end', 'interval-origin'];
const YEAR_ALONE = /^\s*\d{4}(?:[T\s]|$)/;

/** Returns the ids of the elements whose date is only a year. A DC of 0.9.0 takes a rule with such a date for false. */
const listYearDates = (cib: XmlElement): readonly string[] =>
  [...walk(child(cib, 'configuration') ?? cib)]
    .filter(part => DATE_ATTRIBUTES.some(name => YEAR_ALONE.test(attribute(part, name) ?? '')))
    .map(part => idOf(part) ?? '');

function listNewYearDates(before: XmlElement, after: XmlElement): readonly MisreadChange[] {
  const formerIds = listYearDates(before);
  return listYearDates(after)
    .filter(id => !formerIds.includes(id))
    .map(id => ({ object: id, mistake: 'cannot read a year alone as a date' }));
}

/** 0.9.0 starts the program without its variables, and shows their values to each account. */
function listNewVariables(before: XmlElement, after: XmlElement): readonly MisreadChange[] {
  const listNames = (cib: XmlElement) =>
    listUnitParameters(cib).flatMap(({ id, variables }) => variables.map(([name]) => ({ id, name })));

  const former = new Set(listNames(before).map(({ id, name }) => `${id} ${name}`));
  return listNames(after)
    .filter(({ id, name }) => !former.has(`${id} ${name}`))
    .map(({ id, name }) => ({ object: id, mistake: `would start the unit without ${name}` }));
}

const hasSiteParameter = (resource: XmlElement): boolean =>
  attribute(resource, 'type') === 'PostgreSQL' &&
  childrenNamed(resource, 'instance_attributes').some(({ children }) =>
    children.some(pair => attribute(pair, 'name') === SITE_PARAMETER),
  );

/** Returns the ids of the databases that prefer a standby at another site. */
const listSitedDatabases = (cib: XmlElement): readonly string[] =>
  [...walk(sectionOf(cib, 'resources') ?? cib)].filter(hasSiteParameter).map(part => idOf(part) ?? '');

function listNewSiteParameters(before: XmlElement, after: XmlElement): readonly MisreadChange[] {
  const formerIds = listSitedDatabases(before);
  return listSitedDatabases(after)
    .filter(id => !formerIds.includes(id))
    .map(id => ({ object: id, mistake: `ignores the parameter ${SITE_PARAMETER}` }));
}

/** Only an addition counts: a removal takes the cause of the mistake away. */
export const listMisreadChanges = (before: XmlElement, after: XmlElement): readonly MisreadChange[] => [
  ...listNewAgents(before, after),
  ...listNewYearDates(before, after),
  ...listNewVariables(before, after),
  ...listNewSiteParameters(before, after),
];

/** A node of Pacemaker has no incarnation. */
function hasPreviousRelease(nodeState: XmlElement): boolean {
  const protocol = parseProtocol(attribute(nodeState, 'incarnation') ?? '');
  return protocol !== undefined && protocol < PROTOCOL_VERSION;
}

/** The cluster nodes that are online with 0.9.0. A remote node has no `crmd`. */
export function listPreviousNodes(cib: XmlElement): readonly string[] {
  return childrenNamed(child(cib, 'status') ?? cib, 'node_state')
    .filter(state => attribute(state, 'crmd') === 'online' && hasPreviousRelease(state))
    .flatMap(state => attribute(state, 'uname') ?? []);
}
