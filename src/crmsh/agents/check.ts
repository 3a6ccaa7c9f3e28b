/** Compares primitives with the metadata of their agents on this host. */

import { findSimilarName } from '../../core/base/similar-name.ts';
import type { Finding } from '../../core/crm-language/check-references.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import { findOption } from '../../core/model/options/registry.ts';
import { attribute, child, element, type XmlElement } from '../../core/xml/element.ts';
import { findDenial, isAgentInstalled, listAgentTypes } from '../../tools/shared/installed-agents.ts';
import type { Session } from '../shell/session.ts';
import { formatAgent, getName, listAgentNames, listMetadata, readMetadata } from './installed.ts';
import { getTimeout, listPrimitives, type Primitive } from './primitives.ts';

type Problem = Omit<Finding, 'object'>;

const createError = (message: string): Problem => ({ severity: 'error', message });
const createWarning = (message: string): Problem => ({ severity: 'warning', message });

/** Checks all primitives and prints the findings. Returns whether there are no errors. */
export const checkAllAgents = async (session: Session, cib: XmlElement): Promise<boolean> =>
  session.options.checkFrequency === 'never' || reportFindings(session, listPrimitives(cib), 'error');

/** Checks new and changed primitives and prints the findings, at most with this severity. Returns whether there are no errors. */
export async function checkChangedAgents(
  session: Session,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
  severity: Finding['severity'],
): Promise<boolean> {
  if (session.options.checkFrequency !== 'always') return true;
  return reportFindings(session, compareCibs(before, after).primitives, severity);
}

/** The draft of a change, and its new and changed primitives. */
function compareCibs(
  before: XmlElement,
  after: XmlElement,
): { readonly change: Draft; readonly primitives: readonly Primitive[] } {
  const change = new Draft(before);
  change.cib = after;
  const ids = new Set(change.listChangedObjects().map(({ id }) => id));
  return { change, primitives: listPrimitives(after).filter(({ id }) => ids.has(id)) };
}

/** Warns about the findings that a change of single attributes adds. The command succeeds, as it does in crmsh. */
export async function warnAboutChange(
  session: Session,
  { before, after }: { readonly before: XmlElement; readonly after: XmlElement },
): Promise<void> {
  if (session.options.checkFrequency === 'never') return;
  const { change, primitives } = compareCibs(before, after);
  const format = ({ object, message }: Finding): string => `${object}: ${message}`;
  const known = new Set(new Draft(before).check({ isCommit: false }).map(format));
  const warnings = change.check({ isCommit: true }).map(format);
  for (const primitive of primitives) {
    const check = await createCheck(session, primitive);
    const describe = (checked: Primitive) =>
      check(checked).map(problem => format({ ...problem, object: checked.id }));
    for (const text of listPrimitives(before)
      .filter(({ id }) => id === primitive.id)
      .flatMap(describe))
      known.add(text);
    warnings.push(...describe(primitive));
  }
  for (const text of warnings) if (!known.has(text)) session.warn(text);
}

/** Like `checkChangedAgents`, for the last text that the draft has loaded, in a time that does not depend on the other objects. */
export async function checkLoadedAgents(
  session: Session,
  draft: Draft,
  severity: Finding['severity'],
): Promise<boolean> {
  if (session.options.checkFrequency !== 'always') return true;
  const { ids, cib } = draft.getLoadedPrimitives();
  return reportFindings(
    session,
    listPrimitives(cib).filter(({ id }) => ids.has(id)),
    severity,
  );
}

async function reportFindings(
  session: Session,
  primitives: readonly Primitive[],
  maxSeverity: Finding['severity'],
): Promise<boolean> {
  const isStrict = maxSeverity === 'error' && session.options.checkMode === 'strict';
  const checks = (session.draft && checksByDraft.get(session.draft)) ?? new Map<string, Check>();
  if (session.draft !== undefined) checksByDraft.set(session.draft, checks);
  let ok = true;
  for (const primitive of primitives) {
    const name = formatAgent(primitive.agent);
    const check = checks.get(name) ?? (await createCheck(session, primitive));
    checks.set(name, check);
    for (const { severity, message } of check(primitive)) {
      if (severity === 'error' && isStrict) ok = session.error(`${primitive.id}: ${message}`);
      else session.warn(`${primitive.id}: ${message}`);
    }
  }
  return ok;
}

type Check = (primitive: Primitive) => readonly Problem[];

/** So that a script runs each agent only once. The next draft reads the metadata again. */
const checksByDraft = new WeakMap<Draft, Map<string, Check>>();

