/** A change of the cluster, as the page, the HTTP API and the shell request it. */

import { type Failure, isExpectedFailure } from '../core/base/failure.ts';
import { memoize } from '../core/base/memoize.ts';
import type { Instant } from '../core/base/time.ts';
import { requireConfiguration } from '../core/cib/patchset/apply.ts';
import { createPatchset } from '../core/cib/patchset/create.ts';
import { createRetryRequest } from '../core/cib/retry-note.ts';
import { listMarkedIds } from '../core/crm-language/advised-values.ts';
import { Draft } from '../core/crm-language/draft.ts';
import { formatConfiguration } from '../core/crm-language/format/format-configuration.ts';
import type { SyntaxProblem } from '../core/crm-language/parse/statement.ts';
import type { ClientRequest } from '../core/messages/client.ts';
import { nodeName, resourceId } from '../core/model/names.ts';
import { hideInText } from '../core/model/secrets.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import { reuseEqualBranches } from '../core/xml/edit.ts';
import { child, element, withChildren, type XmlElement } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { hideSecrets } from './base/secrets.ts';
import { findServiceSteps } from './base/service-steps.ts';
import { compareTexts, type Difference } from './base/statements.ts';
import { isResourceVerb, isTicketVerb, type Step } from './base/steps.ts';
import { applyStep } from './edits/apply-step.ts';
import { planCapacities } from './edits/capacities.ts';
import { planScaling } from './edits/scaling.ts';
import { planRemoval } from './edits/service-removal.ts';
import { undoDifferences } from './procedures/undo.ts';
import { keepAccess } from './risks/access.ts';

/** The parts are applied in this order. */
export interface Change {
  /** The whole configuration, in crm syntax or as XML. */
  readonly text?: string | undefined;
  /** New and changed objects. */
  readonly update?: string | undefined;
  /** The statement of a new API token. No other part creates one. */
  readonly newToken?: string | undefined;
  /** An earlier change that is taken back. */
  readonly undo?: readonly Difference[] | undefined;
  readonly steps?: readonly Step[] | undefined;
}

export interface ChangeProblem {
  readonly line?: number | undefined;
  readonly object?: string | undefined;
  readonly message: string;
}

export interface ChangedCib {
  /** With problems, the unchanged CIB. */
  readonly cib: XmlElement;
  /** The steps of the change, with one for each part of a service that they name. */
  readonly steps: readonly Step[];
  readonly problems: readonly ChangeProblem[];
  /** What a text, an undo or a removal leaves unchanged. */
  readonly warnings: readonly ChangeProblem[];
}

export const getConfiguration = (cib: XmlElement): XmlElement =>
  child(cib, 'configuration') ?? element('configuration');

export const withConfiguration = (cib: XmlElement, configuration: XmlElement): XmlElement =>
  withChildren(
    cib,
    cib.children.map(part => (part.name === 'configuration' ? configuration : part)),
  );

const formatSection = memoize((configuration: XmlElement) =>
  formatConfiguration(element('cib', {}, [configuration])),
);

export const formatText = (cib: XmlElement): string => formatSection(getConfiguration(cib));

/** The page keeps its draft as a text. So that text names the ids which mark advised values, until the cluster has them. */
export function formatDraftText(cib: XmlElement, base: XmlElement): string {
  const stored = new Set(listMarkedIds(getConfiguration(base)));
  const shownIds = listMarkedIds(getConfiguration(cib)).filter(id => !stored.has(id));
  return shownIds.length === 0 ? formatText(cib) : formatConfiguration(cib, { shownIds });
}

export function applyChange(
  cib: XmlElement,
  { text, update, newToken, undo, steps = [] }: Change,
  now: Instant,
): ChangedCib {
  const draft = new Draft(cib);
  const problems = [
    ...(text === undefined ? [] : replaceText(draft, text)),
    ...(update === undefined ? [] : loadText(draft, update, 'update')),
  ];
  const access = keepAccess(cib, draft.cib);
  draft.cib = access.cib;
  if (newToken !== undefined) problems.push(...loadText(draft, newToken, 'update'));

  const undone = undo && undoDifferences(draft.cib, undo);
  if (undone !== undefined && isExpectedFailure(undone)) problems.push({ message: undone.message });
  else if (undone !== undefined) draft.cib = undone.cib;
  const warnings = [...access.warnings, ...((undone && 'cib' in undone && undone.warnings) || [])];

  const resolved: Step[] = [];
  for (const named of steps)
    for (const step of isResourceVerb(named.verb)
      ? findServiceSteps({ cib: draft.cib, now }, named)
      : [named]) {
      resolved.push(step);
      const result = planStep({ cib: draft.cib, now }, step);
      if (isExpectedFailure(result)) {
        // The further parts would only repeat the problem.
        problems.push({ object: step.subject, message: result.message });
        break;
      }

      draft.cib = result.cib;
      warnings.push(...(result.warnings ?? []));
    }

  // The caches of the scheduler recognize an unchanged object by its identity.
  return {
    cib: problems.length > 0 ? cib : reuseEqualBranches(cib, draft.cib),
    steps: resolved,
    problems,
    warnings: warnings.map(message => ({ message })),
  };
}

