/**
 * What the checkers have done with the events of a simulation. An event is either judged or excused:
 *
 * - A judged event fails the simulation unless it meets the requirement. A fencing or a stop meets it if it has a cause.
 * - An excused event is accepted although it may not meet the requirement.
 *
 * docs/internals/checkers.md describes each excuse, and a test compares its tables with these.
 */

/**
 * The checker of each cause. A cause of a fencing concerns one node, and ends 20 s after its fault. A cause of a stop concerns one node, or
 * one *family* of connected resources. It ends when the complete cluster has been idle for 10 s: until then the cluster may be unable to act on it.
 */
export const CAUSES = {
  /** A client has requested this fencing. */
  'client-request': 'unjustified-fencing',
  /** The target has lost its power. */
  'power-loss': 'unjustified-fencing',
  /** The target is frozen. */
  frozen: 'unjustified-fencing',
  /** The Corosync of the target has ended without an announcement, or for more than 7 s. */
  'corosync-lost': 'unjustified-fencing',
  /** The `pacemakerd` of the target hangs for more than 7 s. */
  'pacemakerd-hangs': 'unjustified-fencing',
  /** The executor of the target hangs or is missing for more than 7 s. */
  'executor-missing': 'unjustified-fencing',
  /** Daemons of the target have ended several times, and it has not rejoined for more than 7 s. */
  'repeated-restarts': 'unjustified-fencing',
  /** The target runs a release with another protocol. */
  'other-release': 'unjustified-fencing',
  /** Since the last boot of the target, a stop or an operation with `on-fail=fence` has failed there. */
  'fatal-failure': 'unjustified-fencing',
  /**
   * The target is missing from the membership of the DC, after a partition between them, an outage of the DC, or the installation of
   * another release.
   */
  separated: 'unjustified-fencing',
  /** The target was stopped, and this DC has no record of that, or has lost it with its power or its quorum. */
  'unrecorded-leave': 'unjustified-fencing',
  /** A device has switched the target off, and this DC has no record of that. */
  'unconfirmed-fencing': 'unjustified-fencing',
  /** With `no-quorum-policy=fence`, a fault has cost the DC its quorum. */
  'quorum-policy': 'unjustified-fencing',
  /**
   * The host or the daemon of a remote node is down, frozen or cut off, a stranger has taken its connection, or the executor of its holder
   * hangs.
   */
  'broken-link': 'unjustified-fencing',
  /** A remote node has lost its holder, and its connection is disabled or no member may run it. */
  'no-holder': 'unjustified-fencing',
  /** The service is not active on that node. */
  'inactive-service': 'unjustified-stop',
  /**
   * An operation in the family has failed or was interrupted, or such a failure has expired or was cleaned up. With `self-heal`, a failed
   * stop is the cause of its repetitions.
   */
  'failed-operation': 'unjustified-stop',
  /** A client has changed, moved or refreshed a resource of the family, or has changed its ticket or an attribute of its rule. */
  'changed-resource': 'unjustified-stop',
  /** A service of the family has more active copies than configured. */
  'surplus-copy': 'unjustified-stop',
  /**
   * A person has started this copy by hand on a node where the configuration allows it only if another service stops, or not at all. It
   * holds for one stop, within the longest pause of a retry.
   */
  'misplaced-copy': 'unjustified-stop',
  /** A node of the family shuts down, is set to standby, or is to be fenced. */
  'evacuated-node': 'unjustified-stop',
  /** A node of the family has a fault that is a cause for its fencing, or is separated from a partition with quorum. */
  'lost-node': 'unjustified-stop',
  /** A fault has cost a node of the family its quorum. */
  'lost-quorum': 'unjustified-stop',
  /** The family moves to a node that has just become available, and its stickiness does not forbid that. */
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
  /** After an order of a newer connection, no older one gives an order to that `pacemaker-remoted`. */
  | 'single-holder'
  | 'healing-stop'
  | 'retry-probe'
  | 'forbidden-retry'
  | 'fencing-loop'
  | 'repair-by-hand'
  /** 150 s after the revocation of its ticket during an attempt, a service is active nowhere, even if starts and stops hang. */
  | 'revoked-ticket'
  | 'url-check'
  | 'comparison'
  /** A request of a tool on a remote node gets one response. */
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

/** The share of the judged events, from 0 to 1. */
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
