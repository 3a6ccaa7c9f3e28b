/** An answer to "why" in words: as data for JSON and the web page, as lines, and as XML. */
import type { Edit } from '../../scheduler/explain/edit.ts';
import type { Explanation } from '../../scheduler/explain/explain.ts';
import type { Placement } from '../../scheduler/explain/plan-queries.ts';
import type { CommonFields, Reason } from '../../scheduler/explain/reason.ts';
import type { Advice, Outcome, Remedy, UndecidedPrimary } from '../../scheduler/explain/remedy.ts';
import type { ScoreTablePart } from '../../scheduler/explain/score-reasons.ts';
import type { ScoreRule } from '../../scheduler/model/origins.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { formatAction, formatOrder } from './action-text.ts';
import { formatDecision } from './decision-text.ts';
import { formatDataRisk, formatEdit } from './edit-text.ts';
import { formatReason, formatScoreValue } from './reason-text.ts';

export interface Answer {
  readonly subject: string;
  readonly node?: string;
  /** The decision about the subject, as a sentence without its full stop. */
  readonly statement: string;
  readonly running?: boolean;
  readonly reasons: readonly AnswerReason[];
  readonly waitsFor?: readonly { readonly action: string; readonly order: string }[];
  readonly scores?: readonly {
    readonly node: string;
    readonly score: string;
    readonly parts: readonly { readonly score: string; readonly text: string }[];
  }[];
  readonly remedy?: AnswerRemedy;
  /** A second way to the same goal. */
  readonly alternative?: AnswerRemedy;
  /** Without a remedy: the protections among the causes, or the end of the search. */
  readonly warnings?: readonly string[];
}

interface AnswerRemedy {
  readonly changes: readonly (Edit & { readonly text: string })[];
  readonly outcome: string;
  /** Only if a change can endanger data, fences a node or stops another service. */
  readonly warnings?: readonly string[];
}

export interface AnswerReason extends Omit<CommonFields, 'score'> {
  readonly text: string;
  readonly score?: string;
  readonly undo?: readonly Edit[];
  readonly because?: readonly AnswerReason[];
}

export function describeAnswer(explanation: Explanation, advice?: Advice): Answer {
  const { subject, node, decision, running, reasons, waitsFor, scores } = explanation;
  return {
    subject,
    ...(node === undefined ? {} : { node }),
    statement: formatDecision(decision),
    ...(running === undefined ? {} : { running }),
    reasons: describeReasons(reasons),
    ...(waitsFor && {
      waitsFor: waitsFor.map(({ action, order }) => ({
        action: formatAction(action),
        order: formatOrder(order),
      })),
    }),
    ...(scores && {
      scores: scores.map(({ node, score, parts }) => ({
        node,
        score: formatScoreValue(score),
        parts: parts.map(part => ({ score: formatScoreValue(part.score), text: partText(part) })),
      })),
    }),
    ...(advice && describeAdvice(advice)),
  };
}

const CUT_SHORT =
  'in a cluster of this size, only the first changes were rehearsed; none of them is a remedy';

function describeAdvice({
  remedies,
  protections,
  isCutShort,
}: Advice): Pick<Answer, 'remedy' | 'alternative' | 'warnings'> {
  const [remedy, alternative] = remedies.map(describeRemedy);
  const warnings = [...protections.map(formatDataRisk), ...(isCutShort ? [CUT_SHORT] : [])];
  return {
    ...(remedy && { remedy }),
    ...(alternative && { alternative }),
    ...(warnings.length > 0 && { warnings }),
  };
}

const describeRemedy = ({ changes, outcome, risks }: Remedy): AnswerRemedy => ({
  changes: changes.map(change => ({ ...change, text: formatEdit(change) })),
  outcome: outcomeText(outcome, changes),
  ...(risks.length > 0 && { warnings: risks.map(formatDataRisk) }),
});

/** A fact that holds on several nodes can give the same sentence for each: it appears once, with the reasons of all. */
export function describeReasons(reasons: readonly Reason[]): readonly AnswerReason[] {
  const byText = new Map<string, AnswerReason>();
  for (const reason of reasons.map(describeReason)) {
    const first = byText.get(reason.text);
    const known = new Set(first?.because?.map(({ text }) => text));
    const further = reason.because?.filter(({ text }) => !known.has(text)) ?? [];
    if (first === undefined) byText.set(reason.text, reason);
    else if (further.length > 0)
      byText.set(reason.text, { ...first, because: [...(first.because ?? []), ...further] });
  }
  return [...byText.values()];
}

function describeReason(reason: Reason): AnswerReason {
  const { kind, resource, node, score, constraint, rule }: CommonFields = reason;
  const { undo, because } = reason;
  return {
    kind,
    text: formatReason(reason),
    ...(resource === undefined ? {} : { resource }),
    ...(node === undefined ? {} : { node }),
    ...(score === undefined ? {} : { score: formatScoreValue(score) }),
    ...(constraint === undefined ? {} : { constraint }),
    ...(rule === undefined ? {} : { rule }),
    ...(undo && { undo }),
    ...(because && { because: describeReasons(because) }),
  };
}

/** No rehearsal can show that the administrator has found the cause. */
const needsDiagnosis = (edit: Edit): boolean =>
  edit.kind === 'install-software' ||
  edit.kind === 'correct-parameters' ||
  (edit.kind === 'clear-failures' && edit.repair?.kind === 'operation');

