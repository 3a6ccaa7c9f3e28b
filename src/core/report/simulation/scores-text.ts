import { formatScore } from '../../model/score.ts';
import type { Amounts, ScoreLine } from '../../scheduler/plan.ts';

export const ASSIGN_FUNCTIONS = {
  primitive: 'pcmk__primitive_assign',
  group: 'pcmk__group_assign',
  clone: 'pcmk__clone_assign',
  bundle: 'pcmk__bundle_assign',
} as const;
export const ASSIGN_RESOURCE = 'pcmk__assign_resource';
export const CAPACITY_LABELS = { original: 'Original', remaining: 'Remaining' } as const;

/** A line of `--show-scores` or `--show-utilization`. Scripts parse these lines, so they are exactly Pacemaker's. */
export function formatScoreLine(line: ScoreLine): string {
  switch (line.kind) {
    case 'assignment':
      return `${ASSIGN_FUNCTIONS[line.by]}: ${line.resource} allocation score on ${line.node}: ${formatScore(line.score)}`;
    case 'promotion':
      return line.node === undefined
        ? `${line.resource} promotion score (inactive): ${formatScore(line.score)}`
        : `${line.resource} promotion score on ${line.node}: ${formatScore(line.score)}`;
    case 'capacity':
      return `${CAPACITY_LABELS[line.when]}: ${line.node} capacity:${formatAmounts(line.amounts)}`;
    case 'utilization':
      return `${ASSIGN_RESOURCE}: ${line.resource} utilization on ${line.node}:${formatAmounts(line.amounts)}`;
  }
}

const formatAmounts = (amounts: Amounts): string =>
  sortAmounts(amounts)
    .map(([name, amount]) => ` ${name}=${amount}`)
    .join('');

export const sortAmounts = (amounts: Amounts): readonly (readonly [string, string])[] =>
  [...amounts]
    .map(([name, amount]) => [name, String(amount)] as const)
    .sort(([left], [right]) => (left < right ? -1 : 1));

/** Whether the line belongs to `--show-utilization` rather than `--show-scores`. */
export const isUtilizationLine = ({ kind }: ScoreLine): boolean =>
  kind === 'capacity' || kind === 'utilization';