function planStep(
  input: ScheduleInput,
  step: Step,
): Failure | { readonly cib: XmlElement; readonly warnings?: readonly string[] } {
  if (step.verb === 'remove') return planRemoval(input, step.subject);
  if (step.verb === 'scale') return planScaling(input, step);
  if (step.verb === 'capacity') return planCapacities(input, step);
  return applyStep(input.cib, step, input.now);
}

/** Parses only the changed statements if none is deleted. After an error, the whole text gives the right line numbers. */
export function replaceText(draft: Draft, text: string): readonly ChangeProblem[] {
  const changed = compareTexts({ base: formatText(hideSecrets(draft.cib)), text }).map(({ after }) => after);
  const isEdit = changed.every(statement => statement !== '' && !/^\s*(?:xml |<)/m.test(statement));
  return isEdit && draft.load(changed.join(''), 'edit').length === 0 ? [] : loadText(draft, text, 'replace');
}

export const describeSyntaxProblem = ({ line, word, message }: SyntaxProblem): ChangeProblem => ({
  line,
  message: word === undefined ? message : `"${hideInText(word)}": ${message}`,
});

const isXml = (text: string): boolean => text.trimStart().startsWith('<');

/** Translates a text that is XML. */
export function toCrmSyntax(text: string): string | ChangeProblem {
  if (!isXml(text)) return text;
  const parsed = parseXml(text);
  if (!parsed.ok) return { message: parsed.message };
  const configuration =
    parsed.root.name === 'configuration' ? parsed.root : child(parsed.root, 'configuration');
  return configuration === undefined
    ? { message: 'the XML has no element "configuration"' }
    : formatSection(configuration);
}

function loadText(draft: Draft, text: string, method: 'update' | 'replace'): readonly ChangeProblem[] {
  const statements = toCrmSyntax(text);
  if (typeof statements !== 'string') return [statements];
  const problems = draft.load(statements, method);
  // The lines of a translation are not those of the text.
  return isXml(text) ? problems.map(({ message }) => ({ message })) : problems.map(describeSyntaxProblem);
}

/** The write that the CIB manager refuses if the configuration is no longer that of `cib`. Nothing without a difference. */
export function createWrite(cib: XmlElement, changed: XmlElement): ClientRequest | undefined {
  const patchset = createPatchset(cib, withConfiguration(cib, getConfiguration(changed)), {
    withoutVersions: true,
  });
  return patchset && { kind: 'cib', operation: 'patch', input: requireConfiguration(patchset, cib) };
}

/** Nothing for a step that is not a single request. */
export function createRequest({ verb, subject, node }: Step, now: Instant): ClientRequest | undefined {
  if (isTicketVerb(verb)) {
    const state = {
      grant: { granted: 'true', 'last-granted': Math.floor(now / 1000) },
      revoke: { granted: 'false' },
      suspend: { standby: 'true' },
      activate: { standby: 'false' },
    }[verb];
    const tickets = element('tickets', {}, [element('ticket_state', { id: subject, ...state })]);
    return { kind: 'cib', operation: 'modify', section: 'status', input: element('status', {}, [tickets]) };
  }
  if (verb === 'fence')
    return { kind: 'fencer', operation: verb, target: nodeName(subject), action: 'reboot' };
  if (verb === 'confirm') return { kind: 'fencer', operation: verb, target: nodeName(subject) };
  if (verb === 'retry') return { kind: 'cib', ...createRetryRequest(subject) };
  if (verb !== 'cleanup' && verb !== 'refresh') return undefined;
  const scope = { resource: resourceId(subject), ...(node !== undefined && { node: nodeName(node) }) };
  return { kind: 'controller', operation: 'refresh', failuresOnly: verb === 'cleanup', ...scope };
}