function outcomeText(outcome: Outcome, changes: readonly Edit[]): string {
  if (outcome.kind === 'action') return `${outcome.action} is ${outcome.isPlanned ? '' : 'not '}planned`;
  const { resource, placements, fencedNodes, undecidedPrimaries } = outcome;
  if (outcome.avoidsRestart) return `${resource} will not be restarted`;
  const provisos = undecidedPrimaries.map(primary => `; ${undecidedText(primary)}`).join('');
  if (placements.length === 0) return `${resource} will not run${provisos}`;
  const namesRole = undecidedPrimaries.every(({ relation }) => relation !== 'part');
  const placementText = ({ node, isPromoted }: Placement): string =>
    `${node}${isPromoted && namesRole ? ' (Promoted)' : ''}`;
  const byResource = Map.groupBy(placements, placement => placement.resource);
  const isCertain = !changes.some(needsDiagnosis);
  // A node can return with its services or without them, and before another node or after it.
  const verb = isCertain && !changes.some(({ kind }) => kind === 'node-online') ? 'will' : 'can';
  const places = [...byResource].map(
    ([id, nodes]) => `${id} ${verb} run on ${nodes.map(placementText).join(', ')}`,
  );
  const fencing = fencedNodes.length === 0 ? '' : `, after the fencing of ${fencedNodes.join(', ')}`;
  return `${places.join('; ')}${fencing}${isCertain ? '' : ', if that cause is gone'}${provisos}`;
}

const undecidedText = ({ clone, relation }: UndecidedPrimary): string =>
  relation === 'part'
    ? `the agents of ${clone} then decide on its primary`
    : `that can change when the agents of ${clone} decide on its primary`;

const partText = ({ cause }: ScoreTablePart): string =>
  typeof cause === 'string' ? (RULES[cause] ?? cause) : formatReason(cause);

/** Rules that lower a score without being a reason of their own. */
const RULES: { readonly [Rule in ScoreRule]?: string } = {
  node: 'the node is offline or shutting down',
  failures: 'the fail count reached the migration-threshold',
  'exclusive-discovery':
    'the node is not among those of a location constraint (resource-discovery=exclusive)',
  'target-role': 'the resource must be stopped',
  'node-unavailable': 'the node cannot run resources now',
  collective: 'the whole group, clone or bundle cannot run on the node',
};

/** An answer as lines of text: the decision, its reasons, and the remedy. */
export function answerLines(answer: Answer, { scores }: { readonly scores: boolean }): readonly string[] {
  const { statement, reasons, waitsFor = [], remedy, alternative, warnings = [] } = answer;
  const lines = [statement, ...reasonLines(reasons, 1)];
  for (const { action, order } of waitsFor) lines.push(`  after: ${action} (${order})`);
  for (const { node, score, parts } of scores ? (answer.scores ?? []) : []) {
    lines.push(`  score on ${node}: ${score}`);
    for (const part of parts) lines.push(`    ${part.score.padStart(9)}  ${part.text}`);
  }
  return [
    ...lines,
    ...remedyLines('To change this', remedy),
    ...remedyLines('Or', alternative),
    ...warnings.map(warning => `  Warning: ${warning}`),
  ];
}

function remedyLines(title: string, remedy: AnswerRemedy | undefined): readonly string[] {
  if (remedy === undefined) return [];
  const { changes, outcome, warnings = [] } = remedy;
  return [
    `  ${title}: ${changes.map(({ text }) => text).join(', and ')}`,
    `    Result: ${outcome}`,
    ...warnings.map(warning => `    Warning: ${warning}`),
  ];
}

function reasonLines(reasons: readonly AnswerReason[], depth: number): readonly string[] {
  const indent = '  '.repeat(depth);
  return reasons.flatMap(({ text, because = [] }) => [
    `${indent}* ${text}${because.length === 0 ? '' : ', because'}`,
    ...reasonLines(because, depth + 1),
  ]);
}

export function answerElement(answer: Answer): XmlElement {
  const {
    subject,
    node,
    running,
    statement,
    reasons,
    waitsFor = [],
    scores = [],
    remedy,
    alternative,
  } = answer;
  const warning = answer.warnings?.join('; ');
  return element('explanation', { subject, node, running, statement, warning }, [
    ...reasons.map(reasonElement),
    ...waitsFor.map(action => element('after', action)),
    ...scores.map(({ node, score, parts }) =>
      element(
        'node_score',
        { node, score },
        parts.map(part => element('part', part)),
      ),
    ),
    ...(remedy === undefined ? [] : [remedyElement('remedy', remedy)]),
    ...(alternative === undefined ? [] : [remedyElement('alternative', alternative)]),
  ]);
}

const remedyElement = (name: string, { changes, outcome, warnings }: AnswerRemedy): XmlElement =>
  element(
    name,
    { outcome, warning: warnings?.join('; ') },
    changes.map(({ kind, text }) => element('change', { kind, text })),
  );

function reasonElement({ because = [], undo = [], ...reason }: AnswerReason): XmlElement {
  return element('cause', { ...reason }, [
    ...undo.map(edit => element('undo', { kind: edit.kind, text: formatEdit(edit) })),
    ...because.map(reasonElement),
  ]);
}
