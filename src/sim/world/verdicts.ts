/**
 * What the checkers have done with the events of a simulation. An event is either judged or excused:
 *
 * - A judged event fails the simulation unless it meets the requirement. A fencing or a stop meets it if it has a cause.
 * - An excused event is accepted although it may not meet the requirement.
 *
 * docs/internals/checkers.md and safety-rules.md describe each cause and each excuse, and a test compares their tables with these.
 */

/** The checker of each cause. */
export const CAUSES = {
  'client-request': 'unjustified-fencing',
  'power-loss': 'unjustified-fencing',
  frozen: 'unjustified-fencing',
  'corosync-lost': 'unjustified-fencing',
  'pacemakerd-hangs': 'unjustified-fencing',
  'executor-missing': 'unjustified-fencing',
  'repeated-restarts': 'unjustified-fencing',
  'other-release': 'unjustified-fencing',
  'fatal-failure': 'unjustified-fencing',
  separated: 'unjustified-fencing',
  'unrecorded-leave': 'unjustified-fencing',
  'unconfirmed-fencing': 'unjustified-fencing',
  'quorum-policy': 'unjustified-fencing',
  'broken-link': 'unjustified-fencing',
  'no-holder': 'unjustified-fencing',
  'inactive-service': 'unjustified-stop',
  'failed-operation': 'unjustified-stop',
  'changed-resource': 'unjustified-stop',
  'surplus-copy': 'unjustified-stop',
  'misplaced-copy': 'unjustified-stop',
  'evacuated-node': 'unjustified-stop',
  'lost-node': 'unjustified-stop',
  'lost-quorum': 'unjustified-stop',
  'new-node': 'unjustified-stop',
} as const;

/** The checker of each case in which no product can do better, or the administrator has asked for it. */
export const ASSUMPTIONS = {
  'restart-after-separation': 'unjustified-fencing',
  rebalancing: 'unjustified-stop',
  'quorum-ignored': 'exclusivity',
  'forgotten-start': 'exclusivity',
  'quorum-passed': 'durability',
  'mutual-fencing': 'durability',
  'lost-disks': 'durability',
  'lost-disk-and-clocks': 'durability',
  'unreachable-service': 'constraint-order',
  'blocked-group': 'constraint-order',
  'cut-off-node': 'group-order',
  'departed-node': 'attributes',
  'unknown-parameters': 'agent-input',
  'pending-fencing': 'joins',
  'interrupted-transition': 'explanations',
  'final-failure': 'healing',
  'ignored-failure': 'healing',
  'engaged-brake': 'healing',
  'interrupting-retry': 'healing',
} as const;

/** The checker of each case that is no fault, but that the checker cannot tell from one. */
export const IMPRECISIONS = {
  'leave-after-power-loss': 'exclusivity',
  'empty-cib': 'durability',
  'several-copies': 'constraint-order',
  'uncertain-member': 'group-order',
  'disturbed-count': 'fail-counts',
  'late-failure': 'settling',
} as const;

/** The checker of each fault that the product still has. `settings`: the simulator does not draw such a configuration. */
export const OPEN_FAULTS = {
  'optional-ordering': 'constraint-order',
  'unrecorded-service': 'constraint-order',
  'incomplete-cluster': 'attributes',
  'two-first-terms': 'joins',
  'incomplete-migration': 'history',
  'delayed-report': 'history',
  'forgotten-service': 'settling',
  'foreign-cib': 'recovery',
  'blocked-start': 'recovery',
  'outscored-primary': 'healing-stop',
  'unique-instances': 'settings',
  'oscillating-placement': 'settings',
} as const;

export const EXCUSES = { ...ASSUMPTIONS, ...IMPRECISIONS, ...OPEN_FAULTS };

export type Cause = keyof typeof CAUSES;
export type Excuse = keyof typeof EXCUSES;
type CheckerName =
  | (typeof EXCUSES)[Excuse]
  | 'client-view'
  | 'single-dc'
  | 'single-dispatch'
  | 'monitors'
  | 'recovery'
  | 'long-actions'
  | 'failover-time'
  | 'single-holder'
  | 'healing-stop'
  | 'retry-probe'
  | 'forbidden-retry'
  | 'fencing-loop'
  | 'repair-by-hand'
  | 'revoked-ticket'
  | 'url-check'
  | 'comparison'
  | 'channels';

/** Numbers of events by checker, then by `judged` or the name of an excuse. */
export type VerdictCounts = Record<string, Record<string, number>>;

export class Verdicts {
  readonly counts: VerdictCounts = {};
  readonly #note: (line: string) => void;

  constructor(note: (line: string) => void) {
    this.#note = note;
  }

  judge(checker: CheckerName): void {
    add(this.counts, checker, 'judged', 1);
  }

  justify(cause: Cause, event: string): void {
    this.#note(`${event}: the cause is ${cause}`);
    this.judge(CAUSES[cause]);
  }

  excuse(excuse: Excuse): void {
    add(this.counts, EXCUSES[excuse], excuse, 1);
  }

  /** Excuses an event that was counted as judged. */
  revoke(excuse: Excuse): void {
    add(this.counts, EXCUSES[excuse], 'judged', -1);
    this.excuse(excuse);
  }
}

function add(counts: VerdictCounts, checker: string, verdict: string, count: number): void {
  const verdicts = counts[checker] ?? {};
  counts[checker] = verdicts;
  verdicts[verdict] = (verdicts[verdict] ?? 0) + count;
}

export function addVerdicts(total: VerdictCounts, counts: VerdictCounts): void {
  for (const [checker, verdicts] of Object.entries(counts))
    for (const [verdict, count] of Object.entries(verdicts)) add(total, checker, verdict, count);
}

const countEvents = (verdicts: Readonly<Record<string, number>>): number =>
  Object.values(verdicts).reduce((sum, count) => sum + count, 0);

/** From 0 to 1. */
export const computeJudgedShare = (verdicts: Readonly<Record<string, number>>): number =>
  (verdicts.judged ?? 0) / countEvents(verdicts);

/** A table with a line for each checker. */
export function formatVerdicts(counts: VerdictCounts): readonly string[] {
  const formatLine = (checker: string, events: string, share: string, excuses: string) =>
    `${checker.padEnd(20)}${events.padStart(9)}${share.padStart(9)}  ${excuses}`.trimEnd();
  const lines = Object.entries(counts).map(([checker, verdicts]) => {
    const excuses = Object.entries(verdicts)
      .filter(([verdict]) => verdict !== 'judged')
      .sort(([, left], [, right]) => right - left)
      .map(([excuse, count]) => `${excuse} ${count}`);
    const share = `${(Math.floor(1000 * computeJudgedShare(verdicts)) / 10).toFixed(1)} %`;
    return formatLine(checker, String(countEvents(verdicts)), share, excuses.join(', '));
  });
  return [formatLine('checker', 'events', 'judged', 'excused'), ...lines.sort()];
}
