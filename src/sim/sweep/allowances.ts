/**
 * The reasons for which the judge of the sweep accepts a fencing or a stop, each with its checker. docs/internals/checkers.md
 * describes them, and a test compares its table with this one.
 */
export const ALLOWANCES = {
  'damaged-host': 'needless-fencing',
  'failed-stop': 'needless-fencing',
  'interrupted-disconnection': 'needless-fencing',
  'stranded-remote': 'needless-fencing',
  'late-fencing': 'needless-fencing',
  'requested-stop': 'needless-stop',
  'failed-action': 'needless-stop',
  'interrupted-action': 'needless-stop',
  'lost-result': 'needless-stop',
  'pending-record': 'needless-stop',
  'no-quorum': 'needless-stop',
  'was-on-damaged-host': 'needless-stop',
  'evacuated-host': 'needless-stop',
  'no-member-left': 'needless-stop',
  'damaged-guest': 'needless-stop',
  'stopped-guest': 'needless-stop',
  'same-replica': 'needless-stop',
} as const;

export type Allowance = keyof typeof ALLOWANCES;

/** The most frequent name is first. */
export const formatCounts = (names: readonly string[]): string =>
  [...Map.groupBy(names, name => name)]
    .sort(([, left], [, right]) => right.length - left.length)
    .map(([name, uses]) => `${name} ${uses.length}`)
    .join(', ') || 'none';
