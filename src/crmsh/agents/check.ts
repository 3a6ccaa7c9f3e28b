/** Compares primitives with the metadata of their agents on this host. */

import type { Finding } from '../../core/crm-language/check-references.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import { USUAL_PROVIDER } from '../../core/crm-language/providers.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import {
  createError,
  createWarning,
  findMetadataProblems,
  formatAgent,
  type Problem,
  suggestName,
} from '../../planning/agents/metadata-checks.ts';
import { listPrimitives, type Primitive } from '../../planning/agents/primitives.ts';
import { findDenial, isAgentInstalled, listAgentTypes } from '../../tools/shared/installed-agents.ts';
import type { Session } from '../session/session.ts';
import { listAgentNames, readDraftMetadata, SHARED_NAMES } from './installed.ts';

/** Checks all primitives and prints the findings. Returns whether there are no errors. `measuredIds` have had better advice on timeouts. */
export const checkAllAgents = async (
  session: Session,
  cib: XmlElement,
  measuredIds: readonly string[] = [],
): Promise<boolean> =>
  session.options.checkFrequency === 'never' ||
  reportFindings(session, listPrimitives(cib), 'error', measuredIds);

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
  measuredIds: readonly string[] = [],
): Promise<boolean> {
  const isStrict = maxSeverity === 'error' && session.options.checkMode === 'strict';
  const checks = (session.draft && checksByDraft.get(session.draft)) ?? new Map<string, Check>();
  if (session.draft !== undefined) checksByDraft.set(session.draft, checks);
  let ok = true;
  for (const primitive of primitives) {
    const name = formatAgent(primitive.agent);
    const check = checks.get(name) ?? (await createCheck(session, primitive));
    checks.set(name, check);
    for (const { severity, message, isShortTimeout } of check(primitive)) {
      if (isShortTimeout && measuredIds.includes(primitive.id)) continue;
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
    if (session.editsOffline && lacksResourceAgents(session, agent)) {
      const warning = createWarning(
        `agent ${name} is not installed on this host, so its parameters are not checked`,
      );
      // The shared names are certainly no typing mistakes.
      return () => (SHARED_NAMES.includes(agent.type) ? [] : [warning]);
    }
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
  const reading = await readDraftMetadata(session, agent);
  if (!reading.ok) return () => [createWarning(`agent ${name} prints no valid metadata: ${reading.message}`)];
  return primitive => findMetadataProblems(primitive, reading.root);
}

const lacksResourceAgents = ({ environment }: Session, { provider }: Primitive['agent']): boolean =>
  provider === USUAL_PROVIDER && listAgentTypes(environment, 'ocf', provider).length === 0;