/** Creates the check for all primitives of one agent, so that the agent runs only once. */
async function createCheck(session: Session, { agent }: Primitive): Promise<Check> {
  const name = formatAgent(agent);
  const denial = findDenial(session.environment, agent);
  if (denial !== undefined) return () => [createError(denial)];
  if (!isAgentInstalled(session.environment, agent)) {
    const hint = suggestName(name, listAgentNames(session)) ?? `"ra list ${agent.standard}" lists the agents`;
    return () => [createError(`agent ${name} is not installed on this host; ${hint}`)];
  }
  if (agent.standard === 'lsb') return () => [];
  if (agent.standard === 'systemd' || agent.standard === 'service') {
    const service = agent.type.replace(/\.service$/, '').replace(/@.*/, '@');
    // Generators of systemd create more units, so a missing file is no proof.
    const isKnown = service.includes('.') || listAgentTypes(session.environment, 'service').includes(service);
    return () => (isKnown ? [] : [createWarning(`this host has no unit file for ${name}`)]);
  }
  const reading = await readMetadata(session, agent);
  if (!reading.ok) return () => [createWarning(`agent ${name} prints no valid metadata: ${reading.problem}`)];
  const metadata = reading.root;
  return primitive => [
    ...findParameterProblems(primitive, metadata),
    ...findUnknownOperations(primitive, metadata),
    ...findShortTimeouts(primitive, metadata),
  ];
}

function suggestName(name: string, candidates: readonly string[]): string | undefined {
  const similar = findSimilarName(name, candidates);
  return similar && `did you mean ${similar}?`;
}

type ParameterNames = Pick<Primitive, 'agent' | 'parameters' | 'inheritedParameters'>;

export const findParameterProblems = (
  primitive: ParameterNames,
  metadata: XmlElement,
): readonly Problem[] => [
  ...findMissingParameters(primitive, metadata),
  ...findUnknownParameters(primitive, metadata),
];

const SET_BY_FENCER = ['action', 'plug', 'port', 'nodename'];

function findMissingParameters(
  { agent, parameters, inheritedParameters }: ParameterNames,
  metadata: XmlElement,
): readonly Problem[] {
  const names = [
    ...parameters,
    ...inheritedParameters,
    ...(agent.standard === 'stonith' ? SET_BY_FENCER : []),
  ];
  return listMetadata(metadata, 'parameter')
    .filter(isRequired)
    .filter(
      parameter =>
        !names.includes(getName(parameter)) && !names.includes(attribute(parameter, 'obsoletes') ?? ''),
    )
    .map(parameter =>
      createError(`agent ${formatAgent(agent)} requires the parameter ${getName(parameter)}`),
    );
}

/** Fence agents mark both the old and the new name of a parameter as required. */
function isRequired(parameter: XmlElement): boolean {
  const content = child(parameter, 'content');
  const hasDefault = content !== undefined && (attribute(content, 'default') ?? '') !== '';
  return (
    isTrue(attribute(parameter, 'required')) && !isTrue(attribute(parameter, 'deprecated')) && !hasDefault
  );
}

/** The shell functions of resource-agents read these for every agent. */
const COMMON_PARAMETERS = ['trace_ra', 'trace_dir', 'trace_file', 'OCF_CHECK_LEVEL'];

function findUnknownParameters(
  { agent, parameters }: ParameterNames,
  metadata: XmlElement,
): readonly Problem[] {
  const names = listMetadata(metadata, 'parameter').map(getName);
  const isCommon = (name: string) =>
    agent.standard === 'stonith'
      ? findOption('fence-device', name) !== undefined
      : COMMON_PARAMETERS.includes(name);
  return [...new Set(parameters)]
    .filter(name => !names.includes(name) && !isCommon(name))
    .map(name => {
      const hint = suggestName(name, names) ?? `"ra info ${formatAgent(agent)}" lists the parameters`;
      return createError(`agent ${formatAgent(agent)} has no parameter ${name}; ${hint}`);
    });
}

/** Many agents do not list all their actions, so only a name that is close to a listed one counts as a mistake. */
function findUnknownOperations({ operations }: Primitive, metadata: XmlElement): readonly Problem[] {
  const names = [
    'start',
    'stop',
    'monitor',
    'promote',
    'demote',
    'notify',
    'reload',
    'status',
    ...listMetadata(metadata, 'action').map(getName),
  ];
  return operations.map(getName).flatMap(name => {
    const hint = names.includes(name) ? undefined : suggestName(name, names);
    return hint === undefined ? [] : createWarning(`the agent has no operation ${name}; ${hint}`);
  });
}

function findShortTimeouts(primitive: Primitive, metadata: XmlElement): readonly Problem[] {
  const implicitOperations = ['start', 'stop']
    .filter(name => !primitive.operations.map(getName).includes(name))
    .map(name => element('op', { name }));
  return [...implicitOperations, ...primitive.operations].flatMap(operation => {
    const timeout = getTimeout(primitive, operation);
    const advised = findAdvisedTimeout(metadata, operation);
    if (parseIntervalOrZero(timeout) >= parseIntervalOrZero(advised)) return [];
    return createWarning(
      `the timeout of ${getName(operation)} is ${timeout}, but the agent advises ${advised}; "configure default-timeouts ${primitive.id}" sets it`,
    );
  });
}

const isForPromoted = (operation: XmlElement): boolean =>
  /^(Promoted|Master)$/.test(attribute(operation, 'role') ?? '');

export function findAdvisedTimeout(metadata: XmlElement, operation: XmlElement): string | undefined {
  const actions = listMetadata(metadata, 'action').filter(action => getName(action) === getName(operation));
  const action = actions.find(action => isForPromoted(action) === isForPromoted(operation)) ?? actions[0];
  return action && attribute(action, 'timeout');
}
