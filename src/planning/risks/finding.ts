/**
 * The findings of a change. Each comes from the two configurations, the planned actions or the facts of the hosts, and never from the
 * name of a command. Its *cause* decides its verdict, so the same state gets the same answer from each command.
 */

import { type ConfigurationHarm, HARMS, type HostHarm } from '../../core/model/harms.ts';
import type { JudgedPlan, Plan } from '../plan.ts';
import type { Risk, RiskKind } from './risk.ts';

/**
 * A `refused` change is not sent. A terminal confirms an `asked` one, and `apply` needs `--allow` for it. A `warned` one only prints.
 * `kind` is the word for the API and for `--allow`.
 */
type Rule =
  { readonly verdict: 'refused' | 'asked'; readonly kind: RiskKind } | { readonly verdict: 'warned' };

const refused = (kind: RiskKind): Rule => ({ verdict: 'refused', kind });
const asked = (kind: RiskKind): Rule => ({ verdict: 'asked', kind });
const WARNED: Rule = { verdict: 'warned' };

/** The causes other than the harms of `core/model/harms.ts`, which are all refused. */
export const RULES = {
  // The state of the cluster.
  'no-quorum': refused('harm'),
  'misread-change': refused('harm'),
  'confirmed-member': refused('protection'),
  'confirmed-node': asked('protection'),
  'granted-ticket': asked('protection'),

  // The protections of data.
  'last-fencing': refused('protection'),
  'watchdog-with-disks': refused('protection'),
  'untied-writer': refused('protection'),
  'outdated-replica': refused('protection'),
  'swapped-agent': refused('protection'),
  'unwrapped-server': refused('protection'),
  'deleted-deployment': refused('protection'),
  'lost-protection': asked('protection'),
  'lifted-limit': asked('protection'),
  'rewound-note': asked('agent-note'),
  'ended-state': asked('operator-state'),

  // The planned actions.
  'fenced-node': asked('protection'),
  'stray-copy': asked('protection'),
  interruption: asked('interruption'),
  'idle-move': WARNED,

  // Timeouts.
  'slow-handover': refused('harm'),
  'hidden-default': asked('protection'),
  'short-stop': asked('protection'),
  'short-untyped-stop': refused('harm'),

  // Hosts and agents.
  'host-harm': refused('harm'),
  'silent-host': refused('harm'),
  'missing-unit': refused('rejection'),
  'rejected-parameters': refused('rejection'),
  'unread-parameter': refused('rejection'),
  'doubted-parameters': asked('rejection'),
  'broken-agent': asked('rejection'),

  // PostgreSQL.
  'left-slot': refused('harm'),
  'uncopied-slot': refused('harm'),
  'abandoned-slot': asked('protection'),
  'accepted-slot': WARNED,
  'restarted-tables': refused('harm'),
  'emptied-tables': asked('protection'),
  'accepted-tables': WARNED,
  'untried-setting': WARNED,
  'unwatched-primary': asked('protection'),

  // Mistakes that harm nothing at once.
  'doubtful-setting': WARNED,
} as const satisfies Readonly<Record<string, Rule>>;

export type Cause = keyof typeof RULES | ConfigurationHarm | HostHarm;

export type Finding = Rule & {
  readonly cause: Cause;
  /** The resource, node, constraint, ticket or set of options. */
  readonly object: string;
  /**
   * A sentence without its full stop, which names the object. That of a refusal ends with the remedy.
   * That of a warning continues its object instead, as in "web: it has no monitor".
   */
  readonly message: string;
};

const isHarm = (cause: Cause): cause is ConfigurationHarm | HostHarm => Object.hasOwn(HARMS, cause);

export function createFinding(
  cause: Cause,
  { object, message }: Pick<Finding, 'object' | 'message'>,
): Finding {
  const rule = isHarm(cause) ? refused('harm') : RULES[cause];
  return { ...rule, cause, object, message };
}

export const formatFinding = ({ verdict, object, message }: Finding): string =>
  verdict === 'warned' ? `${object}: ${message}` : message;

export const selectRefusals = (findings: readonly Finding[]): readonly Finding[] =>
  findings.filter(({ verdict }) => verdict === 'refused');

/** The refusals and the questions, as a plan shows them. */
export const toRisks = (findings: readonly Finding[]): readonly Risk[] =>
  findings.flatMap(finding => {
    if (finding.verdict === 'warned') return [];
    const { kind, object, message } = finding;
    return { kind, object, message, ...(finding.verdict === 'refused' && { isRefused: true as const }) };
  });

/** The plan as a reader gets it: with the findings as its risks and warnings. */
export function showFindings({ plan, findings }: JudgedPlan): Plan {
  const warnings = findings.flatMap(({ verdict, object, message }) =>
    verdict === 'warned' ? { object, message } : [],
  );
  return { ...plan, risks: toRisks(findings), warnings: [...plan.warnings, ...warnings] };
}
