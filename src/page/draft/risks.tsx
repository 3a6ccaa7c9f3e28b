/** The risks of the draft. They stand above everything else. */

import type { ReactNode } from 'react';
import { formatNames } from '../../planning/base/names.ts';
import type { Plan } from '../../planning/plan.ts';
import { isReleasedBy, listRefusals } from '../../planning/risks/risk.ts';
import type { Draft } from '../data/draft.ts';
import { Sheet } from '../parts/controls.tsx';
import { StateSymbol } from '../parts/symbols.tsx';
import { count } from '../parts/text.tsx';

const MAX_SHOWN = 20;

/** The risks other than interruptions, which the forecast does not show. */
export function listDangers({ origin }: Draft, plan: Plan | undefined): readonly string[] {
  if (plan === undefined) return [];
  const risks = plan.risks
    .filter(({ kind }) => kind !== 'interruption')
    .filter(({ kind, object }) => kind !== 'operator-state' || !isReleasedBy(origin?.steps ?? [], object));
  return [...new Set([...(origin?.warnings ?? []), ...risks.map(({ message }) => message)])];
}

export const isRefused = (plan: Plan | undefined): boolean => listRefusals(plan?.risks ?? []).length > 0;

/** An id at the beginning keeps its spelling. */
const toSentence = (text: string): string =>
  text
    .replace(
      /^(?:this|the|constraint|with|without|if) /,
      word => word.charAt(0).toUpperCase() + word.slice(1),
    )
    .replace(/(?<![.?])$/, '.');

export function Risks({
  plan,
  dangers,
}: {
  readonly plan: Plan;
  readonly dangers: readonly string[];
}): ReactNode {
  const interrupted = formatNames(plan.interruptions.map(({ resource }) => resource));
  return (
    <Sheet title="Risks" hint={isRefused(plan) ? 'the change is refused' : undefined}>
      <ul className="problems">
        {dangers.slice(0, MAX_SHOWN).map(text => (
          <li key={text} className="failed">
            <StateSymbol name="failed" />
            <p>
              <strong>{toSentence(text)}</strong>
            </p>
          </li>
        ))}
        {dangers.length > MAX_SHOWN && <li>And {count(dangers.length - MAX_SHOWN, 'further risk')}.</li>}
        {interrupted !== '' && (
          <li>
            <StateSymbol name="attention" />
            <p>
              <strong>This interrupts {interrupted}.</strong>
            </p>
          </li>
        )}
      </ul>
    </Sheet>
  );
}
